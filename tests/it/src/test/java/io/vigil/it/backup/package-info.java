/** Continuous backups and restores. */
package io.vigil.it.backup;
