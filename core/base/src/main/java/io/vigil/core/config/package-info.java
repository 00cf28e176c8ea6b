/** The directives, and how configuration files are read and rewritten. */
package io.vigil.core.config;
