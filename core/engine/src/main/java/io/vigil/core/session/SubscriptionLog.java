package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A client's subscriptions as an immutable list of changes, latest first. Keeping or sending a
 * version costs only what is new in it.
 */
public final class SubscriptionLog {
  /** Channels, patterns and shard channels, as {@link ClientState#subscriptionCount} has them. */
  public static final int KINDS = 3;

  public static final int CHANNEL = 0;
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
    return Sequences.reversed(changes);
  }

  /** The subscriptions that only one of the two has. Null stands for none. */
  public static SubscriptionLog difference(SubscriptionLog first, SubscriptionLog second) {
    SubscriptionLog result = null;
    for (int kind = 0; kind < KINDS; kind++) {
      Set<ByteString> names = names(first, kind);
      for (ByteString name : names(second, kind)) {
        if (!names.remove(name)) {
          names.add(name);
        }
      }
      for (ByteString name : names) {
        result = new SubscriptionLog(result, kind, true, name);
      }
    }
    return result;
  }

  /** The subscriptions of one kind that the changes leave. */
  public static Set<ByteString> names(SubscriptionLog latest, int kind) {
    Set<ByteString> names = new LinkedHashSet<>();
    for (SubscriptionLog change : since(latest, null)) {
      if (change.kind == kind && change.added) {
        names.add(change.name);
      } else if (change.kind == kind) {
        names.remove(change.name);
      }
    }
    return names;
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
