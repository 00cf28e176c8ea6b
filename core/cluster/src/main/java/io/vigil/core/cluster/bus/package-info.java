/** The cluster bus: links between nodes and the messages on them. */
package io.vigil.core.cluster.bus;
