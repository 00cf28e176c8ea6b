package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Which calls of a command get a line in the audit log, and what that shows of their arguments.
 *
 * @param mask null to hide the arguments that the handler redacts; otherwise it hides the secrets
 * @param beforeRun true if the process may end in the command, or a part may take effect although
 *     it fails. Its arguments have then been neither validated nor redacted.
 */
public record Audit(
    Predicate<Arguments> applies,
    int shownArguments,
    UnaryOperator<String> mask,
    boolean beforeRun) {
  /** For a command that only reports, or that nodes or applications send routinely. */
  public static final Audit NEVER = new Audit(arguments -> false, 0, null, false);

  public static final Audit ALWAYS = new Audit(arguments -> true, 32, null, false);

  /** Administrative commands are audited, and dangerous writes that no key confines. */
  static Audit impliedBy(CommandSpec spec) {
    boolean destroys =
        spec.has(CommandFlag.WRITE)
            && (spec.categories() & AclCategory.DANGEROUS.mask()) != 0
            && !spec.isSystemCommand();
    return (destroys || spec.has(CommandFlag.ADMIN)) && !spec.namesKeys() ? ALWAYS : NEVER;
  }

  public static Audit showing(int arguments) {
    return new Audit(ALWAYS.applies, arguments, null, false);
  }

  public static Audit masking(UnaryOperator<String> mask) {
    return new Audit(ALWAYS.applies, ALWAYS.shownArguments, mask, false);
  }

  public static Audit beforeRun(int shownArguments) {
    return new Audit(ALWAYS.applies, shownArguments, null, true);
  }

  public Audit onlyIf(Predicate<Arguments> condition) {
    return new Audit(condition, shownArguments, mask, beforeRun);
  }
}
