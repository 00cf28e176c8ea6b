package io.vigil.core.command.data;

import io.vigil.core.keyspace.ValueNote;
import io.vigil.core.spec.CommandSpec;

/** Lets PING carry a {@link ValueNote} from a primary, an AOF or the source of a slot. */
public final class NoteCarrier {
  private NoteCarrier() {}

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
          call.dirty(note.applyTo(call.database()) ? 1 : 0);
          call.reply().ok();
        });
  }
}
