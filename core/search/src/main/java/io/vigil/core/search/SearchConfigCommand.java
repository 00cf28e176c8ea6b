package io.vigil.core.search;

import static io.vigil.core.spec.ArgumentSpec.arg;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Directive;
import io.vigil.core.config.FlagDirective;
import io.vigil.core.config.SearchSettings;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.Locale;

/** FT.CONFIG: the {@code search-*} directives under their older names and spellings. */
public final class SearchConfigCommand {
  private final ConfigRegistry config;

  /** {@code config} is null in a proxy, which needs only the declaration. */
  public SearchConfigCommand(ConfigRegistry config) {
    this.config = config;
  }

  private SearchSettings settings() {
    return config.settings().search;
  }

  public CommandSpec spec() {
    ArgumentSpec option = arg("option", ArgumentSpec.Type.STRING);
    return Search.declare("ft.config", -2, "Reads and changes the settings of search.")
        .categories(AclCategory.ADMIN)
        .container(
            Search.declare("get", 3, "Returns one setting, or with * all.")
                .categories(AclCategory.ADMIN)
                .arguments(option)
                .handler((Invocation in) -> list(in, false)),
            Search.declare("help", 3, "Also names their directives.")
                .categories(AclCategory.ADMIN)
                .arguments(option)
                .handler((Invocation in) -> list(in, true)),
            Search.declare("set", 4, "Changes a setting.")
                .routing(Routing.SHARED_STATE)
                .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.BARRIER)
                .arguments(option, arg("value", ArgumentSpec.Type.STRING))
                .handler((Invocation in) -> set(in)));
  }

  private void list(Invocation in, boolean describes) {
    String wanted = in.text(2).toUpperCase(Locale.ROOT);
    List<String> names =
        settings().options().keySet().stream()
            .filter(name -> wanted.equals("*") || name.equals(wanted))
            .toList();
    ReplyWriter out = in.reply();
    boolean isMap = out.protocol() == 3;
    if (isMap) {
      out.map(names.size());
    } else {
      out.array(names.size());
    }
    for (String name : names) {
      Directive directive = settings().option(name);
      if (!isMap) {
        out.array(describes ? 5 : 2);
      }
      out.simple(name);
      if (describes) {
        if (isMap) {
          out.map(2);
        }
        List.of("Description", "The directive " + directive.name(), "Value").forEach(out::simple);
      }
      writeValue(out, directive);
    }
  }

  private void writeValue(ReplyWriter out, Directive directive) {
    if (directive instanceof FlagDirective flag) {
      out.bulk(Boolean.toString(flag.get()));
    } else if (directive.text().isEmpty()) {
      out.nil();
    } else if (limitsResults(directive)
        && directive.text().equals(Long.toString(SearchSettings.UNLIMITED))) {
      out.bulk("unlimited");
    } else {
      out.bulk(directive.text());
    }
  }

  private boolean limitsResults(Directive directive) {
    return directive == settings().maxSearchResults || directive == settings().maxAggregateResults;
  }

  private void set(Invocation in) {
    Directive directive = settings().option(in.text(2));
    if (directive == null) {
      throw SearchErrors.arguments("Invalid option");
    }
    String value = in.text(3);
    if (directive instanceof FlagDirective) {
      value = in.is(3, "TRUE") ? "yes" : in.is(3, "FALSE") ? "no" : value;
    } else if (limitsResults(directive) && value.matches("-\\d+")) {
      value = Long.toString(SearchSettings.UNLIMITED);
    }
    String error =
        config.set(List.of(directive.name(), value), new ConfigRegistry.SetContext(false, false));
    if (error != null) {
      throw new CommandError(error);
    }
    in.reply().ok();
  }
}
