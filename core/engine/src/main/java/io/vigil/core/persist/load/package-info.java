/** Loads RDB files and the AOF incrementally, at startup and for DEBUG. */
package io.vigil.core.persist.load;
