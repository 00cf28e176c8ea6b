package io.vigil.core.acl;

import io.vigil.core.spec.CommandTable;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The commands and categories of Redis 8 that Vigil lacks. A rule that denies one asks for nothing
 * that is missing, so it is accepted, and saved again in case the file goes back to Redis.
 */
final class AbsentCommands {
  private static final Pattern DENIAL =
      Pattern.compile(
          "-(v(add|card|dim|emb|getattr|info|ismember|links|randmember|range|rem|setattr|sim)|cluster\\|migration|(json|_?ft|ts|bf|cf|cms|topk|tdigest)\\.[a-z_|]{1,40})");

  private AbsentCommands() {}

  static boolean isDenial(CommandTable table, String rule) {
    String lower = rule.toLowerCase(Locale.ROOT);
    return DENIAL.matcher(lower).matches() && table.declared(lower.substring(1)) == null;
  }
}
