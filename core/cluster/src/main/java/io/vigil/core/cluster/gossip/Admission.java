package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Sequences;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.LocalLogins;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.link.PasswordSigner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a node with a password accepts the MEET of an unknown one.
 *
 * <p>A Vigil node proves that it has the password, by signing both ids with it. Redis, Valkey and
 * Vigil 0.9.0 cannot: the only test is to log in to them, which would give the password to any
 * impostor. They are therefore considered only if their machine is trusted already.
 */
final class Admission {
  /** How long a newcomer waits for a login from its machine, and between two warnings. */
  private static final long WAIT_MS = 60_000;

  /** A proof normally follows the first MEET within one round trip. */
  private static final long REPORT_MS = 2_000;

  private static final int MAX_NEWCOMERS = 128;

  /** Each password takes some milliseconds to stretch, once. */
  private static final int MAX_PASSWORDS = 16;

  private static final String NO_PROOF = "it has not shown that it has this node's password";

  private final class Newcomer {
    final String id;
    final long sinceMs = context.nowMs();
    NodeAddress address;

    /** Where its MEET came from; null unless a {@link LoginCheck} is still to be made. */
    String source;

    LoginCheck check;
    String problem = NO_PROOF;
    boolean reported;

    Newcomer(String id) {
      this.id = id;
    }
  }

  private final ClusterContext context;
  private final BiConsumer<NodeAddress, String> accept;
  private final PasswordSigner signer = new PasswordSigner("vigil cluster meet");
  private final LinkedHashMap<String, Newcomer> newcomers = new LinkedHashMap<>();

  /** {@code accept} gets the address and id of a node that has passed its {@link LoginCheck}. */
  Admission(ClusterContext context, BiConsumer<NodeAddress, String> accept) {
    this.context = context;
    this.accept = accept;
  }

  private LocalLogins logins() {
    return context.server().logins();
  }

  /** What this node sends to the node with that id; empty without a password. */
  String proofFor(String receiver) {
    return passwords()
        .map(hash -> signer.sign(hash, context.myself().id() + receiver))
        .collect(Collectors.joining(","));
  }

  private Stream<String> passwords() {
    return logins().meetPasswordHashes().stream().limit(MAX_PASSWORDS);
  }

  private boolean isValid(String proof, String sender) {
    String text = sender + context.myself().id();
    return Stream.of(proof.split(",", -1))
        .limit(MAX_PASSWORDS)
        .anyMatch(each -> passwords().anyMatch(hash -> signer.verifies(hash, text, each)));
  }

  /** True if this MEET of an unknown node is accepted at once. */
  boolean admits(BusLink link, Header header, String proof) {
    String id = header.sender();
    if (!logins().needsPassword() || (!proof.isEmpty() && isValid(proof, id))) {
      drop(newcomers.remove(id));
      return true;
    }
    if (ClusterNode.isId(id)) {
      Newcomer newcomer = newcomers.computeIfAbsent(id, Newcomer::new);
      if (newcomer.check == null) {
        newcomer.address = Locator.addressOf(link, header);
        newcomer.source = header.has(BusMessage.CAN_PROVE) ? null : link.remoteHost();
      }
      if (newcomers.size() > MAX_NEWCOMERS) {
        drop(newcomers.remove(Sequences.first(newcomers.keySet())));
      }
    }
    return false;
  }

  void tick() {
    for (Newcomer newcomer : List.copyOf(newcomers.values())) {
      long waitedMs = context.nowMs() - newcomer.sinceMs;
      if (waitedMs > WAIT_MS || context.map().find(newcomer.id) != null) {
        drop(newcomers.remove(newcomer.id));
      } else if (newcomer.source != null && isTrusted(newcomer.source)) {
        check(newcomer);
      } else if (waitedMs > REPORT_MS && newcomer.check == null && !newcomer.reported) {
        newcomer.reported = true;
        report(newcomer);
      }
    }
  }

  /** On a bus with TLS, every peer has shown a certificate. */
  private boolean isTrusted(String host) {
    return context.settings().tlsCluster.get()
        || host.startsWith("127.")
        || host.equals("::1")
        || logins().hasLoginFrom(host)
        || context.map().nodes().stream()
            .anyMatch(node -> node.isPeer() && node.address().host().equals(host));
  }

  private void check(Newcomer newcomer) {
    newcomer.source = null;
    // Behind NAT, it announces another host than the trusted one, which gets no password.
    boolean sendsPassword = isTrusted(newcomer.address.host());
    newcomer.check =
        new LoginCheck(
            context,
            newcomer.address.client(),
            sendsPassword,
            problem -> {
              newcomer.check = null;
              newcomer.problem = problem;
              if (problem == null) {
                newcomers.remove(newcomer.id);
                accept.accept(newcomer.address, newcomer.id);
              }
            });
  }

  private void report(Newcomer newcomer) {
    NodeAddress address = newcomer.address;
    context
        .log()
        .warning(
            "Refused the CLUSTER MEET of "
                + address.client()
                + ": "
                + newcomer.problem
                + ". If it belongs in this cluster, give it the password, and send this node"
                + " CLUSTER MEET "
                + (address.host() + " " + address.port() + " " + address.busPort()));
  }

  private static void drop(Newcomer newcomer) {
    if (newcomer != null && newcomer.check != null) {
      newcomer.check.cancel();
    }
  }

  void clear() {
    newcomers.values().forEach(Admission::drop);
    newcomers.clear();
  }
}
