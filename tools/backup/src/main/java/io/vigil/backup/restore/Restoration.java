package io.vigil.backup.restore;

import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.NewHistory;
import io.vigil.backup.archive.Segment;
import io.vigil.backup.archive.Source;
import io.vigil.backup.store.Store;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The data of one moment, rebuilt in a private scratch directory that closing deletes. */
public final class Restoration implements Closeable {
  /**
   * @param pattern a glob for the keys
   * @param includesDiscarded whether to restore writes that a failover has or may have discarded
   * @param forValkey whether hash field TTLs should have Valkey's format
   */
  public record Request(
      Moment moment, byte[] pattern, boolean includesDiscarded, boolean forValkey) {}

  private record Place(int database, ByteString key) {
    Place(Dataset.Entry entry) {
      this(entry.database(), ByteString.copyOf(entry.key(), 0, entry.key().length));
    }
  }

  private final Path directory;
  private final Progress progress;
  private final Dataset dataset;
  private final Thread cleaner = new Thread(this::cleanUpAtExit);
  private final List<String> notes = new ArrayList<>();
  private final Set<String> omissions = new LinkedHashSet<>();
  private final SlotCoverage coverage = new SlotCoverage();
  private long atMs;
  private String origin;

  /** Null for RDB files. */
  private Plan plan;

  public Restoration(Path scratchParent, Progress progress) throws IOException {
    this.progress = progress;
    directory = Files.createTempDirectory(scratchParent.toAbsolutePath(), "vigil-restore-");
    dataset = new Dataset(directory.resolve("keys"));
    Runtime.getRuntime().addShutdownHook(cleaner);
  }

  /** Reads and replays. Throws if the moment cannot be restored, naming what is damaged. */
  public void build(Store store, Request request) throws IOException {
    List<ReplayFiles> shards = Archive.withRetry(store, archive -> download(archive, request));
    atMs = plan.atMs;
    origin = plan.source.toString();
    notes.addAll(plan.notes);
    // A key of an open slot belongs to the slot's owner if that has it, as clients would find.
    Set<Place> seen = new HashSet<>();
    try (Dataset strays = new Dataset(directory.resolve("strays"))) {
      for (ReplayFiles files : shards) {
        progress.begin(
            "Replaying shard " + (shards.indexOf(files) + 1) + " of " + shards.size(), 1);
        dataset.shared.merge(files.shared);
        replay(files.input(), request, entry -> sort(entry, files.part, seen, strays));
      }
      strays.forEach(
          entry -> {
            if (seen.add(new Place(entry))) {
              dataset.add(entry);
            }
          });
    }
    progress.end();
  }

  /** Reads and loads RDB files, one for each shard of their source. Throws if one is damaged. */
  public void build(List<Path> files, Request request) throws IOException {
    origin = files.stream().map(Path::toString).collect(Collectors.joining(", "));
    for (Path path : files) {
      progress.begin("Checking " + path, 1);
      SourceFile file = new SourceFile(path, omissions::add, coverage);
      Replay.Input input = file.copyTo(Files.createDirectory(directory.resolve("r")));
      atMs = Math.max(atMs, file.savedMs);
      dataset.shared.merge(file.shared);
      replay(
          input,
          request,
          entry -> {
            coverage.keyIn(entry.slot());
            dataset.add(entry);
          });
    }
    progress.end();
    if (files.size() > 1) {
      requireDistinctKeys();
    }
  }

  /** Holds only the keys whose hashes collide, since all of them may not fit in memory. */
  private void requireDistinctKeys() throws IOException {
    BitSet seen = new BitSet();
    BitSet collided = new BitSet();
    int bits = Math.clamp(64 * dataset.keys(), 1, Integer.MAX_VALUE);
    ToIntFunction<Dataset.Entry> hash =
        entry -> {
          CRC32C crc = new CRC32C();
          crc.update(entry.database());
          crc.update(entry.key());
          return (int) (crc.getValue() % bits);
        };
    dataset.forEach(
        entry -> {
          int bit = hash.applyAsInt(entry);
          (seen.get(bit) ? collided : seen).set(bit);
        });
    Set<Place> suspects = new HashSet<>();
    dataset.forEach(
        entry -> {
          if (collided.get(hash.applyAsInt(entry)) && !suspects.add(new Place(entry))) {
            throw new IOException(entry + " is in two files. Give one file for each shard");
          }
        });
  }

  private void replay(Replay.Input input, Request request, Dataset.Sink sink) throws IOException {
    try (Replay replay = Replay.load(input, atMs, request.forValkey, directory)) {
      replay.libraries().forEach(dataset::addLibrary);
      replay.exportIndexes(dataset);
      omissions.addAll(replay.omissions);
      replay.export(request.pattern, sink, progress);
      replay.noteOverhead(dataset, Arrays.equals(request.pattern, new byte[] {'*'}));
    }
    delete(input.directory());
  }

  private void sort(Dataset.Entry entry, Plan.Part part, Set<Place> seen, Dataset strays)
      throws IOException {
    int slot = KeySlot.of(entry.key(), 0, entry.key().length);
    boolean whole = plan.spreadDatabase >= 0 && entry.database() != plan.spreadDatabase;
    if (whole || part.slots().get(slot)) {
      dataset.add(entry);
      if (plan.open.get(slot)) {
        seen.add(new Place(entry));
      }
    } else if (plan.open.get(slot)) {
      strays.add(entry);
    }
  }

  private List<ReplayFiles> download(Archive archive, Request request) throws IOException {
    plan = new Plan(archive, request.moment, request.includesDiscarded);
    Path parent = directory.resolve("r");
    delete(parent);
    Files.createDirectory(parent);
    List<ReplayFiles> shards = new ArrayList<>();
    long fromMs = plan.atMs;
    for (Plan.Part part : plan.parts) {
      shards.add(new ReplayFiles(parent.resolve(Integer.toString(shards.size())), part));
      fromMs = Math.min(fromMs, part.base().time().from());
    }
    long slackMs = Catalog.MAX_LAG_MS;
    List<Segment> segments = plan.segments(new Interval(fromMs - slackMs, plan.atMs + 1));
    progress.begin("Reading the stream", segments.size());
    // The newest first, since a running tool will soon merge those.
    for (Segment segment : segments.reversed()) {
      archive.read(
          segment,
          chunk -> {
            for (ReplayFiles shard : shards) {
              shard.accept(chunk);
            }
          });
      progress.advance(1);
    }
    progress.begin("Reading snapshots", shards.size());
    for (ReplayFiles shard : shards) {
      shard.finish(archive);
      progress.advance(1);
    }
    return shards;
  }

  public long atMs() {
    return atMs;
  }

  /** The deployment or the files that the data come from. */
  public String origin() {
    return origin;
  }

  /** Throws if the dataset lacks a part of its source, unless that is allowed. */
  public void requireWhole(Losses losses) throws IOException {
    Optional<String> gap = coverage.gap();
    if (gap.isPresent()) {
      losses.require(Losses.Kind.MISSING_SHARDS, gap.get());
    }
    if (!omissions.isEmpty()) {
      losses.require(Losses.Kind.OMISSIONS, String.join("\n", omissions));
    }
  }

  /** Only for an archive. */
  public Source source() {
    return plan.source;
  }

  /** Those of the whole archive. */
  public List<NewHistory> newHistories() {
    return plan == null ? List.of() : plan.newHistories;
  }

  /** What the user should know about the result. */
  public List<String> notes() {
    return notes;
  }

  public Dataset dataset() {
    return dataset;
  }

  public Path directory() {
    return directory;
  }

  private static void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      try (Stream<Path> files = Files.walk(tree)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private void cleanUpAtExit() {
    try {
      delete(directory);
    } catch (IOException e) {
      System.err.println("Cannot delete " + directory + ": " + e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    progress.end();
    Runtime.getRuntime().removeShutdownHook(cleaner);
    try (dataset) {
      delete(directory);
    }
  }
}
