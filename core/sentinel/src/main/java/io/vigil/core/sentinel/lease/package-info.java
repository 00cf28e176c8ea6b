/** Grants the write lease to one node of a group at a time. */
package io.vigil.core.sentinel.lease;
