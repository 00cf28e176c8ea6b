package io.vigil.embed;

import io.vigil.transport.GuestHost;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The builder options that apply to every server of a group or cluster. */
final class MemberOptions {
  final Directives directives = new Directives();
  String password;

  /** Per server; 0 for an equal share of the default. */
  private long maxMemoryBytes;

  Consumer<String> log;

  static int atLeast(int minimum, String option, int value) {
    if (value < minimum) {
      throw new IllegalArgumentException(
          option + " " + value + ": must be " + minimum + " or more");
    }
    return value;
  }

  void maxMemory(long bytes) {
    if (bytes <= 0) {
      GuestLog.noEffect("maxMemoryBytes(" + bytes + ")", "the servers get the default limit");
    }
    maxMemoryBytes = bytes;
  }

  /** One of {@code servers} servers. The user's directives override those of its {@code role}. */
  Blueprint server(int port, int servers, List<String> role) {
    long memory = maxMemoryBytes > 0 ? maxMemoryBytes : GuestHost.defaultMaxMemoryBytes(servers);
    List<String> lines = new ArrayList<>();
    lines.add(Blueprint.line("bind", Blueprint.LOOPBACK));
    lines.add(Blueprint.line("port", port));
    lines.add(Blueprint.line("maxmemory", memory));
    lines.add("save \"\"");
    lines.add("repl-diskless-sync-delay 0");
    if (password != null) {
      lines.add(Blueprint.line("requirepass", password));
      if (role.stream().noneMatch(line -> line.startsWith("vigil-group "))) {
        lines.add(Blueprint.line("masterauth", password));
      }
    }
    lines.addAll(role);
    lines.addAll(directives.lines());
    return Blueprint.inMemory(false, Blueprint.LOOPBACK, port, lines, log);
  }
}
