package io.vigil.core.shards;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.observe.InfoFields;
import java.util.List;

/**
 * The site in which all shards were last active together. If a planned switch stops halfway, the
 * shards that have left it go back. They are never sent the other way, so they cannot oscillate.
 *
 * @param name empty if the shards have never been seen in one site
 * @param generations the sum of theirs at that time, which every FORCE or ACCEPT-LOSS raises
 * @param rollbacks how many have been ordered since
 */
record CommonSite(String name, long generations, long rollbacks) {
  /** Leaves a running command, or an operator who repeats one, the time to finish the switch. */
  private static final long FIRST_DELAY_MS = 10_000;

  /** A rollback that fails may pause clients, so each waits twice as long as the last. */
  private static final int MOST_DOUBLINGS = 8;

  /** A shard that has slots. {@code sites} is null if it does not reply. */
  record ShardState(String id, long generation, SiteReport sites) {}

  /** What the first group's primary should do. */
  sealed interface Decision {}

  /** Why it should do nothing. */
  enum Leave implements Decision {
    TOGETHER,
    UNKNOWN,
    SWITCHING,
    /** The split may be what the operator wants. */
    NOT_PLANNED,
    CANNOT_GO_BACK
  }

  record Store(CommonSite next) implements Decision {}

  /** Applies once it has been the decision for {@code delayMs} without a break. */
  record RollBack(List<ShardState> shards, long delayMs) implements Decision {}

  /** {@code text} is null if nothing is stored. */
  static CommonSite parse(String text) {
    InfoFields fields = InfoFields.pairs(text == null ? "" : text, ",");
    return new CommonSite(
        fields.all().getOrDefault("name", ""),
        fields.number("generations"),
        fields.number("rollbacks"));
  }

  String encode() {
    return "name=" + name + ",generations=" + generations + ",rollbacks=" + rollbacks;
  }

  CommonSite afterRollback() {
    return new CommonSite(name, generations, rollbacks + 1);
  }

  Decision decide(List<ShardState> all) {
    if (all.stream().anyMatch(each -> each.sites == null)) {
      return Leave.UNKNOWN;
    }
    List<ShardState> shards = all.stream().filter(each -> !each.sites.active().isEmpty()).toList();
    if (shards.stream().anyMatch(each -> each.sites.switching())) {
      return Leave.SWITCHING;
    }
    List<String> active = shards.stream().map(each -> each.sites.active()).distinct().toList();
    long sum = shards.stream().mapToLong(ShardState::generation).sum();
    if (active.size() <= 1) {
      CommonSite now = active.isEmpty() ? this : new CommonSite(active.get(0), sum, 0);
      return now.equals(this) ? Leave.TOGETHER : new Store(now);
    }
    if (sum != generations || !active.contains(name)) {
      return Leave.NOT_PLANNED;
    }
    List<ShardState> moved =
        shards.stream().filter(each -> !each.sites.active().equals(name)).toList();
    Invariant.check(moved.size() < shards.size(), "shards go back to a site that all have left");
    return moved.stream().allMatch(each -> each.sites.canSwitchTo().equals(name))
        ? new RollBack(moved, FIRST_DELAY_MS << Arithmetic.clamp(rollbacks, 0, MOST_DOUBLINGS))
        : Leave.CANNOT_GO_BACK;
  }
}
