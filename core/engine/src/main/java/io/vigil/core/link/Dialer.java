package io.vigil.core.link;

import io.vigil.core.env.Env;

/**
 * How this node makes outgoing connections.
 *
 * @param bindAddress the source address; null for any
 * @param prover null outside a self-managed group
 */
public record Dialer(Env env, String bindAddress, boolean tls, Prover prover) {
  public Dialer(Env env, String bindAddress, boolean tls) {
    this(env, bindAddress, tls, null);
  }
}
