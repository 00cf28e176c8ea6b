package io.vigil.core.cluster;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.cluster.local.LocalLogins;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Dns;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network;
import io.vigil.core.env.Timers;
import io.vigil.core.keyspace.SlotWalk;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import io.vigil.core.session.ClientPause.Purpose;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Nodes of a cluster in one test, each with a server that only notes what it is told and a disk of
 * its own. Bytes need a millisecond; time passes when the test says so.
 */
final class TestNet {
  static final int TIMEOUT_MS = 1000;

  private static final int PORT = 7000;

  final ManualEnv world = new ManualEnv();
  final List<Member> members = new ArrayList<>();

  /** Hostname to IP. */
  final Map<String, String> dns = new TreeMap<>();

  /** Pairs of members between which everything is lost, in both orders. */
  private final Set<List<Member>> cut = new LinkedHashSet<>();

  /** Starts a node that is alone. */
  Member start(String... settings) {
    return start("10.0.0." + (members.size() + 1), new MemoryDisk(), settings);
  }

  /** Starts a node at an address, with what a node before it has left on its disk. */
  Member start(String host, MemoryDisk disk, String... settings) {
    Member member = new Member(host, disk, settings);
    members.add(member);
    return member;
  }

  /**
   * A cluster that works: {@code primaries} that share the slots, then {@code replicas}, of which
   * the first follows the first primary and so on.
   */
  void form(int primaries, int replicas, String... settings) {
    for (int i = 0; i < primaries + replicas; i++) {
      start(settings);
      members.getFirst().meet(members.get(i));
    }
    passMs(2 * TIMEOUT_MS);
    for (int i = 0; i < primaries; i++) {
      members.get(i).assign(i * 16384 / primaries, (i + 1) * 16384 / primaries - 1);
    }
    passMs(2 * TIMEOUT_MS);
    for (int i = 0; i < replicas; i++) {
      members.get(primaries + i).follow(members.get(i % primaries));
    }
    passMs(4 * TIMEOUT_MS);
  }

  void passMs(long ms) {
    world.advanceMs(ms);
  }

  void cut(Member one, Member other) {
    cut.add(List.of(one, other));
    cut.add(List.of(other, one));
  }

  /** Nobody reaches the member any more, nor does it reach anybody. */
  void isolate(Member member) {
    members.stream().filter(other -> other != member).forEach(other -> cut(member, other));
  }

  void heal() {
    cut.clear();
  }

  /** A node and the server that it is part of. */
  final class Member implements LocalServer, LocalLogins, Network {
    final MemoryDisk disk;
    final Cluster cluster;
    final TreeMap<Integer, Integer> keys = new TreeMap<>();
    final BitSet endedChannels = new BitSet();
    private final List<Pipe> pipes = new ArrayList<>();
    String host;
    String followed;
    long offset;
    long dataAgeMs;
    boolean getsNoData;
    private boolean holdsOtherData;
    boolean writesPaused;
    boolean occupied;
    boolean movingKeys;
    boolean stopped;

    /** Its socket buffers are full: what others send stays in their queues. */
    boolean readsNothing;

    private boolean suspended;

    /** Timers and network events that wait for {@link #resume}; null unless paused. */
    private List<Runnable> deferred;

    private Member(String host, MemoryDisk disk, String... directives) {
      this.host = host;
      this.disk = disk;
      ConfigRegistry registry = new ConfigRegistry(new Settings(world));
      set(registry, "port", "" + PORT);
      set(registry, "cluster-node-timeout", "" + TIMEOUT_MS);
      for (int i = 0; i < directives.length; i += 2) {
        set(registry, directives[i], directives[i + 1]);
      }
      Env env = world.env(disk);
      Env own =
          new Env(
              env.clock(),
              this::schedule,
              env.entropy(),
              this,
              disk,
              (name, answer) ->
                  answer.resolved(dns.get(name), dns.containsKey(name) ? null : Dns.UNKNOWN_HOST),
              env.offload(),
              env.processes(),
              env.host(),
              env.log());
      cluster = new Cluster(own, registry.settings(), this);
      try {
        cluster.open();
      } catch (ConfigError e) {
        throw new AssertionError(e);
      }
      cluster.restoreRole();
      cluster.start();
    }

    private static void set(ConfigRegistry registry, String name, String value) {
      String error = registry.set(List.of(name, value), new ConfigRegistry.SetContext(true, true));
      if (error != null) {
        throw new AssertionError(error);
      }
    }

    @Override
    public LocalLogins logins() {
      return this;
    }

    @Override
    public boolean needsPassword() {
      return false;
    }

    @Override
    public List<String> meetPasswordHashes() {
      return List.of();
    }

    @Override
    public boolean hasLoginFrom(String host) {
      return false;
    }

    ClusterNode self() {
      return cluster.map.myself();
    }

    /** What this member thinks of another. */
    ClusterNode view(Member other) {
      return cluster.map.find(other.self().id());
    }

    void meet(Member other) {
      meet(other.host);
    }

    void meet(String address) {
      cluster.membership.meet(new NodeAddress(address, PORT, 0, PORT + NodeAddress.BUS_OFFSET));
    }

    void assign(int first, int last) {
      for (int slot = first; slot <= last; slot++) {
        cluster.map.release(slot);
        cluster.map.assign(slot, self());
      }
      cluster.context.changed();
    }

    void follow(Member primary) {
      cluster.roles.follow(view(primary));
    }

    /** The process ends. */
    void stop() {
      stopped = true;
      cluster.stop();
      List.copyOf(pipes).forEach(pipe -> pipe.close("killed"));
    }

    /** As SIGSTOP: the kernel still accepts connections and buffers their input. */
    void pause() {
      deferred = new ArrayList<>();
    }

    void resume() {
      List<Runnable> events = deferred;
      deferred = null;
      events.forEach(Runnable::run);
    }

    int openConnections() {
      return pipes.size();
    }

    private void run(Runnable event) {
      if (deferred == null) {
        event.run();
      } else {
        deferred.add(event);
      }
    }

    private Timers.Timer schedule(long delayMs, Runnable action) {
      boolean[] cancelled = {false};
      Runnable unlessCancelled =
          () -> {
            if (!cancelled[0]) {
              action.run();
            }
          };
      world.schedule(delayMs, () -> run(unlessCancelled));
      return () -> cancelled[0] = true;
    }

    /** The machine gets another address; connections break. */
    void move(String newHost) {
      host = newHost;
      List.copyOf(pipes).forEach(pipe -> pipe.close("moved"));
    }

    // ---- its network

    @Override
    public Listener listen(ListenAddress address, Acceptor acceptor) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void beforeOutput(Runnable gate) {}

    @Override
    public Connection connect(ConnectTarget target, ConnectionEvents events) {
      Pipe pipe = new Pipe(this, target.host());
      pipe.events = events;
      world.schedule(1, () -> connected(pipe, target));
      return pipe;
    }

    private void connected(Pipe pipe, ConnectTarget target) {
      if (pipe.closed) {
        return;
      }
      Member other = null;
      for (Member member : members) {
        boolean there = member.host.equals(target.host()) && !member.stopped;
        other = there && target.port() == PORT + NodeAddress.BUS_OFFSET ? member : other;
      }
      boolean reached = other != null && !cut.contains(List.of(this, other));
      Pipe end = reached ? new Pipe(other, host) : null;
      ConnectionEvents events = reached ? other.cluster.accept(end) : null;
      if (events == null) {
        if (reached) {
          other.pipes.remove(end);
        }
        pipe.end("connection refused");
        return;
      }
      end.events = events;
      end.other = pipe;
      pipe.other = end;
      run(pipe.events::opened);
      pipe.deliver();
    }

    // ---- its server

    @Override
    public long offset() {
      return offset;
    }

    @Override
    public String followed() {
      return followed;
    }

    @Override
    public void resume(String primaryHost, int port) {
      followed = primaryHost + ":" + port;
    }

    @Override
    public void follow(String primaryHost, int port) {
      followed = primaryHost + ":" + port;
    }

    @Override
    public void disownData() {
      holdsOtherData = getsNoData;
    }

    @Override
    public boolean holdsOtherData() {
      return holdsOtherData;
    }

    @Override
    public void lead(long epoch) {
      followed = null;
    }

    /** No data move here, so each member has a history of its own that none can catch up with. */
    @Override
    public Position position() {
      return new Position("", 0, self().id(), offset, 0, "").with(Position.SYNCED, !holdsOtherData);
    }

    @Override
    public boolean isLinked() {
      return followed != null;
    }

    @Override
    public boolean isDialing() {
      return false;
    }

    @Override
    public void suspend(boolean value) {
      suspended = value;
    }

    @Override
    public boolean isSuspended() {
      return suspended;
    }

    @Override
    public boolean isAheadOfPrimary() {
      return false;
    }

    @Override
    public boolean holdsNewRestore() {
      return false;
    }

    @Override
    public boolean isBehindReplica() {
      return false;
    }

    @Override
    public void expectReplicas(int count) {}

    @Override
    public void acceptLoss() {}

    @Override
    public void concludeRestart(int replicas) {}

    @Override
    public void leadAgain(long epoch) {}

    @Override
    public void resumeAsPrimary() {
      followed = null;
    }

    @Override
    public long dataAgeMs() {
      return dataAgeMs;
    }

    @Override
    public long keysIn(int slot) {
      return keys.getOrDefault(slot, 0);
    }

    @Override
    public List<byte[]> keysIn(int slot, int most) {
      return List.of();
    }

    @Override
    public SlotWalk measure(BitSet slots, SlotWalk.Sink sink) {
      throw new UnsupportedOperationException("these nodes have no keyspace");
    }

    @Override
    public boolean hasKeys() {
      return !keys.isEmpty();
    }

    @Override
    public int deleteKeysIn(int slot, int most) {
      int deleted = (int) Math.min(most, keysIn(slot));
      keys.merge(slot, -deleted, Integer::sum);
      return deleted;
    }

    @Override
    public void deleteAllKeys() {
      keys.clear();
    }

    @Override
    public void pauseWrites(Purpose purpose, long forMs) {
      writesPaused = true;
    }

    @Override
    public void resumeWrites(Purpose purpose) {
      writesPaused = false;
    }

    @Override
    public void hearChanges(Changes listener) {}

    @Override
    public boolean copySlots(BitSet slots, Copy receiver) {
      throw new UnsupportedOperationException("keys do not move here");
    }

    @Override
    public void endCopy() {}

    @Override
    public int firstKey(Arguments words) {
      throw new UnsupportedOperationException("keys do not move here");
    }

    @Override
    public boolean apply(Session source, BitSet slots, Arguments words) {
      throw new UnsupportedOperationException("keys do not move here");
    }

    @Override
    public void tellReplicas(String... words) {}

    @Override
    public boolean isAcknowledged(long upTo) {
      return true;
    }

    @Override
    public void askForAcknowledgements() {}

    @Override
    public boolean replicasExpectSetSlot() {
      return false;
    }

    @Override
    public boolean isHandingOver() {
      return false;
    }

    @Override
    public void holdReplyLikeWrite() {}

    @Override
    public long partialSynchronisations() {
      return 0;
    }

    @Override
    public boolean hasSynced() {
      return !holdsOtherData;
    }

    @Override
    public boolean isSafe(long upTo) {
      return true;
    }

    @Override
    public long fullSynchronisations() {
      return 0;
    }

    @Override
    public MemoryBudget budget() {
      return new MemoryBudget();
    }

    @Override
    public long mostUnsentBytes() {
      return 0;
    }

    @Override
    public boolean isOccupied() {
      return occupied;
    }

    @Override
    public boolean isMovingKeys() {
      return movingKeys;
    }

    @Override
    public InSyncSet inSyncSet() {
      return InSyncSet.NONE;
    }

    @Override
    public void inSyncSetObserved(boolean value) {}

    @Override
    public void inSyncSetSeen(long version) {}

    @Override
    public void inSyncSetConfirmed(long epoch) {}

    @Override
    public void doubtInSyncSet() {}

    @Override
    public boolean holdsReplies() {
      return false;
    }

    @Override
    public boolean awaitsFsync(long offset) {
      return false;
    }

    @Override
    public boolean isPausedOrBusy() {
      return writesPaused || occupied;
    }

    @Override
    public void deliver(byte[] channel, byte[] message, boolean toShard) {}

    @Override
    public void endShardChannels(BitSet slots) {
      endedChannels.or(slots);
    }

    @Override
    public void reviewWaitingClients() {}

    @Override
    public void closeBlockedClients() {}
  }

  /** One end of a connection. */
  private final class Pipe implements Connection {
    private final OutputBuffer output = new OutputBuffer();
    private final Member owner;
    private final String remoteHost;
    private final String localHost;
    private ConnectionEvents events;
    private Pipe other;
    private boolean closed;

    Pipe(Member owner, String remoteHost) {
      this.owner = owner;
      this.remoteHost = remoteHost;
      this.localHost = owner.host;
      owner.pipes.add(this);
    }

    @Override
    public OutputBuffer output() {
      return output;
    }

    @Override
    public void flush() {
      world.schedule(1, this::deliver);
    }

    private void deliver() {
      if (other == null && !closed) {
        return; // Kept until the connection is up.
      }
      if (!closed && other.owner.readsNothing) {
        return;
      }
      byte[] bytes = new byte[(int) output.pendingBytes()];
      output.peek(bytes, 0, bytes.length);
      output.consume(bytes.length);
      boolean lost = closed || other.closed || cut.contains(List.of(owner, other.owner));
      if (bytes.length > 0 && !lost) {
        other.owner.run(() -> other.events.received(bytes, 0, bytes.length));
      }
    }

    @Override
    public void close(String reason) {
      if (!closed) {
        end(reason);
        if (other != null) {
          other.end("closed by peer");
        }
      }
    }

    private void end(String reason) {
      if (!closed) {
        closed = true;
        owner.pipes.remove(this);
        owner.schedule(0, () -> events.closed(reason));
      }
    }

    @Override
    public void closeAfterFlush(String reason) {
      close(reason);
    }

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}

    @Override
    public String remoteAddress() {
      return remoteHost + ":50000";
    }

    @Override
    public String localAddress() {
      return localHost + ":" + (PORT + NodeAddress.BUS_OFFSET);
    }

    @Override
    public boolean isUnixSocket() {
      return false;
    }

    @Override
    public int descriptor() {
      return -1;
    }

    @Override
    public void keepAlive(int seconds) {}
  }
}
