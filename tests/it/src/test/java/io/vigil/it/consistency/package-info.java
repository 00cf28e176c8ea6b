/** {@code ./vigil check-consistency}: strong mode with real processes and stock clients. */
package io.vigil.it.consistency;
