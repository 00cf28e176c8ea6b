package io.vigil.core.node;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Address;
import io.vigil.core.base.Sequences;
import io.vigil.core.cluster.local.LocalLogins;
import io.vigil.core.env.Clock;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Identity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/** Tells a cluster about the passwords of its node, and about the hosts that have shown one. */
final class ClusterLogins implements LocalLogins {
  private static final String MEET = "cluster|meet";
  private static final long REMEMBERED_MS = 3_600_000;
  private static final int MAX_HOSTS = 1024;

  private final AccessControl access;
  private final Clock clock;

  /** When each host last logged in, the oldest first. */
  private final LinkedHashMap<String, Long> loginMs = new LinkedHashMap<>();

  ClusterLogins(AccessControl access, Clock clock) {
    this.access = access;
    this.clock = clock;
    access.onLogin(this::loggedIn);
  }

  private void loggedIn(Session session) {
    Identity user = session.identity();
    if (!user.hasNoPassword() && (user.mayRun(MEET) || user.mayRun("psync"))) {
      String host = Address.hostOf(session.connection().remoteAddress());
      loginMs.remove(host);
      loginMs.put(host, clock.monotonicMs());
      if (loginMs.size() > MAX_HOSTS) {
        Sequences.removeFirst(loginMs.entrySet());
      }
    }
  }

  @Override
  public boolean needsPassword() {
    return access.needsPassword();
  }

  @Override
  public List<String> meetPasswordHashes() {
    return Stream.concat(Stream.of(access.defaultUser()), access.users().stream())
        .filter(user -> user.isEnabled() && user.mayRun(MEET))
        .flatMap(user -> user.passwords().stream())
        .distinct()
        .toList();
  }

  @Override
  public boolean hasLoginFrom(String host) {
    Long lastMs = loginMs.get(host);
    return lastMs != null && clock.monotonicMs() - lastMs < REMEMBERED_MS;
  }
}
