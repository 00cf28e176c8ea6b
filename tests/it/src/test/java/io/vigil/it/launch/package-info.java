/** The scripts that build and start the programs. */
package io.vigil.it.launch;
