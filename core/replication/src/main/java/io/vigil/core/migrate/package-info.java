/** MIGRATE: moves keys to another server. */
package io.vigil.core.migrate;
