package io.vigil.cli.up;

import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Survey;
import io.vigil.core.base.Version;
import io.vigil.core.resp.Reply;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs a group: starts its members, says what happens, starts again what dies, stops everything.
 *
 * <pre>
 *   process ends -------\
 *   process prints -----+--> one queue of events --> one thread: this --> lines on the terminal
 *   Sentinel publishes -/                                 |
 *   Ctrl-C, SIGTERM, SIGHUP ---------------------------->-+--> processes started, stopped
 * </pre>
 *
 * <p>The supervisor is no part of the high availability: who is primary is for the Sentinels to
 * decide. It keeps out of their way in one more point. A primary that died is not started again as
 * a primary while its replicas are alive and the Sentinels have not chosen yet: it would come back
 * with less data than its replicas have, and they would throw theirs away.
 */
final class Supervisor {
  private static final Duration RESTART_DELAY = Duration.ofSeconds(5);
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(60);
  private static final Duration STEADY = Duration.ofSeconds(30);
  private static final Duration PATIENCE_FOR_FAILOVER = Duration.ofSeconds(30);
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration QUIET_START = Duration.ofSeconds(10);
  private static final Duration READINESS_POLL = Duration.ofMillis(100);
  private static final Duration RESIZING_POLL = Duration.ofMillis(500);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private final UpOptions options;
  private final GroupFolder folder;
  private final Announcer announcer;
  private final Admin admin;
  private final SentinelEvents sentinelEvents = new SentinelEvents();
  private final ConsolePorts consoles = new ConsolePorts();
  private final FailoverSteps failovers;
  private final Resizing resizing;
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final Map<Integer, MemberProcess> processes = new TreeMap<>();
  private final Map<Integer, Duration> delays = new TreeMap<>();
  private final PriorityQueue<Restart> restarts = new PriorityQueue<>();
  private final Map<Integer, SentinelWatch> watches = new TreeMap<>();
  private final CompletableFuture<Void> stopAsked = new CompletableFuture<>();
  private volatile boolean stopping;
  private long resizedNanos = System.nanoTime();

  /** The node whose end takes long, or null. */
  private volatile MemberProcess lingering;

  /** A member that starts again when it is time; a {@code held} one waits for the Sentinels. */
  private record Restart(long dueNanos, Member member, long diedNanos, boolean held)
      implements Comparable<Restart> {
    Restart heldUntil(long nanos) {
      return new Restart(nanos, member, diedNanos, true);
    }

    @Override
    public int compareTo(Restart other) {
      return Long.compare(dueNanos - other.dueNanos, 0);
    }
  }

  Supervisor(UpOptions options, GroupFolder folder, Announcer announcer) {
    this.options = options;
    this.folder = folder;
    this.announcer = announcer;
    this.admin = new Admin(folder.password());
    this.failovers = new FailoverSteps(layout(), announcer::say);
    this.resizing = new Resizing(folder, admin, new ShardProcesses(), announcer::say);
  }

  private final class ShardProcesses implements Resizing.Processes {
    @Override
    public void start(List<Member> group) throws IOException {
      for (Member node : group) {
        startAgain(node);
      }
    }

    @Override
    public void stop(List<Member> group) throws IOException, InterruptedException {
      stopNodes(group);
      group.forEach(node -> processes.remove(node.port()));
      restarts.removeIf(restart -> group.contains(restart.member));
    }
  }

  private GroupLayout layout() {
    return folder.layout();
  }

  /**
   * Runs until {@link #stop()}; every member has ended when it returns.
   *
   * @throws UpException if a member does not start
   */
  void run() throws IOException, InterruptedException {
    try {
      startAll();
      awaitServing();
      introduce();
      while (!stopping) {
        supervise(folder.isResizing() ? RESIZING_POLL.toNanos() : Long.MAX_VALUE);
      }
    } finally {
      stopping = true;
      stopAll();
    }
  }

  /** Handles the next event or restart, waiting at most {@code limitNanos} for one. */
  private void supervise(long limitNanos) throws IOException, InterruptedException {
    Event event = events.poll(Math.min(limitNanos, nanosToNextRestart()), TimeUnit.NANOSECONDS);
    if (event != null && !stopping) {
      handle(event);
    }
    restartDue();
    resizeIfDue();
  }

  private void resizeIfDue() throws IOException, InterruptedException {
    if (!stopping
        && folder.isResizing()
        && System.nanoTime() - resizedNanos >= RESIZING_POLL.toNanos()) {
      resizing.step();
      resizedNanos = System.nanoTime();
    }
  }

  /**
   * Waits until clients are served and, for a while, until the replicas are in sync. During that
   * while, events stay queued, so that they follow the table.
   */
  private void awaitServing() throws IOException, InterruptedException {
    long started = System.nanoTime();
    String announced = null;
    while (!stopping) {
      Readiness readiness = Readiness.check(folder, admin, primaryPorts());
      boolean late = System.nanoTime() - started > QUIET_START.toNanos();
      if (readiness.problem() == null || late && readiness.serves()) {
        return;
      } else if (late) {
        if (!readiness.problem().equals(announced)) {
          announced = readiness.problem();
          announcer.plain("Not serving yet: " + announced);
        }
        supervise(READINESS_POLL.toNanos());
      } else {
        Thread.sleep(READINESS_POLL);
        resizeIfDue();
      }
    }
  }

  /** Ends {@link #run()} from another thread; does not wait for it. */
  void stop() {
    stopping = true;
    stopAsked.complete(null);
    events.add(new Event.Stop());
  }

  /** Kills the node whose end takes long, if there is one; may come from another thread. */
  void killLingering() {
    MemberProcess process = lingering;
    if (process != null) {
      announcer.say(process.member(), "is killed");
      process.kill();
    }
  }

  private void startAll() throws IOException, InterruptedException {
    for (Member node : layout().nodes()) {
      start(node);
    }
    for (Member node : layout().nodes()) {
      awaitListening(processes.get(node.port()));
    }
    for (Member sentinel : layout().sentinels()) {
      start(sentinel);
    }
    for (Member sentinel : layout().sentinels()) {
      awaitListening(processes.get(sentinel.port()));
      watch(processes.get(sentinel.port()));
    }
  }

  private void watch(MemberProcess sentinel) {
    if (sentinel != null && !stopping) {
      int port = sentinel.member().port();
      SentinelWatch watch = new SentinelWatch(sentinel, admin, events::add);
      watches.put(port, watch);
      Thread.ofVirtual().name("watch-" + port).start(watch);
    }
  }

  private void start(Member member) throws IOException {
    if (stopping) {
      return;
    }
    List<String> command = member.isNode() ? options.serverCommand() : options.sentinelCommand();
    List<String> console = consoles.options(member, command);
    MemberProcess process =
        MemberProcess.start(
            member,
            folder.isWitness(member),
            command,
            console,
            line -> events.add(new Event.LogLine(member, line)));
    processes.put(member.port(), process);
    process.ended().thenRun(() -> events.add(new Event.Died(process)));
  }

  /** Waits until a process says that it listens; one that does not say so is asked in the end. */
  private void awaitListening(MemberProcess process) throws IOException, InterruptedException {
    if (process == null || stopping) {
      return;
    }
    Member member = process.member();
    try {
      CompletableFuture.anyOf(process.listens(), process.ended(), stopAsked)
          .get(START_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      if (admin.call(member, "PING") == Reply.NIL) {
        throw new UpException(
            "%s did not answer within %d s; its log is %s"
                .formatted(member, START_LIMIT.toSeconds(), member.log()));
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
    if (!stopping && process.endsWithin(Duration.ZERO)) {
      process.awaitEnd(Duration.ZERO);
      throw new UpException(
          "%s did not start (%s). The end of %s:%n%s"
              .formatted(member, process.ending(), member.log(), endOfLog(member)));
    }
  }

  private static String endOfLog(Member member) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(member.log()), StandardCharsets.UTF_8).lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
  }

  private void introduce() throws IOException {
    if (stopping) {
      return;
    }
    Set<Integer> primaries = primaryPorts();
    List<Member> witnesses = new ArrayList<>();
    for (Member node : layout().nodes()) {
      if (folder.isWitness(node)) {
        witnesses.add(node);
      }
    }
    announcer.plain(
        "Vigil %s: %s; Ctrl-C stops them all".formatted(Version.VIGIL, contents(witnesses.size())));
    consoles
        .url(
            folder.isResizing() ? layout().withShards(folder.wantedShards()) : layout(),
            folder.isSelfManaged())
        .ifPresent(url -> announcer.plain("Console: " + url));
    if (layout().standby() > 0) {
      introduceSites(primaries);
    }
    announcer.plain("%-9s %-16s %8s  %s".formatted("role", "address", "pid", "folder"));
    for (Member member : layout().all()) {
      String follower = witnesses.contains(member) ? "witness" : "replica";
      String role =
          !member.isNode() ? "sentinel" : primaries.contains(member.port()) ? "primary" : follower;
      announcer.plain(
          "%-9s %-16s %8d  %s"
              .formatted(
                  role, member.address(), processes.get(member.port()).pid(), member.directory()));
    }
  }

  private void introduceSites(Set<Integer> primaries) {
    Map<String, List<Member>> sites =
        layout().nodes().stream()
            .collect(Collectors.groupingBy(layout()::siteOf, TreeMap::new, Collectors.toList()));
    sites.forEach(
        (site, nodes) -> {
          boolean active = nodes.stream().map(Member::port).anyMatch(primaries::contains);
          String ports =
              nodes.stream().map(each -> " " + each.port()).collect(Collectors.joining());
          announcer.plain("Site %s (%s):%s".formatted(site, active ? "active" : "standby", ports));
        });
  }

  private String contents(int witnesses) {
    if (layout().isSharded()) {
      return "%s of %d nodes, strong consistency"
          .formatted(counted(layout().primaries(), "shard"), layout().groups().getFirst().size());
    }
    if (folder.isSelfManaged()) {
      return "a group of %d %s, strong consistency"
          .formatted(
              layout().nodes().size() - witnesses,
              witnesses == 0 ? "nodes" : "data nodes and a witness");
    }
    String replicas = counted(layout().replicas(), "replica");
    String members =
        layout().isCluster()
            ? "a cluster of " + layout().primaries() + " primaries with " + replicas + " each"
            : "a primary, " + replicas + ", " + counted(layout().sentinels().size(), "Sentinel");
    return members + (folder.isStrong() ? ", strong consistency" : "");
  }

  private static String counted(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** A group has none during an election, when several nodes may have the role without serving. */
  private Set<Integer> primaryPorts() throws IOException {
    if (!layout().isCluster() && !folder.isSelfManaged()) {
      int named = admin.primaryPort(layout().sentinels());
      return Set.of(named != 0 ? named : folder.primaryPort());
    }
    Map<Member, NodeView> views = Survey.of(layout().nodes(), admin::info).answers();
    Predicate<NodeView> leads =
        layout().isCluster() ? view -> view.info().is("role", "master") : NodeView::isPrimary;
    views.values().removeIf(leads.negate());
    return views.keySet().stream().map(Member::port).collect(Collectors.toSet());
  }

  private void handle(Event event) throws IOException {
    switch (event) {
      case Event.Died died -> died(died.process());
      case Event.Answers answers -> answers(answers.process());
      case Event.LogLine line -> {
        if (processes.containsKey(line.member().port())) {
          failovers.report(line.member(), line.line());
        }
      }
      case Event.Published published -> {
        String text = sentinelEvents.describe(published.name(), published.details());
        if (text != null) {
          announcer.say(published.sentinel(), text);
        }
        if (published.name().equals("+switch-master")) {
          reconsiderHeld();
        }
      }
      case Event.Identified id -> sentinelEvents.identify(id.runId(), id.sentinel().port());
      case Event.Stop ignored -> {}
    }
  }

  private void died(MemberProcess process) {
    Member member = process.member();
    if (stopping || processes.get(member.port()) != process) {
      return;
    }
    if (process.age().compareTo(STEADY) > 0) {
      delays.remove(member.port());
    }
    restartLater(member, "died (" + process.ending() + ")", System.nanoTime());
    reconsiderHeld();
  }

  /** Starts a member again after a delay, which doubles from one time to the next. */
  private void restartLater(Member member, String why, long diedNanos) {
    Duration before = delays.get(member.port());
    Duration delay = before == null ? RESTART_DELAY : before.multipliedBy(2);
    delay = delay.compareTo(LONGEST_DELAY) > 0 ? LONGEST_DELAY : delay;
    delays.put(member.port(), delay);
    announcer.say(member, why + ", restarting in " + delay.toSeconds() + " s");
    restarts.add(new Restart(System.nanoTime() + delay.toNanos(), member, diedNanos, false));
  }

  /** What a held member waits for may have come. */
  private void reconsiderHeld() {
    List<Restart> held = restarts.stream().filter(Restart::held).toList();
    restarts.removeAll(held);
    held.forEach(each -> restarts.add(each.heldUntil(System.nanoTime())));
  }

  private long nanosToNextRestart() {
    Restart next = restarts.peek();
    return next == null ? Long.MAX_VALUE : Math.max(0, next.dueNanos - System.nanoTime());
  }

  /** A member whose folder cannot be used is no reason to stop the others. */
  private void restartDue() {
    while (!stopping && !restarts.isEmpty() && nanosToNextRestart() == 0) {
      Restart due = restarts.poll();
      try {
        restart(due);
      } catch (IOException e) {
        restartLater(due.member, "did not start (" + SystemErrors.reason(e) + ")", due.diedNanos);
      }
    }
  }

  private void restart(Restart restart) throws IOException {
    Member member = restart.member;
    // In strong mode any role is safe to start in, and the majority may need this node.
    if (member.isNode() && !layout().sentinels().isEmpty() && !folder.isStrong()) {
      int primary = admin.primaryPort(layout().sentinels());
      Duration dead = Duration.ofNanos(System.nanoTime() - restart.diedNanos);
      boolean undecided = primary == 0 || primary == member.port();
      if (undecided && anyOtherNodeRuns(member) && dead.compareTo(PATIENCE_FOR_FAILOVER) < 0) {
        restarts.add(restart.heldUntil(restart.diedNanos + PATIENCE_FOR_FAILOVER.toNanos()));
        return;
      }
      if (primary != 0) {
        folder.setReplicaOf(member, primary == member.port() ? 0 : primary);
      }
    }
    startAgain(member);
  }

  private void startAgain(Member member) throws IOException {
    start(member);
    MemberProcess process = processes.get(member.port());
    if (process != null) {
      process.listens().thenRun(() -> events.add(new Event.Answers(process)));
    }
  }

  private boolean anyOtherNodeRuns(Member member) {
    for (Member node : layout().nodes()) {
      MemberProcess process = processes.get(node.port());
      if (node.port() != member.port() && process != null && process.isAlive()) {
        return true;
      }
    }
    return false;
  }

  private void answers(MemberProcess process) throws IOException {
    Member member = process.member();
    String role = "";
    if (!member.isNode()) {
      watch(process);
    } else if (!layout().isCluster() && !folder.isSelfManaged()) {
      int primary = folder.replicaOf(member);
      role = primary == 0 ? " as primary" : " as replica of " + primary;
    }
    announcer.say(member, "restarted (pid " + process.pid() + ")" + role);
  }

  /**
   * Sentinels first, so that nobody takes the end of a primary for its death; then the primaries,
   * which wait for their replicas. Those of a cluster end together, too many to be replaced. A
   * self-managed primary ends last, or it would hand over to a node that is about to stop.
   */
  private void stopAll() throws IOException, InterruptedException {
    watches.values().forEach(SentinelWatch::stop);
    stop(layout().sentinels());
    stopNodes(layout().nodes());
  }

  private void stopNodes(List<Member> nodes) throws IOException, InterruptedException {
    Set<Integer> ports =
        layout().isCluster() || folder.isSelfManaged()
            ? primaryPorts()
            : Set.of(folder.primaryPort());
    List<Member> primaries = new ArrayList<>();
    List<Member> replicas = new ArrayList<>();
    for (Member node : nodes) {
      (ports.contains(node.port()) ? primaries : replicas).add(node);
    }
    stop(folder.isSelfManaged() ? replicas : primaries);
    stop(folder.isSelfManaged() ? primaries : replicas);
  }

  private void stop(List<Member> members) throws InterruptedException {
    for (Member member : members) {
      MemberProcess process = processes.get(member.port());
      if (process != null) {
        process.terminate();
      }
    }
    for (Member member : members) {
      MemberProcess process = processes.get(member.port());
      if (process != null && member.isNode()) {
        awaitSaved(process);
      }
      if (process != null && !process.awaitEnd(STOP_LIMIT)) {
        announcer.say(
            member, "did not stop within " + STOP_LIMIT.toSeconds() + " s and was killed");
      }
    }
  }

  /**
   * Waits for the end of a node, however long it takes: one that is killed before it has saved
   * loses what was written since the last time. That is for the user to decide. One that could not
   * save goes on serving, and is asked again.
   */
  private void awaitSaved(MemberProcess node) throws InterruptedException {
    while (!node.endsWithin(STOP_LIMIT)) {
      if (lingering == null) {
        lingering = node;
        announcer.say(
            node.member(),
            "is still saving or waiting for its replicas; another Ctrl-C or SIGTERM kills it");
      }
      node.terminate();
    }
    lingering = null;
  }
}
