package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.propagation.Position;
import io.vigil.core.resp.Reply;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Node {@code a} alone, with a fake log, storage and manager. A test plays its peers and asserts
 * what it does, line by line. Nodes are named by one letter, and each log entry is 10 bytes long.
 */
final class Trace {
  static final String GROUP = id("f");
  static final String VOTER_FILE = "a.voter";

  final ManualEnv world = new ManualEnv();
  final FakeLog log = new FakeLog();
  final FakeStorage storage = new FakeStorage();
  final FakeManager manager = new FakeManager();
  final MemoryDisk disk;
  final Consensus node;

  private final List<String> lines = new ArrayList<>();
  private final Map<String, TestClient> connections = new LinkedHashMap<>();
  private final List<TestClient> connecting = new ArrayList<>();

  Trace(MemoryDisk disk) {
    this.disk = disk;
    node =
        new Consensus(
            world.env(disk),
            log,
            storage,
            manager,
            new Sessions(new Settings(world), world, world, world));
    node.configure(true);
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
    log.source = source == null ? null : address(source);
    log.offset = 100;
    node.open(view(1, 1, "a b c").encode(), log.offset, false);
    node.start();
    return this;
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

  /** A peer replies to the node's pending request. */
  void reply(Status status) {
    settle();
    String text = status.encode();
    connections
        .get(status.id().substring(0, 1))
        .sendRaw("$" + text.length() + "\r\n" + text + "\r\n");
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
    return replica;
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

  private void settle() {
    world.runTurns();
    node.beforeOutput();
    world.runTurns();
    while (!connecting.isEmpty()) {
      connecting.removeFirst().accept();
    }
    connections.forEach(this::readRequests);
  }

  private void readRequests(String peer, TestClient connection) {
    while (connection.next() instanceof Reply.Array request) {
      List<String> args =
          request.elements().stream().map(each -> ((Reply.Bulk) each).text()).toList();
      lines.add(peer + " <- " + (args.size() == 3 ? "STATUS" : args.get(3) + " " + args.get(6)));
    }
  }

  final class FakeReplica implements ReplicaLink {
    private final String name;
    private boolean open = true;
    private long acknowledged;
    private long heardMs = world.monotonicMs();

    private FakeReplica(String name) {
      this.name = name;
    }

    void acknowledge(long offset) {
      boolean first = acknowledged == 0;
      acknowledged = offset;
      heardMs = world.monotonicMs();
      node.acknowledged(first);
      settle();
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

    @Override
    public long offset() {
      return offset;
    }

    @Override
    public boolean isDamaged() {
      return false;
    }

    @Override
    public boolean isIntact() {
      return true;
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
      return linked;
    }

    @Override
    public boolean isTransferring() {
      return false;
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
      if (linked) {
        lines.add("drop link");
      }
      linked = false;
    }

    @Override
    public void followWinner(Address winner, boolean hasServed) {
      replicateFrom(winner);
    }

    @Override
    public void beginEpoch(long epoch, boolean newHistory, boolean founds) {
      lines.add("begin epoch " + epoch + (newHistory ? " with a new history" : ""));
    }

    @Override
    public void fork() {}

    @Override
    public void disown() {}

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
      return false;
    }

    @Override
    public boolean isInDoubt() {
      return false;
    }

    @Override
    public void endRestartCheck() {}

    @Override
    public void abandonOutput(String reason) {
      lines.add("abandon output");
    }

    @Override
    public void holdReplyUntilCommit() {}

    @Override
    public List<Address> replicas() {
      return List.of();
    }

    @Override
    public RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events) {
      Dialer dialer = new Dialer(world.env(null), null, false);
      RespLink link = RespLink.connect(dialer, peer, policy, events);
      connections.put(peer.host(), world.outgoing().getLast());
      connecting.add(world.outgoing().getLast());
      return link;
    }
  }

  final class FakeStorage implements Storage {
    boolean fsynced = true;

    /** What is on disk unless all is {@link #fsynced}. */
    Position stored;

    @Override
    public String voterFile() {
      return VOTER_FILE;
    }

    @Override
    public boolean isAppendOnly() {
      return true;
    }

    @Override
    public boolean fsyncsAlways() {
      return true;
    }

    @Override
    public Durability durability() {
      return Durability.ALWAYS;
    }

    @Override
    public boolean isComplete() {
      return true;
    }

    @Override
    public boolean isWritten() {
      return true;
    }

    @Override
    public Position writtenPosition() {
      return durablePosition();
    }

    @Override
    public boolean isDurable() {
      return fsynced;
    }

    @Override
    public Position durablePosition() {
      return fsynced ? new Position(GROUP, node.view().epoch(), GROUP, log.offset, 0, "") : stored;
    }

    @Override
    public long fsyncMs() {
      return 0;
    }

    @Override
    public boolean force() {
      return fsynced;
    }

    @Override
    public boolean forceLater(Consumer<Boolean> then) {
      throw new AssertionError("only a group saves in the background");
    }
  }

  /** Neither Sentinels nor a cluster: a fixed list of nodes. */
  static final class FakeManager implements Manager {
    boolean needsAnnouncements;
    boolean keepsMembersInView;
    String objectionToForming;

    @Override
    public List<Address> peers() {
      return List.of(address("b"), address("c"));
    }

    @Override
    public boolean knowsAllPeers() {
      return true;
    }

    @Override
    public String ownName() {
      return ownAddress().toString();
    }

    @Override
    public Address addressOf(String name) {
      return Address.parse(name);
    }

    @Override
    public boolean needsAnnouncements() {
      return needsAnnouncements;
    }

    @Override
    public Refusal refusal(String reason) {
      return Refusal.elsewhere("DOWN " + reason);
    }

    @Override
    public Consumer<Invocation> requestHandler(Consensus node) {
      throw new UnsupportedOperationException("a trace sends no commands");
    }

    @Override
    public String nodeId() {
      return "";
    }

    @Override
    public String origin() {
      return "";
    }

    @Override
    public Address ownAddress() {
      return address("a");
    }

    @Override
    public boolean needsGroup() {
      return true;
    }

    @Override
    public Optional<Objection> objectionToForming(boolean requested) {
      return Optional.ofNullable(objectionToForming).map(text -> () -> text);
    }

    @Override
    public boolean mayDissolve() {
      return true;
    }

    @Override
    public boolean namesThisNode() {
      return false;
    }

    @Override
    public boolean hasLeft(String name) {
      return false;
    }

    @Override
    public boolean keepsMembersInView() {
      return keepsMembersInView;
    }

    @Override
    public String initialSlots() {
      return "";
    }

    @Override
    public void takeOver() {}

    @Override
    public void review() {}
  }
}
