package io.vigil.core.acl;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * All users, in the order of their names, and the clients that are affected when they change. The
 * default user is one object for good: it is changed, never replaced.
 */
final class Users {
  static final String DEFAULT = "default";

  private static final String DELETED = "user deleted";
  private static final String DENIED = "channels denied";

  private final Map<ByteString, User> byName = new TreeMap<>();
  private final Sessions sessions;
  private final User defaultUser;
  private long heapBytes;

  Users(Sessions sessions, User defaultUser) {
    this.sessions = sessions;
    this.defaultUser = defaultUser;
    put(defaultUser);
  }

  private void put(User user) {
    byName.put(ByteString.of(user.name()), user);
    charge(user == defaultUser ? 0 : user.heapBytes());
  }

  MemoryBudget budget() {
    return sessions.budget();
  }

  long heapBytes() {
    return heapBytes;
  }

  private void charge(long bytes) {
    heapBytes += bytes;
    budget().chargeState(bytes, 0);
  }

  User defaultUser() {
    return defaultUser;
  }

  /** The user of that name, or null. */
  User named(String name) {
    return byName.get(ByteString.of(name));
  }

  Collection<User> all() {
    return byName.values();
  }

  /** Makes the user of {@code changed}'s name equal to it, or makes that user. */
  void set(User changed, Session self) {
    User user = named(changed.name());
    if (user == null) {
      put(changed);
    } else {
      closeSubscribers(user, changed, self);
      charge(changed.heapBytes() - user.heapBytes());
      user.become(changed);
    }
  }

  /** Removes a user and closes its clients; false when there is none. Not for the default user. */
  boolean remove(String name, Session self) {
    User user = byName.remove(ByteString.of(name));
    if (user != null) {
      charge(-user.heapBytes());
      closeClients(List.of(user), self);
    }
    return user != null;
  }

  /**
   * Replaces all users by {@code fresh}, and the default one by {@code nextDefault}. The clients of
   * the old ones are closed, in version 7 even where a new one has the name.
   */
  void replaceAll(Collection<User> fresh, User nextDefault, Session self) {
    Map<String, User> next = new LinkedHashMap<>();
    fresh.forEach(user -> next.put(user.name(), user));
    next.put(DEFAULT, nextDefault);
    boolean keepsClients = sessions.settings().redisVersion().keepsClientsOnAclLoad();
    List<User> removed = new ArrayList<>(byName.values());
    removed.removeIf(user -> user == defaultUser || keepsClients && next.containsKey(user.name()));
    for (User user : removed) {
      byName.remove(ByteString.of(user.name()));
      charge(-user.heapBytes());
    }
    next.values().forEach(user -> set(user, self));
    closeClients(removed, self);
  }

  /** {@code self} is answered before it is closed, and so is an ACL LOAD that waits. */
  void closeClients(List<User> users, Session self) {
    Map<String, User> closed = new LinkedHashMap<>();
    users.forEach(user -> closed.put(user.name(), user));
    sessions.revokeLogins(closed::containsKey);
    List<Session> clients = new ArrayList<>();
    sessions.forEach(
        session -> {
          if (closed.get(session.identity().name()) == session.identity()
              && !session.origin().mustObey()) {
            clients.add(session);
          }
        });
    Set<Session> answeredFirst = new LinkedHashSet<>();
    for (Session session : clients) {
      if (closesAfterReply(session, self, DELETED)) {
        answeredFirst.add(session);
        answeredFirst.add(session.client()); // The router closes a client with its lane.
      }
    }
    for (Session session : clients) {
      session.disown();
      if (!answeredFirst.contains(session)) {
        session.close(DELETED);
      }
    }
  }

  /** Arranges that if the session's own command is the cause; false if it is not. */
  private static boolean closesAfterReply(Session session, Session self, String reason) {
    if (session == self) {
      session.input().closeAfterCommand(reason);
      return true;
    }
    return session.waiter() != null && session.waiter().postponesDismissal(reason);
  }

  /**
   * Closes subscribers of {@code user} who listen to what it may no longer hear as {@code next}.
   */
  private void closeSubscribers(User user, User next, Session self) {
    if (next.selectors().stream().anyMatch(Selector::allowsAllChannels)) {
      return;
    }
    List<ByteString> allowed = new ArrayList<>();
    next.selectors().forEach(selector -> allowed.addAll(selector.channels()));
    boolean keepsAll =
        user.selectors().stream()
            .allMatch(old -> !old.allowsAllChannels() && allowed.containsAll(old.channels()));
    if (keepsAll) {
      return;
    }
    sessions.forEach(
        session -> {
          if (session.identity() == user
              && session.type() == ClientType.PUBSUB
              && !mayListen(session, allowed)
              && !closesAfterReply(session, self, DENIED)) {
            session.close(DENIED);
          }
        });
  }

  private static boolean mayListen(Session session, List<ByteString> allowed) {
    return session.subscriptions().patterns().stream()
            .allMatch(pattern -> Selector.allowsChannel(allowed, pattern, true))
        && session.subscriptions().channels().stream()
            .allMatch(channel -> Selector.allowsChannel(allowed, channel, false))
        && session.subscriptions().shardChannels().stream()
            .allMatch(channel -> Selector.allowsChannel(allowed, channel, false));
  }
}
