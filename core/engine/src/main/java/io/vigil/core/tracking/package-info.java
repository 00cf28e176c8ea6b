/**
 * Which clients keep copies of which keys, and how they are told that a copy is out of date: the
 * server's part of caching at the client.
 */
package io.vigil.core.tracking;
