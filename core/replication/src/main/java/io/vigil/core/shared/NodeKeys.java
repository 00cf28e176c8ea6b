package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.PortableUsers;
import io.vigil.core.acl.User;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Clock;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the nodes connected through password changes, of which they only learn hashes. Each node
 * has a random key, which it presents on its links before its password. Once such a link
 * replicates, the primary shares the key's hash, and the key alone then authenticates as the link's
 * user on every node.
 *
 * <p>A key outlasts passwords, so it lasts only while its node is a replica that is connected or
 * has lately been.
 *
 * <p>A self-managed group accepts none of these keys. It has {@link VoterKeys} instead.
 */
final class NodeKeys {
  private static final int MOST_KEYS = 64;
  private static final long DEPARTED_MS = 10_000;

  /** A node keeps its key for this long without replicating. */
  private static final long ABSENT_MS = 3_600_000;

  private record Departed(String user, long untilMs) {}

  private final Entries entries;
  private final AccessControl access;
  private final Settings settings;
  private final Clock clock;
  final String ownEntry;

  /** Null outside a self-managed group. */
  private final GroupAuth group;

  /** The entry for the key that each connection has presented, known or not. */
  private final Map<Session, String> presented = new LinkedHashMap<>();

  /** Replicas that left again before their keys could be published. */
  private final Map<String, Departed> departed = new LinkedHashMap<>();

  /** Since when this primary has missed the node of each key. */
  private final Map<String, Long> absentSinceMs = new LinkedHashMap<>();

  /** The users of the keys in effect, which stay while the entries are reloaded. */
  private final Map<String, String> accepted = new TreeMap<>();

  NodeKeys(Entries entries, Services services, Settings settings, String ownKey, GroupAuth group) {
    this.group = group;
    this.clock = services.env().clock();
    this.entries = entries;
    this.access = services.access();
    this.settings = settings;
    this.ownEntry = entryOf(ownKey);
  }

  private static String entryOf(String key) {
    return Kind.NODE_KEY.entry(PortableUsers.hash(key));
  }

  /** The user that this node's links authenticate as. */
  String ownUser() {
    return settings.masterUser.isSet() && settings.masterAuth.isSet()
        ? settings.masterUser.get()
        : "default";
  }

  /** Puts the entries into effect. */
  void refresh() {
    accepted.clear();
    entries.names(Kind.NODE_KEY).forEach(name -> accepted.put(name, holderOf(name)));
    departed.keySet().removeAll(accepted.keySet());
    if (group != null) {
      group.keys.refresh();
    }
  }

  boolean authenticate(Session session, String key) {
    presented.put(session, entryOf(key));
    User user = userOf(session);
    if (user != null) {
      session.authenticated(user);
    }
    return user != null;
  }

  /** The user that the key of {@code session} stands for, if it may still replicate, or null. */
  User userOf(Session session) {
    String entry = presented.get(session);
    String holder = entry == null || group != null ? null : accepted.get(entry);
    User user = holder == null ? null : access.user(holder);
    return user != null && user.isEnabled() && user.mayRun("psync") ? user : null;
  }

  /** The entry for the key that the session has presented, or the empty string. */
  String presentedBy(Session session) {
    return presented.getOrDefault(session, "");
  }

  void forget(Session session) {
    String entry = presented.remove(session);
    String holder = entry == null ? null : holderOf(session);
    if (holder != null && !accepted.containsKey(entry) && departed.size() < MOST_KEYS) {
      departed.put(entry, new Departed(holder, clock.monotonicMs() + DEPARTED_MS));
    }
  }

  /** Only a primary sees which nodes replicate. */
  void forgetAbsences() {
    absentSinceMs.clear();
  }

  private String holderOf(String entry) {
    return entries.get(entry).split(" ", -1)[0]; // A group has stored a voter id after the user.
  }

  /** The session's user; null unless it is a replica's link. */
  private String holderOf(Session session) {
    if (!(session.peer() instanceof Replica)
        || session.needsAuthentication()
        || !session.identity().mayRun("psync")) {
      return null;
    }
    return session.identity().name();
  }

  /** The keys of this node and of its replicas. */
  private Map<String, String> connected() {
    Map<String, String> holders = new LinkedHashMap<>();
    offer(holders, ownEntry, ownUser());
    presented.forEach((session, entry) -> offer(holders, entry, holderOf(session)));
    return holders;
  }

  /** Adds a key if it may be kept. */
  private void offer(Map<String, String> holders, String entry, String holder) {
    if (group == null
        && holder != null
        && holders.size() < MOST_KEYS
        && access.user(holder) != null) {
      holders.putIfAbsent(entry, holder);
    }
  }

  /** The records that add the keys of new members and remove all that may not be kept. */
  List<SharedRecord> changes() {
    long nowMs = clock.monotonicMs();
    Map<String, String> kept = connected();
    departed.values().removeIf(each -> each.untilMs < nowMs);
    departed.forEach((entry, each) -> offer(kept, entry, each.user));
    List<String> absent = new ArrayList<>(entries.names(Kind.NODE_KEY));
    absent.removeAll(kept.keySet());
    absentSinceMs.keySet().retainAll(absent);
    List<SharedRecord> changes = new ArrayList<>();
    for (String entry : absent) {
      if (nowMs - absentSinceMs.computeIfAbsent(entry, any -> nowMs) < ABSENT_MS) {
        offer(kept, entry, holderOf(entry));
      }
      if (!kept.containsKey(entry)) {
        changes.add(new SharedRecord(entry, null));
      }
    }
    kept.forEach(
        (entry, holder) -> {
          if (!holder.equals(entries.get(entry))) {
            changes.add(new SharedRecord(entry, holder));
          }
        });
    if (group != null) {
      changes.addAll(group.logins.changes());
    }
    return changes;
  }

  /** The records that remove the keys of all nodes that are not connected. */
  List<SharedRecord> revocations() {
    Map<String, String> connected = connected();
    List<SharedRecord> records = new ArrayList<>();
    entries.names(Kind.NODE_KEY).stream()
        .filter(name -> !connected.containsKey(name))
        .forEach(name -> records.add(new SharedRecord(name, null)));
    if (group != null) {
      records.addAll(group.logins.revocations());
    }
    return records;
  }
}
