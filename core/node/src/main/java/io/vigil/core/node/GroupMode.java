package io.vigil.core.node;

import io.vigil.core.acl.AuditLog;
import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.env.Clock;
import io.vigil.core.env.LoadedTls.Trust;
import io.vigil.core.eviction.GroupEviction;
import io.vigil.core.forwarding.Applications;
import io.vigil.core.forwarding.Forwarding;
import io.vigil.core.forwarding.NearCaches;
import io.vigil.core.forwarding.ReserveRules;
import io.vigil.core.forwarding.RoundTrips;
import io.vigil.core.group.Group;
import io.vigil.core.group.GroupClock;
import io.vigil.core.group.Startup;
import io.vigil.core.group.TrustSurvey;
import io.vigil.core.group.sentinel.SentinelFacade;
import io.vigil.core.group.status.GroupActivity;
import io.vigil.core.group.status.GroupStatus;
import io.vigil.core.group.status.Workload;
import io.vigil.core.link.PolledPeers;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.SaveTurn;
import io.vigil.core.relay.Greeting;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.ConsensusLog;
import io.vigil.core.role.Fitness;
import io.vigil.core.router.KnownShard;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node with {@code vigil-group}. */
class GroupMode extends NodeMode implements GroupActivity.Probes {
  private final GroupClock clock;
  Group group;
  Forwarding forwarding;
  PolledPeers peers;
  private GroupEviction eviction;
  private RoundTrips trips;
  private Startup startup;

  GroupMode(Node node) {
    super(node);
    clock = new GroupClock(node.env);
  }

  @Override
  Clock clock() {
    return clock;
  }

  /** A node proves with the secret that it is the one whose heartbeats name this id. */
  @Override
  String runId(String secret) {
    return Greeting.idOf(secret);
  }

  @Override
  void create(DataSet data, String secret) {
    group =
        new Group(
            node.services,
            node.settings,
            node.replication,
            clock,
            () -> !data.isEmpty() || !node.scripting.functions().current().sources().isEmpty(),
            () -> node.aof.fsyncLatency().typicalMs());
    startup = new Startup(group);
    node.persistence.takeTurns(this::saveTurn);
    node.replication.service.bindShutdown(
        () -> node.shutdown != null && node.shutdown.isUnderWay());
    forwarding =
        new Forwarding(
            new Forwarding.Parts(
                node.services,
                node.observed.config,
                node.replication,
                node.propagation,
                node.events,
                node.shared,
                new LoadedScripts(node.scripting),
                group,
                node.keyspace,
                clock,
                runner(),
                secret));
  }

  private SaveTurn saveTurn() {
    List<Address> nodes = node.settings.vigilGroup.get();
    Address self = group.self();
    return self == null ? SaveTurn.NONE : new SaveTurn(nodes.indexOf(self), nodes.size());
  }

  NearCaches nearCaches() {
    return forwarding.caches;
  }

  /** What runs the commands that are not forwarded. */
  CommandRunner runner() {
    return node.core;
  }

  /** Says what takes the sessions' commands, and what follows each release of replies, if any. */
  void install(CommandRunner runner, Runnable afterRelease) {
    node.sessions.runner(runner);
    node.replication.afterRelease(afterRelease);
  }

  @Override
  void bind(ConsensusLog log) {
    ConsensusWiring.bind(node, log, group.manager());
    peers = new PolledPeers(log::connect, node.env.timers());
    eviction =
        new GroupEviction(
            node.services, group, node.replication, node.keyspace, node.eviction, node.propagation);
    install(forwarding, null);
    node.sessions.reserveFor(new ReserveRules(node.services.table()));
    node.observed.info.section("replication", out -> group.writeInfo(InfoLines.into(out)));
    node.observed.info.section("clients", out -> forwarding.writeInfo(InfoLines.into(out)));
    forwarding.addStatistics(node.observed);
    node.replication.keepAcrossRoles(
        session -> Forwarding.outlivesRole(session) || SentinelFacade.isDiscovery(session));
    StandaloneMode.bindHellos(node); // Sentinels manage it while it follows an outside primary.
  }

  @Override
  List<CommandSpec> adapt(List<CommandSpec> specs) {
    specs.add(
        new SentinelFacade(group, node.settings, node.services, forwarding::publish).declaration());
    return forwarding.adapt(super.adapt(specs));
  }

  @Override
  public boolean forwards() {
    return group.outsidePrimary() == null;
  }

  @Override
  public boolean refusesReadPort() {
    return !forwards() && !group.copy().isRecent();
  }

  @Override
  public long groupEpoch() {
    return group.epoch();
  }

  @Override
  public boolean sharesScans() {
    return forwarding.sharesScans();
  }

  @Override
  public String groupId() {
    return group.id();
  }

  @Override
  public void primaryNoted(String note) {
    eviction.primaryNoted(note);
  }

  @Override
  public String objectionToData() {
    String objection = group.sharding().objectionToData();
    return objection == null ? group.sites().objectionToData() : objection;
  }

  // ---- start, hand-over and stop

  @Override
  public void open() {
    forwarding.restartTimeout();
  }

  @Override
  public void start() {
    forwarding.restartTimeout();
  }

  @Override
  public void unfit(Fitness.Verdict verdict) {
    // A group decides from its heartbeats, which tell more and sooner.
  }

  @Override
  boolean mayHandOver() {
    return true;
  }

  @Override
  boolean offerRole() {
    return group.plannedFailover().leave();
  }

  @Override
  public boolean awaitsSuccessor() {
    return group.plannedFailover().awaitsSuccessor();
  }

  @Override
  public Supplier<String> guard() {
    return group.lastCopy()::objection;
  }

  @Override
  public boolean guardsLastCopy() {
    return true;
  }

  @Override
  public boolean awaitsOthers(long sinceLoadMs) {
    return startup.awaitsOthers();
  }

  @Override
  public void askPeers(Trust current, Trust next, Consumer<String> done) {
    new TrustSurvey(group, current, next, done).start();
  }

  @Override
  public Optional<String> listedHost() {
    return Optional.ofNullable(group.self()).map(Address::host);
  }

  @Override
  public String startWaitsFor() {
    return startup.waitingFor();
  }

  @Override
  public void drainClients(long timeoutMs, Runnable done) {
    forwarding.drain(List::of, timeoutMs, done);
  }

  @Override
  public boolean releaseRelays() {
    return forwarding.releaseRelays();
  }

  @Override
  public boolean announceExit() {
    return group.exitNotice().announce();
  }

  @Override
  public void admitClients() {
    group.exitNotice().cancel();
    forwarding.endDrain();
  }

  /** A replica passes SENTINEL FAILOVER on as FAILOVER. */
  @Override
  boolean isPassedOn(Invocation in) {
    return in.session().isNodeLink() && in.command().fullName().equals("failover");
  }

  // ---- the console

  @Override
  public List<AuditLog.Line> auditLines() {
    return node.access().audit().latest();
  }

  @Override
  public DeploymentStatus status() {
    GroupActivity activity = new GroupActivity(group, node.env, node.settings, peers, this);
    node.replication.historyRequests(activity::answer);
    return new GroupStatus(group, node.env.clock(), node.replication.handOver, activity);
  }

  @Override
  public Workload attach() {
    Workload workload = new Workload(node.services.table(), node.settings);
    node.statistics.meters().set(workload, true);
    trips = new RoundTrips(forwarding, workload);
    install(trips, trips::afterRelease);
    return workload;
  }

  @Override
  public void tick() {
    trips.tick();
  }

  @Override
  public ChartSample gauges() {
    String info = node.observed.info.render(List.of("memory", "stats", "replication", "keyspace"));
    return ChartSample.of("", InfoFields.parse(info), 0);
  }

  @Override
  public long clients() {
    return Applications.count(node.sessions);
  }

  @Override
  public List<KnownShard> shards() {
    return List.of();
  }
}
