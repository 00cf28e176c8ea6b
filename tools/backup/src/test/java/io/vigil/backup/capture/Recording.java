package io.vigil.backup.capture;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Branch;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Container;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Snapshot;
import io.vigil.backup.store.Store;
import io.vigil.backup.store.Stores;
import io.vigil.core.base.KeySlot;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** One run of the tool's real writers, fed by a test instead of by primaries and a clock. */
public final class Recording implements AutoCloseable {
  public static final long START_MS = 1_700_000_000_000L;

  public final Store store;
  public long nowMs = START_MS;

  private final Run run;
  private final Spool spool;
  private final Journal journal;
  private final Coverage coverage;
  private final StreamUploader uploader;
  private final List<Feed> feeds = new ArrayList<>();
  private long coveredMs;

  public Recording(Path archive) throws IOException {
    this(archive, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public Recording(Path archive, long spoolBytes, long mergeMs) throws IOException {
    this(Stores.open(archive.toString()), archive.getParent(), spoolBytes, mergeMs);
  }

  public Recording(Store store, Path spoolFolder, long spoolBytes, long mergeMs) {
    this.store = store;
    run =
        new Run(
            store, null, new RunLog(new PrintStream(OutputStream.nullOutputStream())), () -> nowMs);
    spool = new Spool(new Spool.Space(spoolFolder, spoolBytes));
    journal = new Journal(run, spool, new Catalog());
    coverage = new Coverage(journal);
    uploader = new StreamUploader(run, spool, mergeMs, StreamUploader.SHORTEST_INTERVAL_MS);
  }

  /** A replication id that consists of one letter. */
  public static String history(char letter) {
    return String.valueOf(letter).repeat(40);
  }

  /** One primary's stream. */
  public final class Feed {
    public final BitSet slots = new BitSet();
    public final BitSet open = new BitSet();
    public long epoch;

    /** False for a new shard that has no slots yet. */
    public boolean required = true;

    /** Writes beyond this offset are not confirmed. */
    public long confirmable = Long.MAX_VALUE;

    /** Bytes that the primary has written, and that have not arrived. */
    public long behind;

    private final Track track;

    private Feed(char letter, long offset) {
      slots.set(0, KeySlot.COUNT);
      SyncLink.Start start = new SyncLink.Start(history(letter), offset, false);
      track = new Track(run, journal, start, new Confirmation(0), -1, List.of("node:1"), nowMs);
    }

    public long offset() {
      return track.offset();
    }

    /** Receives commands, whose words are separated by spaces, 10 ms from now. */
    public Feed write(String... commands) throws IOException {
      nowMs += 10;
      for (String command : commands) {
        byte[] bytes = resp(command.split(" ", -1));
        track.received(bytes, bytes.length, nowMs - 1);
      }
      return this;
    }

    public Feed writeWords(List<String> words) throws IOException {
      nowMs += 10;
      byte[] bytes = resp(words.toArray(String[]::new));
      track.received(bytes, bytes.length, nowMs - 1);
      return this;
    }

    /** Stores a snapshot of string keys, given as names and values in turn. */
    public Feed snapshot(String... pairs) throws IOException {
      ByteArrayOutputStream rdb = new ByteArrayOutputStream();
      RdbWriter writer = new RdbWriter(rdb::write, true, true, RdbFormat.WRITTEN_VERSION);
      writer.begin(Map.of());
      writer.database(0, 0, 0);
      for (int i = 0; i < pairs.length; i += 2) {
        writer.entry().octet(RdbFormat.TYPE_STRING);
        writer.entry().string(pairs[i]);
        writer.entry().string(pairs[i + 1]);
      }
      writer.finish();
      Snapshot name = new Snapshot(new Interval(nowMs, nowMs), track.history(), offset(), run.id);
      List<byte[]> sections = List.of(Container.section(rdb.toByteArray(), rdb.size()));
      store.put(name.part(0), Container.object(name.part(0), new byte[0], sections));
      store.put(name.manifest(1), Archive.manifest(name, 1, 16));
      return this;
    }

    public void end() {
      track.flush(nowMs);
      feeds.remove(this);
    }

    /** Goes on with a successor that has this stream up to {@code offset}. */
    public Feed branch(char letter, long offset, boolean failover) {
      end();
      nowMs += 10;
      journal.branch(
          run.branchOff(new Branch(track.history(), history(letter), offset, nowMs, failover)));
      return follow(letter, Math.min(offset, offset()));
    }

    private void poll() {
      String info =
          "master_replid:%s\nmaster_repl_offset:%d\nvigil_voters:3\nvigil_committed_offset:%d"
              .formatted(
                  track.history(), offset() + behind, Math.min(offset() + behind, confirmable));
      Sample sample =
          new Sample(new Address.Tcp("node", 1), nowMs, InfoFields.parse(info), "", null);
      BitSet owned = (BitSet) slots.clone();
      BitSet moving = (BitSet) open.clone();
      Primary primary =
          new Primary(sample.address(), sample, List.of(), epoch, owned, moving, required);
      run.polled(List.of(primary), nowMs);
      track.observe(primary, nowMs);
    }
  }

  public static byte[] resp(String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append("$" + word.length() + "\r\n" + word + "\r\n");
    }
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  public Feed follow(char letter, long offset) {
    feeds.add(new Feed(letter, offset));
    return feeds.getLast();
  }

  /** Lets time pass, polls, and seals. Returns the new time. */
  public long spool(long ms) {
    nowMs += ms;
    feeds.forEach(Feed::poll);
    journal.cover(new Interval(coveredMs == 0 ? nowMs : coveredMs, nowMs));
    coveredMs = nowMs;
    journal.seal();
    return nowMs;
  }

  /**
   * Records coverage as the tool does after a start, where a poll at {@code askedMs} is only now
   * found to have arrived. Then polls and uploads once more.
   */
  public void catchUp(long askedMs) throws IOException {
    coverage.advance(List.of(new Timeline.Progress(askedMs, askedMs)), nowMs, "late");
    watch(200);
  }

  /** Polls and uploads for so long, and covers only what the tool would. Returns the new time. */
  public long watch(long ms) throws IOException {
    for (long endMs = nowMs + ms; nowMs < endMs; ) {
      nowMs = Math.min(endMs, nowMs + 500);
      feeds.forEach(Feed::poll);
      List<Timeline.Progress> shards = feeds.stream().map(each -> each.track.progress()).toList();
      if (shards.stream().allMatch(each -> each.currentMs() > coverage.toMs())) {
        coverage.advance(shards, nowMs, "late");
      }
      journal.seal();
      uploader.uploadNext();
    }
    return nowMs;
  }

  /** As {@link #spool}, and uploads. */
  public long tick(long ms) throws IOException {
    spool(ms);
    uploader.uploadNext();
    return nowMs;
  }

  /** Enough time for a new snapshot to become restorable. */
  public long settle() throws IOException {
    tick(0);
    return tick(Catalog.MAX_LAG_MS);
  }

  @Override
  public void close() throws IOException {
    spool.finish();
    uploader.run();
    spool.close();
  }
}
