package io.vigil.core.relay;

import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Routing;

/** Where a command runs. Inside a transaction, every command goes to the primary. */
public enum Route {
  /** In this process, once the client's earlier commands have been answered. */
  LOCAL,
  /** The same, unless the client watches or tracks keys, which only the primary can do. */
  LOCAL_READ,
  /** In this process until the client has used the primary; from then on as {@link #EITHER}. */
  PROBE,
  /** On the primary, or in this process while there is none. It must not change data. */
  EITHER,
  /** On the primary, apart from other commands, and routed again if the primary is lost first. */
  DIAGNOSTIC,
  /** On the primary. It changes no data, so it may be refused even after it has been sent. */
  READ,
  /** On the primary, which records its reply if it has an effect. */
  WRITE,
  /** On the primary, with effects that no record covers. It is never sent twice. */
  UNREPEATABLE;

  /** Of a command that the primary runs. Null, an unknown command, counts as a write. */
  public static Route toPrimary(Command command) {
    if (command == null) {
      return WRITE;
    }
    return switch (command.effect()) {
      // No flag tells whether such a command changes its node.
      case NONE ->
          command.routing().kind() == Routing.Kind.NODE && !command.spec().has(CommandFlag.READONLY)
              ? WRITE
              : READ;
      case RECORDED -> WRITE;
      case UNRECORDED -> UNREPEATABLE;
    };
  }
}
