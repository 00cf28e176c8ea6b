/**
 * What a node knows of itself: counters, the slow log, latency events and histograms, the sections
 * of INFO. Plain objects of one node, touched inside the core only.
 */
package io.vigil.core.observe;
