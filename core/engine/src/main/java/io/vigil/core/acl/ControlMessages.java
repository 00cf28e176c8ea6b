package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.ReplconfVerbs;
import io.vigil.core.spec.ReplconfVerbs.Right;
import io.vigil.core.spec.ReplconfVerbs.Verb;
import java.util.List;

/**
 * The rights that control messages need beyond the command that carries them. Every replica's user
 * has REPLCONF and most applications have PUBLISH, so neither may be enough to change a role. ADR
 * 28 lists the messages.
 */
final class ControlMessages {
  /** A data node has only the first two, and a Sentinel only the others. */
  private static final List<String> SENTINEL_RIGHTS =
      List.of(
          "replicaof",
          "slaveof",
          "sentinel|is-master-down-by-addr",
          "sentinel|is-primary-down-by-addr");

  private static final List<String> SHARED_STATE_RIGHTS =
      List.of("acl|setuser", "acl|deluser", "config|set");

  private ControlMessages() {}

  static boolean mayActAsSentinel(Identity user) {
    return SENTINEL_RIGHTS.stream().anyMatch(user::mayRun);
  }

  /** Why {@code user}, who may run {@code command}, may not send this message; null if it may. */
  static Denial check(
      Identity user, ReplconfVerbs verbs, Command command, Arguments words, int base) {
    if (words.count() < base + 2) {
      return null;
    }
    return switch (command.fullName()) {
      case "replconf" -> checkReplconf(user, verbs.find(words, base + 1));
      case "publish" -> checkPublish(user, words, base + 1);
      case "sentinel|failover" -> checkFailover(user, command);
      default -> null;
    };
  }

  /** A Sentinel's verbs need no right to REPLCONF, which Redis's manual does not give it. */
  static boolean isSentinelOrder(
      Identity user, ReplconfVerbs verbs, Command command, Arguments words, int base) {
    if (words.count() < base + 2 || !command.fullName().equals("replconf")) {
      return false;
    }
    Verb verb = verbs.find(words, base + 1);
    return verb != null && verb.right() == Right.SENTINEL && mayActAsSentinel(user);
  }

  /** The command itself refuses a verb that is not listed. */
  private static Denial checkReplconf(Identity user, Verb verb) {
    return switch (verb == null ? Right.NONE : verb.right()) {
      case NONE -> null;
      case REPLICA -> user.mayRun("psync") ? null : Denial.lacking("psync");
      case SENTINEL -> mayActAsSentinel(user) ? null : Denial.lacking("replicaof");
      case ADMIN ->
          SHARED_STATE_RIGHTS.stream()
              .filter(right -> !user.mayRun(right))
              .findFirst()
              .map(Denial::lacking)
              .orElse(null);
    };
  }

  /** In a group, {@code +sentinel} is what applications get in order to find the primary. */
  private static Denial checkFailover(Identity user, Command command) {
    boolean allowed = command.spec().has(CommandFlag.ONLY_SENTINEL) || user.mayRun("failover");
    return allowed ? null : Denial.lacking("failover");
  }

  private static Denial checkPublish(Identity user, Arguments words, int index) {
    boolean control =
        words.is(index, "__SENTINEL__:HELLO") || words.is(index, "__SENTINEL__:LEAVING");
    return control && !mayActAsSentinel(user) ? new Denial(Denial.Kind.CHANNEL, index) : null;
  }
}
