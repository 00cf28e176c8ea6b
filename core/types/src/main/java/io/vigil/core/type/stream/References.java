package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.ArgumentSpec;

/** What becomes of the references that groups hold to an entry that is to be removed. */
enum References {
  KEEPREF,
  DELREF,
  /** There must be none. */
  ACKED;

  static ArgumentSpec grammar() {
    return oneOf(
            "condition",
            flag("keepref", "KEEPREF"),
            flag("delref", "DELREF"),
            flag("acked", "ACKED"))
        .optional();
  }

  /** What the word at {@code index} says, or null if it is about something else. */
  static References at(DataInvocation call, int index) {
    return call.arguments().constant(index, values());
  }

  /** True if a group has yet to read or to acknowledge the entry, be it there or not. */
  static boolean isReferredTo(Stream stream, StreamId id) {
    for (StreamGroup group : stream.groups()) {
      if (group.lastId().compareTo(id) < 0 || group.isPending(id)) {
        return true;
      }
    }
    return false;
  }
}
