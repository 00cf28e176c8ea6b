package io.vigil.core.propagation;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The replicas that have every write that their primary has acknowledged. The primary publishes it,
 * and the Sentinels or the cluster's voters keep it, because only these replicas may take over.
 *
 * @param version higher in each later set of one primary. Under Sentinel its upper bits are a
 *     configuration epoch, so that no set of a replaced primary outranks those of its successor.
 * @param members by name, the offset at which each replica joined, and which it must have reached;
 *     null if replication is asynchronous, so that any replica may take over
 */
public record InSyncSet(long version, Map<String, Long> members) {
  /** What holds until a primary has published a set. */
  public static final InSyncSet NONE = asynchronous(0);

  /** Leaves room for a time in milliseconds. */
  private static final int EPOCH_SHIFT = 42;

  private static final long MAX_EPOCH = (Position.MAX_NUMBER >> EPOCH_SHIFT) - 1;

  /** Every set that is published in this configuration epoch has a higher version. */
  public static long floor(long epoch) {
    return (Long.compareUnsigned(epoch, MAX_EPOCH) < 0 ? epoch : MAX_EPOCH) << EPOCH_SHIFT;
  }

  public static long epochOf(long version) {
    return version >> EPOCH_SHIFT;
  }

  public static InSyncSet asynchronous(long version) {
    return new InSyncSet(version, null);
  }

  public boolean isAsynchronous() {
    return members == null;
  }

  /** True if a replica that answers to such a name, and is at {@code offset}, may take over. */
  public boolean admits(Predicate<String> hasName, long offset) {
    return isAsynchronous()
        || members.entrySet().stream()
            .anyMatch(each -> offset >= each.getValue() && hasName.test(each.getKey()));
  }

  /**
   * What holds after a failover, until the successor has published a set: it acknowledges nothing
   * before that, so these members and the former primary still have every acknowledged write.
   */
  public InSyncSet inherited(long newVersion, String formerPrimary) {
    if (isAsynchronous()) {
      return asynchronous(newVersion);
    }
    Map<String, Long> all = new LinkedHashMap<>(members);
    if (isName(formerPrimary)) {
      all.put(formerPrimary, 0L);
    }
    return new InSyncSet(newVersion, Collections.unmodifiableMap(all));
  }

  /** True for a name that {@link #encode} can carry. */
  public static boolean isName(String text) {
    return text.matches("[\\w.:%\\[\\]-]+");
  }

  /** One word: {@code version} if asynchronous, and otherwise {@code version/name=offset,...}. */
  public String encode() {
    return isAsynchronous()
        ? Long.toString(version)
        : members.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .collect(Collectors.joining(",", version + "/", ""));
  }

  /** Returns {@link #NONE} for malformed text. */
  public static InSyncSet parse(String text) {
    String[] parts = text.split("/", 2);
    long version = Position.number(parts[0]);
    if (version < 0 || parts.length == 1) {
      return asynchronous(Math.max(0, version));
    }
    Map<String, Long> members = new LinkedHashMap<>();
    for (String member : parts[1].isEmpty() ? new String[0] : parts[1].split(",", -1)) {
      String[] pair = member.split("=", -1);
      if (pair.length != 2 || !isName(pair[0]) || Position.number(pair[1]) < 0) {
        return NONE;
      }
      members.put(pair[0], Position.number(pair[1]));
    }
    return new InSyncSet(version, Collections.unmodifiableMap(members));
  }
}
