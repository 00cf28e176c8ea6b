package io.vigil.core.relay;

import io.vigil.core.acl.AclLog;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.List;

/** A relay's part in the primary's CLIENT LIST, CLIENT KILL and ACL LOG. */
public final class Roster {
  private final Sessions sessions;
  private final Relay.Site site;

  Roster(Sessions sessions, Relay.Site site) {
    this.sessions = sessions;
    this.site = site;
  }

  /** Answers a {@link Frame#ROLL_CALL}. */
  void report(Uplink link, long nowMs) {
    site.forEachClient(
        sessions,
        session -> {
          if (isClient(session)) {
            describe(session, link, nowMs);
          }
        });
    AclLog log = site.aclLog();
    for (AclLog.Entry entry : log == null ? List.<AclLog.Entry>of() : log.newest(Long.MAX_VALUE)) {
      encode(entry, link.begin());
      link.send(Frame.DENIAL);
    }
    link.begin();
    link.send(Frame.REPORTED);
  }

  private boolean isClient(Session session) {
    return session.type().isClient() && !session.isClosingAfterReply() && site.isClient(session);
  }

  private static void describe(Session session, Uplink link, long nowMs) {
    Channel channel = session.attachment() instanceof Channel own ? own : null;
    // The primary's session knows nothing of a subscription or a MONITOR on this node.
    boolean isOpen =
        channel != null
            && channel.transfer != null
            && !session.isSubscribed()
            && !session.isMonitor();
    ByteQueue out = link.begin().number(isOpen ? channel.number : 0);
    out.number(Math.max(0, nowMs - session.createdMs()));
    out.number(Math.max(0, nowMs - session.lastInteractionMs()));
    out.number(session.isReadOnly() ? 1 : 0);
    if (!isOpen) {
      out.text(session.lastCommand() == null ? "" : session.lastCommand().fullName());
      String remote = session.connection().remoteAddress();
      String local = session.connection().localAddress();
      ConnectionState state = ConnectionState.INITIAL.updatedFrom(session);
      new Opening(session.id(), remote, local, state, false, null, 0, 0, 0, Wait.NONE, 0)
          .encode(out);
    }
    link.send(Frame.CLIENT);
  }

  void kill(long clientId) {
    Session session = sessions.byId(clientId);
    if (session != null && isClient(session)) {
      session.close("client kill");
    }
  }

  void resetAclLog() {
    if (site.aclLog() != null) {
      site.aclLog().clear();
    }
  }

  private static void encode(AclLog.Entry entry, ByteQueue out) {
    out.text(entry.reason()).number(entry.context().ordinal()).text(entry.object());
    out.text(entry.userName()).text(entry.client()).number(Math.max(0, entry.atMs()));
    out.number(entry.id()).number(Math.max(0, entry.createdMs())).number(entry.count());
  }

  /** Reads a {@link Frame#DENIAL}. */
  public static AclLog.Entry decodeDenial(Fields in) throws Malformed {
    AclLog.Context[] contexts = AclLog.Context.values();
    String reason = in.text();
    AclLog.Context context = contexts[in.below(contexts.length)];
    return new AclLog.Entry(reason, context, in.text(), in.text(), in.text(), in.number())
        .withHistory(in.number(), in.number(), in.number());
  }
}
