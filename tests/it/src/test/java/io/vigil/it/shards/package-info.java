/** Shards and their clients. */
package io.vigil.it.shards;
