package io.vigil.core.lifecycle;

import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.Backoff;
import io.vigil.core.observe.InfoText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The orderly end of a node, asked for by SHUTDOWN or by a signal.
 *
 * <pre>
 *   RUNNING --request--> WAITING for a script, a successor, replicas --over, or out of time--> finish
 *      ^  `--- nothing to wait for ---------------------------------------------------^  |
 *      `------ abort, or the data set cannot be saved ------------------------- exit <---'
 * </pre>
 *
 * <p>Steps, order and log lines are those of Redis, but for the successor and for a script. One
 * that outlasts the timeout ends with the process, so that none of its writes are kept, unless that
 * would lose earlier writes. Before all that, a node waits while its end would lose data that are
 * on their way to another node or to a first AOF.
 */
public final class ShutdownSequence {
  /** How often scripts and replicas are looked at while waiting, in milliseconds. */
  private static final long LOOK_AGAIN_MS = 100;

  /**
   * What the one who asks wants.
   *
   * @param save save even without save points
   * @param noSave do not save even with save points
   * @param now do not wait for replicas
   * @param force end even if the data set cannot be saved
   * @param safe do not end while this node owns cluster slots, unless forced
   * @param failover promote a replica first
   */
  public record Options(
      boolean save, boolean noSave, boolean now, boolean force, boolean safe, boolean failover) {
    public Options(boolean save, boolean noSave, boolean now, boolean force) {
      this(save, noSave, now, force, false, false);
    }
  }

  /** What the deployment does before a node ends. */
  public interface Departure {
    /**
     * Has a replica put in this node's place; false when there is nobody to ask for that, or when
     * it is neither {@code requested} nor configured.
     */
    default boolean askForSuccessor(boolean requested) {
      return false;
    }

    /** True while the successor that was asked for may still come. */
    default boolean awaitsSuccessor() {
      return false;
    }

    /** For one shutdown: says, whenever it is asked, why the node must stay for now, or null. */
    default Supplier<String> guard() {
      return () -> null;
    }

    /** True for a cluster primary with slots. */
    default boolean ownsSlots() {
      return false;
    }

    /** In a self-managed group, closes the clients between commands. Then runs {@code done}. */
    default void drainClients(long timeoutMs, Runnable done) {
      done.run();
    }

    /** Tells other nodes and proxies which commands have not run; true if that takes time. */
    default boolean releaseRelays() {
      return false;
    }

    /** Announces that a save will block this node until it exits; true while that takes time. */
    default boolean announceExit() {
      return false;
    }

    /** Undoes the last three steps: the shutdown was given up. */
    default void admitClients() {}
  }

  /** The node, as far as its end goes. The defaults suit one without data. */
  public interface Owner {
    /** The word in the last log line: Redis or Sentinel. */
    String product();

    /** True when the configuration has save points. */
    default boolean hasSavePoints() {
      return false;
    }

    /** True while the data set is incomplete and must not be saved. */
    default boolean isLoading() {
      return false;
    }

    /** True while a script is in the middle of its changes, which must not be saved in part. */
    default boolean runsScript() {
      return false;
    }

    /** Stops that script; false if it must go on, because part of its changes would remain. */
    default boolean stopScript() {
      return false;
    }

    /** While {@code may}, a limit must not end that script, since its writes would then remain. */
    default void mayDiscardScript(boolean may) {}

    /** True if a restart finds all acknowledged writes in the AOF. */
    default boolean hasCompleteAof() {
      return false;
    }

    /** True while the data are in no AOF yet, but soon will be. */
    default boolean writesFirstAof() {
      return false;
    }

    /** Milliseconds to wait for a script and for replicas at most. */
    long patienceMs();

    Departure departure();

    /** True when no replica lags, or there is none. */
    default boolean replicasInSync() {
      return true;
    }

    /** True while a replica has not confirmed that it has loaded its snapshot. */
    default boolean hasUnconfirmedReplica() {
      return false;
    }

    /** Pauses writes and asks replicas where they are. */
    default void startWaiting() {}

    /** Takes the pause back: the shutdown was given up. */
    default void stopWaiting() {}

    /** Writes a log line for each replica that lags, and one with the sum, if there are any. */
    default void reportReplicas() {}

    /**
     * Brings the append-only file, if there is one, to its end.
     *
     * @return false when the node must not end, unless {@code force}: the reason is in the log
     */
    default boolean finishFile(boolean force) {
      return true;
    }

    /** True if the AOF lacks acknowledged writes, which a restart would therefore lose. */
    default boolean hasUnsavedWrites() {
      return false;
    }

    /** Saves the data set, blocking; false when it failed, which has been logged. */
    default boolean saveFinally() {
      return true;
    }

    /** Removes what a background save or rewrite has written so far. */
    default void removeUnfinishedFiles() {}

    /** The pid file to remove, or null. */
    String pidFile();

    /** Closes the listening sockets. */
    void stopListening();
  }

  /** Told when a shutdown that it asked for is given up. */
  public interface Waiter {
    void shutdownFailed();
  }

  private final Env env;
  private final Owner owner;
  private final List<Waiter> waiters = new ArrayList<>();
  private Options options;
  private long deadlineMs;
  private long successorDueMs;
  private Timer timer;
  private Supplier<String> guard;

  /** Why the shutdown is postponed; null unless it is. */
  private String postponedFor;

  /** What a signal has asked for; null unless one has yet to be obeyed. */
  private Options signalled;

  private final Backoff retries = new Backoff();
  private Timer retryTimer;

  /** How many shutdowns have been given up. */
  private int attempts;

  public ShutdownSequence(Env env, Owner owner) {
    this.env = env;
    this.owner = owner;
  }

  /** True from a request until it is given up. */
  public boolean isUnderWay() {
    return options != null;
  }

  /** Why the node stays beyond {@code shutdown-timeout}; null unless it does. */
  public String postponedFor() {
    return postponedFor;
  }

  /** As {@link #request}, but repeated until it succeeds, since the sender sees no error. */
  public void signal(Options wanted, Waiter waiter) {
    signalled = wanted;
    request(wanted, waiter);
  }

  /** Milliseconds left to wait for replicas; -1 while nobody waits for them. */
  public long patienceLeftMs() {
    return timer == null || postponedFor != null
        ? -1
        : Math.max(0, deadlineMs - env.clock().monotonicMs());
  }

  /** Adds the remaining wait, if any, to INFO server. */
  public void writeInfo(InfoText out) {
    long leftMs = patienceLeftMs();
    if (leftMs >= 0) {
      out.field("shutdown_in_milliseconds", leftMs);
    }
  }

  /**
   * Ends the node now or soon. While one is under way a further request only adds its waiter,
   * unless it overrides a postponement or the wait for a script.
   *
   * @param waiter told if it comes to nothing; may be null
   */
  public void request(Options wanted, Waiter waiter) {
    if (waiter != null) {
      waiters.add(waiter);
    }
    if (isUnderWay()) {
      if ((postponedFor != null && (wanted.now() || wanted.force()))
          || (wanted.noSave() && owner.runsScript())) {
        options = wanted;
      }
      return;
    }
    options = wanted;
    guard = owner.departure().guard();
    log().warning("User requested shutdown...");
    begin();
  }

  /** Why ending now would lose data that are on their way elsewhere; null if it would not. */
  private String objection() {
    String reason = options.now() || options.force() ? null : guard.get();
    if (reason == null && signalled != null && !options.force() && owner.writesFirstAof()) {
      return "the first AOF is still being written";
    }
    return reason;
  }

  /** True if {@code step} cannot be taken now, and will be tried again. */
  private boolean postpones(Runnable step) {
    String reason = objection();
    if (reason == null || owner.runsScript()) { // The wait for a script asks again.
      postponedFor = null;
      return false;
    }
    postpone(reason, "FORCE", step);
    return true;
  }

  private void postpone(String reason, String override, Runnable step) {
    if (!reason.equals(postponedFor)) {
      log().notice("The shutdown waits: " + reason + ". SHUTDOWN " + override + " does not wait.");
    }
    postponedFor = reason;
    timer = env.timers().schedule(LOOK_AGAIN_MS, step);
  }

  private void begin() {
    if (postpones(this::begin)) {
      return;
    }
    if (owner.isLoading()) {
      options =
          new Options(
              false, true, options.now(), options.force(), options.safe(), options.failover());
    }
    deadlineMs = env.clock().monotonicMs() + owner.patienceMs();
    if (!beginsToAwaitScript()) {
      lookForSuccessor();
    }
  }

  private boolean beginsToAwaitScript() {
    if (!owner.runsScript() || options.noSave()) {
      return false;
    }
    owner.startWaiting();
    log().notice("Waiting for a script to end before shutting down.");
    awaitScript();
    return true;
  }

  private void awaitScript() {
    owner.mayDiscardScript(owner.runsScript() && postponedFor == null && !needsSave());
    if (!owner.runsScript()) {
      if (postponedFor != null) { // The replicas still need time for the script's writes.
        postponedFor = null;
        deadlineMs = env.clock().monotonicMs() + owner.patienceMs();
      }
      lookForSuccessor();
    } else if (options.noSave()) {
      exit();
    } else if (owner.stopScript() || !isOutOfTime()) {
      timer = env.timers().schedule(LOOK_AGAIN_MS, this::awaitScript);
    } else {
      discardScript();
    }
  }

  /** Exits in the middle of a script, without a save, if all earlier writes outlast that. */
  private void discardScript() {
    String reason = needsSave() ? "the data cannot be saved until a script ends" : objection();
    if (reason == null) {
      exit();
    } else if (signalled != null) {
      postpone(reason, "NOSAVE", this::awaitScript);
    } else {
      log().warning("Can't exit: " + reason + ".");
      fail();
    }
  }

  private boolean needsSave() {
    return !options.force()
        && (options.save() || (owner.hasSavePoints() && !owner.hasCompleteAof()));
  }

  private void lookForSuccessor() {
    if ((options.failover() || !options.now())
        && owner.departure().askForSuccessor(options.failover())) {
      log().notice("Asked for a replica to take over before shutting down.");
      successorDueMs = env.clock().monotonicMs() + owner.patienceMs() / 2;
      timer = env.timers().schedule(LOOK_AGAIN_MS, this::awaitSuccessor);
    } else {
      drainClients();
    }
  }

  private void awaitSuccessor() {
    if (owner.departure().awaitsSuccessor() && env.clock().monotonicMs() < successorDueMs) {
      timer = env.timers().schedule(LOOK_AGAIN_MS, this::awaitSuccessor);
    } else {
      drainClients();
    }
  }

  private void drainClients() {
    if (options.now() || owner.runsScript()) {
      awaitReplicas();
      return;
    }
    drain(deadlineMs - env.clock().monotonicMs(), this::awaitReplicas);
  }

  private void drain(long timeoutMs, Runnable next) {
    int attempt = attempts;
    owner
        .departure()
        .drainClients(
            timeoutMs,
            () -> {
              if (attempt == attempts) {
                next.run();
              }
            });
  }

  private void awaitReplicas() {
    if (options.now() || isOutOfTime() || areReplicasReady()) {
      finish();
      return;
    }
    owner.startWaiting();
    log().notice("Waiting for replicas before shutting down.");
    timer = env.timers().schedule(LOOK_AGAIN_MS, this::lookAgain);
  }

  private void lookAgain() {
    if (areReplicasReady() || isOutOfTime()) {
      finish();
    } else {
      timer = env.timers().schedule(LOOK_AGAIN_MS, this::lookAgain);
    }
  }

  private boolean areReplicasReady() {
    return owner.replicasInSync() && !(owner.hasUnconfirmedReplica() && waitsForFirstSync());
  }

  /**
   * Without an AOF, NOSAVE gives the data up, and a final save must not be delayed, because the
   * process may be killed during the wait.
   */
  private boolean waitsForFirstSync() {
    return owner.hasCompleteAof() || !(options.noSave() || savesAtExit());
  }

  private boolean savesAtExit() {
    return (owner.hasSavePoints() && !options.noSave()) || options.save();
  }

  private boolean isOutOfTime() {
    return env.clock().monotonicMs() >= deadlineMs;
  }

  private void finish() {
    // The copy that this node relied on may be gone since it began.
    if (postpones(this::begin)) {
      owner.stopWaiting();
      owner.departure().admitClients();
      return;
    }
    if (beginsToAwaitScript()) {
      return;
    }
    Departure departure = owner.departure();
    if (!owner.runsScript()
        && ((!options.now() && departure.releaseRelays())
            || (savesAtExit() && departure.announceExit()))) {
      timer = env.timers().schedule(LOOK_AGAIN_MS, this::finish);
    } else {
      exit();
    }
  }

  private void exit() {
    if (!owner.runsScript()) {
      exitNow();
      return;
    }
    // The script's client needs an error first, or its library would send it to the next primary.
    drain(
        0,
        () -> {
          if (owner.runsScript()) {
            exitNow();
          } else {
            lookForSuccessor();
          }
        });
  }

  private void exitNow() {
    if (options.safe() && !options.force() && owner.departure().ownsSlots()) {
      log().warning("Refusing a safe shutdown: this primary still owns slots. Fail over first.");
      fail();
      return;
    }
    owner.reportReplicas();
    if (!owner.finishFile(options.force())) {
      fail();
      return;
    }
    if (!options.force() && !options.noSave() && owner.hasUnsavedWrites()) {
      log().warning("The AOF lacks writes, can't exit. SHUTDOWN FORCE gives them up.");
      fail();
      return;
    }
    if (owner.runsScript()) {
      log()
          .warning(
              "A script is still running. Its writes and those of its transaction are discarded.");
    } else if (savesAtExit()) {
      log().notice("Saving the final RDB snapshot before exiting.");
      if (!owner.saveFinally()) {
        if (!options.force()) {
          log().warning("Error trying to save the DB, can't exit.");
          fail();
          return;
        }
        log().warning("Error trying to save the DB. Exit anyway.");
      }
    }
    owner.removeUnfinishedFiles();
    removePidFile();
    owner.stopListening();
    log().warning(owner.product() + " is now ready to exit, bye bye...");
    env.host().exit(0);
  }

  private void fail() {
    log().warning("Errors trying to shut down the server. Check the logs for more information.");
    giveUp();
    if (signalled != null && retryTimer == null) {
      long delayMs = retries.failed(env.clock().monotonicMs());
      log()
          .warning("The shutdown is tried again in " + delayMs + " ms. SHUTDOWN ABORT cancels it.");
      retryTimer = env.timers().schedule(delayMs, this::retry);
    }
  }

  private void retry() {
    retryTimer = null;
    if (signalled != null) {
      request(signalled, null);
    }
  }

  private void removePidFile() {
    String path = owner.pidFile();
    if (path == null) {
      return;
    }
    log().notice("Removing the pid file.");
    try {
      env.disk().delete(path);
    } catch (IOException e) {
      log().warning("Error removing the pid file " + path + ": " + e.getMessage());
    }
  }

  /** SHUTDOWN ABORT; false when nothing is under way. */
  public boolean abort() {
    if (!isUnderWay() && signalled == null) {
      return false;
    }
    signalled = null;
    log().notice("Shutdown manually aborted.");
    giveUp();
    return true;
  }

  private void giveUp() {
    options = null;
    postponedFor = null;
    attempts++;
    owner.mayDiscardScript(false);
    owner.departure().admitClients();
    if (timer != null) {
      timer.cancel();
      timer = null;
      owner.stopWaiting();
    }
    List<Waiter> told = new ArrayList<>(waiters);
    waiters.clear();
    told.forEach(Waiter::shutdownFailed);
  }

  private Log log() {
    return env.log();
  }
}
