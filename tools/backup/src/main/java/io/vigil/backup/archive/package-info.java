/** The archive's format, and what its objects say about times and histories. See ADR 17. */
package io.vigil.backup.archive;
