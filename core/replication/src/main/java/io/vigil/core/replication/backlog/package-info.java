/** The replication backlog on disk, and the writes that a demotion or a rewind discards. */
package io.vigil.core.replication.backlog;
