/** Sentinels and the failovers that they lead. */
package io.vigil.it.sentinel;
