/**
 * {@code vigil backup}: continuous backup and point-in-time restore. See docs/operate/backup.md and
 * docs/operate/restore.md.
 */
package io.vigil.backup;
