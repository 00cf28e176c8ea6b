package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.base.NumericAddress;
import io.vigil.core.base.ObservedDelay;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Log.Level;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.PasswordSigner;
import io.vigil.core.link.RespLink;
import io.vigil.core.sentinel.config.ConfigurationStore;
import io.vigil.core.sentinel.config.SentinelException;
import io.vigil.core.sentinel.config.SentinelSettings;
import io.vigil.core.sentinel.config.Timings;
import io.vigil.core.sentinel.events.ScriptRunner;
import io.vigil.core.sentinel.events.SentinelEvents;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.sentinel.net.HostNames;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * This Sentinel's own state, which all groups share: its id, epoch, clock and settings.
 *
 * <p>Time enters as a parameter and every deadline is a timer, see {@link Instance#step}. What must
 * survive a crash (epochs, votes, addresses) goes to the configuration file before it is acted on:
 * a vote is durable before it is told to anyone. Durations are measured by the monotonic clock, so
 * a jump of the wall clock changes nothing; a stall of the process is noticed by the next step
 * being late, and leads to TILT: for a while this Sentinel only watches.
 */
public final class LocalSentinel {
  public static final int CRASH_AFTER_ELECTION = 1;
  public static final int CRASH_AFTER_PROMOTION = 2;

  private static final long HEARTBEAT_MS = 500;

  private final Env env;
  private final Supplier<Dialer> dialer;
  private final Rng rng;
  private final Timings timings = new Timings();
  private final ObservedDelay delay = new ObservedDelay();
  private final ScriptRunner scripts;
  private final SentinelEvents events;
  private final SentinelSettings settings;
  private final ConfigurationStore store;

  private final HostNames names;
  final PasswordSigner signer = new PasswordSigner("vigil sentinel hello");

  private BiConsumer<String, Boolean> helloReceiver;
  private Supplier<List<List<String>>> configuration;
  private String myId = "";
  private long currentEpoch;
  private boolean running;

  /** The address in this Sentinel's last hello, or null. */
  private Address announced;

  private final Set<Address> everAnnounced = new LinkedHashSet<>();
  private boolean tilted;
  private long tiltCount;
  private long tiltedSinceMs;
  private long lastTimeMs;
  private int simulatedFailures;

  public LocalSentinel(
      Env env,
      Supplier<Dialer> dialer,
      SentinelEvents.Publisher publisher,
      ConfigurationStore store,
      SentinelSettings settings) {
    this.settings = settings;
    this.env = env;
    this.dialer = dialer;
    this.store = store;
    this.names = new HostNames(env.dns(), env.timers(), () -> settings.resolveHostnames());
    this.rng = new Rng(env.entropy().nextLong());
    this.scripts = new ScriptRunner(env, timings);
    this.events = new SentinelEvents(env.log(), publisher, scripts);
    scripts.bind(events);
  }

  /** Sets who gets hello messages, and what supplies the statements that are saved. */
  public void bind(
      BiConsumer<String, Boolean> helloReceiver, Supplier<List<List<String>>> configuration) {
    this.helloReceiver = helloReceiver;
    this.configuration = configuration;
  }

  public Env env() {
    return env;
  }

  public Log log() {
    return env.log();
  }

  public Rng rng() {
    return rng;
  }

  public Timings timings() {
    return timings;
  }

  public SentinelEvents events() {
    return events;
  }

  public ScriptRunner scripts() {
    return scripts;
  }

  public SentinelSettings settings() {
    return settings;
  }

  public String myId() {
    return myId;
  }

  public void takeId(String id) {
    myId = id;
  }

  public long currentEpoch() {
    return currentEpoch;
  }

  /** True if {@code epoch} is new. The caller saves it. */
  public boolean raiseEpoch(long epoch) {
    boolean higher = Long.compareUnsigned(epoch, currentEpoch) > 0;
    if (higher) {
      currentEpoch = epoch;
    }
    return higher;
  }

  public boolean isRunning() {
    return running;
  }

  /**
   * Starts watching what the configuration named. A Sentinel without an id draws one, and saves it
   * before it speaks.
   */
  public void start(Runnable startGroups) {
    if (myId.isEmpty()) {
      myId = env.entropy().nextId();
    }
    running = true;
    lastTimeMs = nowMs();
    env.log().warning("Sentinel ID is " + myId);
    saveConfiguration();
    startGroups.run();
    heartbeat();
  }

  /** Time passes also for a Sentinel that watches nothing: a stall must be noticed. */
  private void heartbeat() {
    long dueMs = observeTime() + HEARTBEAT_MS;
    env.timers()
        .schedule(
            HEARTBEAT_MS,
            () -> {
              observeDelaySince(dueMs);
              heartbeat();
            });
  }

  /** The recent peak of event-loop lag and of the time that a save or a peer's vote takes. */
  public long delayMs() {
    return delay.ms();
  }

  void observeDelaySince(long startedMs) {
    long nowMs = nowMs();
    delay.record(nowMs, Math.max(0, nowMs - startedMs));
  }

  public long nowMs() {
    return env.clock().monotonicMs();
  }

  // ---- TILT

  /**
   * Reads the clock; a gap longer than the trigger since the last reading means that this process
   * was stopped: TILT.
   */
  public long observeTime() {
    long nowMs = nowMs();
    long gapMs = nowMs - lastTimeMs;
    lastTimeMs = nowMs;
    if (gapMs > timings.tiltTriggerMs()) {
      tiltedSinceMs = nowMs;
      if (!tilted) {
        tilted = true;
        tiltCount++;
        events.plain(Level.WARNING, "+tilt", null, "#tilt mode entered");
      }
    } else if (tilted && nowMs >= tiltEndsMs()) {
      tilted = false;
      events.plain(Level.WARNING, "-tilt", null, "#tilt mode exited");
    }
    return nowMs;
  }

  public boolean isTilted() {
    return tilted;
  }

  public long tiltCount() {
    return tiltCount;
  }

  public long tiltEndsMs() {
    return tiltedSinceMs + timings.tiltPeriodMs();
  }

  public long tiltSeconds() {
    return tilted ? (nowMs() - tiltedSinceMs) / 1000 : -1;
  }

  // ---- connections

  RespLink connect(Address address, LinkPolicy policy, RespLink.Events linkEvents) {
    return RespLink.connect(dialer.get(), address, policy, linkEvents);
  }

  public HostNames names() {
    return names;
  }

  /**
   * An address as others are told of it: host names only with {@code announce-hostnames}, else what
   * they stand for.
   */
  public Address announced(Address address) {
    String host = settings.announceHostnames() ? address.host() : names.numeric(address.host());
    return new Address(host, address.port());
  }

  // ---- epochs

  public long nextEpoch() {
    currentEpoch++;
    return currentEpoch;
  }

  /** Takes and saves another Sentinel's epoch if it is higher. */
  public void adoptEpoch(long epoch, Instance about) {
    if (raiseEpoch(epoch)) {
      saveConfiguration();
      announceEpoch(about);
    }
  }

  public void announceEpoch(Instance about) {
    events.plain(Level.WARNING, "+new-epoch", about, Long.toUnsignedString(currentEpoch));
  }

  // ---- hello

  /**
   * What those are told who listen at the far end of a link: that this Sentinel is at the address
   * the link has on this side, unless another is announced. A group in one network may not reach
   * the address another group knows.
   */
  HelloMessage helloFor(MonitoredPrimary primary, String localHost) {
    String host = settings.announceIp() != null ? settings.announceIp() : localHost;
    announced = new Address(host, settings.announcedPort());
    everAnnounced.add(announced);
    return new HelloMessage(
        announced, myId, currentEpoch, primary.name, primary.currentAddress(), primary.configEpoch);
  }

  /** {@code authorized} says that only a Sentinel's user can have sent it. */
  public void receivedHello(String text, boolean authorized) {
    helloReceiver.accept(text, authorized);
  }

  /** True for the address in this Sentinel's last hello. */
  public boolean isOwnAddress(Address address) {
    return address.equals(announced);
  }

  /** True for the address in any hello of this run, which can differ between links. */
  public boolean hasAnnounced(Address address) {
    return everAnnounced.contains(address);
  }

  /** False for an address that cannot be one, and for a name that may not or could not be read. */
  public boolean canBeReached(Address address) {
    return address.port() > 0
        && address.port() <= 65_535
        && !address.host().isEmpty()
        && names.isKnown(address.host());
  }

  // ---- simulated failures

  public void simulateFailures(int which) {
    simulatedFailures = which;
  }

  public int simulatedFailures() {
    return simulatedFailures;
  }

  public void crashIfAsked(int which) {
    if ((simulatedFailures & which) != 0) {
      env.log().warning("Sentinel CRASH because of SENTINEL simulate-failure");
      running = false;
      env.host().exit(99);
    }
  }

  // ---- configuration

  /** Refuses a host name where names are not to be resolved. */
  public void checkHost(String host) throws SentinelException {
    if (!settings.resolveHostnames() && !NumericAddress.isValid(host)) {
      throw new SentinelException(
          "Can't resolve instance hostname. '"
              + host
              + "' is not an IP address; hostnames need 'resolve-hostnames yes'.");
    }
  }

  /** Why the configuration cannot be saved; null if it can. */
  public String saveFailure() {
    return store.failure();
  }

  public void saveConfiguration() {
    store.save(configuration, error -> {});
  }

  /** Saves, and answers by {@code outcome} whether that worked. */
  public void saveConfiguration(ConfigurationStore.Outcome outcome) {
    long startedMs = nowMs();
    store.save(
        configuration,
        error -> {
          observeDelaySince(startedMs);
          outcome.saved(error);
        });
  }
}
