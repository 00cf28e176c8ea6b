/** The databases: records, expiry and snapshots. Start with {@code Keyspace}. */
package io.vigil.core.keyspace;
