package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * A client's subscriptions as an immutable list of changes, latest first. Keeping or sending a
 * version costs only what is new in it.
 */
public final class SubscriptionLog {
  /** Channels, patterns and shard channels, as {@link ClientState#subscriptionCount} has them. */
  public static final int KINDS = 3;

  public static final int PATTERN = 1;

  private static final int CHANGE_BYTES = 96;

  private final SubscriptionLog previous;
  private final int kind;
  private final boolean added;
  private final ByteString name;
  private final int length;
  private final long heapBytes;

  /** {@code previous} is null for the first change. */
  public SubscriptionLog(SubscriptionLog previous, int kind, boolean added, ByteString name) {
    this.previous = previous;
    this.kind = kind;
    this.added = added;
    this.name = name;
    this.length = previous == null ? 1 : previous.length + 1;
    this.heapBytes = (previous == null ? 0 : previous.heapBytes) + CHANGE_BYTES + name.length();
  }

  /** The changes after {@code base}, oldest first; all of them if it is not among them. */
  public static List<SubscriptionLog> since(SubscriptionLog latest, SubscriptionLog base) {
    List<SubscriptionLog> changes = new ArrayList<>();
    for (SubscriptionLog each = latest; each != null && each != base; each = each.previous) {
      changes.add(each);
    }
    return changes.reversed();
  }

  public SubscriptionLog previous() {
    return previous;
  }

  public int kind() {
    return kind;
  }

  public boolean isAdded() {
    return added;
  }

  public ByteString name() {
    return name;
  }

  int length() {
    return length;
  }

  public long heapBytes() {
    return heapBytes;
  }
}
