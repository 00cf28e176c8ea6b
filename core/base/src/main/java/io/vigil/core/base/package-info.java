/** Buffers, byte strings, number formats and checksums, which all other packages use. */
package io.vigil.core.base;
