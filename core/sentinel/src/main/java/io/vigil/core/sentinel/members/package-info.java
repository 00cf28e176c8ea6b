/** Agrees on a group's voting Sentinels, and forgets dead instances. */
package io.vigil.core.sentinel.members;
