/** The local server as the cluster sees it, and the context that all its parts share. */
package io.vigil.core.cluster.local;
