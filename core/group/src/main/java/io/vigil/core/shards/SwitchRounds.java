package io.vigil.core.shards;

import io.vigil.core.base.Invariant;
import io.vigil.core.group.SwitchOutcome;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The results of a {@link ShardSwitch} so far, in the order of arrival, and what follows. */
record SwitchRounds(String site, List<Result> results) {
  sealed interface Next {}

  enum Phase implements Next {
    CHECK,
    MOVE,
    /** Repeats the order, since a rollback may have taken a shard that waited for the others. */
    CONFIRM,
    GO_BACK,
    FORCE
  }

  record End(SwitchOutcome outcome) implements Next {}

  record Result(Phase phase, String id, String shard, SwitchOutcome outcome) {}

  Next after(Phase last) {
    Invariant.check(last == Phase.CHECK || !hasFailed(Phase.CHECK), "a refused switch has begun");
    if (hasFailed(last)) {
      return afterFailure(last);
    }
    return switch (last) {
      case CHECK -> Phase.MOVE;
      case MOVE -> Phase.CONFIRM;
      case CONFIRM ->
          of(Phase.CHECK, SwitchOutcome::isUnconfirmed).isEmpty()
              ? new End(SwitchOutcome.OK)
              : new End(SwitchOutcome.unconfirmed(site));
      case GO_BACK ->
          failed("The switch has failed, and the shards have gone back: " + failures(Phase.MOVE));
      case FORCE -> new End(SwitchOutcome.succeeded(describe(last, any -> true)));
    };
  }

  private Next afterFailure(Phase last) {
    return switch (last) {
      case CHECK -> failed("No shard has switched: " + failures(last));
      case MOVE -> Phase.GO_BACK;
      case GO_BACK ->
          failed(
              "Not every shard has switched: "
                  + failures(Phase.MOVE)
                  + ". Nor has every shard gone back yet. Check the status, or repeat the command: "
                  + failures(last));
      case CONFIRM, FORCE ->
          failed(
              "Not every shard has switched, so repeat the command: "
                  + describe(last, any -> true));
    };
  }

  /** Moves leave alone the shards that the check found in the wanted site already. */
  boolean concerns(Phase phase, String id) {
    return (phase != Phase.MOVE && phase != Phase.GO_BACK)
        || of(Phase.CHECK, SwitchOutcome::wasNeedless).stream().noneMatch(r -> r.id.equals(id));
  }

  private static End failed(String reason) {
    return new End(SwitchOutcome.failed("ERR " + reason));
  }

  private boolean hasFailed(Phase phase) {
    return !of(phase, SwitchOutcome::hasFailed).isEmpty();
  }

  private List<Result> of(Phase phase, Predicate<SwitchOutcome> which) {
    return results.stream().filter(r -> r.phase == phase && which.test(r.outcome)).toList();
  }

  private String failures(Phase phase) {
    return describe(phase, SwitchOutcome::hasFailed);
  }

  private String describe(Phase phase, Predicate<SwitchOutcome> which) {
    return of(phase, which).stream()
        .map(each -> "[" + each.shard + "] " + each.outcome.text())
        .collect(Collectors.joining(" "));
  }
}
