package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import java.util.List;

/** Which replies may hold a password, and so belong neither in the stream nor in files. */
final class Secrets {
  private static final List<String> TAKE = List.of("auth", "hello", "acl", "config", "sentinel");

  private Secrets() {}

  /** ACL LOG shows a password given as a user's name; MIGRATE passes on its target's errors. */
  static boolean inReply(Command command) {
    return switch (command.fullName()) {
      case "config|get", "acl|genpass", "acl|log", "migrate" -> true;
      default -> false;
    };
  }

  /** Errors quote arguments, and an unknown command may be a misspelled AUTH. */
  static boolean inError(CommandTable table, Arguments arguments) {
    Command command = table.findTop(arguments, 0);
    return command == null ? !Replay.isRefused(arguments) : TAKE.contains(command.fullName());
  }
}
