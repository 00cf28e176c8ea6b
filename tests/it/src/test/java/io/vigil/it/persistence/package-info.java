/** Data files, including those of earlier releases. */
package io.vigil.it.persistence;
