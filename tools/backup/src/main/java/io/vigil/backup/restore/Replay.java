package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.admin.discovery.Connector.checked;
import static io.vigil.backup.restore.LargeValue.bytes;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Quote;
import io.vigil.core.config.ConfigError;
import io.vigil.core.env.Clock;
import io.vigil.core.memory.Pages;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.schema.Omission;
import io.vigil.core.shared.ImportState;
import io.vigil.core.type.DataType;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.server.ScratchNode;
import io.vigil.transport.SystemText;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One shard as it was, on a node inside this process. Loading an AOF expires nothing, and the
 * node's clock then stands at the restore time, so that TTLs are judged as of that time.
 */
final class Replay implements Closeable {
  private static final String KEYS_PER_PAGE = "200";
  private static final List<Integer> TYPES_WITH_NOTES =
      BuiltinTypes.ALL.all().stream()
          .filter(DataType::hasNotes)
          .flatMap(type -> type.rdbTypes().stream())
          .toList();

  /** Far more than a bucket holds. */
  private static final int RECENT_KEYS = 1000;

  /** What was left out of a Redis source, because Vigil cannot hold it. */
  final List<String> omissions = new CopyOnWriteArrayList<>();

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ScratchNode node;
  private final Path values;
  private RedisConnection connection;
  private long usageBytes;
  private volatile String problem = "";

  /** A directory with {@link ReplayFiles#MANIFEST}, and what errors call it. */
  record Input(String name, Path directory, int databases) {}

  private record StoppedClock(Clock system, long atMs) implements Clock {
    @Override
    public long monotonicNanos() {
      return system.monotonicNanos();
    }

    @Override
    public long wallMicros() {
      return atMs * 1000;
    }
  }

  private Replay(long atMs, Path values) {
    this.values = values;
    node =
        new ScratchNode(
            0,
            system -> new StoppedClock(system, atMs),
            this::warned,
            failure -> problem = failure.toString());
  }

  private void warned(String warning) {
    // This summary follows the warning that has the cause.
    if (!Phrase.AOF_ABORTED.isIn(warning)) {
      problem = warning;
    }
    if (warning.startsWith(Omission.WARNING) || warning.startsWith(DataSet.OMISSION_WARNING)) {
      omissions.add(warning);
    }
  }

  /**
   * @param forValkey chooses the format of hash field TTLs
   * @param values the directory for the files of large values
   */
  static Replay load(Input files, long atMs, boolean forValkey, Path values) throws IOException {
    Replay replay = new Replay(atMs, values);
    Path socket = files.directory.resolve("s");
    String configuration =
        String.join(
            "\n",
            "port 0",
            "save \"\"",
            "unixsocket " + Quote.ifNeeded(SystemText.encoded(socket.toString())),
            "databases " + files.databases,
            "proto-max-bulk-len 2gb",
            "vigil-skip-unsupported-indexes yes",
            "vigil-rdb-format " + (forValkey ? "valkey" : "redis"),
            "preload-file "
                + Quote.ifNeeded(
                    "aof:" + SystemText.encoded(files.directory + "/" + ReplayFiles.MANIFEST)));
    Thread.ofPlatform().daemon().start(() -> replay.serve(files.directory, configuration));
    try {
      if (!replay.node.awaitLoaded()) {
        String hint = replay.problem.contains("emory") ? ". VIGIL_HEAP sets the heap, in MiB" : "";
        throw new IOException("cannot replay " + files.name + ": " + replay.problem + hint);
      }
      replay.connection = RedisConnection.open(new Address.Unix(socket.toString()));
      replay.requireNoFailedCommand(files);
      replay.open();
      return replay;
    } catch (IOException e) {
      replay.close();
      throw e;
    }
  }

  /** The snapshot may be from the middle of a restore, which the stream has completed. */
  private void open() throws IOException {
    String state =
        InfoFields.parse(call(words("INFO", "replication")).utf8()).text(ImportState.FIELD);
    if (ImportState.parse(state) != null) {
      call(words("IMPORT-RUN", state, ImportState.text(null)));
    }
  }

  /** Loading an AOF goes on after an error, with data that the primary never had. */
  private void requireNoFailedCommand(Input files) throws IOException {
    InfoFields stats = InfoFields.parse(call(words("INFO", "stats")).utf8());
    long failed = stats.number("unexpected_error_replies");
    if (failed > 0) {
      throw new IOException(
          "cannot replay %s after %s. The last warning: %s"
              .formatted(Units.count(failed, "command"), files.name, problem));
    }
  }

  private void serve(Path directory, String configuration) {
    try {
      node.open(directory, configuration, false);
    } catch (IOException | ConfigError | RuntimeException e) {
      problem = problem + " " + (e instanceof RuntimeException ? e : e.getMessage());
      node.stop();
    }
    try {
      node.run();
    } finally {
      ended.complete(null);
    }
  }

  List<byte[]> libraries() throws IOException {
    try {
      return DumpPayload.libraries(
          ((Reply.Bulk) call(words("FUNCTION", "DUMP"))).bytes(), Long.MAX_VALUE);
    } catch (RdbException e) {
      throw new IOException("cannot read the functions: " + e.getMessage(), e);
    }
  }

  void exportIndexes(Dataset dataset) throws IOException {
    dataset.addIndexes(node);
  }

  /** Passes on the keys that match {@code pattern} and have not expired. */
  void export(byte[] pattern, Dataset.Sink sink, Progress progress) throws IOException {
    InfoFields keyspace = InfoFields.parse(call(words("INFO", "keyspace")).utf8());
    progress.begin("Reading keys", keyCount(keyspace));
    for (String name : keyspace.all().keySet()) {
      int database = Integer.parseInt(name.substring("db".length()));
      call(words("SELECT", Integer.toString(database)));
      SequencedSet<ByteString> recent = new LinkedHashSet<>();
      String cursor = "0";
      do {
        List<byte[]> scan = new ArrayList<>(words("SCAN", cursor, "COUNT", KEYS_PER_PAGE, "MATCH"));
        scan.add(pattern);
        List<Reply> page = call(scan).elements();
        cursor = page.getFirst().utf8();
        dump(database, withoutRepeats(page.get(1).elements(), recent), sink);
        progress.advance(page.get(1).elements().size());
      } while (!cursor.equals("0"));
    }
  }

  /** When expiry shrinks the table, SCAN repeats keys of the bucket at its cursor. */
  private static List<Reply> withoutRepeats(List<Reply> keys, SequencedSet<ByteString> recent) {
    List<Reply> fresh = new ArrayList<>();
    for (Reply key : keys) {
      if (recent.add(ByteString.copyOf(key.bytes(), 0, key.bytes().length))) {
        fresh.add(key);
      }
    }
    while (recent.size() > RECENT_KEYS) {
      recent.removeFirst();
    }
    return fresh;
  }

  /** Adds up the reply to INFO keyspace. */
  static long keyCount(InfoFields keyspace) {
    return keyspace.all().keySet().stream()
        .mapToLong(db -> keyspace.parts(db).number("keys"))
        .sum();
  }

  private void dump(int database, List<Reply> keys, Dataset.Sink sink) throws IOException {
    List<List<byte[]>> commands = new ArrayList<>();
    for (Reply key : keys) {
      commands.add(List.of(bytes("MEMORY"), bytes("USAGE"), key.bytes()));
      commands.add(List.of(bytes("PEXPIRETIME"), key.bytes()));
    }
    connection.sendAll(commands);
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < commands.size()) {
      replies.add(checked(connection.read()));
    }
    List<Dataset.Entry> small = new ArrayList<>();
    long smallBytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      if (replies.get(2 * i) instanceof Reply.Int size) {
        long expiryMs = ((Reply.Int) replies.get(2 * i + 1)).value();
        byte[] key = keys.get(i).bytes();
        var entry = new Dataset.Entry(database, key, expiryMs, size.value(), null, null, List.of());
        usageBytes += size.value();
        if (size.value() > LargeValue.PART_BYTES) {
          sink.accept(toFile(entry));
        } else {
          small.add(entry);
          smallBytes += size.value();
        }
      }
      if (smallBytes > LargeValue.PART_BYTES || i == keys.size() - 1) {
        dumpSmall(small, sink);
        small.clear();
        smallBytes = 0;
      }
    }
  }

  private void dumpSmall(List<Dataset.Entry> entries, Dataset.Sink sink) throws IOException {
    connection.sendAll(entries.stream().map(each -> List.of(bytes("DUMP"), each.key())).toList());
    for (Dataset.Entry entry : entries) {
      if (checked(connection.read()) instanceof Reply.Bulk reply) {
        byte[] payload = reply.bytes();
        if (payload[0] == RdbFormat.TYPE_MODULE_2) { // Only these refer to other keys.
          ByteArrayOutputStream value = new ByteArrayOutputStream();
          int version = node.serialize(entry.database(), entry.key(), value);
          RdbEncoder encoder = new RdbEncoder(false);
          encoder.raw(value.toByteArray(), 0, value.size());
          payload = DumpPayload.of(encoder, version);
        }
        boolean large = payload.length > LargeValue.PART_BYTES;
        sink.accept(large ? toFile(entry) : complete(entry, payload, null));
      }
    }
  }

  private Dataset.Entry complete(Dataset.Entry entry, byte[] payload, Dataset.ValueFile file)
      throws IOException {
    // Asking for notes costs a round trip.
    boolean hasNotes = TYPES_WITH_NOTES.contains(payload[0] & 0xff);
    return entry.with(
        payload, file, hasNotes ? node.notes(entry.database(), entry.key()) : List.of());
  }

  private Dataset.Entry toFile(Dataset.Entry entry) throws IOException {
    Path path = Files.createTempFile(values, "value-", "");
    int version;
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(path))) {
      version = node.serialize(entry.database(), entry.key(), out);
    }
    try (InputStream in = Files.newInputStream(path)) {
      return complete(
          entry,
          in.readNBytes(Dataset.HEAD_BYTES),
          new Dataset.ValueFile(path, Files.size(path), version));
    }
  }

  /**
   * Tells the dataset what keys take beyond their MEMORY USAGE.
   *
   * @param exportedAll whether every key has been exported, and so measured
   */
  void noteOverhead(Dataset dataset, boolean exportedAll) throws IOException {
    InfoFields memory = InfoFields.parse(call(words("INFO", "memory")).utf8());
    long used = memory.number("allocator_allocated");
    dataset.notePages(used, memory.number("allocator_active"));
    if (exportedAll && usageBytes > Pages.PAGE_BYTES) {
      dataset.noteOverhead((double) used / usageBytes);
    }
  }

  private Reply call(List<byte[]> command) throws IOException {
    return checked(connection.call(command));
  }

  @Override
  public void close() throws IOException {
    node.stop();
    ended.join();
    if (connection != null) {
      connection.close();
    }
  }
}
