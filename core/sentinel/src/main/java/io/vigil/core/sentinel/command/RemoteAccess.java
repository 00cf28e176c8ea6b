package io.vigil.core.sentinel.command;

import io.vigil.core.base.Address;
import io.vigil.core.base.Latin1;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.sentinel.group.Groups;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Refusal;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Protects a Sentinel that has no password of its own with those of its data nodes. Whoever
 * controls it can redirect their clients and obtain {@code auth-pass}. A client on another machine
 * therefore logs in with an {@code auth-pass} before it administers the Sentinel.
 */
public final class RemoteAccess {
  private static final Refusal LOG_IN =
      Refusal.error(
          "NOAUTH Authentication required. From another machine, this command needs AUTH with the"
              + " password in this Sentinel's auth-pass.");

  /** What clients and other Sentinels send, which have no password for an open Sentinel. */
  private static final List<String> OPEN =
      List.of(
          "sentinel|masters",
          "sentinel|primaries",
          "sentinel|master",
          "sentinel|primary",
          "sentinel|replicas",
          "sentinel|slaves",
          "sentinel|sentinels",
          "sentinel|myid",
          "sentinel|ckquorum",
          "sentinel|get-master-addr-by-name",
          "sentinel|get-primary-addr-by-name",
          "sentinel|is-master-down-by-addr",
          "sentinel|is-primary-down-by-addr",
          "sentinel|sync-members",
          "sentinel|timeline");

  private final Groups groups;

  /** The ids of the clients that know an {@code auth-pass}. */
  private final Set<Long> admitted = new HashSet<>();

  public RemoteAccess(Groups groups) {
    this.groups = groups;
  }

  /** True if the nodes of any group have a password. */
  public boolean hasPassword() {
    return groups.primaries().stream().anyMatch(primary -> passwordOf(primary) != null);
  }

  /** Null if the group has none. */
  private static String passwordOf(MonitoredPrimary primary) {
    String password = primary.options().authPassword();
    return password == null || password.isEmpty() ? null : password;
  }

  /** True for a group's {@code auth-pass}, with its {@code auth-user} or the default user. */
  public boolean accepts(String user, String password) {
    return groups.primaries().stream()
        .filter(primary -> passwordOf(primary) != null)
        .filter(primary -> user.equals("default") || user.equals(primary.options().authUser()))
        .anyMatch(
            primary ->
                MessageDigest.isEqual(Latin1.bytes(password), Latin1.bytes(passwordOf(primary))));
  }

  public void admit(Session session) {
    admitted.add(session.id());
  }

  public void forget(Session session) {
    admitted.remove(session.id());
  }

  /** Null if the client may run its command. */
  public Refusal check(Invocation call) {
    String name = call.command().fullName();
    boolean administers = call.spec().has(CommandFlag.ADMIN) && !OPEN.contains(name);
    return administers && isStranger(call.session()) && hasPassword() ? LOG_IN : null;
  }

  /**
   * True if the client's word on a group counts as a Sentinel's. Open Sentinels do not log in to
   * each other, so they are known by the addresses that they have published on the data nodes.
   */
  boolean speaksFor(MonitoredPrimary primary, Session session) {
    if (!isStranger(session) || passwordOf(primary) == null) {
      return true;
    }
    String host = Address.hostOf(session.connection().remoteAddress());
    return primary.sentinels().stream().anyMatch(other -> other.isAt(host));
  }

  private boolean isStranger(Session session) {
    return session.identity() != Identity.ANYTHING
        && session.identity().hasNoPassword()
        && session.identity().name().equals("default")
        && !admitted.contains(session.id())
        && !Sessions.isLocal(session.connection());
  }
}
