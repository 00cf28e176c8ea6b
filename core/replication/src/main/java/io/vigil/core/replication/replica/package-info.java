/** The receiving end of replication: the link to the primary and the history that it yields. */
package io.vigil.core.replication.replica;
