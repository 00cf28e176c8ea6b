package io.vigil.core.forwarding;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.group.Member;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Identity;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The connections on which proxies receive this node's {@link NodeReport}. */
final class Watchers {
  /** A watcher that does not read gets no more. */
  private static final int MAX_UNSENT_BYTES = 32 * 1024;

  private final Forwarding node;
  private final Settings settings;
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private long announcedEpoch;

  /** Null without {@code vigil-shards}. */
  private NodeReport.Sharding sharding;

  Watchers(Forwarding node, Settings settings) {
    this.node = node;
    this.settings = settings;
  }

  void accept(Invocation in) {
    Session session = in.session();
    if (!in.mayBlock()
        || session.isRelayed()
        || session.connection().written().writtenBytes() > 0) {
      throw new CommandError("ERR Only a connection's first command can watch this node");
    }
    Watcher watcher = new Watcher(session);
    watchers.add(watcher);
    session.attach(watcher);
    session.input().divert((buffer, offset, length) -> watcher.report());
    watcher.report();
  }

  static boolean isWatcher(Session session) {
    return session.attachment() instanceof Watcher;
  }

  /** Call when this node may have begun or ceased to lead. */
  void review() {
    if (ledEpoch() != announcedEpoch) {
      announcedEpoch = ledEpoch();
      watchers.forEach(each -> each.sentMap = ""); // A primary's map counts more.
      List.copyOf(watchers).forEach(Watcher::report);
    }
  }

  void announce(NodeReport.Sharding next) {
    if (!next.equals(sharding)) {
      sharding = next;
      List.copyOf(watchers).forEach(Watcher::report);
    }
  }

  String shardMap() {
    return sharding == null ? "" : sharding.map();
  }

  private long ledEpoch() {
    return node.leads() ? node.epoch() : 0;
  }

  private final class Watcher implements Attachment {
    private final Session session;
    private String sentMap = "";

    Watcher(Session session) {
      this.session = session;
    }

    void report() {
      if (session.connection().written().pendingBytes() > MAX_UNSENT_BYTES) {
        session.close("the proxy does not read");
        return;
      }
      boolean open = settings.vigilGroupOpenDiscovery.get() || !session.needsAuthentication();
      Identity anybody = node.sessions.defaultIdentity();
      NodeReport report =
          new NodeReport(
              node.groupHash(),
              ledEpoch(),
              open ? node.group.members().stream().map(Member::address).toList() : List.of(),
              false,
              sharding == null ? null : newsOfShards(open),
              node.lossEpoch(),
              node.group.sites().own().isEmpty()
                  ? NodeReport.NO_SITE
                  : node.group.sites().promised(),
              !anybody.hasNoPassword() || !anybody.isEnabled());
      report.write(session.pushWriter());
      session.connection().whileBusy(report.encodeAsBusy());
      session.connection().flush();
    }

    private NodeReport.Sharding newsOfShards(boolean open) {
      String map = open && !sharding.map().equals(sentMap) ? sharding.map() : "";
      sentMap = open ? sharding.map() : "";
      return new NodeReport.Sharding(
          sharding.slots(),
          sharding.clusterPort(),
          map,
          sharding.first(),
          sharding.promotions(),
          sharding.splitsMset());
    }

    @Override
    public long heapBytes() {
      return 0;
    }

    /** {@code timeout} does not see diverted input. */
    @Override
    public boolean isExemptFromTimeout() {
      return true;
    }

    @Override
    public void left() {
      watchers.remove(this);
    }
  }
}
