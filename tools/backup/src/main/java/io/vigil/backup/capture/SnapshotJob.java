package io.vigil.backup.capture;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Container;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Snapshot;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.Numbers;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes one snapshot over a connection of its own, while the stream goes on. It reads as fast as
 * the primary sends, and gives up rather than keep it waiting for the destination.
 */
final class SnapshotJob {
  private static final int SECTION_BYTES = 512 << 10;
  private static final int PART_BYTES = 4 << 20;
  private static final int DEFAULT_DATABASES = 16;

  private final Run run;
  private final Spool spool;
  private final Address address;
  private final Follower.Position position;
  private final long requestedMs;
  private final CompletableFuture<Snapshot> result = new CompletableFuture<>();
  private volatile RedisConnection connection;
  private long rdbBytes;

  /** {@code position} is how far the shard's stream had arrived by {@code requestedMs}. */
  SnapshotJob(
      Run run, Spool.Space space, Address address, Follower.Position position, long requestedMs) {
    this.run = run;
    this.spool = new Spool(space);
    this.address = address;
    this.position = position;
    this.requestedMs = requestedMs;
  }

  /** Completes with the stored snapshot, or with null if it failed. */
  CompletableFuture<Snapshot> result() {
    return result;
  }

  void run() throws IOException {
    try (RedisConnection opened = run.connector.open(address)) {
      connection = opened;
      int databases = databases(opened);
      SyncLink link = new SyncLink(opened);
      SyncLink.Start start = link.snapshot();
      // A restore looks for the writes after a snapshot from the time of its request on.
      if (!start.history().equals(position.history()) || start.offset() < position.offset()) {
        throw new IOException("it offered a snapshot that does not fit the stream");
      }
      Interval time = new Interval(requestedMs, run.nowMs());
      Snapshot snapshot = new Snapshot(time, start.history(), start.offset(), run.id);
      run.start("snapshot-upload", () -> upload(snapshot, databases));
      try (Sections sections = new Sections()) {
        link.copyPayload(sections);
      }
      spool.finish();
    } catch (IOException e) {
      if (!result.isDone()) {
        run.log.warning("No snapshot of " + address + ": " + e.getMessage());
      }
      cancel();
    }
  }

  /** CONFIG may be renamed or denied, and is needed only for more databases than usual. */
  private static int databases(RedisConnection connection) throws IOException {
    List<Reply> pair = connection.call("CONFIG", "GET", "databases").elements();
    long configured = pair.size() == 2 ? Numbers.parseLong(pair.get(1).utf8()).orElse(0) : 0;
    return (int) Math.max(DEFAULT_DATABASES, configured);
  }

  private final class Sections extends OutputStream {
    private final byte[] buffer = new byte[SECTION_BYTES];
    private int filled;

    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      for (int done = 0; done < length; ) {
        int taken = Math.min(length - done, buffer.length - filled);
        System.arraycopy(bytes, from + done, buffer, filled, taken);
        filled += taken;
        done += taken;
        if (filled == buffer.length) {
          close();
        }
      }
    }

    @Override
    public void close() throws IOException {
      int length = filled;
      filled = 0;
      rdbBytes += length;
      spool.add(Container.section(buffer, length));
    }
  }

  private void upload(Snapshot snapshot, int databases) throws IOException {
    int parts = 0;
    for (List<byte[]> sections = nextPart(); !sections.isEmpty(); sections = nextPart()) {
      String name = snapshot.part(parts++);
      run.upload(name, Container.object(name, new byte[0], sections), this::isWanted);
    }
    byte[] manifest = Archive.manifest(snapshot, parts, databases);
    if (run.upload(snapshot.manifest(parts), manifest, this::isWanted)) {
      run.log.notice("Stored a snapshot of " + address + ", " + Units.size(rdbBytes));
      result.complete(snapshot);
      return;
    }
    try {
      for (int i = 0; i < parts; i++) {
        run.store.delete(snapshot.part(i));
      }
    } catch (IOException e) {
      run.log.warning("An unfinished snapshot stays until it expires: " + e.getMessage());
    }
  }

  private List<byte[]> nextPart() throws IOException {
    List<byte[]> sections = new ArrayList<>();
    for (int bytes = 0; bytes < PART_BYTES; bytes += sections.getLast().length) {
      byte[] section = spool.take();
      if (section == null) {
        break;
      }
      sections.add(section);
    }
    return sections;
  }

  private boolean isWanted() {
    return !result.isDone();
  }

  void cancel() throws IOException {
    result.complete(null); // First, so that the spool's end is not taken for the snapshot's.
    Connector.closeQuietly(connection);
    spool.close();
  }
}
