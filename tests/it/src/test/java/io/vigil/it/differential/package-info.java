/**
 * Random commands, the same to a server of ours and to a stock one, whose answers must be equal.
 */
package io.vigil.it.differential;
