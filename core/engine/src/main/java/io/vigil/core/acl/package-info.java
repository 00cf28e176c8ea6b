/** Access control lists: users, what they may run and touch, and where that is kept. */
package io.vigil.core.acl;
