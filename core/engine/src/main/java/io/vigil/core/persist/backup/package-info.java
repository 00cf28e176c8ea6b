/** Backups that are taken while clients go on: BACKUP. */
package io.vigil.core.persist.backup;
