/** Replication between Vigil, Redis and Valkey. */
package io.vigil.it.replication;
