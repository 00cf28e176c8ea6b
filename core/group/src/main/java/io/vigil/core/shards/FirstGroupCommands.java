package io.vigil.core.shards;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Directive;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Keeps clients from changing the shared state where the first group's would replace it. */
record FirstGroupCommands(Shards node, ConfigRegistry config, LoadedScripts scripts) {
  List<CommandSpec> adapt(List<CommandSpec> commands) {
    return commands.stream().map(spec -> adapt(spec.name(), spec)).toList();
  }

  private CommandSpec adapt(String name, CommandSpec spec) {
    return switch (name) {
      case "acl", "config", "ft.config", "function", "script" ->
          spec.withSubcommands(each -> adapt(name + "|" + each.name(), each));
      case "acl|setuser",
          "acl|deluser",
          "ft.config|set",
          "import-run",
          "function|load",
          "function|delete",
          "function|flush",
          "function|restore" ->
          elsewhere(spec, in -> true, this::refuse);
      case "config|set" -> elsewhere(spec, this::setsGroupWide, this::refuse);
      case "script|load" -> elsewhere(spec, in -> true, this::cache);
      default -> spec;
    };
  }

  private CommandSpec elsewhere(
      CommandSpec spec, Predicate<Invocation> applies, Consumer<Invocation> instead) {
    return spec.withHandler(
        context -> {
          Invocation in = (Invocation) context;
          String objection = node.slots.objection();
          boolean isAuthor = objection == null && (node.isFirst() || node.map() == null);
          if (in.origin().mustObey() || isAuthor || !applies.test(in)) {
            spec.handler().run(context);
          } else if (objection != null) {
            throw redacted(in, objection);
          } else {
            instead.accept(in);
          }
        });
  }

  private boolean setsGroupWide(Invocation in) {
    for (int i = 2; i + 1 < in.count(); i += 2) {
      Directive directive = config.directive(in.text(i));
      if (directive != null
          && directive.isGroupWide()
          && config.wouldChange(directive, in.text(i + 1))) {
        return true;
      }
    }
    return false;
  }

  private static CommandError redacted(Invocation in, String error) {
    in.redactFrom(2);
    return new CommandError(error);
  }

  private void refuse(Invocation in) {
    throw redacted(
        in,
        "ERR Users, functions and group-wide settings are the same on all shards. Send this to a"
            + " node of the first group: "
            + node.map().first().name());
  }

  /** Cluster clients send it to every primary; the first group's copy follows. */
  private void cache(Invocation in) {
    String error = scripts.cache(in.arguments().copy(2));
    if (error != null) {
      throw new CommandError(error);
    }
    in.reply().bulk(LoadedScripts.digest(in.arguments(), 2));
  }
}
