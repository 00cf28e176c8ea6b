/** The node table, the slot map and their text form in nodes.conf. */
package io.vigil.core.cluster.topology;
