/**
 * Generates client requests, records their outcomes and checks them for linearizability. The
 * simulator and the check with real processes share it.
 */
package io.vigil.sim.history;
