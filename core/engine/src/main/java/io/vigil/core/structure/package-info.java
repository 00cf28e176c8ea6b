/** Hash tables, listpacks and the other structures that values are built from. */
package io.vigil.core.structure;
