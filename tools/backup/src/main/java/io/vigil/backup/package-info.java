/** {@code vigil backup}: continuous backup and point-in-time restore. See docs/operate/backup.md. */
package io.vigil.backup;
