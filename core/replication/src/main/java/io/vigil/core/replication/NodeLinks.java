package io.vigil.core.replication;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.Prover;
import java.util.function.Supplier;

/** How this node connects and logs in to other data nodes. */
public final class NodeLinks {
  /** Null outside a group. */
  public Prover prover;

  /** Null unless the nodes share state. */
  public String nodeKey;

  /** Null outside a cluster. */
  public Supplier<String> clusterNodeId;

  private final Env env;
  private final Settings settings;

  public NodeLinks(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  public Dialer dialer() {
    return new Dialer(env, settings.bindSourceAddr.orNull(), settings.tlsReplication.get(), prover);
  }

  /** The nodes of a group share {@code requirepass}. */
  public Credentials credentials() {
    Credentials own =
        new Credentials(settings.masterUser.orNull(), settings.masterAuth.orNull())
            .withNodeKey(nodeKey);
    return settings.vigilGroup.isSet() ? own.orPassword(settings.requirePass.orNull()) : own;
  }
}
