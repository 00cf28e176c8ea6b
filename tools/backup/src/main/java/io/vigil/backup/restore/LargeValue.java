package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.rdb.ByteSink;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.ModuleConverter;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A value that is too large for one RESTORE, as the commands of an AOF rewrite. */
final class LargeValue {
  /** Half of the lowest {@code proto-max-bulk-len}. */
  static final int PART_BYTES = 512 << 10;

  private static final int STRING_PART_BYTES = 128 << 10;

  final Dataset.Entry entry;

  /** One of each command that builds it, cut short. Empty if its type has no such commands. */
  final Map<String, List<byte[]>> examples = new TreeMap<>();

  /** The {@code proto-max-bulk-len} that those commands need. */
  long bulkBytes;

  long longestCommandBytes;
  long commandBytes;
  private long stringBytes;

  interface Sink {
    void accept(List<byte[]> command) throws IOException;
  }

  /** Goes through the commands once, to learn what they need. */
  LargeValue(Dataset.Entry entry) throws IOException {
    this.entry = entry;
    rewrite(entry.key(), this::measure);
  }

  private void measure(List<byte[]> command) {
    String name = name(command) + (name(command).equals("XGROUP") ? text(command.get(1)) : "");
    examples.computeIfAbsent(
        name,
        any -> command.stream().map(each -> each.length > 1024 ? new byte[1] : each).toList());
    command.forEach(each -> bulkBytes = Math.max(bulkBytes, each.length));
    longestCommandBytes = Math.max(longestCommandBytes, size(command));
    commandBytes += size(command);
    if (name.equals("APPEND")) {
      stringBytes += command.getLast().length;
      bulkBytes = Math.max(bulkBytes, stringBytes); // It limits the result too.
    } else if (name.equals("XCLAIM")) {
      examples.computeIfAbsent("XDEL", any -> List.of(bytes("XDEL"), entry.key(), bytes("0-1")));
    }
  }

  /** The commands that build it as {@code key}, which must not exist. They set no TTL. */
  void commands(byte[] key, Sink sink) throws IOException {
    if (!examples.containsKey("XCLAIM")) {
      rewrite(key, sink);
      return;
    }
    PendingEntries pending = new PendingEntries(key, sink);
    rewrite(key, pending::note);
    rewrite(key, pending::pass);
    pending.finish();
  }

  /** An RDB file with only this value. */
  private void writeRdb(ByteSink sink) throws IOException {
    RdbWriter writer = new RdbWriter(sink, false, true, entry.version());
    writer.begin(Map.of());
    entry.writeTo(writer, new byte[0]);
    writer.finish();
  }

  private void rewrite(byte[] key, Sink sink) throws IOException {
    OutputBuffer output = new OutputBuffer();
    CommandWriter commands = new CommandWriter(new ReplyWriter(output));
    commands.beginKey(key);
    RdbReader reader = new RdbReader(BuiltinTypes.ALL, new Rewriter(commands), 1, false);
    ReplyReader parser = new ReplyReader(Integer.MAX_VALUE, 2);
    writeRdb(
        (bytes, offset, length) -> {
          try {
            reader.feed(bytes, offset, length);
            commands.flush();
            output.writeTo(parser::feed);
            output.consume(output.pendingBytes());
            for (Reply command = parser.next(); command != null; command = parser.next()) {
              List<byte[]> words = command.elements().stream().map(Reply::bytes).toList();
              if (!name(words).equals("PING")) { // A client's PING cannot carry a note.
                sink.accept(words);
              }
            }
          } catch (RdbException | ReplyReader.MalformedReply e) {
            throw new Router.Failure("cannot read " + entry + ": " + e.getMessage());
          }
        });
  }

  private record Rewriter(CommandWriter commands) implements RdbVisitor, ValueVisitor {
    @Override
    public boolean takesStringParts() {
      return true;
    }

    @Override
    public ValueVisitor entry(RdbEntry entry) {
      if (entry.value() instanceof RdbValue.Text text) {
        element(text.array(), text.offset(), text.length());
        return SKIP;
      }
      if (entry.value() instanceof RdbValue.LongText) {
        return this;
      }
      ValueVisitor rewriter = BuiltinTypes.ALL.of(entry.type(), entry.value()).rewriter(commands);
      return rewriter instanceof ModuleConverter ? SKIP : rewriter; // That one writes a RESTORE.
    }

    @Override
    public void element(byte[] array, int offset, int length) {
      for (int done = 0; done < length; done += STRING_PART_BYTES) {
        int size = Math.min(STRING_PART_BYTES, length - done);
        commands.command(1, "APPEND").bulk(array, offset + done, size);
      }
    }
  }

  /** About what a command takes on the wire. */
  static long size(List<byte[]> command) {
    return command.stream().mapToLong(each -> each.length + 8L).sum();
  }

  static String name(List<byte[]> command) {
    return text(command.getFirst());
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(Object text) {
    return words(text.toString()).getFirst();
  }
}
