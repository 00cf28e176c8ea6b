/** {@code vigil import}. */
package io.vigil.it.importer;
