/**
 * {@code vigil import}: copies another deployment into a group or shards. Start with {@code
 * Importer}.
 */
package io.vigil.backup.importer;
