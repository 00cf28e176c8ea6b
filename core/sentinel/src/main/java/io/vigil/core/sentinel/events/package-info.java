/** Logs and publishes events, and runs the operator's scripts. */
package io.vigil.core.sentinel.events;
