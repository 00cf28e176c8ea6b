package io.vigil.backup.restore;

import static io.vigil.backup.restore.LargeValue.bytes;

import io.vigil.core.base.KeySlot;
import io.vigil.core.persist.store.PartsWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntPredicate;

/** The way in which one large value gets to the target. */
public record Transfer(LargeValue value, Way way) {
  /** Parts that an interrupted restore leaves behind expire. */
  private static final String PART_TTL_SECONDS = "21600";

  enum Way {
    /** With the commands of its type. */
    COMMANDS,
    /** As temporary keys, which RESTORE-PARTS joins. */
    PARTS,
    /** With one RESTORE. */
    WHOLE
  }

  Dataset.Entry entry() {
    return value.entry;
  }

  /** The memory that the target needs meanwhile, besides that of the value. */
  long extraBytes() {
    long serialized = entry().serializedBytes();
    long longest = value.longestCommandBytes > 2 << 20 ? value.longestCommandBytes : 0;
    return switch (way) {
      case COMMANDS -> 2 * longest; // The request, and its copy for replicas.
      case PARTS -> {
        // The server first makes sure of room for the serialized size, which may exceed the
        // value's.
        long reserved = Math.max(0, serialized - entry().memoryBytes());
        yield serialized + serialized / 16 + reserved + 2 * longest;
      }
      case WHOLE -> 3 * serialized;
    };
  }

  /** A name that no application uses, in one of the slots. */
  public static String unusedKey(IntPredicate slots) {
    String prefix = "vigil-restore-" + UUID.randomUUID() + "-";
    for (int i = 0; ; i++) {
      byte[] key = bytes(prefix + i);
      if (slots.test(KeySlot.of(key, 0, key.length))) {
        return prefix + i;
      }
    }
  }

  /** The commands that are not those of its type, as they would be sent. */
  static List<List<byte[]>> examples(Way way, byte[] key) {
    List<List<byte[]>> commands = new ArrayList<>();
    if (way != Way.WHOLE) {
      commands.add(List.of(bytes("DEL"), key));
      commands.add(List.of(bytes("PEXPIREAT"), key, bytes(1)));
    }
    if (way == Way.PARTS) {
      commands.add(List.of(bytes("SET"), key, key));
      commands.add(List.of(bytes("RESTORE-PARTS"), key, key));
    }
    return commands;
  }

  /** Replaces the key. After a failure it starts over, since RPUSH and the like must not repeat. */
  void run(Router router, NoteTarget notes) throws IOException {
    byte[] key = entry().key();
    String tag = way == Way.PARTS ? unusedKey(slot -> slot == entry().slot()) : "";
    router.retry(
        () -> {
          Batch batch = new Batch(router, false);
          LargeValue.Sink sink = command -> batch.add(entry(), command);
          if (way == Way.WHOLE) {
            sink.accept(entry().restore(key, entry().expiryMs()));
          } else {
            sink.accept(List.of(bytes("DEL"), key));
            if (way == Way.COMMANDS) {
              value.commands(key, sink);
            } else {
              sendParts(tag, sink);
            }
            if (entry().expiryMs() >= 0) {
              sink.accept(List.of(bytes("PEXPIREAT"), key, bytes(entry().expiryMs())));
            }
          }
          notes.write(entry(), sink);
          batch.send();
        });
  }

  private void sendParts(String tag, LargeValue.Sink sink) throws IOException {
    try (InputStream in = Files.newInputStream(entry().file().path())) {
      PartsWriter parts =
          new PartsWriter(
              entry().version(),
              in.read(),
              LargeValue.PART_BYTES,
              index -> bytes("{" + tag + "}" + index),
              List.of(bytes("EX"), bytes(PART_TTL_SECONDS)),
              sink::accept);
      byte[] buffer = new byte[32 << 10];
      for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
        parts.write(buffer, 0, length);
      }
      parts.finish(entry().key());
    }
  }
}
