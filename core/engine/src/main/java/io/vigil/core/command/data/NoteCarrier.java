package io.vigil.core.command.data;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.rdb.ValueNote;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;

/**
 * Lets PING carry a {@link ValueNote} from a primary, an AOF or the source of a slot. A client
 * needs RESTORE-NOTE, which is routed, authorized and replicated as a write of its key.
 */
public final class NoteCarrier {
  public static final CommandSpec RESTORE_NOTE =
      command("restore-note")
          .group(CommandGroup.SERVER)
          .since("8.0.0")
          .arity(3)
          .flags(WRITE, DENYOOM, NOSCRIPT)
          .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), arg("content", STRING))
          .systemCommand()
          .summary("Restores state that a DUMP payload lacks, such as a stream's IDMP state.")
          .complexity("O(N) in the size of the content")
          .handler((DataInvocation call) -> restore(call));

  private NoteCarrier() {}

  /** A missing key is no error, since it may have expired right after its RESTORE. */
  private static void restore(DataInvocation call) {
    if (call.database().lookupWrite(call.arguments(), 1) != 0) {
      ValueNote note = new ValueNote(call.arguments().copy(1), call.arguments().copy(2));
      if (!call.database().applyNote(note.key(), note.content())) {
        throw new CommandError("ERR Bad data format");
      }
      call.modified(1);
      call.dirty(1);
      call.rewrite(note.command());
    }
    call.reply().ok();
  }

  public static CommandSpec adapt(CommandSpec spec) {
    if (!spec.name().equals("ping")) {
      return spec;
    }
    return spec.withHandler(
        context -> {
          ValueNote note = context.origin().mustObey() ? ValueNote.of(context.arguments()) : null;
          if (note == null) {
            spec.handler().run(context);
            return;
          }
          DataInvocation call = (DataInvocation) context;
          call.dirty(call.database().applyNote(note.key(), note.content()) ? 1 : 0);
          call.reply().ok();
        });
  }
}
