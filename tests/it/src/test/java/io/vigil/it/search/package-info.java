/** Search indexes and vector sets. */
package io.vigil.it.search;
