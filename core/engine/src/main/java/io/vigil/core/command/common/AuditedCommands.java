package io.vigil.core.command.common;

import io.vigil.core.acl.AuditLog;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * Wraps the commands that declare an {@link Audit}, so that the others pay nothing. A command that
 * fails gets no line: it has changed nothing, and any of its arguments may be a misplaced password.
 *
 * <p>SHUTDOWN, DEBUG and SENTINEL SET are logged before they run, and DEBUG without its arguments.
 * A CONFIG SET that changes both a replica and its group is logged by the replica and the primary.
 *
 * @param isExempt true for a call that another node logs, or that changes only a copy of the data
 */
public record AuditedCommands(Predicate<Invocation> isExempt) {
  /** More than a line shows, so that it can mark the cut. */
  private static final int READ_CHARACTERS = 1024;

  public CommandSpec adapt(CommandSpec declared) {
    CommandSpec spec =
        declared.subcommands().isEmpty() ? declared : declared.withSubcommands(this::adapt);
    return spec.handler() == null || spec.audit() == Audit.NEVER
        ? spec
        : spec.withHandler(in -> run(spec, (Invocation) in));
  }

  private void run(CommandSpec spec, Invocation in) {
    Audit audit = spec.audit();
    if (in.origin().mustObey() || !audit.applies().test(in.arguments()) || isExempt.test(in)) {
      spec.handler().run(in);
      return;
    }
    Session session = in.session();
    String user = session.identity().name(); // The command may delete this user.
    if (audit.beforeRun()) {
      log(in, user, audit);
      spec.handler().run(in);
      return;
    }
    long errors = in.reply().errors();
    spec.handler().run(in);
    boolean startsOver = session.blockedReason() == BlockedReason.POSTPONED;
    if (in.reply().errors() == errors && !startsOver) {
      log(in, user, audit);
    }
  }

  private static void log(Invocation in, String user, Audit audit) {
    int first = in.command().parent() == null ? 1 : 2;
    int end = Math.min(in.count(), first + audit.shownArguments());
    List<String> arguments = new ArrayList<>();
    for (int i = first; i < end; i++) {
      String text = in.arguments().text(i, READ_CHARACTERS);
      String unlessRedacted = in.isRedacted(i) ? "(redacted)" : text;
      arguments.add(audit.mask() == null ? unlessRedacted : audit.mask().apply(text));
    }
    if (end < in.count()) {
      arguments.add("...");
    }
    // The declared name, because the one that rename-command has given is a secret.
    String name = in.command().fullName().replace('|', ' ').toUpperCase(Locale.ROOT);
    AuditLog.Place place = AuditLog.Place.of(in.client().connection());
    in.services().access().audit().command(user, place, in.session().database(), name, arguments);
  }
}
