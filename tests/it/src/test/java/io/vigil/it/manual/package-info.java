/** The manual's examples and procedures, run as written. */
package io.vigil.it.manual;
