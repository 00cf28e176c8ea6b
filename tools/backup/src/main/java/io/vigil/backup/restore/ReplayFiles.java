package io.vigil.backup.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Chunk;
import io.vigil.backup.archive.CommandScanner;
import io.vigil.backup.archive.Interval;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.shared.ImportState;
import io.vigil.core.shared.SharedValues;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Turns one shard's part of the archive into an AOF that a node outside any cluster can load. */
final class ReplayFiles {
  static final String MANIFEST = "replay.manifest";

  /** How a command that may carry a {@link SharedRecord} begins. */
  private static final String PING = "*2\r\n$4\r\nPING\r\n";

  /** Deletes the keys of the slot ranges in ARGV, which only a cluster node has a command for. */
  private static final String DELETE_SLOTS =
      """
      local doomed, table16 = {}, {}
      for i = 1, #ARGV, 2 do
        for slot = tonumber(ARGV[i]), tonumber(ARGV[i + 1]) do doomed[slot] = true end
      end
      for byte = 0, 255 do
        local crc = byte * 256
        for _ = 1, 8 do
          crc = bit.band(bit.bxor(crc * 2, crc >= 0x8000 and 0x1021 or 0), 0xffff)
        end
        table16[byte] = crc
      end
      local cursor = '0'
      repeat
        local page = redis.call('SCAN', cursor, 'COUNT', 1000)
        cursor = page[1]
        for _, key in ipairs(page[2]) do
          local tag, crc = string.match(key, '^[^{]*{([^}]+)}') or key, 0
          for i = 1, #tag do
            local index = bit.bxor(bit.rshift(crc, 8), string.byte(tag, i))
            crc = bit.bxor(bit.band(crc * 256, 0xffff), table16[index])
          end
          if doomed[crc % 16384] then redis.call('DEL', key) end
        end
      until cursor == '0'
      """;

  final Path directory;
  final Plan.Part part;
  final SharedValues shared = new SharedValues();
  private int databases;

  /** Whether a restore has closed the shard, and whether it may have deleted the old data. */
  private boolean closed;

  private boolean halfRestored;

  private final Path raw;
  private final long start;
  private List<Interval> held = new ArrayList<>();

  ReplayFiles(Path directory, Plan.Part part) throws IOException {
    this.directory = Files.createDirectory(directory);
    this.part = part;
    raw = Files.createFile(directory.resolve("stream"));
    start = part.base().offset();
    held.add(new Interval(start, start));
  }

  /** Takes chunks of any shard, in any order. */
  void accept(Chunk chunk) throws IOException {
    long from = Math.max(chunk.start(), start);
    long to =
        Math.min(
            Math.min(chunk.end(), part.cut()), part.lineage().getOrDefault(chunk.history(), 0L));
    if (from >= to) {
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(raw.toFile(), "rw")) {
      file.seek(from - start);
      file.write(chunk.bytes(), (int) (from - chunk.start()), (int) (to - from));
    }
    held.add(new Interval(from, to));
    held = Interval.union(held);
  }

  /** Fetches the snapshot and completes the files, once all chunks have been offered. */
  void finish(Archive archive) throws IOException {
    if (held.getFirst().to() < part.cut()) {
      throw new IOException(
          "the stream after "
              + part.base().folder()
              + " is missing from offset "
              + held.getFirst().to());
    }
    try (OutputStream base = Files.newOutputStream(directory.resolve("base.rdb"))) {
      databases = archive.read(part.base(), base);
    }
    readSharedState(directory.resolve("base.rdb"));
    halfRestored = closed;
    try (InputStream ahead = Files.newInputStream(raw);
        InputStream in = new BufferedInputStream(Files.newInputStream(raw));
        OutputStream out =
            new BufferedOutputStream(Files.newOutputStream(directory.resolve("stream.aof")))) {
      byte[] buffer = new byte[64 << 10];
      byte[] copied = new byte[buffer.length];
      CommandScanner scanner = new CommandScanner(start, true, c -> translate(c, in, out, copied));
      for (int length = ahead.read(buffer); length > 0; length = ahead.read(buffer)) {
        scanner.feed(buffer, 0, length);
      }
      if (scanner.boundary() != part.cut()) {
        throw new IOException("offset " + part.cut() + " is in the middle of a transaction");
      }
    }
    if (halfRestored) {
      throw new IOException(
          "a restore was unfinished at that time, so the data are incomplete. Name another time, or"
              + " that restore's first FLUSHALL with --before");
    }
    Files.delete(raw);
    Files.writeString(
        directory.resolve(MANIFEST), "file base.rdb seq 1 type b\nfile stream.aof seq 1 type i\n");
  }

  Replay.Input input() {
    return new Replay.Input(part.base().folder(), directory, databases);
  }

  /** It is in the auxiliary fields, which precede the keys. */
  private void readSharedState(Path rdb) throws IOException {
    boolean[] atKeys = {false};
    RdbVisitor visitor =
        new RdbVisitor() {
          @Override
          public void aux(String name, String value) {
            apply(SharedRecord.ofField(name, value));
          }

          @Override
          public void database(int index) {
            atKeys[0] = true;
          }

          @Override
          public ValueVisitor entry(RdbEntry entry) {
            return ValueVisitor.SKIP;
          }
        };
    RdbReader reader = new RdbReader(BuiltinTypes.ALL, visitor, Integer.MAX_VALUE, false);
    try (InputStream in = Files.newInputStream(rdb)) {
      byte[] buffer = new byte[4096];
      for (int length = in.read(buffer); length > 0 && !atKeys[0]; length = in.read(buffer)) {
        reader.feed(buffer, 0, length);
      }
    } catch (RdbException e) {
      throw new IOException("cannot replay " + part.base().folder() + ": " + e.getMessage(), e);
    }
  }

  private void apply(SharedRecord record) {
    if (record != null) {
      shared.apply(record);
    }
    if (ImportState.isChangedBy(record)) {
      closed = ImportState.marksRestore(record);
      halfRestored &= closed;
    }
  }

  /** {@code in} is at the start of the command. */
  private void translate(CommandScanner command, InputStream in, OutputStream out, byte[] buffer)
      throws IOException {
    long length = command.offset() - command.commandStart();
    halfRestored |= closed && command.kind() == CommandScanner.Kind.FLUSHALL;
    switch (command.kind()) {
      case MESSAGE -> {
        String head = LargeValue.text(in.readNBytes((int) Math.min(length, PING.length())));
        length -= head.length();
        if (head.equalsIgnoreCase(PING)) {
          String rest = LargeValue.text(in.readNBytes(Math.toIntExact(length)));
          String text = rest.substring(rest.indexOf('\n') + 1, rest.length() - 2);
          apply(SharedRecord.parse(text));
          if (IndexRecord.hasPrefix(text) || text.startsWith(ValueNote.PREFIX)) {
            out.write((head + rest).getBytes(ISO_8859_1));
          }
          length = 0;
        }
      }
      case TRIMSLOTS ->
          deleteSlots(out, command.arguments().subList(2, command.arguments().size()));
      case CLUSTER -> {
        if (command.text(0).equalsIgnoreCase("FLUSHSLOT")) {
          deleteSlots(out, List.of(command.arguments().get(1), command.arguments().get(1)));
        }
      }
      default -> {
        while (length > 0) {
          int count = in.read(buffer, 0, (int) Math.min(length, buffer.length));
          out.write(buffer, 0, count);
          length -= count;
        }
      }
    }
    in.skipNBytes(length);
  }

  private static void deleteSlots(OutputStream out, List<byte[]> ranges) throws IOException {
    List<String> words = new ArrayList<>(List.of("EVAL", DELETE_SLOTS, "0"));
    ranges.forEach(each -> words.add(new String(each, StandardCharsets.ISO_8859_1)));
    StringBuilder command = new StringBuilder("*" + words.size() + "\r\n");
    words.forEach(word -> command.append("$" + word.length() + "\r\n" + word + "\r\n"));
    out.write(command.toString().getBytes(StandardCharsets.ISO_8859_1));
  }
}
