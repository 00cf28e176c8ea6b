package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.Credentials;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.events.SentinelEvents;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.sentinel.net.Replies;

/**
 * One process a Sentinel watches: a primary, one of its replicas, or another Sentinel.
 *
 * <p>Each instance runs on its own timer: {@link #step} does everything that is due and sets the
 * timer to the next moment at which something can be, so that a deadline is met to the millisecond
 * rather than at the next tick. An event that may change the outcome (a reply, a lost connection, a
 * hello) calls {@code step} at once.
 */
public abstract sealed class Instance implements SentinelEvents.Subject
    permits DataNode, OtherSentinel {
  /** No instance sleeps longer than this, so that a stall of the whole process is noticed. */
  private static final long LONGEST_SLEEP_MS = 1_000;

  private static final long HELLO_RETRY_MS = 100;

  final LocalSentinel sentinel;
  String name;
  Address address;
  String runId;
  InstanceLink link;

  boolean subjectivelyDown;
  long subjectivelyDownSinceMs;
  boolean scriptKillSent;
  private boolean released;
  private Timer timer;

  /** When a hello message was last published through this instance. */
  long lastPublishMs;

  Instance(LocalSentinel sentinel, String name, Address address) {
    this.sentinel = sentinel;
    this.name = name;
    this.address = address;
  }

  public boolean subjectivelyDown() {
    return subjectivelyDown;
  }

  public LocalSentinel sentinel() {
    return sentinel;
  }

  public String runId() {
    return runId;
  }

  public String name() {
    return name;
  }

  public InstanceLink link() {
    return link;
  }

  public Address address() {
    return address;
  }

  /** {@code master}, {@code slave} or {@code sentinel}: the words of events. */
  public abstract String typeWord();

  /** The primary of the group this instance belongs to; itself for a primary. */
  public abstract MonitoredPrimary primary();

  public final long downAfterMs() {
    return primary().options.downAfterMs();
  }

  /** What a new connection authenticates with. */
  abstract Credentials credentials();

  /** The directive that gives the password for it. */
  abstract String passwordDirective();

  /**
   * Does what is due at {@code nowMs} beyond what all instances do, and says when it is due again.
   */
  abstract void act(long nowMs, Deadline deadline);

  /** Sends what is due on an open link. */
  abstract void sendPeriodic(long nowMs, Deadline deadline);

  /** A command's name as this group spells it: administrators may have renamed it. */
  public final String command(String name) {
    return primary().options.renamedCommand(name);
  }

  public final boolean isReleased() {
    return released;
  }

  /** Starts the life of a new instance; it may have been configured seconds ago. */
  final void start() {
    link.beginSilence();
    timer = sentinel.env().timers().schedule(0, this::step);
  }

  /** Ends it: no timer and no link remain. */
  void release() {
    released = true;
    Timer.cancelIfSet(timer);
    link.release(this);
    cancelScriptKill();
  }

  /** Does everything that is due now and sets the timer for what comes next. */
  public final void step() {
    if (released || !sentinel.isRunning()) {
      return;
    }
    long nowMs = sentinel.observeTime();
    Deadline deadline = new Deadline(nowMs + LONGEST_SLEEP_MS);
    link.closeStale(this, nowMs, deadline);
    link.connect(this, nowMs, deadline);
    if (link.isConnected()) {
      sendPeriodic(nowMs, deadline);
    } else if (link.canSend()) {
      pingWhenDue(nowMs, deadline); // On Redis, any publisher can overflow the subscription.
    }
    if (sentinel.isTilted()) {
      deadline.at(sentinel.tiltEndsMs());
    } else {
      checkSubjectivelyDown(nowMs, deadline);
      act(nowMs, deadline);
    }
    sleepUntil(deadline.earliestMs(), nowMs);
  }

  private void sleepUntil(long dueMs, long nowMs) {
    if (released) {
      return;
    }
    Timer.cancelIfSet(timer);
    timer = sentinel.env().timers().schedule(Math.max(1, dueMs - nowMs), this::step);
  }

  /** PING, when the last answer is old enough. */
  final void pingWhenDue(long nowMs, Deadline deadline) {
    long periodMs = sentinel.timings().pingPeriodFor(downAfterMs());
    long dueMs = Math.max(link.lastPongMs + periodMs, link.lastPingMs + periodMs / 2);
    if (nowMs >= dueMs && link.canSend()) {
      sendPing();
      dueMs = nowMs + periodMs;
    }
    deadline.at(dueMs);
  }

  /** Sends PING; the time of the oldest unanswered one stands until a valid answer comes. */
  final void sendPing() {
    long nowMs = sentinel.nowMs();
    link.lastPingMs = nowMs;
    if (link.activePingMs == 0) {
      link.activePingMs = nowMs;
    }
    link.send(this::receivedPong, command("PING"));
  }

  private void receivedPong(Reply reply) {
    long nowMs = sentinel.nowMs();
    link.lastPongMs = nowMs;
    String text = Replies.statusOrError(reply);
    if (this instanceof DataNode node && node.identity.isStranger()) {
      return;
    }
    if (text.startsWith("NOQUORUM")
        && this instanceof DataNode node
        && !node.report.awaitsQuorum()) {
      node.requestInfo();
    }
    if (text.startsWith("PONG")
        || text.startsWith("LOADING")
        || text.startsWith("NOQUORUM")
        || text.startsWith("MASTERDOWN")) {
      if (this instanceof DataNode && nowMs - link.lastAvailableMs > downAfterMs() / 2) {
        publishAgainSoon();
      }
      link.lastAvailableMs = nowMs;
      link.hasAnswered = true;
      link.wasLost = false;
      link.activePingMs = 0;
      cancelScriptKill();
      if (text.startsWith("PONG")) {
        answeredReady();
      }
      if (subjectivelyDown) {
        step();
      }
    } else if (text.startsWith("STALE") && this instanceof DataNode node) {
      node.requestInfo();
    } else if (text.startsWith("BUSY")
        && subjectivelyDown
        && !scriptKillSent
        && this instanceof DataNode node) {
      scriptKillSent = true;
      sentinel.events().debug("+script-kill-sent", this, "");
      node.scriptKill.send();
    }
  }

  private void cancelScriptKill() {
    if (this instanceof DataNode node) {
      node.scriptKill.cancel();
    }
  }

  /** The command connection has been opened. */
  void linkOpened() {}

  /** A PONG came, not merely a sign of life. */
  void answeredReady() {}

  /** Publishes a hello message through this instance when it is due. */
  final void publishWhenDue(long nowMs, Deadline deadline) {
    long dueMs = lastPublishMs == 0 ? nowMs : lastPublishMs + sentinel.timings().publishPeriodMs();
    if (nowMs >= dueMs && link.canSend()) {
      lastPublishMs = nowMs;
      HelloMessage hello = sentinel.helloFor(primary(), link.localHost());
      publish(hello);
      dueMs = nowMs + sentinel.timings().publishPeriodMs();
    }
    deadline.at(dueMs);
  }

  void publish(HelloMessage hello) {
    link.send(this::published, command("PUBLISH"), HelloMessage.CHANNEL, hello.encode());
  }

  /** A primary that was stalled holds its clients until it gets a new hello. */
  private void published(Reply reply) {
    if (reply instanceof Reply.Failure failure
        && (failure.code().equals("TRYAGAIN") || failure.code().equals("BUSY"))) {
      publishAgainSoon();
    }
  }

  private void publishAgainSoon() {
    long dueMs = sentinel.nowMs() + HELLO_RETRY_MS;
    lastPublishMs = Math.min(lastPublishMs, dueMs - sentinel.timings().publishPeriodMs());
    sentinel.env().timers().schedule(HELLO_RETRY_MS, this::step);
  }

  /**
   * As in Redis, an instance is down once a PING has had no valid reply for {@code downAfterMs}.
   * After a lost connection, that time counts from the last valid reply instead. Half of it must
   * still follow the PING, since the last reply can be older than a limit that was just lowered.
   */
  private void checkSubjectivelyDown(long nowMs, Deadline deadline) {
    boolean asked = link.activePingMs != 0 || !link.isConnected();
    long owedSinceMs = Math.max(link.lastAvailableMs, link.wasLost ? 0 : link.activePingMs);
    long silentSinceMs = Math.max(owedSinceMs, silenceStartsMs());
    long dueMs = Math.max(silentSinceMs + downAfterMs(), link.activePingMs + downAfterMs() / 2) + 1;
    boolean silent = asked && nowMs >= dueMs;
    if (asked && !silent) {
      deadline.at(dueMs);
      if (this instanceof MonitoredPrimary primary) {
        primary.scriptKill.sendBefore(dueMs, nowMs, deadline);
      }
    }
    boolean down = silent || isWrong(nowMs, deadline);
    if (down && !subjectivelyDown) {
      subjectivelyDown = true;
      subjectivelyDownSinceMs = nowMs;
      sentinel.events().warning("+sdown", this, "");
      wentDown();
    } else if (!down && subjectivelyDown) {
      subjectivelyDown = false;
      scriptKillSent = false;
      sentinel.events().warning("-sdown", this, "");
    }
  }

  /** It has just become SDOWN. */
  void wentDown() {}

  /** The moment before which silence does not count. */
  long silenceStartsMs() {
    return 0;
  }

  /** Reasons to hold an instance down although it answers. */
  boolean isWrong(long nowMs, Deadline deadline) {
    return false;
  }

  /** True when it was not held down within the last {@code periodMs}. */
  boolean noDownFor(long periodMs, long nowMs) {
    return subjectivelyDownSinceMs == 0 || nowMs - subjectivelyDownSinceMs > periodMs;
  }

  /** The flags field of the SENTINEL replies. */
  final String flags() {
    StringBuilder flags = new StringBuilder();
    appendFlag(flags, subjectivelyDown, "s_down");
    appendDownFlags(flags);
    appendFlag(flags, true, typeWord());
    appendFlag(flags, !link.isConnected(), "disconnected");
    appendRoleFlags(flags);
    appendFlag(flags, scriptKillSent, "script_kill_sent");
    return flags.toString();
  }

  void appendDownFlags(StringBuilder flags) {}

  void appendRoleFlags(StringBuilder flags) {}

  static void appendFlag(StringBuilder flags, boolean set, String word) {
    if (set) {
      if (!flags.isEmpty()) {
        flags.append(',');
      }
      flags.append(word);
    }
  }

  /**
   * How events name an instance: {@code <type> <name> <ip> <port> [@ <primary name> <ip> <port>]}.
   */
  @Override
  public final String describe() {
    String self = typeWord() + " " + announcedName() + " " + sentinel.announced(address).spaced();
    MonitoredPrimary primary = primary();
    return primary == this
        ? self
        : self + " @ " + primary.name + " " + sentinel.announced(primary.address).spaced();
  }

  /** Its name as others are told of it. */
  String announcedName() {
    return name;
  }

  @Override
  public final void record(String event, String text) {
    primary().observer.event(event, this, text);
  }

  @Override
  public final String notificationScript() {
    return primary().options.notificationScript();
  }
}
