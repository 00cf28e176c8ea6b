package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.SENTINEL;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.TELLS_OF_INPUT;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.observe.InfoText;
import io.vigil.core.observe.Observations;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Node;
import java.util.List;
import java.util.Objects;

/** INFO: what a node tells of itself. */
public final class StatusCommands {
  private final Observations observed;

  /** Monitors ask often, so the text is built in one array. */
  private final InfoText text = new InfoText();

  public StatusCommands(Observations observed) {
    this.observed = observed;
  }

  /** INFO. */
  public CommandSpec info() {
    return infoDeclaration().handler((Invocation in) -> reply(in, in.reply().protocol() != 2));
  }

  /** INFO as a Sentinel answers it: a plain string in either version of the protocol. */
  public CommandSpec sentinelInfo() {
    return infoDeclaration().handler((Invocation in) -> reply(in, false));
  }

  private static CommandSpec.Builder infoDeclaration() {
    return command("info")
        .routing(Routing.THIS_NODE.on(Node.BY_LIBRARY))
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(-1)
        .flags(TELLS_OF_INPUT, LOADING, STALE, SENTINEL)
        .categories(AclCategory.DANGEROUS)
        .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
        .history("7.0.0", "Accepts several sections.")
        .arguments(arg("section", STRING).optional().multiple())
        .summary("Returns server status and statistics.")
        .complexity("O(1)");
  }

  private void reply(Invocation in, boolean verbatim) {
    List<String> sections = in.texts(1);
    if (sections.stream()
        .anyMatch(each -> each.equalsIgnoreCase("all") || each.equalsIgnoreCase("everything"))) {
      Objects.requireNonNullElse(in.session().client(), in.session()).collectsMetrics(true);
    }
    observed.info.write(sections, text);
    if (!verbatim && !in.session().isClusterClient()) {
      in.reply().bulk(text.array(), 0, text.length());
      return;
    }
    String shown = text.toString();
    if (in.session().isClusterClient()) {
      shown =
          shown
              .replace("_mode:standalone\r", "_mode:cluster\r")
              .replace("\ncluster_enabled:0", "\ncluster_enabled:1");
    }
    in.reply().verbatim("txt", shown);
  }
}
