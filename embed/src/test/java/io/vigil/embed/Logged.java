package io.vigil.embed;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects what Vigil writes to {@link System.Logger}. */
final class Logged extends Handler implements AutoCloseable {
  private final Logger logger = Logger.getLogger(GuestLog.LOGGER);
  private final List<String> lines = new CopyOnWriteArrayList<>();

  Logged() {
    logger.addHandler(this);
  }

  String text() {
    return String.join("\n", lines);
  }

  @Override
  public void publish(LogRecord record) {
    lines.add(record.getLevel() + " " + record.getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
  }
}
