/** Connections between nodes: dialing, TLS, authentication, liveness and backoff. */
package io.vigil.core.link;
