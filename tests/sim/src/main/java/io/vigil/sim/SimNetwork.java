package io.vigil.sim;

import io.vigil.core.base.NumericAddress;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.IoError;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.env.Network.ConnectTarget;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The wires between simulated processes. Each direction of a connection is a queue in order: bytes
 * take a delay drawn from the seed and arrive split anywhere.
 *
 * <p>Faults: delay (for a while, a direction between two machines is slow), cut (one way or both:
 * bytes wait, as TCP would send them again, and new connections time out), reset (a process that
 * dies takes its connections along; the other side hears of it unless the way is cut, and then only
 * after it is healed), names (a machine resolves none for a while). A way can also be narrow, drop
 * large packets, or fail only new connections.
 *
 * <p>A machine is identified by its first address for good: partitions and DNS names refer to the
 * machine and follow it when it {@linkplain #move moves} to another address.
 */
final class SimNetwork {
  private static final long BASE_DELAY_NANOS = 100_000;
  private static final long CHANCE_DELAY_NANOS = 900_000;

  private static final int SOCKET_BUFFER_BYTES = 32 * 1024;
  private static final int SMALL_PACKET_BYTES = 1_400;

  // Linux's retransmission timeouts.
  private static final long FIRST_RTO_MS = 200;
  private static final long FIRST_SYN_RTO_MS = 1_000;
  private static final long MAX_RTO_MS = 120_000;

  /** Why a name has no address. */
  static final String UNRESOLVED = "Temporary failure in name resolution";

  private final Scheduler scheduler;
  private final Rng rng;
  private final Trace trace;
  private final Map<String, Listening> listeners = new LinkedHashMap<>();
  private final Map<Way, Integer> cuts = new LinkedHashMap<>();
  private final Set<Way> rejected = new LinkedHashSet<>();
  private final Map<Way, Bottleneck> narrow = new LinkedHashMap<>();
  private final Set<Way> blackHoles = new LinkedHashSet<>();
  private final Map<Way, DialFailure> dialFailures = new LinkedHashMap<>();
  private final Map<Way, Long> slowNanos = new LinkedHashMap<>();
  private final Map<Way, Long> distanceNanos = new LinkedHashMap<>();
  private final List<Direction> directions = new ArrayList<>();
  private final Map<String, Supplier<String>> names = new LinkedHashMap<>();
  private final Set<String> nameless = new LinkedHashSet<>();
  private final Map<String, String> addressOfMachine = new LinkedHashMap<>();
  private final Map<String, String> lastMachineAt = new LinkedHashMap<>();
  private long unresolved;
  private int nextPort = 40_000;
  private boolean backsOff;

  /** As real sockets do. It takes many more events while memory is short. */
  boolean honorsReadLimits;

  /** Each part of a message that is split at random takes the link's whole latency. */
  boolean splitsMessages = true;

  SimNetwork(Scheduler scheduler, Rng rng, Trace trace) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.trace = trace;
  }

  /** A process that accepts on an address. */
  private record Listening(SimProcess process, Acceptor acceptor) {}

  /** The way that bytes take from one machine to another. */
  record Way(String from, String to) {}

  /** How a new connection fails. */
  enum DialFailure {
    /** The SYN is dropped, as by a full connection-tracking table. */
    TIMEOUT,
    /** A firewall rejects it, so the port seems closed. */
    REFUSED,
    /** The peer accepts it and hangs up, as after a failed TLS handshake. */
    RESET
  }

  /** The bandwidth of a narrow way, which its connections use in turns. */
  private final class Bottleneck {
    private final int bytesPerSecond;
    private long freeAtNanos;

    Bottleneck(int bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
    }

    int turnBytes() {
      return Math.max(SMALL_PACKET_BYTES, bytesPerSecond / 100);
    }

    /** Queues the bytes, and returns the nanoseconds until they have passed. */
    long reserve(int bytes) {
      freeAtNanos =
          Math.max(freeAtNanos, scheduler.nowNanos()) + bytes * 1_000_000_000L / bytesPerSecond;
      return freeAtNanos - scheduler.nowNanos();
    }
  }

  /** Bytes wait on this way from now on, until each cut of it is mended. */
  void cut(Way way) {
    cuts.merge(way, 1, Integer::sum);
  }

  /**
   * From now on bytes that meet a partition are retransmitted at doubling intervals, as by TCP. A
   * connection then stays silent after the healing, for up to as long as the partition lasted.
   */
  void backOffRetransmissions() {
    backsOff = true;
  }

  /** Takes one cut of this way back. */
  void mend(Way way) {
    cuts.computeIfPresent(way, (_, count) -> count == 1 ? null : count - 1);
    pumpAll();
  }

  /** The ways from a machine to others, those to it from them, or both. */
  static List<Way> ways(String machine, List<String> others, boolean outgoing, boolean incoming) {
    List<Way> ways = new ArrayList<>();
    for (String other : others) {
      if (outgoing && !other.equals(machine)) {
        ways.add(new Way(machine, other));
      }
      if (incoming && !other.equals(machine)) {
        ways.add(new Way(other, machine));
      }
    }
    return ways;
  }

  /** Cuts these ways for so long. */
  void cut(List<Way> ways, long durationMs) {
    ways.forEach(this::cut);
    scheduler.after(durationMs * 1_000_000, () -> ways.forEach(this::mend));
  }

  /** A firewall resets the connections on these ways, and refuses new ones. */
  void reject(List<Way> ways) {
    rejected.addAll(ways);
    for (Direction each : List.copyOf(directions)) {
      if (ways.contains(each.way)) {
        each.waiting.clear();
        each.travelling.clear();
        each.source.fail("Connection reset by peer");
      }
    }
  }

  /** The firewall lets connections be opened in this direction again. */
  void admit(Way way) {
    rejected.remove(way);
  }

  /** Sets the latency of bytes on these ways. Unlike {@link #slow}, it limits no throughput. */
  void distance(List<Way> ways, long oneWayMs) {
    ways.forEach(way -> distanceNanos.put(way, oneWayMs * 1_000_000));
  }

  private long distanceNanos(String from, String to) {
    return distanceNanos.getOrDefault(new Way(from, to), 0L);
  }

  /** Until the network heals, the connections on each way share this rate, and senders back up. */
  void narrow(List<Way> ways, int bytesPerSecond) {
    ways.forEach(way -> narrow.put(way, new Bottleneck(bytesPerSecond)));
  }

  /**
   * An MTU black hole. Until the network heals, a write of more than {@value #SMALL_PACKET_BYTES}
   * bytes stalls that direction of its connection. Other connections are not affected.
   */
  void dropLargePackets(List<Way> ways) {
    blackHoles.addAll(ways);
  }

  /** Until the network heals, nobody can dial along these ways. Open connections keep working. */
  void failNewConnections(List<Way> ways, DialFailure failure) {
    ways.forEach(way -> dialFailures.put(way, failure));
  }

  /** Slows these ways for so long. */
  void slow(List<Way> ways, long extraNanos, long durationMs) {
    ways.forEach(way -> slow(way, extraNanos));
    scheduler.after(durationMs * 1_000_000, () -> ways.forEach(way -> quicken(way, extraNanos)));
  }

  /** Bytes take so much longer on this way, until it is quickened by as much. */
  void slow(Way way, long extraNanos) {
    slowNanos.merge(way, extraNanos, Long::sum);
  }

  /** Takes one slowing of this way back. */
  void quicken(Way way, long extraNanos) {
    slowNanos.computeIfPresent(way, (_, sum) -> sum == extraNanos ? null : sum - extraNanos);
  }

  /** Adds a DNS name that resolves to the current address of {@code machine}. */
  void name(String name, String machine) {
    names.put(name, () -> addressOf(machine));
  }

  /** Adds a DNS name for a fixed address. */
  void staticName(String name, String address) {
    names.put(name, () -> address);
  }

  /** Removes a DNS name. */
  void removeName(String name) {
    names.remove(name);
  }

  /**
   * Gives a stopped machine another address, taking it from any machine that has it. Connections to
   * the old address time out until another machine moves there.
   */
  void move(String machine, String address) {
    addressOfMachine.put(machine, address);
    lastMachineAt.put(address, machine);
  }

  String addressOf(String machine) {
    return addressOfMachine.getOrDefault(machine, machine);
  }

  /** The machine that an address or a DNS name leads to; null for a vacated address. */
  String machineAt(String host) {
    String address = names.containsKey(host) ? names.get(host).get() : host;
    String machine = lastMachineAt.getOrDefault(address, address);
    return addressOf(machine).equals(address) ? machine : null;
  }

  /** From now on no name is resolved on {@code machine}. */
  void failNames(String machine) {
    nameless.add(machine);
  }

  /** Names are resolved on {@code machine} again. */
  void knowNames(String machine) {
    nameless.remove(machine);
  }

  /** The address of a name, or null while names fail there; an address is its own name. */
  String resolve(String machine, String host) {
    if (NumericAddress.isValid(host)) {
      return host;
    }
    if (nameless.contains(machine) || !names.containsKey(host)) {
      unresolved++;
      return null;
    }
    return names.get(host).get();
  }

  /** How often a name was not resolved. */
  long unresolved() {
    return unresolved;
  }

  /** Everything flows again, and names are known. */
  void heal() {
    nameless.clear();
    cuts.clear();
    rejected.clear();
    narrow.clear();
    blackHoles.clear();
    dialFailures.clear();
    slowNanos.clear();
    pumpAll();
  }

  /** A process that was stalled takes what has come for it. */
  void resume() {
    pumpAll();
  }

  private void pumpAll() {
    for (Direction direction : List.copyOf(directions)) {
      direction.pump();
    }
  }

  private boolean isCut(String from, String to) {
    return !cuts.isEmpty() && cuts.containsKey(new Way(from, to));
  }

  private long delayNanos(String from, String to) {
    return BASE_DELAY_NANOS
        + rng.nextLong(CHANCE_DELAY_NANOS)
        + (slowNanos.isEmpty() ? 0 : slowNanos.getOrDefault(new Way(from, to), 0L));
  }

  boolean listen(SimProcess process, int port, Acceptor acceptor) {
    return listeners.putIfAbsent(process.machine() + ":" + port, new Listening(process, acceptor))
        == null;
  }

  void unlisten(SimProcess process, int port) {
    listeners.remove(process.machine() + ":" + port);
  }

  /** The process is gone: nothing listens for it any more. */
  void forget(SimProcess process) {
    listeners.values().removeIf(listening -> listening.process() == process);
  }

  Connection connect(SimProcess from, ConnectTarget target, ConnectionEvents events) {
    String to = resolve(from.machine(), target.host());
    SimConnection near =
        new SimConnection(
            from, addressOf(from.machine()) + ":" + nextPort++, to + ":" + target.port());
    near.events = events;
    from.owns(near);
    if (to == null) {
      scheduler.after(
          rng.nextLong(1_000_000_000L), () -> near.fail(IoError.UNKNOWN_HOST, UNRESOLVED));
      return near;
    }
    sendSyn(near, to, target.port(), target.timeoutMs(), FIRST_SYN_RTO_MS);
    return near;
  }

  private void sendSyn(SimConnection near, String to, int port, long leftMs, long rtoMs) {
    String from = near.process.machine();
    String machine = machineAt(to);
    if (machine != null
        && !isCut(from, machine)
        && !isCut(machine, from)
        && dialFailures.get(new Way(from, machine)) != DialFailure.TIMEOUT) {
      scheduler.after(
          delayNanos(from, machine) + distanceNanos(from, machine), () -> arrive(near, to, port));
    } else if (backsOff && rtoMs < leftMs) {
      scheduler.after(rtoMs * 1_000_000, () -> sendSyn(near, to, port, leftMs - rtoMs, 2 * rtoMs));
    } else {
      scheduler.after(
          leftMs * 1_000_000, () -> near.fail(IoError.TIMED_OUT, "Connection timed out"));
    }
  }

  private void arrive(SimConnection near, String host, int port) {
    String address = host + ":" + port;
    String machine = machineAt(host);
    Listening listening = machine == null ? null : listeners.get(machine + ":" + port);
    Way way = new Way(near.process.machine(), machine);
    DialFailure failure = dialFailures.get(way);
    if (listening == null || rejected.contains(way) || failure == DialFailure.REFUSED) {
      scheduler.after(
          delayNanos(machine, near.process.machine()),
          () -> near.fail(IoError.REFUSED, "Connection refused"));
      return;
    }
    if (failure == DialFailure.RESET) {
      scheduler.after(delayNanos(machine, way.from()), () -> near.fail("Connection reset by peer"));
      return;
    }
    if (near.closed) {
      return;
    }
    SimProcess server = listening.process();
    if (server.isStalled()) {
      server.afterStall(() -> arrive(near, host, port));
      return;
    }
    SimConnection far = new SimConnection(server, address, near.localAddress());
    near.link(far);
    server.owns(far);
    trace.add(address);
    far.open = true;
    ConnectionEvents events = server.call(() -> listening.acceptor().accepted(far));
    if (events == null) {
      far.closeAfterFlush("refused");
    }
    far.events = events;
    scheduler.after(
        delayNanos(server.machine(), near.process.machine())
            + distanceNanos(server.machine(), near.process.machine()),
        near::opened);
  }

  /** What travels one way. */
  private final class Direction {
    private final SimConnection source;
    private final SimConnection target;
    private final Way way;
    private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
    private final ArrayDeque<Runnable> travelling = new ArrayDeque<>();
    private boolean endWaiting;
    private boolean moving;
    private boolean awaitsRetransmission;

    Direction(SimConnection source, SimConnection target) {
      this.source = source;
      this.target = target;
      this.way = new Way(source.process.machine(), target.process.machine());
      directions.add(this);
    }

    void send(byte[] bytes) {
      travel(() -> waiting.add(bytes));
    }

    void end() {
      travel(() -> endWaiting = true);
    }

    /** Keeps the order, also when the distance changes. */
    private void travel(Runnable arrival) {
      travelling.add(arrival);
      long nanos = distanceNanos(source.process.machine(), target.process.machine());
      if (nanos == 0) {
        arriveNext();
      } else {
        scheduler.after(nanos, this::arriveNext);
      }
    }

    private void arriveNext() {
      if (!travelling.isEmpty()) {
        travelling.remove().run();
        pump();
      }
    }

    void pump() {
      boolean idle = waiting.isEmpty() && !endWaiting;
      if (moving || idle || isLost() || isHeld()) {
        return;
      }
      moving = true;
      long delay = delayNanos(source.process.machine(), target.process.machine());
      if (isNarrow() && !waiting.isEmpty()) {
        Bottleneck bottleneck = narrow.get(way);
        splitFirst(bottleneck.turnBytes());
        delay = Math.max(delay, bottleneck.reserve(waiting.element().length));
      }
      scheduler.after(delay, this::deliver);
    }

    private void splitFirst(int length) {
      if (length < waiting.element().length) {
        byte[] bytes = waiting.remove();
        waiting.addFirst(Arrays.copyOfRange(bytes, length, bytes.length));
        waiting.addFirst(Arrays.copyOf(bytes, length));
      }
    }

    private boolean isNarrow() {
      return !narrow.isEmpty() && narrow.containsKey(way);
    }

    private boolean isBlackHole() {
      return !blackHoles.isEmpty() && blackHoles.contains(way);
    }

    /** True if what is sent now does not arrive; starts the retransmission timer. */
    private boolean isLost() {
      if (backsOff && !awaitsRetransmission && isPartitioned()) {
        awaitsRetransmission = true;
        retransmitAfter(FIRST_RTO_MS);
      }
      return awaitsRetransmission || isPartitioned();
    }

    private boolean isPartitioned() {
      return isCut(way.from(), way.to())
          || (isBlackHole() && !waiting.isEmpty() && waiting.element().length > SMALL_PACKET_BYTES);
    }

    private void retransmitAfter(long rtoMs) {
      scheduler.after(
          rtoMs * 1_000_000,
          () -> {
            if (isPartitioned()) {
              retransmitAfter(Math.min(2 * rtoMs, MAX_RTO_MS));
            } else {
              awaitsRetransmission = false;
              pump();
            }
          });
    }

    private boolean isHeld() {
      return target.paused || target.process.isStalled();
    }

    /** A receiver that was blocked finds everything in its socket buffer. */
    private void deliverAll() {
      if (waiting.size() > 1 && !isNarrow() && !isBlackHole()) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        waiting.forEach(all::writeBytes);
        waiting.clear();
        waiting.add(all.toByteArray());
      }
      deliver(false);
    }

    private void deliver() {
      if (target.process.isAlive() && target.process.loop().isBlocked()) {
        target.process.loop().run(this::deliverAll);
      } else {
        deliver(splitsMessages && !isNarrow());
      }
    }

    private void deliver(boolean maySplit) {
      moving = false;
      if (isLost() || isHeld()) {
        return;
      }
      if (!waiting.isEmpty()) {
        int length = waiting.element().length;
        if (maySplit && length > 1 && rng.nextInt(4) == 0) {
          splitFirst(1 + rng.nextInt(length - 1));
        }
        if (honorsReadLimits && target.events != null) {
          splitFirst(target.events.readLimit());
        }
        byte[] bytes = waiting.remove();
        target.received(bytes, bytes.length);
        source.resumeWriting();
      } else if (endWaiting) {
        endWaiting = false;
        if (source.closedWithUnreadInput() || !target.outlivesInput()) {
          directions.remove(this);
          target.fail("Connection reset by peer");
        }
        return;
      }
      pump();
    }
  }

  /** One end of a connection. */
  final class SimConnection implements Connection {
    private final SimProcess process;
    private final String local;
    private final String remote;
    private final OutputBuffer output = new OutputBuffer();
    private ConnectionEvents events;
    private Direction outgoing;
    private SimConnection peer;
    private boolean open;
    private boolean closed;
    private boolean aborted;
    private boolean closing;
    private String closingReason;
    private IoError error = IoError.OTHER;
    private boolean flushPlanned;
    private boolean paused;
    private boolean inputEnded;
    private BusyMessage busyMessage;

    /** The kernel outlives the process, and delivers what it has taken. */
    private boolean exitsCleanly;

    private boolean bounded;
    private boolean writeBlocked;

    SimConnection(SimProcess process, String local, String remote) {
      this.process = process;
      this.local = local;
      this.remote = remote;
    }

    private void link(SimConnection far) {
      peer = far;
      far.peer = this;
      outgoing = new Direction(this, far);
      far.outgoing = new Direction(far, this);
    }

    private void opened() {
      if (!closed && process.isAlive()) {
        open = true;
        trace.add(local);
        process.run(events::opened);
        flush();
      }
    }

    private void received(byte[] bytes, int length) {
      if (closed || closing || !process.isAlive()) {
        return;
      }
      trace.add(scheduler.nowNanos());
      trace.add(bytes, 0, length);
      // The buffer is the network's own and is spoilt afterwards: a view kept by the receiver would
      // show.
      byte[] view = Arrays.copyOf(bytes, length);
      process.run(() -> events.received(view, 0, length));
      Arrays.fill(view, (byte) '#');
    }

    /** TCP then resets the connection, which the peer cannot take for a half-close. */
    private boolean closedWithUnreadInput() {
      return closed && paused && !peer.outgoing.waiting.isEmpty();
    }

    private boolean outlivesInput() {
      if (inputEnded || closed || closing || !open || !process.isAlive() || events == null) {
        return false;
      }
      process.run(() -> inputEnded = events.inputEnded());
      return inputEnded;
    }

    /** From now on, a writer on either side blocks while the other side does not read. */
    void boundSocketBuffers() {
      bounded = true;
    }

    private boolean isSocketFull() {
      return (bounded || peer.bounded || outgoing.isNarrow() || outgoing.isBlackHole())
          && !peer.closed
          && outgoing.waiting.stream().mapToInt(bytes -> bytes.length).sum() >= SOCKET_BUFFER_BYTES;
    }

    private void resumeWriting() {
      if (writeBlocked) {
        writeBlocked = false;
        flush();
      }
    }

    /** Closes the sending side, after what has been written. */
    void shutdownOutput() {
      write();
      outgoing.end();
    }

    private void fail(IoError kind, String reason) {
      error = kind;
      fail(reason);
    }

    @Override
    public IoError error() {
      return error;
    }

    /** The stream broke, or could not be made. */
    private void fail(String reason) {
      if (closed) {
        return;
      }
      closed = true;
      open = false;
      process.disowns(this);
      dropDirections();
      if (process.isAlive() && events != null) {
        trace.add(reason);
        process.run(() -> events.closed(reason));
      }
    }

    private void dropDirections() {
      if (outgoing != null) {
        outgoing.end();
        peer.resumeWriting();
      }
    }

    /** The process died: nothing of it hears anything any more; the peer does. */
    void die() {
      closed = true;
      open = false;
      if (outgoing != null) {
        if (!exitsCleanly) {
          outgoing.waiting.clear();
          outgoing.travelling.clear();
        }
        outgoing.end();
      }
    }

    @Override
    public OutputBuffer output() {
      return output;
    }

    @Override
    public void flush() {
      if (!flushPlanned && !closed) {
        planWrite();
      }
    }

    @Override
    public void whileBusy(BusyMessage message) {
      busyMessage = message;
    }

    void signalBusy() {
      signal(false);
    }

    @Override
    public void signalEnd() {
      signal(true);
      exitsCleanly = true;
    }

    private void signal(boolean last) {
      byte[] message = busyMessage == null ? null : busyMessage.bytes(last);
      if (message != null && open) {
        outgoing.send(message);
      }
    }

    private void planWrite() {
      flushPlanned = true;
      scheduler.after(0, () -> process.loop().write(this::write));
    }

    private void write() {
      flushPlanned = false;
      if (!open || closed || aborted || outgoing == null) {
        return;
      }
      boolean wrote = !output.isEmpty();
      while (output.sendableBytes() > 0) {
        if (isSocketFull()) {
          writeBlocked = true;
          return;
        }
        byte[] bytes = new byte[(int) Math.min(output.sendableBytes(), 65_536)];
        output.peek(bytes, 0, bytes.length);
        output.consume(bytes.length);
        outgoing.send(bytes);
      }
      if (!output.isEmpty()) {
        return; // The reply gate flushes again when it releases the rest.
      }
      if (closing) {
        fail(closingReason);
      } else if (wrote && process.isAlive() && events != null) {
        process.run(events::drained);
      }
    }

    @Override
    public void close(String reason) {
      // As in the real transport, the output stays buffered until the loop's next turn.
      aborted = true;
      scheduler.after(
          0,
          () -> {
            output.clear();
            fail(reason);
          });
    }

    @Override
    public void closeAfterFlush(String reason) {
      closing = true;
      closingReason = reason;
      planWrite();
    }

    @Override
    public void pauseReading() {
      paused = true;
    }

    @Override
    public void resumeReading() {
      paused = false;
      if (peer != null && peer.outgoing != null) {
        peer.outgoing.pump();
      }
    }

    @Override
    public String remoteAddress() {
      return remote;
    }

    @Override
    public String localAddress() {
      return local;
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
