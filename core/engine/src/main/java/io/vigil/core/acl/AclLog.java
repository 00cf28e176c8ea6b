package io.vigil.core.acl;

import io.vigil.core.base.Arithmetic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * What was denied lately, newest first, for ACL LOG. The like of one of the newest entries is
 * counted there instead of being kept again, so that a client that keeps trying fills one entry.
 */
public final class AclLog {
  private static final long SAME_WITHIN_MS = 60_000;
  private static final int LOOKED_AT = 10;

  /** Kept of a text: keys and names may be of any length, and nobody counts what is held here. */
  static final int MOST_CHARACTERS = 1024;

  private final Deque<Entry> entries = new ArrayDeque<>();
  private final LongSupplier maximum;
  private final Map<String, Long> denied = new HashMap<>();
  private long entriesMade;
  private List<Entry> ofOtherNodes = List.of();
  private Runnable clearListener = () -> {};

  /** {@code maximum} is {@code acllog-max-len}. */
  AclLog(LongSupplier maximum) {
    this.maximum = maximum;
  }

  /** What a command was part of. */
  public enum Context {
    TOPLEVEL("toplevel"),
    MULTI("multi"),
    SCRIPT("lua");

    private final String wireName;

    Context(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }

  /** Something that was denied, perhaps more than once. */
  public static final class Entry {
    private final String reason;
    private final Context context;
    private final String object;
    private final String userName;
    private long createdMs;
    private long id;
    private String client;
    private long atMs;
    private long count = 1;

    public Entry(
        String reason, Context context, String object, String userName, String client, long atMs) {
      this.reason = reason;
      this.context = context;
      this.object = beginning(object);
      this.userName = beginning(userName);
      this.client = beginning(client);
      this.atMs = atMs;
      this.createdMs = atMs;
    }

    /** Completes the copy of another node's entry. */
    public Entry withHistory(long entryId, long firstMs, long denials) {
      id = entryId;
      createdMs = firstMs;
      count = denials;
      return this;
    }

    private static String beginning(String text) {
      return text.substring(0, Math.min(text.length(), MOST_CHARACTERS));
    }

    private boolean isLike(Entry other) {
      return reason.equals(other.reason)
          && context == other.context
          && Math.abs(atMs - other.atMs) <= SAME_WITHIN_MS
          && object.equals(other.object)
          && userName.equals(other.userName);
    }

    /** {@code command}, {@code key}, {@code channel} or {@code auth}. */
    public String reason() {
      return reason;
    }

    public Context context() {
      return context;
    }

    /** The command, key or channel. */
    public String object() {
      return object;
    }

    public String userName() {
      return userName;
    }

    /** The last client to whom it was denied, as CLIENT LIST shows it. */
    public String client() {
      return client;
    }

    /** Counts the entries since the start. */
    public long id() {
      return id;
    }

    /** Wall time in milliseconds of the first denial. */
    public long createdMs() {
      return createdMs;
    }

    /** Wall time in milliseconds of the last denial. */
    public long atMs() {
      return atMs;
    }

    /** How often it was denied. */
    public long count() {
      return count;
    }
  }

  void add(Entry fresh) {
    denied.merge(fresh.reason, 1L, Long::sum);
    Iterator<Entry> newest = entries.iterator();
    for (int i = 0; i < LOOKED_AT && newest.hasNext(); i++) {
      Entry entry = newest.next();
      if (entry.isLike(fresh)) {
        newest.remove();
        entry.client = fresh.client;
        entry.atMs = fresh.atMs;
        entry.count++;
        entries.addFirst(entry);
        return;
      }
    }
    fresh.id = entriesMade++;
    entries.addFirst(fresh);
    while (entries.size() > maximum.getAsLong()) {
      entries.removeLast();
    }
  }

  /** The newest {@code count} entries, or all if there are fewer. */
  public List<Entry> newest(long count) {
    List<Entry> all = new ArrayList<>(entries);
    if (all.addAll(ofOtherNodes)) {
      all.sort(Comparator.comparingLong(Entry::atMs).reversed());
    }
    return all.subList(0, Arithmetic.clamp(count, 0, all.size()));
  }

  /** Until the next call, {@link #newest} includes these entries of a group's other nodes. */
  public void showAlso(List<Entry> others) {
    ofOtherNodes = others;
  }

  public void onClear(Runnable listener) {
    clearListener = listener;
  }

  /** How often something was denied for this {@link Entry#reason} since {@link #forgetCounts}. */
  public long denied(String reason) {
    return denied.getOrDefault(reason, 0L);
  }

  /** Counts a client certificate that names no enabled user. */
  public void certificateDenied() {
    denied.merge("tls-cert", 1L, Long::sum);
  }

  public void forgetCounts() {
    denied.clear();
  }

  public void clear() {
    entries.clear();
    ofOtherNodes = List.of();
    clearListener.run();
  }
}
