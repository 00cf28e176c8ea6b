package io.vigil.core.persist.store;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.EventRules;
import io.vigil.core.env.Log;
import io.vigil.core.propagation.Position;

/**
 * What a data file says of itself: logged as it is read, and kept where a replica goes on from it.
 */
public final class FileFacts {
  /** Valkey's field for the slots that are moving key by key. */
  public static final String OPEN_SLOTS = "cluster-slot-states";

  private static final String EVENT_RULES =
      new SharedRecord("config:" + EventRules.NAME, null).field();

  private final Log log;
  private final long nowMs;
  private String replicationId;
  private long replicationOffset = -1;
  private int streamDatabase = -1;
  private long keysLoaded;
  private long usedBytes;
  private Position position;
  private String view = "";
  private String openSlots = "";
  private boolean hasEventRules;

  public FileFacts(Log log, long nowMs) {
    this.log = log;
    this.nowMs = nowMs;
  }

  /** Takes one fact; those that mean nothing here are passed over, as the format demands. */
  public void aux(String name, String value) {
    switch (name) {
      case Position.RDB_FIELD -> position = Position.parse(value);
      case Position.RDB_VIEW_FIELD -> view = value;
      case OPEN_SLOTS -> openSlots = value;
      case "repl-stream-db" -> streamDatabase = (int) Numbers.longOr(value, -1);
      case "repl-id" -> replicationId = value.length() == 40 ? value : null;
      case "repl-offset" -> replicationOffset = Numbers.longOr(value, -1);
      case "redis-ver" -> log.notice("Loading RDB produced by version " + value);
      case "valkey-ver" -> log.notice("Loading RDB produced by Valkey version " + value);
      case "ctime" ->
          log.notice("RDB age %d seconds", Math.max(0, nowMs / 1000 - Numbers.longOr(value, 0)));
      case "used-mem" -> {
        usedBytes = Numbers.longOr(value, 0);
        log.notice("RDB memory usage when created %.2f Mb", usedBytes / (1024.0 * 1024));
      }
      case "aof-base" -> {
        if (Numbers.longOr(value, 0) != 0) {
          log.notice("RDB is base AOF");
        }
      }
      default -> {
        hasEventRules |= name.equals(EVENT_RULES) && !value.isEmpty();
        if (name.startsWith("%")) {
          log.notice("RDB '" + name + "': " + value);
        }
      }
    }
  }

  /** True if the file's shared settings turn event streams on. */
  public boolean hasEventRules() {
    return hasEventRules;
  }

  /** The memory that the data took where the file was written; 0 if it does not say. */
  public long usedBytes() {
    return usedBytes;
  }

  public void keyLoaded() {
    keysLoaded++;
  }

  public long keysLoaded() {
    return keysLoaded;
  }

  /** True when the file says to which history, and how far, its data belong. */
  public boolean knowsHistory() {
    return replicationId != null && replicationOffset != -1 && streamDatabase != -1;
  }

  /** The position of the file's data; for a stock file without group and epoch. Null if unknown. */
  public Position position() {
    if (position != null || !knowsHistory()) {
      return position == null ? null : position.with(Position.RECORDED, false).withView(view);
    }
    return new Position("", 0, replicationId, replicationOffset, Math.max(0, streamDatabase), "")
        .with(Position.EXACT, true)
        .with(Position.SYNCED, true);
  }

  /** The voters of strong mode, or the empty string. */
  public String view() {
    return view;
  }

  public String openSlots() {
    return openSlots;
  }

  /** The database selected in the stream; -1 when the file does not say. */
  public int streamDatabase() {
    return streamDatabase;
  }
}
