package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;

/** A client's HIMPORT PREPARE commands, which each of its new lanes repeats. */
final class PreparedFields {
  private final Map<ByteString, Arguments> byName = new LinkedHashMap<>();
  private long heapBytes;

  /** A shard has accepted this PREPARE, DISCARD or DISCARDALL, which has been retained. */
  void apply(Arguments command) {
    if (command.is(1, "DISCARDALL")) {
      byName.clear();
      heapBytes = 0;
      return;
    }
    ByteString name = ByteString.copyOf(command, 2);
    Arguments former = byName.remove(name);
    heapBytes -= former == null ? 0 : former.retainedBytes();
    if (command.is(1, "PREPARE")) {
      byName.put(name, command);
      heapBytes += command.retainedBytes();
    }
  }

  void repeatIn(Lane lane) {
    byName.values().forEach(command -> Subscriber.repeat(lane, command));
  }

  long heapBytes() {
    return heapBytes;
  }
}
