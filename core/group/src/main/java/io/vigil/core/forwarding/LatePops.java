package io.vigil.core.forwarding;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.relay.Wait;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import java.util.stream.IntStream;

/**
 * Keeps a resumed blocking pop from taking an element after its own timeout has passed, when its
 * caller may no longer want one. Stream reads still run, because they lose nothing.
 *
 * <p>Such a pop, if it has also waited at least 4 s, returns nil, or is closed if there is an
 * element.
 */
final class LatePops {
  /** What the running command has waited for before this primary got it. */
  Wait resumed = Wait.NONE;

  CommandSpec adapt(CommandSpec spec) {
    if (!spec.has(CommandFlag.BLOCKING)
        || spec.group() == CommandGroup.STREAM
        || !spec.has(CommandFlag.WRITE)) {
      return spec;
    }
    return spec.withHandler(
        context -> {
          DataInvocation in = (DataInvocation) context;
          if (resumed == Wait.NONE || !in.mayBlock() || !hasTimedOut(in)) {
            spec.handler().run(context);
          } else if (resumed.waitedMs() > 0 || !findsKey(in)) {
            in.reply().nullArray(); // Its keys were empty when it blocked, or are now.
          } else if (resumed.closesIfLate()) {
            in.session().input().suspend(null, false); // Its input must not count as done.
            in.session().closeAfterReply("its timeout passed without a primary");
          } else {
            throw new CommandError(
                "MASTERDOWN The command was not applied: its timeout passed without a primary");
          }
        });
  }

  private boolean hasTimedOut(DataInvocation in) {
    long timeoutMs = in.command().routing().timeout().millis(in.arguments());
    return timeoutMs > 0 && resumed.totalMs() >= timeoutMs;
  }

  /** True if a key exists from which it would take an element. */
  private static boolean findsKey(DataInvocation in) {
    KeyPositions keys = new KeyPositions();
    in.command().findKeys(in.arguments(), 0, keys);
    return IntStream.range(0, keys.count())
        .filter(i -> (keys.flags(i) & KeyFlag.DELETE.mask()) != 0)
        .anyMatch(i -> in.database().peek(in.arguments(), keys.position(i)) != 0);
  }
}
