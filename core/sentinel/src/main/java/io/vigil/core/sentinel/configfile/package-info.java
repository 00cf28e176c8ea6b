/** Reads and rewrites sentinel.conf. */
package io.vigil.core.sentinel.configfile;
