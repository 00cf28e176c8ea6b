package io.vigil.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Pipelines the commands that write keys, in portions that a full server still has buffers for. */
final class Batch {
  private static final int MOST_COMMANDS = 1000;
  private static final int MOST_BYTES = 256 << 10;

  private final Router router;
  private final boolean repeatable;
  private final List<Router.Command> commands = new ArrayList<>();
  private int database;
  private long bytes;

  /** {@code repeatable} says that the commands may be sent again after a failure. */
  Batch(Router router, boolean repeatable) {
    this.router = router;
    this.repeatable = repeatable;
  }

  void add(Dataset.Entry entry, List<byte[]> command) throws IOException {
    long size = LargeValue.size(command);
    if (entry.database() != database
        || commands.size() >= MOST_COMMANDS
        || bytes + size > MOST_BYTES) {
      send();
      database = entry.database();
    }
    commands.add(new Router.Command(entry.slot(), command, entry));
    bytes += size;
  }

  /** Adds to the portion of the last command, so that this one is never repeated without it. */
  void attach(Dataset.Entry entry, List<byte[]> command) {
    commands.add(new Router.Command(entry.slot(), command, entry));
    bytes += LargeValue.size(command);
  }

  void send() throws IOException {
    if (commands.isEmpty()) {
      return;
    }
    List<Router.Command> all = List.copyOf(commands);
    commands.clear();
    bytes = 0;
    if (repeatable) {
      router.retry(() -> router.send(null, database, all));
    } else {
      router.send(null, database, all);
    }
  }
}
