package io.vigil.core.search;

import static io.vigil.core.spec.ArgumentSpec.arg;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.schema.Omission;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The forms in which Redis sends changes of its search to replicas and its AOF. Clients could use
 * them to get around an ACL rule. An index that becomes one that Vigil cannot hold is skipped as it
 * would be in a file.
 */
record RedisPrimaryCommands(Search search, IndexCommands indexes) {
  List<CommandSpec> all() {
    List<CommandSpec> all = new ArrayList<>();
    for (String prefix : List.of("ft.", "_ft.")) {
      all.add(declare(prefix.concat("_createifnx"), -5, this::create));
      all.add(declare(prefix.concat("_alterifnx"), -6, this::alter));
      all.add(declare(prefix.concat("_dropindexifx"), -2, indexes::drop, AclCategory.DANGEROUS));
      all.add(declare(prefix.concat("_dropifx"), -2, indexes::drop, AclCategory.DANGEROUS));
      all.add(declare(prefix.concat("_aliasaddifnx"), 3, indexes::setAlias));
      all.add(declare(prefix.concat("_aliasdelifx"), 2, indexes::deleteAlias));
      all.add(declare(prefix.concat("synupdate"), -2, this::addSynonyms));
      all.add(
          declare(prefix.concat("dictadd"), -2, call -> skip(call, Omission.DICTIONARIES, null)));
      all.add(declare(prefix.concat("dictdel"), -2, call -> call.reply().ok()));
    }
    all.add(declare("_ft.aliasupdate", 3, indexes::setAlias));
    return all;
  }

  private static CommandSpec declare(
      String name, int arity, Handler<DataInvocation> handler, AclCategory... categories) {
    return Search.declare(
            name, arity, "Applies a Redis primary's change of an index.", CommandFlag.WRITE)
        .categories(categories)
        .arguments(arg("argument", Type.STRING).multiple())
        .systemCommand()
        .handler(
            (DataInvocation call) -> {
              String upper = name.toUpperCase(Locale.ROOT);
              if (!call.origin().mustObey()) {
                throw new CommandError(
                    BundledModule.leavesOut(upper)
                        ? BundledModule.leftOutError(upper)
                        : "ERR only a primary may send " + name);
              }
              handler.run(call);
            });
  }

  private void create(DataInvocation call) {
    try {
      indexes.create(call, indexes.withSettings(call));
    } catch (CommandError cause) {
      skip(call, Omission.of(call.text(1), cause), null);
    }
  }

  private void alter(DataInvocation call) {
    try {
      indexes.alter(call);
    } catch (CommandError cause) {
      skipIndex(call, cause);
    }
  }

  private void addSynonyms(DataInvocation call) {
    skipIndex(call, SearchErrors.unsupported("FT.SYNUPDATE"));
  }

  private void skipIndex(DataInvocation call, CommandError cause) {
    SearchIndex index = search.lookUp(call.text(1));
    skip(call, Omission.of(index == null ? call.text(1) : index.schema().name(), cause), index);
  }

  /** {@code held} is the index as it was so far, or null. */
  private void skip(DataInvocation call, Omission omission, SearchIndex held) {
    // An AOF has always loaded past a definition that failed, with the error in the log.
    boolean stops = call.session().isPrimary() || !call.spec().name().endsWith("ifnx");
    if (stops && !call.keyspace().settings().skipsUnsupportedIndexes) {
      call.session()
          .fail(
              call.spec().name() + " needs a search feature that Vigil lacks: " + Omission.REMEDY);
    }
    search.catalog().skip(omission);
    if (held == null) {
      call.reply().ok();
    } else {
      indexes.drop(call, held);
    }
  }
}
