/** A group's metrics and its view in the web console. */
package io.vigil.core.sentinel.status;
