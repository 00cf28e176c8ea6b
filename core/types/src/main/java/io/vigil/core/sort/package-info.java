/** SORT, which spans several data types. */
package io.vigil.core.sort;
