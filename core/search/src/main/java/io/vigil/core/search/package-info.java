/** The FT commands, and the background builds of indexes. See ADR 33. */
package io.vigil.core.search;
