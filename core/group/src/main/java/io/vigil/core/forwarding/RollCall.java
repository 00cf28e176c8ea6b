package io.vigil.core.forwarding;

import io.vigil.core.acl.AclLog;
import io.vigil.core.base.Arguments;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Roster;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.RemoteClients;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets CLIENT LIST, CLIENT KILL and ACL LOG on the primary cover the whole group. The command is
 * suspended until every relay has reported its clients and denials, and then runs as usual.
 */
final class RollCall implements RemoteClients {
  /** How long a relay may take to report, and to find a new primary. */
  private static final long TIMEOUT_MS = 1_000;

  /** How long a relay may take to replace a link that has been closed. */
  private static final long RECONNECT_MS = 200;

  private static final long MIN_REPORT_BYTES = 1 << 20;
  private static final int STAND_IN_BYTES = 1024;

  private final Forwarding node;
  private final Set<RelayLink> links = new LinkedHashSet<>();
  private final Set<RelayLink> awaited = new LinkedHashSet<>();

  /** They still owe an earlier report, and are not asked again before it has come. */
  private final Set<RelayLink> overdue = new LinkedHashSet<>();

  private final List<Runnable> callers = new ArrayList<>();

  /** They came after the relays were asked, so the reports may be too old for them. */
  private final List<Runnable> nextCallers = new ArrayList<>();

  private final List<Session> standIns = new ArrayList<>();
  private final List<AclLog.Entry> denials = new ArrayList<>();
  private long bytesLeft;
  private long earliestMs;
  private boolean complete;

  /** Null unless a roll call is due or under way. */
  private Timer timer;

  RollCall(Forwarding node) {
    this.node = node;
  }

  /** This node begins to serve, and the relays have yet to find it. */
  void awaitRelays() {
    earliestMs = node.nowMs() + TIMEOUT_MS;
  }

  void add(RelayLink link) {
    links.add(link);
  }

  void remove(RelayLink link) {
    if (links.remove(link)) {
      earliestMs = Math.max(earliestMs, node.nowMs() + RECONNECT_MS);
    }
    reported(link);
  }

  @Override
  public boolean postpones(Session session, Arguments command) {
    if (WriteFollowers.isRequest(command)) {
      return node.caches.followers.postpones(session, command);
    }
    if (complete
        || !(session.isRelayed() || session.attachment() instanceof Journal)
        || (timer == null && links.isEmpty() && node.nowMs() >= earliestMs)) {
      return false;
    }
    nextCallers.add(session.input().suspend(command));
    scheduleNext();
    return true;
  }

  private void scheduleNext() {
    if (timer == null && !nextCallers.isEmpty()) {
      timer = node.env.timers().schedule(Math.max(0, earliestMs - node.nowMs()), this::ask);
    }
  }

  private void ask() {
    callers.addAll(nextCallers);
    nextCallers.clear();
    bytesLeft = Math.max(MIN_REPORT_BYTES, node.sessions.budget().availableBytes() / 3);
    for (RelayLink link : links) {
      if (!overdue.contains(link)) {
        awaited.add(link);
        link.begin();
        link.send(Frame.ROLL_CALL, 0);
      }
    }
    timer = node.env.timers().schedule(awaited.isEmpty() ? 0 : TIMEOUT_MS, this::finish);
  }

  void received(RelayLink link, Frame frame, Fields in) throws Malformed {
    if (frame == Frame.REPORTED) {
      reported(link);
    } else if (awaited.contains(link) && frame == Frame.CLIENT) {
      client(link, in);
    } else if (awaited.contains(link) && link.isTrusted()) {
      denials.add(Roster.decodeDenial(in));
    }
  }

  private void client(RelayLink link, Fields in) throws Malformed {
    long channel = in.number();
    long createdMs = node.nowMs() - in.number();
    long activeMs = node.nowMs() - in.number();
    boolean readOnly = in.flag();
    Session session = channel == 0 ? standIn(link, in) : link.sessionOf(channel);
    if (session != null) {
      // A session is only as old as its channel, which a failover opens anew.
      session.backdate(createdMs, activeMs);
      session.readOnly(readOnly);
    }
  }

  private Session standIn(RelayLink link, Fields in) throws Malformed {
    bytesLeft -= STAND_IN_BYTES + in.remaining();
    if (bytesLeft < 0) {
      return null;
    }
    String lastCommand = in.text();
    Opening opening = Opening.decode(in, bytesLeft / 2);
    if (!link.owns(opening.clientId())) {
      return null;
    }
    bytesLeft -= opening.state().heapBytes();
    Session session = StandIn.of(node.services, link, opening, lastCommand);
    standIns.add(session);
    return session;
  }

  private void reported(RelayLink link) {
    overdue.remove(link);
    if (awaited.remove(link) && awaited.isEmpty()) {
      timer.cancel();
      timer = node.env.timers().schedule(0, this::finish);
    }
  }

  private void finish() {
    for (RelayLink link : awaited) {
      warn(link.connection().remoteAddress() + " does not report its clients");
    }
    if (bytesLeft < 0) {
      warn("There is no memory for all clients of the other nodes and proxies");
    }
    overdue.addAll(awaited);
    awaited.clear();
    AclLog log = node.services.access().log();
    log.showAlso(denials);
    complete = true;
    callers.forEach(Runnable::run);
    complete = false;
    log.showAlso(List.of());
    callers.clear();
    standIns.clear();
    denials.clear();
    timer = null;
    scheduleNext();
  }

  private void warn(String cause) {
    node.env.log().warning(cause + ": CLIENT LIST, CLIENT KILL and ACL LOG may miss some");
  }

  @Override
  public void addTo(List<Session> clients) {
    if (!complete) {
      return;
    }
    Set<Long> local = new HashSet<>();
    standIns.stream()
        .filter(each -> each.isSubscribed() || each.isMonitor())
        .forEach(each -> local.add(each.id()));
    clients.removeIf(each -> local.contains(each.id()));
    // A client may have opened its channel since it was reported.
    Set<Long> known = new HashSet<>();
    clients.forEach(each -> known.add(each.id()));
    standIns.stream()
        .filter(each -> known.add(each.id()) && !each.isClosing())
        .forEach(clients::add);
  }

  /** Passes ACL LOG RESET on to the other nodes. */
  void resetAclLogs() {
    for (RelayLink link : links) {
      if (link.isTrusted()) {
        link.begin();
        link.send(Frame.RESET_ACL_LOG, 0);
      }
    }
  }
}
