/** Assembles each monitored group and routes hello messages to it. */
package io.vigil.core.sentinel.group;
