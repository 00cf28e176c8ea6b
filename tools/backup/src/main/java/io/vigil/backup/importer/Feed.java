package io.vigil.backup.importer;

import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.capture.Spool;
import io.vigil.backup.capture.SyncLink;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * One source shard's replication stream. A thread spools it to disk, so that the primary never
 * waits for the target. It goes on at another primary only if that has all that was received.
 */
final class Feed implements Closeable {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final long RETRY_MS = 100;

  /** How long it may take to continue at a new primary. */
  private static final long SWITCH_MS = 1000;

  final BitSet slots;

  /** The offset up to which commands have been taken, and the database that is selected there. */
  long position;

  int database;

  private final Side side;
  private final Report report;
  private final Spool spool;
  private byte[] chunk = {};
  private int chunkAt;

  // Shared with the receiving and the polling thread.
  private Address address;
  private RedisConnection connection;
  private SyncLink link;
  private String history;
  private long received;
  private long currentMs = Report.nowMs();
  private Sample awaited;
  private volatile IOException failure;

  Feed(Side side, Primary primary, Spool.Space space, Report report) {
    this.side = side;
    this.report = report;
    slots = primary.slots();
    address = primary.address();
    spool = new Spool(space);
  }

  void start() throws IOException {
    try {
      RedisConnection first = attach();
      position = received();
      Thread.startVirtualThread(() -> receive(first));
    } catch (Connector.Refusal e) {
      throw Refused.unlessPassing(
          side.describe(address()) + " refuses replication",
          e.getMessage().strip() + side.withoutPsync());
    } catch (IOException e) {
      throw side.at(address(), e);
    }
  }

  private RedisConnection attach() throws IOException {
    Address node = address();
    RedisConnection opened = side.connector.open(node);
    synchronized (this) {
      connection = opened;
    }
    NodeView now = NodeView.of(checked(opened.call("INFO")));
    if (!now.isPrimary() || now.isShuttingDown() || failure != null) {
      throw new IOException("it is no longer a primary");
    }
    SyncLink started = SyncLink.toAnyVersion(opened);
    SyncLink.Start start =
        history != null
            ? started.stream(history, received)
            : started.stream(
                now.info().is("repl_backlog_active", "1") ? now.history() : "?", now.offset());
    if (history != null && start.hasPayload()) {
      fail(
          side.describe(node)
              + " cannot continue the stream, after a failover, restart or broken link");
      throw failure;
    }
    if (history != null) {
      report.say("Going on with the stream of " + side.describe(node) + ".");
    }
    synchronized (this) {
      link = started;
      history = start.history();
      received = start.offset();
      awaited = null;
    }
    return opened;
  }

  private void receive(RedisConnection first) {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (RedisConnection open = first; failure == null; open = null) {
      try {
        if (open == null) {
          Pause.forMs(RETRY_MS);
          open = attach();
        }
        while (failure == null) {
          store(Arrays.copyOf(buffer, open.readRaw(buffer, 0, buffer.length)));
        }
      } catch (IOException e) {
        if (failure == null) {
          report.sayOnce("No stream from " + side.describe(address()) + ": " + e.getMessage());
        }
      }
      disconnect();
    }
  }

  private synchronized void store(byte[] bytes) {
    try {
      spool.add(bytes);
      received += bytes.length;
    } catch (IOException e) {
      fail(new Refused(e.getMessage() + ". Choose a larger --spool"));
    }
  }

  /** Takes the result of a poll. */
  synchronized void observe(Primary primary) {
    Sample sample = primary.sample();
    if (!primary.address().equals(address) || sample.isShuttingDown()) {
      address = primary.address();
      disconnect();
    } else if (link != null) {
      noteArrival();
      awaited = awaited == null && sample.history().equals(history) ? sample : awaited;
      try {
        link.acknowledge();
      } catch (IOException e) {
        disconnect(); // The receiving thread reports it.
      }
    }
  }

  private void noteArrival() {
    if (awaited != null && received >= awaited.offset()) {
      currentMs = awaited.ms();
      awaited = null;
    }
  }

  /** All writes before this time have been received. */
  synchronized long currentMs() {
    noteArrival();
    return currentMs;
  }

  synchronized long received() throws IOException {
    if (failure != null) {
      throw failure;
    }
    return received;
  }

  private synchronized Address address() {
    return address;
  }

  /** Waits until the stream is known to lead to that state of the primary. */
  void await(String wantedHistory, long offset, long timeoutMs) throws IOException {
    for (long startMs = Report.nowMs(); ; Pause.forMs(2)) {
      synchronized (this) {
        boolean fits = history.equals(wantedHistory) && position <= offset;
        if (received() >= offset && fits) {
          return;
        }
        if (Report.nowMs() - startMs > (fits ? timeoutMs : SWITCH_MS)) {
          throw new IOException(
              side.describe(address) + (fits ? " has stalled" : " has failed over"));
        }
      }
    }
  }

  void skipTo(long offset) throws IOException {
    while (position < offset) {
      take((int) Math.min(BUFFER_BYTES, offset - position));
    }
  }

  /** Waits for the next command. */
  List<byte[]> next() throws IOException {
    List<byte[]> command = new ArrayList<>();
    for (int left = header('*'); left > 0; left--) {
      command.add(take(header('$')));
      expect('\r');
      expect('\n');
    }
    return command;
  }

  private int header(char type) throws IOException {
    expect(type);
    long number = 0;
    for (byte next = octet(); next != '\r'; next = octet()) {
      number = number * 10 + (next - '0');
      require(next >= '0' && next <= '9' && number < Integer.MAX_VALUE);
    }
    expect('\n');
    return (int) number;
  }

  private void expect(char wanted) throws IOException {
    require(octet() == wanted);
  }

  private void require(boolean wellFormed) throws Refused {
    if (!wellFormed) {
      throw new Refused("the stream of " + address() + " is malformed at offset " + position);
    }
  }

  private byte octet() throws IOException {
    fill();
    position++;
    return chunk[chunkAt++];
  }

  private byte[] take(int length) throws IOException {
    byte[] bytes = new byte[length];
    for (int done = 0; done < length; ) {
      fill();
      int count = Math.min(length - done, chunk.length - chunkAt);
      System.arraycopy(chunk, chunkAt, bytes, done, count);
      chunkAt += count;
      done += count;
    }
    position += length;
    return bytes;
  }

  private void fill() throws IOException {
    if (chunkAt == chunk.length) {
      spool.awaitEntry(Side.TIMEOUT_MS);
      byte[] next = failure == null ? spool.poll() : null;
      if (next == null) {
        fail("the stream of " + side.describe(address()) + " has stalled");
        throw failure;
      }
      chunk = next;
      chunkAt = 0;
    }
  }

  /** Ends the stream. Its reader gets the first reason. */
  void fail(String reason) {
    fail(new IOException(reason));
  }

  private synchronized void fail(IOException reason) {
    if (failure == null) {
      failure = reason;
    }
    disconnect();
    spool.finish();
  }

  private synchronized void disconnect() {
    Connector.closeQuietly(connection);
    link = null;
  }

  @Override
  public void close() throws IOException {
    fail("the import has ended");
    spool.close();
  }
}
