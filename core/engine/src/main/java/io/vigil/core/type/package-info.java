/** The interface and registry of the data types. Strings are built into the keyspace for speed. */
package io.vigil.core.type;
