/** The sending end of replication: PSYNC, full syncs and acknowledgements. */
package io.vigil.core.replication.primary;
