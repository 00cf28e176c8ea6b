/** The options of a Sentinel and its groups, and the interface that stores them. */
package io.vigil.core.sentinel.config;
