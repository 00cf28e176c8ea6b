/** Monitors primaries, replicas and other Sentinels, and detects SDOWN and ODOWN. */
package io.vigil.core.sentinel.monitor;
