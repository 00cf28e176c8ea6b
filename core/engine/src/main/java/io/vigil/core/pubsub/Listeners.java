package io.vigil.core.pubsub;

import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The subscribers of one name. Those behind an {@link Outlet} are not visited for a message. */
final class Listeners {
  final Set<Session> local = new LinkedHashSet<>();

  /** Null until there is one. */
  private Map<Outlet, Set<Session>> remote;

  private int size;

  void add(Session session) {
    Outlet outlet = outletOf(session);
    if (outlet == null) {
      local.add(session);
    } else {
      remote = remote == null ? new LinkedHashMap<>(2) : remote;
      remote.computeIfAbsent(outlet, absent -> new LinkedHashSet<>(2)).add(session);
    }
    size++;
  }

  void remove(Session session) {
    Outlet outlet = outletOf(session);
    if (outlet == null) {
      local.remove(session);
    } else if (remote.get(outlet).remove(session) && remote.get(outlet).isEmpty()) {
      remote.remove(outlet);
    }
    size--;
  }

  private static Outlet outletOf(Session session) {
    return session.connection() instanceof Outlet.Remote connection ? connection.outlet() : null;
  }

  boolean hasRemote(Session session) {
    Set<Session> sessions = remote == null ? null : remote.get(outletOf(session));
    return sessions != null && sessions.contains(session);
  }

  int size() {
    return size;
  }

  List<Session> all() {
    List<Session> all = new ArrayList<>(local);
    if (remote != null) {
      remote.values().forEach(all::addAll);
    }
    return all;
  }

  /** Adds the outlets with a subscriber that meets {@code condition}, or all if that is null. */
  void addOutlets(Set<Outlet> outlets, Predicate<Session> condition) {
    if (remote != null) {
      remote.forEach(
          (outlet, sessions) -> {
            if (condition == null || sessions.stream().anyMatch(condition)) {
              outlets.add(outlet);
            }
          });
    }
  }
}
