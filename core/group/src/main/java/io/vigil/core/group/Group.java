package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.View;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.relay.Outcome;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.Replication;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** This node's part in a self-managed group, and what it knows of the other nodes. */
public final class Group {
  final Settings settings;
  final Replication replication;
  final Env env;
  final Log log;
  final String runId;
  final BooleanSupplier hasData;
  final LongSupplier fsyncMs;
  final GroupManager manager = new GroupManager(this);
  final Roster roster = new Roster(this);
  final UnlistedPeers unlisted = new UnlistedPeers(this);
  final PrimaryWatch watch = new PrimaryWatch(this);
  final Nomination nomination = new Nomination(this);
  final Hearsay hearsay = new Hearsay(this);
  final Callers callers = new Callers();
  final ClockWatch clocks;
  final Identities identities = new Identities(this);
  final Provenance provenance = new Provenance(this);
  final FormerAddresses formerAddresses = new FormerAddresses(this);
  final LastShutdown lastShutdown;
  final Founding founding;
  final PlannedFailover planned;
  final OutsidePrimary outside;
  final DonorSync donors;
  final GroupSites sites;
  final GroupWitness witness;
  final GroupHealth health;
  final SickPrimary sickPrimary = new SickPrimary(this);
  final ExitNotice exitNotice = new ExitNotice(this);
  final SiteSwitch siteSwitch;
  final SwitchDriver switchDriver = new SwitchDriver(this);
  final GroupMemory memory = new GroupMemory(this);
  final OwnCopy copy = new OwnCopy(this);
  final GroupSharding sharding = new GroupSharding(this);
  private final List<BiConsumer<Address, Address>> primaryListeners = new ArrayList<>();
  private final List<Consumer<GroupEvent>> eventListeners = new ArrayList<>();

  private Controls controls;

  /** {@code fsyncMs} supplies the typical duration of the AOF's fsyncs. */
  public Group(
      Services services,
      Settings settings,
      Replication replication,
      GroupClock clock,
      BooleanSupplier hasData,
      LongSupplier fsyncMs) {
    this.env = services.env();
    this.log = env.log();
    this.runId = services.runId();
    this.hasData = hasData;
    this.fsyncMs = fsyncMs;
    this.settings = settings;
    this.replication = replication;
    this.witness = new GroupWitness(this);
    this.clocks = new ClockWatch(this, clock);
    this.lastShutdown = new LastShutdown(this);
    this.founding = new Founding(this);
    this.planned = new PlannedFailover(this);
    this.outside = new OutsidePrimary(this);
    this.donors = new DonorSync(this);
    this.sites = new GroupSites(this);
    var election =
        new SiteSwitch.Election(this::primary, nomination::isContested, this::waitingFor);
    this.siteSwitch = new SiteSwitch(env, replication, sites, election);
    this.health = new GroupHealth(this);
    replication.service.bindSickness(health::problem);
    replication.entry(outside);
  }

  /** For this node's {@link Consensus}. */
  public Manager manager() {
    return manager;
  }

  public GroupSharding sharding() {
    return sharding;
  }

  public GroupHealth health() {
    return health;
  }

  /** For one shutdown. */
  public LastCopy lastCopy() {
    lastShutdown.record();
    return new LastCopy(env, settings, replication, roster, callers, hasData, lastShutdown);
  }

  public ExitNotice exitNotice() {
    return exitNotice;
  }

  public OwnCopy copy() {
    return copy;
  }

  public GroupSites sites() {
    return sites;
  }

  public GroupWitness witness() {
    return witness;
  }

  public SiteSwitch siteSwitch() {
    return siteSwitch;
  }

  public GroupMemory memory() {
    return memory;
  }

  /** Empty before the group has formed. */
  public String id() {
    return consensus().view().group();
  }

  /** The name by which Sentinel clients ask for this group. */
  public String name() {
    return settings.vigilGroupName.get();
  }

  /** The elected primary as clients should dial it, or null while this node knows of none. */
  public Address primary() {
    return controls().isRunning() ? watch.primary() : hearsay.primary();
  }

  /** As {@link #primary}, without a gap between the end of the load and the first replies. */
  public Address primaryToForwardTo() {
    return watch.isLooking() ? hearsay.primary() : primary();
  }

  /** True until this node has loaded its files. Meanwhile {@link #self} is null. */
  public boolean isLoading() {
    return !controls().isRunning();
  }

  /** As {@link #primary}, or until the group has formed the outside primary that it follows. */
  public Address primaryForClients() {
    return primary() != null ? primary() : outside.address();
  }

  /** See {@link PrimaryWatch#isPrimaryBusy}. */
  public boolean isPrimaryBusy() {
    return watch.isPrimaryBusy();
  }

  /** The primary that this group will succeed; null unless this node follows one. */
  public Member outsidePrimary() {
    return outside.member();
  }

  /** The epoch of the latest primary that this node knows of; 0 before the group has formed. */
  public long epoch() {
    return Math.max(watch.epoch(), consensus().view().epoch());
  }

  /** This node's address in the group, or null until it has found itself. */
  public Address self() {
    return roster.self();
  }

  /** True if nodes are out of reach that could make a majority with those that reply. */
  public boolean isNetworkSilent() {
    List<Peer> peers = roster.peers();
    long gone = peers.stream().filter(peer -> peer.contact().isGone()).count();
    long missing = peers.stream().filter(Peer::isOverdue).count();
    return Outcome.isSilence(peers.size() + 1L, missing - gone, gone);
  }

  /** All nodes, this one included. */
  public List<Member> members() {
    return controls().isRunning() ? roster.members() : hearsay.members();
  }

  /**
   * True for a member's process, also while it loads, and for that of a removed node while it
   * replicates from here.
   */
  public boolean knowsProcess(String id) {
    return members().stream().anyMatch(each -> each.runId().equals(id))
        || controls().isLoading(id)
        || consensus().view().removed().stream()
            .map(controls()::replicating)
            .map(status -> status == null ? null : Heartbeat.of(status))
            .anyMatch(said -> said != null && said.runId().equals(id));
  }

  /**
   * True under {@code vigil-shards} for a connection that has logged in as this group's nodes do.
   */
  public boolean isOfAnyShard(Session session) {
    String user = Objects.requireNonNullElse(replication.links.credentials().user(), "default");
    return settings.vigilShards.isSet()
        && session.isNodeLink()
        && session.identity().name().equals(user);
  }

  /** What this node waits for; empty while it is, or replicates from, a primary that serves. */
  public String waitingFor() {
    return manager.waitingFor();
  }

  /** For hand-overs that a replica asks for, and those of a primary that ends or is unfit. */
  public PlannedFailover plannedFailover() {
    return planned;
  }

  /**
   * The listener gets the last known primary, or null for the first, and the new one. It runs
   * before this node disconnects clients because of that change.
   */
  public void onPrimaryChange(BiConsumer<Address, Address> listener) {
    primaryListeners.add(listener);
  }

  public void onEvent(Consumer<GroupEvent> listener) {
    eventListeners.add(listener);
  }

  void primaryChanged(Address before, Address now) {
    primaryListeners.forEach(listener -> listener.accept(before, now));
  }

  /** Adds this group's fields to INFO replication. */
  public void writeInfo(InfoLines out) {
    out.field("vigil_group_name", name());
    out.field("vigil_group_self", self() == null ? "" : self().joined());
    out.field("vigil_group_primary", primary() == null ? "" : primary().joined());
    out.field("vigil_group_waiting_for", waitingFor());
    out.field("vigil_group_durability", settings.durability().wireName());
    out.field("vigil_group_recovering", consensus().isAmnesic() ? 1 : 0);
    out.field("vigil_group_read_port", readPort());
    out.field("vigil_group_copy_is_recent", copy.isRecent() ? 1 : 0);
    out.field("vigil_group_last_loss_epoch", consensus().view().loss().epoch());
    out.field("vigil_group_last_loss_timestamp_seconds", consensus().view().loss().seconds());
    out.field("vigil_group_clock_offset_ms", clockOffsetMs());
    int index = 0;
    for (Map.Entry<Address, Long> each : clocks.offsetsMs().entrySet()) {
      String node = "addr=" + each.getKey().joined() + ",offset_ms=" + each.getValue();
      out.field("vigil_group_clock" + index++, node);
    }
    witness.writeInfo(out);
    health.writeInfo(out);
    sites.writeInfo(out);
  }

  /** How far this node's wall clock is ahead of the group's time. */
  public long clockOffsetMs() {
    return clocks.reading().offsetMs();
  }

  Consensus consensus() {
    return replication.consensus();
  }

  View view() {
    return consensus().view();
  }

  Controls controls() {
    if (controls == null) {
      controls = new Controls(consensus());
    }
    return controls;
  }

  long timeoutMs() {
    return settings.vigilGroupTimeoutMs.get();
  }

  int priority() {
    return witness.isThisNode() ? 0 : replication.settings.replicaPriority.getInt();
  }

  /** False if Sentinel lookups must not offer this node as a replica. */
  boolean isAnnounced() {
    return settings.replicaAnnounced.get() && !settings.vigilGroupWitness.mayBeThisNode();
  }

  int readPort() {
    return settings.vigilGroupReadPort.getInt();
  }

  long offset() {
    return replication.primary.stream().offset();
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  void report(GroupEvent.Kind kind, Address node, String detail) {
    report(new GroupEvent(kind, node, epoch(), detail));
  }

  void report(GroupEvent event) {
    eventListeners.forEach(listener -> listener.accept(event));
  }
}
