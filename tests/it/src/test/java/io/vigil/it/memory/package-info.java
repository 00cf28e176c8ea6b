/** Servers at the limits of their memory. */
package io.vigil.it.memory;
