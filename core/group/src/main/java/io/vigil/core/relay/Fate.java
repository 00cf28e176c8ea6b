package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Glob;
import io.vigil.core.resp.ByteQueue;
import java.util.ArrayList;
import java.util.List;

/** What may have become of a client's unanswered commands. Who has sent them plays no part. */
public enum Fate {
  /** There are none, and no primary has to keep any state. */
  IDLE,

  /** It only waits for messages or stream entries, which the next primary still has. */
  LISTENING,

  /** They have not run, or have no effect, so the client may resend them. */
  NOT_RUN,

  /** The same for the rest of a pipeline or transaction, which cannot be resent on its own. */
  REST_NOT_RUN,

  /** A single pop, which was waiting for an element when the primary was last heard. */
  BLOCKED_POP,

  /** A pop may have taken an element, which only its reply can deliver. */
  POP,

  /** Another write may have run. */
  WRITE;

  private static final List<String> POPS = List.of("*POP*", "*LMOVE*", "*GETDEL", "XREADGROUP");

  /** Of the commands in {@code input} that may have run, which end at or before {@code ranEnd}. */
  public static Fate ofWrites(ByteQueue input, long ranEnd) {
    List<Boolean> pops = new ArrayList<>();
    Outline.parse(input, input.start(), (command, end) -> pops.add(end <= ranEnd && pops(command)));
    return pops.contains(true) ? POP : WRITE;
  }

  static boolean pops(Arguments command) {
    String name = command.text(0, Byte.MAX_VALUE);
    return POPS.stream().anyMatch(glob -> Glob.matchesIgnoringCase(glob, name));
  }
}
