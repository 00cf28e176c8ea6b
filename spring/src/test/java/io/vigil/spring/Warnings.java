package io.vigil.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Records the starter's warnings and errors until it is closed. */
final class Warnings implements AutoCloseable {
  private final Logger logger = Logger.getLogger("io.vigil");
  private final List<String> lines = new CopyOnWriteArrayList<>();

  Warnings() {
    logger.setFilter(
        entry -> {
          if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
            lines.add(entry.getMessage());
          }
          return false;
        });
  }

  String text() {
    return String.join("\n", lines);
  }

  @Override
  public void close() {
    logger.setFilter(null);
  }
}
