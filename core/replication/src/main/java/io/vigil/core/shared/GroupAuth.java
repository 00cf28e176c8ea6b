package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.link.Credentials;
import io.vigil.core.role.Replication;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** Connects the parts with which the nodes of a self-managed group authenticate each other. */
final class GroupAuth {
  final VoterKeys keys;
  final NodeLogins logins;
  final NodeProver prover;

  private final Entries entries;
  private final AccessControl access;
  private final Replication node;

  GroupAuth(NodeFile file, Entries entries, Services services, Replication node) {
    this.access = services.access();
    this.entries = entries;
    this.node = node;
    keys = new VoterKeys(file, entries, access, node, services.env().entropy());
    prover = new NodeProver(keys, file, services, node);
    logins = new NodeLogins(keys, prover, services, node);

    node.links.prover = prover;
  }

  /** The command table's contents, with AUTH accepting proofs. */
  List<CommandSpec> adapt(List<CommandSpec> commands) {
    return commands.stream().map(spec -> spec.name().equals("auth") ? auth(spec) : spec).toList();
  }

  private CommandSpec auth(CommandSpec plain) {
    return plain.withHandler(
        context -> {
          Invocation in = (Invocation) context;
          boolean isNode = in.count() == 3 && in.text(1).equals(Credentials.NODE_USER);
          if (!isNode || !logins.run(in)) {
            plain.handler().run(context);
          }
        });
  }

  String selfName() {
    return prover.selfName();
  }

  /** {@code inEffect}: the shared entries are complete and loaded. */
  void tick(boolean inEffect) {
    if (inEffect) {
      prover.reviewUser(entries);
      keys.step(access.user(prover.user()));
    }
    if (node.role.isReplica()) {
      keys.forgetOffers();
    }
    prover.reviewPassword();
    logins.closeOutdated(false);
    keys.save();
  }
}
