/** Receives and loads the payload of a full sync. */
package io.vigil.core.replication.sync;
