/** Rolling upgrades, and migrations from Redis and Valkey. */
package io.vigil.it.upgrade;
