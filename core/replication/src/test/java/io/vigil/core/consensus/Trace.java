package io.vigil.core.consensus;

import static io.vigil.core.consensus.ConsensusState.SERVING;
import static io.vigil.core.consensus.Status.LEADING;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Identity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Node {@code a} alone, with a fake log, storage and manager. A test plays its peers and asserts
 * what it does, line by line. Nodes are named by one letter, and each log entry is 10 bytes long.
 */
final class Trace {
  static final String GROUP = id("f");
  static final String VOTER_FILE = "a.voter";
  static final View VIEW = view(1, 1, "a b c");

  /**
   * In the first generation that a forced promotion can begin. With two sites, it is the east's.
   */
  static final long FORCED_EPOCH = (Generations.FIRST << Generations.LOW_BITS) + 1;

  private final Map<String, PlayedPeer> peers = new LinkedHashMap<>();

  final ManualEnv world = new ManualEnv();
  final FakeLog log = new FakeLog();
  final FakeStorage storage = new FakeStorage(world, this::endOfLog);
  final FakeManager manager = new FakeManager();
  final Sessions sessions = new Sessions(new Settings(world), world, world, world);
  final PlayedPeer b = peer("b");
  final PlayedPeer c = peer("c");
  final MemoryDisk disk;
  final Consensus node;
  final Controls controls;

  private final List<String> lines = new ArrayList<>();
  private final Map<String, FakeReplica> replicas = new LinkedHashMap<>();

  Trace() {
    this(diskWithPromise(1));
  }

  Trace(MemoryDisk disk) {
    this(disk, trace -> trace.manager);
  }

  Trace(MemoryDisk disk, Function<Trace, Manager> managedBy) {
    this.disk = disk;
    node = new Consensus(world.env(disk), log, storage, managedBy.apply(this), sessions);
    controls = new Controls(node);
    node.configure(true);
  }

  /** A node of a group after a reboot at that level: it has its votes, but may have lost writes. */
  static Trace rebooted(Durability level) {
    Trace before = new Trace().inGroup();
    before.storage.durability = level;
    Trace after = new Trace(before.follow().disk.copy()).inGroup();
    after.storage.durability = level;
    return after;
  }

  /** Before the start: the node has heartbeats, and saves its votes in the background. */
  Trace inGroup() {
    manager.selfManaged = true;
    manager.keepsMembersInView = true;
    return this;
  }

  /** A disk on which {@code a} has promised {@code epoch} and acknowledged offset 100. */
  static MemoryDisk diskWithPromise(long epoch) {
    MemoryDisk disk = new MemoryDisk();
    String line = "durable " + id("a") + " " + epoch + " " + GROUP + " 1 100\n";
    disk.put(VOTER_FILE, line.getBytes(StandardCharsets.ISO_8859_1));
    return disk;
  }

  /** Starts with voters a, b and c at epoch 1, offset 100; a null source starts a primary. */
  Trace start(String source) {
    return start(source, VIEW);
  }

  Trace start(String source, View view) {
    log.source = source == null ? null : address(source);
    log.offset = view.isActive() ? 100 : 0;
    manager.site = view.sites().siteOf(id("a"));
    node.open(view.encode(), log.offset, false);
    node.start();
    return this;
  }

  /** Starts as a replica of c, which leads epoch 1. Both peers reply. */
  Trace follow() {
    b.up();
    start("c").handshake(c.up().with(LEADING).status());
    actions();
    return this;
  }

  /** Wins epoch 2, whose marker ends at offset 110. Both peers reply; neither replicates yet. */
  Trace win(View view) {
    b.up();
    c.up();
    start(null, view).node.nominate();
    assertThat(actions()).contains("begin epoch 2 with a new history");
    return this;
  }

  /** Wins, and serves 300 ms later. Both peers acknowledge every entry. */
  Trace lead() {
    return lead(VIEW);
  }

  Trace lead(View view) {
    win(view);
    replicateTo(b);
    replicateTo(c);
    run(300);
    expectState(SERVING);
    actions();
    return this;
  }

  PlayedPeer peer(String name) {
    return peers.computeIfAbsent(name, PlayedPeer::new);
  }

  FakeReplica replica(String name) {
    return replicas.get(name);
  }

  private LogPosition endOfLog() {
    return new LogPosition(node.view().epoch(), log.offset);
  }

  /** The east has a, b and c, and the west d and e. The nodes of the active site vote. */
  static View twoSites(String active) {
    List<Sites.Member> members =
        view(1, 1, "a b c d e").voters().stream()
            .map(each -> new Sites.Member(each, VIEW.contains(each.id()) ? "east" : "west"))
            .toList();
    Sites sites = new Sites(active, active, 0, members);
    return VIEW.withVoters(sites.nodesOf(active)).withSites(sites);
  }

  static String id(String name) {
    return name.repeat(40);
  }

  static Address address(String name) {
    return new Address(name, 6379);
  }

  static View view(long epoch, long version, String names) {
    List<View.Voter> voters =
        Arrays.stream(names.split(" "))
            .map(name -> new View.Voter(id(name), address(name).toString()))
            .toList();
    return new View(GROUP, epoch, version, voters, "");
  }

  /** The status of a complete member of the group, with any further flags. */
  static Status status(String name, long promised, long epoch, long offset, char... flags) {
    LogPosition position = new LogPosition(epoch, offset);
    return new Status(
        id(name),
        "",
        "",
        GROUP,
        promised,
        position,
        0,
        "safc" + new String(flags),
        "",
        "",
        null,
        Survival.NONE);
  }

  // ---- input

  void pass(long ms) {
    world.advanceMs(ms);
    settle();
  }

  /** Like {@link #pass}, but the peers that are up reply meanwhile. */
  void run(long ms) {
    settle();
    long endMs = world.monotonicMs() + ms;
    while (world.monotonicMs() < endMs) {
      pass(Math.min(endMs - world.monotonicMs(), 100 - world.monotonicMs() % 100));
    }
  }

  void nominate() {
    node.nominate();
    settle();
  }

  /** A peer replies to the node's pending request. */
  void reply(Status status) {
    settle();
    peer(status.id().substring(0, 1)).reply(status);
    settle();
  }

  /** A candidate requests the node's vote; true if the reply grants that epoch. */
  boolean requestVote(String candidate, long epoch) {
    node.ballot.requested(status(candidate, epoch, 1, 100), epoch);
    Status reply = node.statusFor(id(candidate));
    return reply.has(Status.GRANTED) && reply.promised() == epoch;
  }

  /** The node's replication handshake with {@code source}; returns its objection, or null. */
  String handshake(Status source) {
    node.handshakes().claim();
    SyncVerdict verdict = node.handshakes().accept(source, false, true);
    String objection = verdict == SyncVerdict.ALLOWED ? null : verdict.text();
    log.linked = objection == null;
    return objection;
  }

  /** A replica synchronizes from the node. */
  FakeReplica attach(Status status) {
    FakeReplica replica = new FakeReplica(status.id().substring(0, 1));
    assertThat(node.handshakes().admit(status, replica, Identity.ANYTHING)).isEmpty();
    replicas.put(replica.name, replica);
    return replica;
  }

  /** Attaches a replica that acknowledges every entry. */
  void replicateTo(PlayedPeer peer) {
    attach(peer.status()).keepsUp = true;
    settle();
  }

  /** One entry is added to the log, by a client or by the source. */
  void write() {
    log.offset += 10;
    settle();
  }

  // ---- output

  /** Asserts everything that the node has done since the last call. */
  void expect(String... expected) {
    settle();
    assertThat(lines).containsExactly(expected);
    lines.clear();
  }

  /** Like {@link #expect}, for steps in which the periodic requests to peers do not matter. */
  void expectLocally(String... expected) {
    settle();
    lines.removeIf(line -> line.contains(" <- "));
    expect(expected);
  }

  void expectState(ConsensusState expected) {
    settle();
    assertThat(node.state()).isEqualTo(expected);
  }

  /** Takes what {@link #expectLocally} would assert. */
  List<String> actions() {
    settle();
    List<String> local = lines.stream().filter(line -> !line.contains(" <- ")).toList();
    lines.clear();
    return local;
  }

  boolean reports(char flag) {
    return node.status().has(flag);
  }

  boolean leads() {
    settle();
    return node.leadership() != null;
  }

  long promised() {
    settle();
    return node.status().promised();
  }

  long timesLogged(String text) {
    return world.logged().stream().filter(line -> line.contains(text)).count();
  }

  Map<String, String> info() {
    Map<String, String> fields = new LinkedHashMap<>();
    ConsensusInfo.write(node, (name, value) -> fields.put(name, value.toString()));
    return fields;
  }

  /** Delivers all that is due without moving the clock. */
  void settle() {
    boolean active = true;
    for (int round = 0; active; round++) {
      if (round == 100) {
        throw new AssertionError("an endless exchange: " + lines);
      }
      world.runTurns();
      node.beforeOutput();
      world.runTurns();
      active = false;
      for (PlayedPeer peer : List.copyOf(peers.values())) {
        active |= peer.exchange(lines::add);
      }
      for (FakeReplica replica : replicas.values()) {
        if (replica.open && replica.keepsUp) {
          active |= replica.acknowledged < log.offset;
          replica.send(log.offset);
        }
      }
    }
  }

  final class FakeReplica implements ReplicaLink {
    boolean keepsUp;
    final List<Long> positions = new ArrayList<>();
    String sentView;
    int paddings;
    private final String name;
    private boolean open = true;
    private long acknowledged;
    private long heardMs = world.monotonicMs();

    private FakeReplica(String name) {
      this.name = name;
    }

    @Override
    public void sendPosition(long offset, long stored, String view) {
      positions.add(offset);
      sentView = view == null ? sentView : view;
    }

    @Override
    public void sendPadding() {
      paddings++;
    }

    void acknowledge(long offset) {
      keepsUp = false;
      send(offset);
      settle();
    }

    private void send(long offset) {
      boolean first = acknowledged == 0;
      acknowledged = offset;
      heardMs = world.monotonicMs();
      node.acknowledged(first);
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public long acknowledgedOffset() {
      return acknowledged;
    }

    @Override
    public long lastHeardMs() {
      return heardMs;
    }

    @Override
    public Address address() {
      return Trace.address(name);
    }

    @Override
    public void close(String reason) {
      open = false;
    }
  }

  final class FakeLog implements ReplicatedLog {
    long offset;
    Address source;
    boolean linked;
    boolean sealed;
    boolean intact = true;
    boolean damaged;
    boolean transferring;
    boolean busy;
    boolean inDoubt;
    boolean sourceSilent;
    boolean refusedByPeer;
    int reconnects;
    List<Address> attached = List.of();

    // The last arguments of followWinner and beginEpoch.
    boolean hasServed;
    boolean founds;

    @Override
    public boolean isRefusedByPeer() {
      return refusedByPeer;
    }

    @Override
    public long offset() {
      return offset;
    }

    @Override
    public boolean isDamaged() {
      return damaged;
    }

    @Override
    public long lastMessageOffset() {
      return 0;
    }

    @Override
    public void appendEmptyWrite() {
      append(null);
    }

    @Override
    public boolean isIntact() {
      return intact;
    }

    @Override
    public Address source() {
      return source;
    }

    @Override
    public boolean isLinked() {
      return linked;
    }

    @Override
    public boolean isSourceResponsive() {
      return linked && !sourceSilent;
    }

    @Override
    public boolean isTransferring() {
      return transferring;
    }

    @Override
    public void replicateFrom(Address next) {
      lines.add(next == null ? "become primary" : "replicate from " + next.host());
      source = next;
      linked = false;
      node.roleChanged();
    }

    @Override
    public void reconnect() {
      reconnects++;
      if (linked) {
        lines.add("drop link");
      }
      linked = false;
    }

    @Override
    public void followWinner(Address winner, boolean hasServed) {
      this.hasServed = hasServed;
      replicateFrom(winner);
    }

    @Override
    public void beginEpoch(long epoch, boolean newHistory, boolean founds) {
      this.founds = founds;
      lines.add("begin epoch " + epoch + (newHistory ? " with a new history" : ""));
    }

    @Override
    public void fork() {
      lines.add("fork");
    }

    @Override
    public void disown() {
      lines.add("disown");
    }

    @Override
    public void finishPromotion() {
      lines.add("finish promotion");
    }

    @Override
    public void finishDemotion() {
      lines.add("finish demotion");
    }

    @Override
    public void seal(boolean value) {
      sealed = value;
    }

    @Override
    public void append(String text) {
      if (sealed) {
        return;
      }
      offset += 10;
      if (text == null) {
        lines.add("append empty entry");
        return;
      }
      View view = View.parse(text);
      String voters =
          view.voters().stream()
              .map(each -> Address.parse(each.name()).host())
              .collect(Collectors.joining(" ", "[", "]"));
      lines.add("append view " + view.version() + " " + voters);
    }

    @Override
    public void acknowledge() {
      lines.add("acknowledge " + node.handshakes().acknowledgement());
    }

    @Override
    public boolean isBusy() {
      return busy;
    }

    @Override
    public boolean isInDoubt() {
      return inDoubt;
    }

    @Override
    public void endRestartCheck() {
      inDoubt = false;
    }

    @Override
    public void abandonOutput(String reason) {
      lines.add("abandon output");
    }

    @Override
    public void holdReplyUntilCommit() {
      lines.add("hold reply");
    }

    @Override
    public List<Address> replicas() {
      return attached;
    }

    @Override
    public RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events) {
      Dialer dialer = new Dialer(world.env(null), null, false);
      RespLink link = RespLink.connect(dialer, peer, policy, events);
      peer(peer.host()).dialed(world.outgoing().getLast());
      return link;
    }
  }
}
