package io.vigil.core.tracking;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.env.Timers;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.CacheMode;
import io.vigil.core.session.LateMessages;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.KeyPositions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Tells clients which of their copies of values are out of date (CLIENT TRACKING).
 *
 * <pre>
 *   client reads a key      --> TrackedKeys: key -> clients
 *   the key changes         --> each of them is told, once; the key is forgotten
 *   there are too many keys --> some are forgotten, as if they had changed
 *
 *   client asks for prefixes --> Broadcasts: prefix -> clients, and the keys changed in this burst
 *   the burst is over        --> each of them is told of all these keys in one message
 * </pre>
 *
 * <p>A message to the client whose command runs waits until the command, or the whole transaction,
 * has been answered, so that it never stands inside of a reply; what is published to that client
 * waits here too. Databases are not told apart: a key stands for its namesakes in all of them.
 *
 * <p>Where a message goes: as a push to the client itself if it speaks RESP3, or to the one it
 * named by REDIRECT, in RESP3 as a push, in RESP2 as a message of the channel {@code
 * __redis__:invalidate} if that client is subscribed to anything.
 *
 * <p>While no client asks for any of this, a command costs a comparison or two and no memory.
 */
public final class Tracking {
  private static final byte[] INVALIDATE = ByteString.of("invalidate").array();
  private static final byte[] MESSAGE = ByteString.of("message").array();
  private static final byte[] CHANNEL = ByteString.of("__redis__:invalidate").array();
  private static final byte[] BROKEN = ByteString.of("tracking-redir-broken").array();

  /** Keys forgotten at a time where there are too many; more each time that did not suffice. */
  private static final int KEYS_PER_EFFORT = 100;

  private static final int BUDGET_SHARE = 8;
  private static final int BUCKETS_PER_SWEEP = 1024;

  /** Stands for all keys. */
  private static final byte[] ALL_KEYS = new byte[0];

  private final Timers timers;
  private final TrackedKeys keys;
  private final Broadcasts broadcasts = new Broadcasts();
  private final Map<Long, Session> clients = new LinkedHashMap<>();
  private final List<Pending> pending = new ArrayList<>();
  private final List<Pending> waiting = new ArrayList<>();
  private final KeyPositions positions = new KeyPositions();
  private long maxKeys;
  private int failedEfforts;
  private MemoryBudget budget = new MemoryBudget();
  private long chargedBytes;

  /** Null until a proxy may cache. */
  private Caches caches;

  /** Null unless the group has prefixes to cache. */
  private Observer observer;

  /** The client whose command runs or has run last: a reference that is rarely stored anew. */
  private Session latest;

  private boolean running;
  private boolean isolated;
  private boolean hasHadRedirects;

  /** A command goes on later: its client has read a part of the answer. */
  private boolean suspended;

  /** What was published to the client whose command runs, or null. */
  private LateMessages published;

  /** The same for the command that goes on later. */
  private LateMessages waitingPublished;

  /**
   * A key of which the client is to be told whose command runs, in the way that it had asked for by
   * then: later commands of its transaction may ask for another, or for none.
   */
  private record Pending(byte[] key, CacheMode mode) {}

  /** The near caches of a group's proxies. They share the table, under negative ids. */
  public interface Caches {
    boolean isEmpty();

    /** Whether a copy that ends at {@code endMs}, by its cache's clock, needs no invalidation. */
    boolean hasExpired(long id, long endMs);

    void invalidate(long id, byte[] key);

    void recallAll();
  }

  /** Hears of every change, whoever has read the key. */
  public interface Observer {
    void changed(byte[] array, int offset, int length);

    void allChanged();
  }

  /** What is told: keys, or null for all. */
  private interface Body {
    void write(ReplyWriter writer);
  }

  /**
   * Nobody is told of anything yet.
   *
   * @param timers for messages about what no command has done
   * @param seed drawn once per node
   */
  public Tracking(Timers timers, long seed) {
    this.timers = timers;
    this.keys = new TrackedKeys(seed);
  }

  // ---- who is told

  /** CLIENT TRACKING ON, by a client that has no other mode or may change to this one. */
  public void enable(Session session, CacheMode mode, List<ByteString> prefixes) {
    session.cacheMode(mode);
    clients.put(session.id(), session);
    hasHadRedirects |= mode.redirectId() != 0;
    if (mode.isBroadcast()) {
      for (ByteString prefix : prefixes.isEmpty() ? List.of(ByteString.EMPTY) : prefixes) {
        mode.addPrefix(prefix);
        broadcasts.add(prefix, session);
      }
    }
  }

  /**
   * The client is to be told nothing more, or is gone. What it has read is forgotten bit by bit.
   */
  public void disable(Session session) {
    CacheMode mode = session.cacheMode();
    if (mode != null) {
      mode.prefixes().forEach(prefix -> broadcasts.remove(prefix, session));
      clients.remove(session.id(), session); // A router may have opened its successor already.
      session.cacheMode(null);
    }
  }

  /**
   * Call periodically. A primary that may have been replaced cannot send the invalidations of its
   * successor's writes, so it closes the tracking clients, which makes them drop their caches. It
   * goes on doing so while it serves the reads that fill new ones.
   */
  public void review(boolean lostMajority, BooleanSupplier servesReads) {
    if (lostMajority && !clients.isEmpty() && (!isolated || servesReads.getAsBoolean())) {
      String reason = "this primary has lost its majority and cannot send invalidations";
      for (Session client : List.copyOf(clients.values())) {
        Session target = client.cacheMode() == null ? null : client.cacheMode().redirect();
        client.close(reason);
        if (target != null) {
          target.close(reason);
        }
      }
    }
    isolated = lostMajority;
  }

  /** A router has replaced a lane, which others may have had their invalidations sent to. */
  public void redirectAgainTo(Session target) {
    for (Session client : hasHadRedirects ? List.copyOf(clients.values()) : List.<Session>of()) {
      CacheMode mode = client.cacheMode();
      if (mode != null
          && mode.redirectId() == target.id()
          && !mode.awaitsRedirect()
          && mode.redirect() == null) {
        mode.set(mode.isBroadcast(), mode.isOptIn(), mode.isOptOut(), mode.isNoLoop(), target);
        invalidateAll(client);
      }
    }
  }

  /** Clients that are told. */
  public int clients() {
    return clients.size();
  }

  /** Keys remembered. */
  public int keys() {
    return keys.size();
  }

  /** Pairs of a key and a client that has read it. */
  public long items() {
    return keys.holders();
  }

  /** Different prefixes that clients have asked for. */
  public int prefixes() {
    return broadcasts.size();
  }

  /** The first client that has asked for prefixes, or null. */
  public Session broadcastClient() {
    return broadcasts.firstClient();
  }

  /** Most keys remembered, 0 for any number: {@code tracking-table-max-keys}. */
  public void maxKeys(long value) {
    maxKeys = value;
  }

  // ---- what commands do

  /**
   * A command of {@code session} follows. Until {@link #ends}, what is to be said to this very
   * client waits.
   */
  public void begins(Session session) {
    if (!clients.isEmpty()) {
      limit();
    }
    if (latest != session) {
      latest = session;
    }
    running = true;
  }

  /** The client whose command runs, or null. */
  public Session current() {
    return running ? latest : null;
  }

  /** The command has been answered. */
  public void ends() {
    running = false;
    if (!pending.isEmpty()) {
      sendPending(latest);
    }
    if (published != null) {
      LateMessages messages = published;
      published = null;
      messages.send();
    }
    if (!clients.isEmpty()) {
      CacheMode mode = latest.cacheMode();
      if (mode != null && mode.isChosen() && !choiceStillHolds(latest)) {
        mode.choose(false);
      }
    }
  }

  /** CLIENT CACHING is for what follows: a whole transaction, or a command that is held back. */
  private static boolean choiceStillHolds(Session session) {
    return session.inTransaction()
        || session.blockedReason() == BlockedReason.POSTPONED
        || isAboutClient(session);
  }

  /** The command goes on in a later turn of the loop: what is for its client waits until then. */
  public void suspends() {
    running = false;
    suspended = true;
    waiting.addAll(pending);
    pending.clear();
    if (published != null) {
      waitingPublished = published;
      published = null;
    }
  }

  /** It goes on. */
  public void resumes(Session session) {
    latest = session;
    running = true;
    suspended = false;
    pending.addAll(waiting);
    waiting.clear();
    published = waitingPublished;
    waitingPublished = null;
  }

  /** Where to write what is published to the client whose command runs; null for any other. */
  public ReplyWriter lateWriter(Session receiver) {
    if (receiver != current()) {
      return null;
    }
    if (published == null) {
      published = new LateMessages(receiver);
    }
    return published.writer();
  }

  private static boolean isAboutClient(Session session) {
    Command last = session.lastCommand();
    return last != null && last.parent() != null && last.parent().fullName().equals("client");
  }

  /** True when what the command reads is to be remembered for somebody. */
  public boolean concerns(Session session, long flags) {
    return session.cacheMode() != null
        && (flags & CommandFlag.READONLY.mask()) != 0
        && session.cacheMode().remembers();
  }

  /** {@code session} has read the keys of a command. */
  public void remember(Session session, Command command, Arguments words) {
    if (command.spec().has(CommandFlag.PUBSUB) || !command.findKeys(words, 0, positions)) {
      return;
    }
    for (int i = 0; i < positions.count(); i++) {
      int at = positions.position(i);
      keys.add(words.array(at), words.offset(at), words.length(at), session.id());
    }
  }

  /** {@code session} has read a key that its command does not name. */
  public void remember(Session session, byte[] key) {
    keys.add(key, 0, key.length, session.id());
  }

  public void caches(Caches value) {
    caches = value;
  }

  public void observer(Observer value) {
    observer = value;
  }

  /**
   * False if a further copy of {@code key} could make the table forget another key early. Writes
   * would wait for that invalidation, so the near caches keep below the limit on memory.
   */
  public boolean hasRoomForCache(long id, byte[] key) {
    return (maxKeys == 0 || keys.size() < maxKeys || keys.isHeldBy(key, id))
        && keys.heapBytes() + key.length < budget.capacityBytes() / BUDGET_SHARE / 4 * 3;
  }

  /** A near cache is about to get a copy of a key, which it does not use from {@code endMs} on. */
  public void rememberForCache(long id, byte[] key, long endMs) {
    keys.add(key, 0, key.length, id, endMs);
  }

  public boolean isCachedBy(long id, byte[] key) {
    return keys.isHeldBy(key, id);
  }

  public boolean hasCachedCopies() {
    return keys.hasExpiringHolders();
  }

  /** Forgets the expired copies in the next part of the table; true at the end of a pass. */
  public boolean forgetExpiredCopies() {
    return keys.sweep(caches::hasExpired, BUCKETS_PER_SWEEP);
  }

  /** Empties the near caches before the running change becomes visible. */
  public void recallCaches() {
    if (caches != null) {
      caches.recallAll();
    }
  }

  /** True as long as no change needs to be told of. */
  public boolean isIdle() {
    return clients.isEmpty() && keys.size() == 0 && observer == null;
  }

  /** The running command has changed or removed a key. */
  public void modified(byte[] array, int offset, int length) {
    broadcast(array, offset, length, current());
    tell(keys.remove(array, offset, length));
  }

  /** A key is gone, not by what a command does: its time had come, or its room was needed. */
  public void removed(byte[] array, int offset, int length) {
    broadcast(array, offset, length, null);
    tell(keys.remove(array, offset, length));
  }

  /**
   * As {@link #removed}, before the running command does anything: also its client is told at once.
   */
  public void removedBefore(byte[] array, int offset, int length) {
    boolean before = running;
    running = false;
    removed(array, offset, length);
    running = before;
  }

  private void broadcast(byte[] array, int offset, int length, Session writer) {
    if (observer != null) {
      observer.changed(array, offset, length);
    }
    if (broadcasts.collect(array, offset, length, writer) && !running) {
      timers.schedule(0, this::burstEnds);
    }
  }

  private void tell(TrackedKeys.Entry entry) {
    if (entry == null) {
      return;
    }
    for (int i = 0; i < entry.holders(); i++) {
      if (entry.holder(i) < 0) {
        if (!caches.hasExpired(entry.holder(i), entry.endMs(i))) {
          caches.invalidate(entry.holder(i), entry.key);
        }
        continue;
      }
      Session holder = clients.get(entry.holder(i));
      // One that has changed to BCAST since is told of prefixes only.
      if (holder == null || holder.cacheMode().isBroadcast()) {
        continue;
      }
      if (holder != current()) {
        send(holder, key(entry.key));
      } else if (!holder.cacheMode().isNoLoop()) {
        pending.add(new Pending(entry.key, holder.cacheMode()));
      }
    }
  }

  /** All keys of a database, or of all, are other ones or gone. */
  public void allChanged() {
    recallCaches();
    if (observer != null) {
      observer.allChanged();
    }
    for (Session session : List.copyOf(clients.values())) {
      if (session == current()) {
        pending.add(new Pending(ALL_KEYS, session.cacheMode()));
      } else if (session.cacheMode() != null) { // Not cut by what another has sent to it.
        send(session, ReplyWriter::nil);
      }
    }
    keys.clear();
  }

  /** Tells one client to drop its whole cache. To be called between commands. */
  public void invalidateAll(Session session) {
    send(session, ReplyWriter::nil);
  }

  /** The same for all BCAST clients. */
  public void invalidateBroadcastClients() {
    for (Session session : List.copyOf(clients.values())) {
      if (session.cacheMode() != null && session.cacheMode().isBroadcast()) {
        invalidateAll(session);
      }
    }
  }

  private void sendPending(Session session) {
    for (int i = 0; i < pending.size(); i++) {
      byte[] name = pending.get(i).key;
      if (!session.isClosing()) {
        send(session, pending.get(i).mode, name == ALL_KEYS ? ReplyWriter::nil : key(name));
      }
    }
    pending.clear();
  }

  /**
   * The commands of a connection have been run for now: who asked for prefixes is told, unless a
   * command goes on later, whose own client would be told inside of its answer.
   */
  public void burstEnds() {
    if (broadcasts.hasChanges() && !suspended) {
      broadcasts.drain(
          (client, changed) ->
              send(
                  client,
                  writer -> {
                    writer.array(changed.size());
                    changed.forEach(name -> writer.bulk(name.array()));
                  }));
    }
  }

  /** Forgets keys as long as there are too many, though not for long. */
  public void limit() {
    limitMemory();
    if (maxKeys == 0 || keys.size() <= maxKeys) {
      failedEfforts = 0;
      return;
    }
    failedEfforts++;
    int effort = KEYS_PER_EFFORT * failedEfforts;
    while (effort > 0 && keys.size() > maxKeys) {
      byte[] name = keys.any();
      tell(keys.remove(name, 0, name.length));
      effort--;
    }
    if (keys.size() <= maxKeys) {
      failedEfforts = 0;
    }
  }

  public void budget(MemoryBudget value) {
    budget = value;
  }

  /** Invalidates keys early while the table takes more than its share of the budget. */
  private void limitMemory() {
    boolean idle = clients.isEmpty() && (caches == null || caches.isEmpty());
    if (idle && keys.heapBytes() > budget.floorBytes() / 2) {
      keys.clear(); // Nobody is left to tell, and removing a million keys would stall the node.
    }
    while (!idle && keys.heapBytes() > budget.capacityBytes() / BUDGET_SHARE) {
      byte[] name = keys.any();
      tell(keys.remove(name, 0, name.length));
    }
    budget.charge(keys.heapBytes() - chargedBytes);
    chargedBytes = keys.heapBytes();
  }

  // ---- messages

  private static Body key(byte[] name) {
    return writer -> {
      writer.array(1);
      writer.bulk(name);
    };
  }

  private static void send(Session client, Body body) {
    send(client, client.cacheMode(), body);
  }

  private static void send(Session client, CacheMode mode, Body body) {
    Session target = mode.redirectId() == 0 ? client : mode.redirect();
    if (mode.awaitsRedirect()) {
      return;
    }
    if (target == null) {
      mode.redirectBroken();
      if (client.protocol() > 2) {
        ReplyWriter writer = client.pushWriter();
        writer.push(2);
        writer.bulk(BROKEN);
        writer.integer(mode.redirectId());
        client.pushed();
      }
      return;
    }
    if (target.isClosingAfterReply()) {
      return;
    }
    ReplyWriter writer = target.pushWriter();
    if (target.protocol() > 2) {
      writer.push(2);
      writer.bulk(INVALIDATE);
    } else if (mode.redirectId() != 0 && target.isSubscribed()) {
      writer.array(3);
      writer.bulk(MESSAGE);
      writer.bulk(CHANNEL);
    } else {
      return;
    }
    body.write(writer);
    target.pushed();
  }
}
