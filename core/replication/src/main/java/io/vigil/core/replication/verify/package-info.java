/** Fingerprints of the data at one offset of the stream, for {@code vigil-cli --verify}. */
package io.vigil.core.replication.verify;
