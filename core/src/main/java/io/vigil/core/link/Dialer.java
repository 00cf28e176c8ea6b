package io.vigil.core.link;

import io.vigil.core.env.Env;

/**
 * How this node makes outgoing connections.
 *
 * @param bindAddress the source address; null for any
 */
public record Dialer(Env env, String bindAddress, boolean tls) {}
