/** A group as the web console and the metrics show it. */
package io.vigil.core.group.status;
