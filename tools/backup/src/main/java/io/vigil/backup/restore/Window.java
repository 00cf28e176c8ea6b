package io.vigil.backup.restore;

import io.vigil.backup.archive.Chunk;
import io.vigil.backup.archive.CommandScanner;
import io.vigil.core.base.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Fills a {@link Shard} from the chunks around the restore time, which come in order. */
final class Window {
  private final Shard shard;
  private final Map<String, Long> lineage;
  private final boolean findsMoves;
  private CommandScanner scanner;
  private List<Chunk.Mark> marks;
  private int nextMark;

  Window(Shard shard, Map<String, Long> lineage, boolean findsMoves) {
    this.shard = shard;
    this.lineage = lineage;
    this.findsMoves = findsMoves;
  }

  void accept(Chunk chunk) throws IOException {
    long shared = lineage.getOrDefault(chunk.history(), -1L);
    if (chunk.start() > shared) {
      return;
    }
    marks = chunk.marks();
    for (Chunk.Mark mark : marks) {
      if (mark.offset() <= shared) {
        shard.marks.merge(mark.offset(), mark.ms(), Math::min);
      }
    }
    chunk.checkpoints().stream().filter(c -> c.offset() <= shared).forEach(shard.checkpoints::add);
    if (findsMoves) {
      scan(chunk, Math.min(chunk.end(), shared));
    }
  }

  private void scan(Chunk chunk, long end) throws IOException {
    if (scanner == null || scanner.offset() < chunk.start()) {
      scanner =
          marks.stream()
              .filter(each -> each.offset() >= chunk.start())
              .findFirst()
              .map(each -> new CommandScanner(each.offset(), true, this::command))
              .orElse(null);
    }
    if (scanner != null && scanner.offset() < end) {
      nextMark = 0;
      long from = scanner.offset();
      scanner.feed(chunk.bytes(), (int) (from - chunk.start()), (int) (end - from));
    }
  }

  private void command(CommandScanner command) {
    while (nextMark < marks.size() - 1 && marks.get(nextMark).offset() < command.offset()) {
      nextMark++;
    }
    switch (command.kind()) {
      case IMPORT -> note(command, shard.imports);
      case DELETE -> note(command, shard.deletions);
      case CLUSTER -> {
        if (command.text(0).equalsIgnoreCase("SYNCSLOTS")) {
          shard.migrationSteps.add(command.boundary());
        }
      }
      default -> {}
    }
  }

  private void note(CommandScanner command, List<Shard.Move> moves) {
    for (byte[] key : command.arguments()) {
      ByteString name = ByteString.copyOf(key, 0, key.length);
      moves.add(new Shard.Move(name, command.boundary(), marks.get(nextMark).ms()));
    }
  }
}
