/** Turns text into the words and tags that an index holds. Strings have one character per byte. */
package io.vigil.core.search.text;
