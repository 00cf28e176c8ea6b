package io.vigil.core.command.common;

import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import java.util.List;
import java.util.Locale;

/** The answer to HELP of a container command. */
public final class Help {
  private Help() {}

  public static CommandSpec.Builder command(CommandGroup group, String since) {
    return CommandSpec.command("help")
        .group(group)
        .since(since)
        .arity(2)
        .flags(CommandFlag.LOADING, CommandFlag.STALE)
        .summary("Lists the subcommands.")
        .complexity("O(1)");
  }

  public static Handler<Invocation> of(List<String> lines) {
    List<String> fixed = List.copyOf(lines);
    return in -> reply(in, fixed);
  }

  /** Answers with {@code lines} between the head and the foot that all containers share. */
  public static void reply(Invocation in, List<String> lines) {
    ReplyWriter reply = in.reply();
    reply.array(lines.size() + 3);
    reply.simple(
        in.text(0).toUpperCase(Locale.ROOT)
            + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    for (String line : lines) {
      reply.simple(line);
    }
    reply.simple("HELP");
    reply.simple("    List the subcommands.");
  }
}
