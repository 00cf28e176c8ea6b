package io.vigil.embed;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.forwarding.NearCaches;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.persist.load.DefaultAof;
import io.vigil.core.proxy.ProxyConfig;
import io.vigil.core.relay.NearCache;
import io.vigil.core.service.Doors;
import io.vigil.core.service.Served;
import io.vigil.core.service.ServedNode;
import io.vigil.core.service.ServedProxy;
import io.vigil.core.service.ServedSentinel;
import io.vigil.core.service.StartedFrom;
import io.vigil.transport.GuestHost;
import io.vigil.transport.HeapReserve;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.Transport;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One life of a node, from its start to its end: what a process is to a server of its own.
 *
 * <pre>
 *   begin --> a thread: configuration, node, sockets, data --ready--> event loop --> over
 *                            `---- a mistake, a port in use -------------------------^
 * </pre>
 *
 * <p>It ends by {@link #kill}, by {@link #end}, by SHUTDOWN of a client, or by a bug. Its sockets,
 * files and threads are gone then, and so is its memory, whoever still holds this object. Any
 * thread may call; what is given to {@link #ask} and {@link #when} runs in the node's own.
 */
final class Life {
  /** All that there is of a node while it lives. */
  private record Parts(
      Transport transport,
      Served served,
      ShutdownSequence.Owner owner,
      ShutdownSequence shutdown,
      Watches watches) {}

  private static final long FULL_HEAP_PAUSE_MS = 500;
  private static final GuestLog.Role NO_ROLE = () -> 'C';

  private final Blueprint blueprint;
  private final Faults faults;
  private final GuestLog log;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  /** Tells whoever waits for an answer that there will be none. */
  private final Set<Runnable> refusals = ConcurrentHashMap.newKeySet();

  private final Thread thread;
  private final HeapReserve reserve;

  /** Null before the sockets are open, and after the end. */
  private volatile Parts parts;

  private volatile Transport transport;
  private volatile NearCache nearCache;
  private volatile boolean killed;
  private volatile boolean unsaved;
  private volatile Throwable failure;
  private volatile boolean crashed;
  private volatile String password = "";
  private volatile InitialSettings initialSettings;

  /** True once {@code vigil-group-near-cache} has been set. */
  private volatile boolean lends;

  /** Completes when a suspended node may go on; null where it is not suspended. */
  private CompletableFuture<Void> suspension;

  private Life(Blueprint blueprint, Faults faults) {
    this.faults = faults;
    this.blueprint = blueprint;
    this.log = new GuestLog(blueprint);
    this.reserve = isProxy() ? HeapReserve.none() : HeapReserve.forEmbeddedNode();
    this.thread = new Thread(this::live, "vigil-" + blueprint.port());
    thread.setDaemon(true);
  }

  /** Starts a node, and does not wait for it. */
  static Life begin(Blueprint blueprint, Faults faults) {
    Life life = new Life(blueprint, faults);
    faults.lives.add(life);
    life.thread.start();
    return life;
  }

  private boolean isProxy() {
    return blueprint.proxy() != null;
  }

  /** The latest value of {@code requirepass}. */
  String password() {
    return password;
  }

  /** Those of a server, once it is ready. */
  InitialSettings initialSettings() {
    return initialSettings;
  }

  /** Null unless this is a running proxy. */
  NearCache nearCache() {
    return nearCache;
  }

  Faults faults() {
    return faults;
  }

  /**
   * Waits until the node serves.
   *
   * @throws VigilException when it has ended instead; nothing of it is left then
   */
  void awaitReady() {
    ready.handle((unusedResult, unusedFailure) -> null).join();
    if (ready.isCompletedExceptionally()) {
      awaitEnd();
      Throwable problem = ready.handle((unused, failure) -> failure).join();
      throw new VigilException(
          (isProxy() ? "proxy " : "node ")
              + blueprint.address()
              + " failed to start: "
              + reason(problem),
          failure == null ? problem : failure);
    }
  }

  private String reason(Throwable problem) {
    return switch (problem) {
      case ConfigError error -> error.problem();
      case Ended unused -> log.lastWarnings();
      default -> problem.toString();
    };
  }

  /** The node has ended before it served; its log says why. */
  private static final class Ended extends Exception {
    private static final long serialVersionUID = 1L;
  }

  // ---- the node's own thread

  private void live() {
    try {
      serve();
    } finally {
      // The node's memory is freed first, since the heap may be full.
      reserve.release();
      noteLeases(parts);
      parts = null;
      nearCache = null;
      faults.lives.remove(this);
      transport = null;
      log.role(NO_ROLE);
      announceEnd();
      log.close();
    }
  }

  private void serve() {
    try {
      build();
    } catch (Throwable e) { // Errors too: whoever waits must hear of it.
      prepareCleanup();
      kill(transport);
      ready.completeExceptionally(e);
    }
    if (transport != null) {
      try {
        transport.run();
      } catch (OutOfMemoryError full) {
        if (!isProxy()) {
          throw full;
        }
        failure = full;
        retryCleanup();
      }
    }
  }

  private void retryCleanup() {
    while (true) {
      try {
        prepareCleanup();
        transport.close();
        return;
      } catch (OutOfMemoryError full) {
        if (killed) {
          throw full;
        }
        Waiting.pause(FULL_HEAP_PAUSE_MS);
      }
    }
  }

  private void announceEnd() {
    try {
      if (crashed && !isProxy()) {
        String cause =
            failure instanceof OutOfMemoryError
                ? "because the JVM ran out of memory"
                : "by a bug in Vigil: please report it";
        String text = "Node " + blueprint.address() + " has ended " + cause;
        log.warning(text + ": " + failure);
        report(text, failure);
      }
    } finally {
      over.complete(null);
      ready.completeExceptionally(new Ended());
      refusals.forEach(Runnable::run);
    }
  }

  private static void kill(Transport loops) {
    if (loops != null) {
      loops.stop();
    }
  }

  private void build() throws ConfigError, IOException, Ended {
    GuestHost host = new GuestHost(this::exited);
    Disk real = new SystemDisk(host);
    ConfigOverlay overlay =
        blueprint.disk() == null ? null : new ConfigOverlay(blueprint.disk(), real);
    Disk disk = overlay == null ? real : overlay;
    String file = blueprint.disk() == null ? null : Blueprint.FILE;
    ConfigRegistry registry = new ConfigRegistry(new Settings(host));
    if (blueprint.proxy() != null) {
      ProxyConfig.prepare(registry.settings());
    }
    ConfigLoader loader = new ConfigLoader(registry, disk, host, log, blueprint.sentinel());
    loader.load(file, null, file == null ? String.join("\n", blueprint.lines()) : "");
    Settings settings = registry.settings();
    if (overlay != null) {
      overlay.endLoading(settings.aclFile.get());
    }
    registry.follow(() -> password = settings.requirePass.get());
    registry.follow(() -> log.level(settings.logLevel.get()));
    registry.follow(() -> log.hideUserData(settings.hideUserDataFromLog.get()));
    registry.follow(
        () -> {
          if (!settings.vigilGroupNearCache.get().isEmpty()) {
            lends = true;
          }
        });
    host.maxMemory(settings.maxMemoryBytes.get());
    transport = new Transport(host, log, settings.ioThreads.getInt(), this::failed);
    Watches watches = new Watches();
    Env env = isProxy() ? transport.env() : environment(transport.env(), overlay, watches);
    String java = System.getProperty("java.home") + "/bin/java";
    String executable = ProcessHandle.current().info().command().orElse(java);
    StartedFrom from = new StartedFrom(registry, loader, file, executable, null);
    if (!isProxy() && !blueprint.sentinel()) {
      DefaultAof.apply(env, settings, loader);
    }
    Served served =
        isProxy()
            ? proxy(host, settings)
            : blueprint.sentinel() ? new ServedSentinel(env, from) : new ServedNode(env, from);
    log.role(served::role);
    Doors doors = new Doors(registry, env, served);
    ShutdownSequence.Owner owner = served.owner(doors::close);
    ShutdownSequence shutdown = new ShutdownSequence(env, owner);
    if (!doors.open()) {
      throw new Ended();
    }
    parts = new Parts(transport, served, owner, shutdown, watches);
    if (killed) {
      throw new Ended();
    }
    served.start(
        shutdown,
        () -> {
          if (served instanceof ServedNode server) {
            initialSettings = InitialSettings.of(server.node());
          }
          ready.complete(null);
        });
  }

  private Served proxy(GuestHost host, Settings settings) {
    Blueprint.ProxyPlan plan = blueprint.proxy();
    host.limitProxy(plan.maxMemoryBytes());
    if (plan.tls() != null) {
      transport.encryptOutgoing(plan.tls());
    }
    Env env = transport.env();
    ServedProxy served = new ServedProxy(env, settings, plan.nodes());
    nearCache = served.proxy().relay().cache();
    if (plan.ownProcessOnly()) {
      served.filterClients(next -> new OwnProcessAcceptor(next, env.offload(), blueprint.port()));
    }
    return served;
  }

  private Env environment(Env real, Disk disk, Watches watches) {
    return new Env(
        new ShiftedClock(real.clock(), faults),
        real.timers(),
        real.entropy(),
        new GatedNetwork(new FaultyNetwork(real, faults, blueprint.port()), watches::look),
        disk == null ? real.disk() : disk,
        real.dns(),
        real.offload(),
        real.processes(),
        real.host(),
        real.log());
  }

  /** The node has ended itself: by SHUTDOWN, or since it cannot go on. */
  private void exited(int status) {
    if (status != 0 && ready.isDone()) { // Otherwise whoever starts it is told.
      String reason = log.lastWarnings();
      report("Node " + blueprint.address() + " stopped: " + reason, new VigilException(reason));
    }
    kill(transport);
  }

  /** A bug: nobody knows what state the node is in, so it ends. Its program goes on. */
  private void failed(Throwable bug) {
    prepareCleanup();
    if (!crashed) {
      failure = bug;
      crashed = true;
    }
    kill(transport);
  }

  /** Closing sockets needs memory, and a proxy that fails to close its port cannot restart. */
  private void prepareCleanup() {
    reserve.release();
    while (isProxy() && !killed && reserve.isHeapFull()) {
      Waiting.pause(FULL_HEAP_PAUSE_MS);
    }
  }

  private void report(String text, Throwable why) {
    failure = why;
    System.getLogger(GuestLog.LOGGER).log(System.Logger.Level.ERROR, text, why);
  }

  // ---- the end

  /** True from the moment on at which it has ended, whoever ended it. */
  boolean isOver() {
    return over.isDone();
  }

  /** The bug, or the trouble, that has ended this node; null where there was none. */
  Throwable failure() {
    return failure;
  }

  /** Ends the node as a crash does, and waits until nothing of it is left. */
  void kill() {
    checkCaller();
    killed = true;
    kill(transport);
    resume();
    awaitEnd();
  }

  /**
   * Ends the node in order: what is to be saved is saved. Nobody waits for replicas.
   *
   * @throws VigilException when the data could not be saved; the node has ended all the same
   */
  void end() {
    checkCaller();
    resume();
    Parts now = parts;
    if (now != null) {
      now.transport().execute(() -> requestEnd(now.shutdown()));
    }
    awaitEnd();
    if (unsaved) {
      throw new VigilException(
          "the data of node " + blueprint.address() + " could not be saved: " + log.lastWarnings());
    }
  }

  /** Ends a proxy after it has closed each client between two commands. */
  void drain() {
    killed = true; // Ends a start or a cleanup that is in progress.
    Parts now = parts;
    if (now != null) {
      ShutdownSequence.Owner owner = now.owner();
      Transport loops = now.transport();
      loops.execute(() -> owner.departure().drainClients(owner.patienceMs(), loops::stop));
    }
    awaitEnd();
  }

  private void requestEnd(ShutdownSequence shutdown) {
    shutdown.request(
        new ShutdownSequence.Options(false, false, true, false),
        () -> {
          unsaved = true;
          shutdown.request(new ShutdownSequence.Options(false, true, true, true), null);
        });
  }

  void awaitEnd() {
    Transport.awaitEnd(thread);
  }

  void checkCaller() {
    if (Thread.currentThread() == thread) {
      throw new IllegalStateException("cannot stop a node from its log callback");
    }
  }

  // ---- standing still

  /** Stops the node in the middle of things, as SIGSTOP does; returns once it stands. */
  synchronized void suspend() {
    Parts now = parts;
    if (suspension != null || now == null) {
      GuestLog.noEffect("suspend()", "node " + blueprint.address() + " is stopped or suspended");
      return;
    }
    CompletableFuture<Void> goesOn = new CompletableFuture<>();
    CompletableFuture<Void> stands = new CompletableFuture<>();
    submit(
        stands,
        any -> {
          noteLeases(now);
          stands.complete(null);
          goesOn.join();
        });
    suspension = goesOn;
    stands.handle((unusedResult, unusedFailure) -> null).join();
  }

  synchronized boolean isSuspended() {
    return suspension != null;
  }

  /** Lets a suspended node go on. */
  synchronized void resume() {
    if (suspension != null) {
      suspension.complete(null);
      suspension = null;
    }
  }

  // ---- near caches

  /** Takes back what proxies have cached. A suspended node does so before it renews a lease. */
  synchronized void recallNearCaches() {
    Parts now = parts;
    NearCaches caches = lentCaches(now);
    if (caches == null) {
      return;
    }
    tell(
        any -> {
          caches.recallAll();
          if (!caches.isOpen()) {
            noteLeases(now);
          }
        });
    if (suspension == null) {
      // A node that ends meanwhile notes its leases first.
      Waiting.answer(when(any -> !caches.awaitsProxies()).exceptionally(gone -> null));
    }
  }

  /** Call on the node's thread when it can no longer recall its leases. */
  private void noteLeases(Parts now) {
    NearCaches caches = lentCaches(now);
    if (caches != null) {
      faults.abandonLeases(caches.longestLeaseMs());
    }
  }

  private NearCaches lentCaches(Parts now) {
    return lends && now != null && now.served() instanceof ServedNode server
        ? server.node().nearCaches()
        : null;
  }

  // ---- questions

  /** Asks the node something, between two of its commands. */
  <T> CompletableFuture<T> ask(Function<Served, T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    submit(
        answer,
        now -> {
          try {
            answer.complete(question.apply(now.served()));
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  /** Has the node do something, between two of its commands. */
  CompletableFuture<Void> tell(Consumer<Served> order) {
    return ask(
        served -> {
          order.accept(served);
          return null;
        });
  }

  /** Completes as soon as {@code condition} holds for the node. */
  CompletableFuture<Void> when(Predicate<Served> condition) {
    CompletableFuture<Void> met = new CompletableFuture<>();
    submit(met, now -> now.watches().add(() -> condition.test(now.served()), met));
    return met;
  }

  private void submit(CompletableFuture<?> answer, Consumer<Parts> task) {
    Runnable refusal = () -> answer.completeExceptionally(gone());
    refusals.add(refusal);
    answer.whenComplete((unusedResult, unusedFailure) -> refusals.remove(refusal));
    Parts now = parts;
    if (now != null) {
      now.transport().execute(() -> task.accept(now));
    }
    if (parts == null) {
      refusal.run();
    }
  }

  private VigilException gone() {
    return new VigilException("node " + blueprint.address() + " is not running");
  }
}
