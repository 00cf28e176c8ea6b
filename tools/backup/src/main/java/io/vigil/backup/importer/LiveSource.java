package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Units;
import io.vigil.backup.capture.Spool;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.ScriptWrapper;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.VersionCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** A source that takes writes: snapshots by PSYNC, and then the commands of each shard's stream. */
final class LiveSource implements Source {
  private static final String MOVED = "a slot of the source has moved";
  private static final int FEEDS_AT_ONCE = 16;
  private static final int MANY_KEYS = 10_000;

  /** The source takes no writes meanwhile. */
  private static final long FINAL_TIMEOUT_MS = 5000;

  /** The most that one shard passes on before the others, and the status, get their turn. */
  private static final long ROUND_BYTES = 8 << 20;

  private final Side side;
  private final Target target;
  private final List<Primary> layout;
  private final Path spool;
  private final VersionCheck versionCheck;
  private final Report report;
  private final Map<BitSet, Feed> feeds = new LinkedHashMap<>();
  private final InexactKeys inexact;
  private final List<SilentChanges> silent = SilentChanges.ofEachType();

  /** By shard, INFO all from before the first snapshot. */
  private final Map<BitSet, InfoFields> statistics = new LinkedHashMap<>();

  private List<Integer> databases = List.of();
  private Definitions definitions;
  private long currentMs = Report.nowMs();

  LiveSource(
      Side side, List<Primary> layout, Target target, Importer.Request request, Report report) {
    this.side = side;
    this.layout = layout;
    this.target = target;
    this.spool = request.spool();
    this.versionCheck = request.versionCheck();
    this.report = report;
    Set<InexactKeys.Dialect> dialects = EnumSet.noneOf(InexactKeys.Dialect.class);
    for (Primary primary : layout) {
      if (primary.sample().info().has("valkey_version")) {
        dialects.add(InexactKeys.Dialect.VALKEY);
      } else if (primary.sample().isBeforeRedis7()) {
        dialects.add(InexactKeys.Dialect.BEFORE_REDIS_7);
      }
    }
    inexact = new InexactKeys(dialects);
  }

  @Override
  public void read(Images into) throws IOException {
    if (feeds.isEmpty()) {
      for (Primary primary : layout) {
        statistics.put(primary.slots(), statisticsOf(primary));
      }
      Spool.Space space = new Spool.Space(spool, Files.getFileStore(spool).getUsableSpace() / 2);
      layout.forEach(each -> feeds.put(each.slots(), new Feed(side, each, space, report)));
      side.listener = this::observe;
      Parallel.forEach(feeds.values(), FEEDS_AT_ONCE, Feed::start);
    }
    into.take(
        primaries(),
        spool,
        image -> {
          image.download(side, report);
          feedOf(image.primary).await(image.start.history(), image.start.offset(), Side.TIMEOUT_MS);
        });
  }

  @Override
  public void preview(Images into) throws IOException {
    into.take(layout, spool, image -> image.download(side, report));
  }

  @Override
  public void foundModuleValue(String type, byte[] key, int database) {
    silent.forEach(each -> each.found(type, key, database));
  }

  private InfoFields statisticsOf(Primary primary) throws IOException {
    return NodeView.of(side.call(primary.address(), "INFO", "all")).info();
  }

  private void noteSilentChanges() throws IOException {
    for (SilentChanges changes : silent) {
      for (Primary primary : changes.keys.names().isEmpty() ? List.<Primary>of() : primaries()) {
        if (changes.arePossible(statistics.get(primary.slots()), statisticsOf(primary))) {
          report.sayOnce(
              "The source does not replicate every change to its "
                  + changes.description
                  + ", so the cut-over copies them again.");
          inexact.addAll(changes.keys);
          break;
        }
      }
    }
  }

  private Feed feedOf(Primary primary) {
    return feeds.get(primary.slots());
  }

  private void observe(List<Primary> primaries) {
    for (Primary primary : primaries.stream().filter(each -> each.sample() != null).toList()) {
      if (feedOf(primary) == null || !primary.open().isEmpty()) {
        feeds.values().forEach(each -> each.fail(MOVED));
      } else {
        feedOf(primary).observe(primary);
      }
    }
  }

  private List<Primary> primaries() throws IOException {
    List<Primary> now = side.primaries();
    if (!SourceChecks.isSameLayout(layout, now)) {
      throw new IOException(MOVED);
    }
    return now;
  }

  @Override
  public void requireSameLayout() throws IOException {
    primaries();
    for (Feed feed : feeds.values()) {
      feed.received();
    }
  }

  /** A primary selects the database anew after each snapshot. */
  @Override
  public void copied(Images images, Definitions copied) throws IOException {
    definitions = copied;
    for (Image image : images.all) {
      feedOf(image.primary).skipTo(image.start.offset());
    }
  }

  @Override
  public Comparison advanceTo(Images images) throws IOException {
    for (Image image : images.all) {
      apply(feedOf(image.primary), image.start.offset());
    }
    noteSilentChanges();
    return new Comparison(0, inexact.names());
  }

  @Override
  public long catchUp() throws IOException {
    long reachedMs = Long.MAX_VALUE;
    for (Feed feed : feeds.values()) {
      long receivedMs = feed.currentMs();
      long end = feed.received();
      apply(feed, Math.min(end, feed.position + ROUND_BYTES));
      reachedMs = Math.min(reachedMs, feed.position >= end ? receivedMs : currentMs);
    }
    target.writer.sync();
    currentMs = Math.max(currentMs, reachedMs);
    if (inexact.names().size() > MANY_KEYS) {
      report.sayOnce(
          "Warning: over "
              + Units.count(MANY_KEYS, "key")
              + " must be copied again during the cut-over, which prolongs it.");
    }
    return Report.nowMs() - currentMs;
  }

  private void apply(Feed feed, long end) throws IOException {
    while (feed.position < end) {
      apply(feed, feed.next());
    }
  }

  /** Transactions are dropped, since nobody reads the target yet. */
  private void apply(Feed feed, List<byte[]> command) throws IOException {
    String name = text(command.getFirst()).toUpperCase(Locale.ROOT);
    inexact.note(name, command, feed.database);
    silent.forEach(each -> each.note(name, command, feed.database));
    switch (name) {
      case "MULTI", "EXEC", "REPLCONF", "PUBLISH", "SPUBLISH", "SCRIPT" -> {}
      case "PING" ->
          startOverIf(
              text(command.getLast())
                  .startsWith(IndexRecord.PREFIX + (char) IndexRecord.DEFINITION),
              "FT._RESTORE");
      case "SELECT" -> feed.database = Integer.parseInt(text(command.get(1)));
      case "RESTORE-ASKING", "CLUSTER", "TRIMSLOTS", "SFLUSH" -> throw new IOException(MOVED);
      case "FLUSHALL", "FLUSHDB", "SWAPDB" -> {
        startOverIf(feeds.size() > 1 || definitions.hasIndexes(), name);
        target.writer.send(feed.database, command);
      }
      case "FUNCTION" -> {
        // Each shard of a cluster has its own, and applications load them again when they start.
        if (feeds.size() == 1) {
          boolean restores = text(command.get(1)).equalsIgnoreCase("RESTORE");
          target.writer.send(feed.database, restores ? resealed(command, 2) : command);
        } else {
          startOverIf(!definitions.hasLibrary(text(command.getLast())), name);
        }
      }
      case "RESTORE" -> target.writer.send(feed.database, resealed(command, 3));
      case "EVAL", "EVALSHA" -> {
        // Vigil's wrapper for a newer command would hide that command's error.
        int inner = ScriptWrapper.unwrap(Arguments.of(command.toArray(byte[][]::new))).count();
        if (inner == command.size()) {
          throw new Refused(
              "the source replicates scripts instead of their effects, which cannot be replayed"
                  + " exactly. Set lua-replicate-commands yes on it, or stop its writers and pass"
                  + " --scan");
        }
        apply(feed, command.subList(command.size() - inner, command.size()));
      }
      default -> {
        startOverIf(name.startsWith("FT.") || name.startsWith("_FT."), name);
        target.writer.send(feed.database, command);
      }
    }
  }

  /**
   * The source has accepted the payload, but the target would refuse one without a checksum, as
   * HIMPORT replicates it, or of a version that only {@code --rdb-version-check} has let through.
   */
  private List<byte[]> resealed(List<byte[]> command, int index) {
    byte[] payload = command.get(index);
    boolean unsummed = DumpPayload.lacksChecksum(payload, 0, payload.length);
    if (!DumpPayload.isIntact(payload, 0, payload.length, versionCheck, unsummed)) {
      return command;
    }
    List<byte[]> words = new ArrayList<>(command);
    words.set(index, DumpPayload.resealed(payload));
    return words;
  }

  private static void startOverIf(boolean needed, String command) throws IOException {
    if (needed) {
      throw new IOException("the source has run " + command);
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  /** Keys still expire, so each primary's counts must come with its offset, in one reply. */
  @Override
  public void finish() throws IOException {
    List<Primary> primaries = primaries();
    Map<Address, InfoFields> infos = new ConcurrentHashMap<>();
    Parallel.forEach(
        primaries,
        FEEDS_AT_ONCE,
        each -> infos.put(each.address(), side.info(each.address(), "default")));
    Map<String, Long> counts = new TreeMap<>();
    for (Primary primary : primaries) {
      NodeView node = () -> infos.get(primary.address());
      feedOf(primary)
          .await(node.isPrimary() ? node.history() : "", node.offset(), FINAL_TIMEOUT_MS);
      apply(feedOf(primary), node.offset());
      Target.addCounts(node.info(), counts);
    }
    Map<String, Long> copied = target.settle();
    if (!copied.equals(counts)) {
      throw new Refused("the source has " + counts + ", but the target " + copied);
    }
    databases =
        counts.keySet().stream()
            .map(each -> (int) Numbers.leadingLong(each.substring(2)))
            .distinct()
            .toList();
    noteSilentChanges();
  }

  @Override
  public void copyInexact() throws IOException {
    Set<ByteString> names = inexact.names();
    if (names.isEmpty()) {
      return;
    }
    List<Primary> primaries = primaries();
    for (int database : databases) {
      for (ByteString key : names) {
        target.writer.send(database, List.of(Ascii.bytes("DEL"), key.array()));
      }
    }
    try (Images theirs = new Images(versionCheck);
        Images ours = new Images(versionCheck)) {
      theirs.take(primaries, spool, image -> image.fetch(side, names, report));
      for (Image image : theirs.all) {
        Copier.copy(image, target, report);
      }
      target.settle();
      ours.take(target.side.primaries(), spool, image -> image.fetch(target.side, names, report));
      Comparison comparison = new Comparison(SourceChecks.latestTimeMs(side, primaries), Set.of());
      Comparison.requireNone(comparison.differences(theirs, ours, report), "");
    }
  }

  @Override
  public void close() throws IOException {
    side.listener = primaries -> {};
    for (Feed feed : feeds.values()) {
      feed.close();
    }
  }
}
