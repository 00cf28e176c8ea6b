package io.vigil.core.search;

import static io.vigil.core.search.Search.declare;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandFlag.READONLY;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.query.AggregateJob;
import io.vigil.core.search.query.IndexJob;
import io.vigil.core.search.query.SearchJob;
import io.vigil.core.search.query.TagValuesJob;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.Routing;
import java.util.List;

/** The commands that read indexes. */
final class QueryCommands {
  private final Search search;

  QueryCommands(Search search) {
    this.search = search;
  }

  List<CommandSpec> all() {
    ArgumentSpec index = arg("index", Type.STRING);
    ArgumentSpec query = arg("query", Type.STRING);
    ArgumentSpec options = arg("option", Type.STRING).optional().multiple();
    return List.of(
        declare("ft.search", -3, "Returns the documents that match a query.", READONLY)
            .routing(Routing.QUERY)
            .arguments(index, query, options)
            .complexity("O(N) for N documents that match the rarest condition")
            .handler((DataInvocation call) -> run(call, SearchJob::new)),
        declare(
                "ft.aggregate",
                -3,
                "Groups, transforms and sorts the matches of a query.",
                READONLY)
            .routing(Routing.QUERY)
            .arguments(index, query, options)
            .complexity("O(N log N) for N matches")
            .handler((DataInvocation call) -> run(call, this::aggregation)),
        declare("ft.tagvals", 3, "Lists the distinct tags of a field.", READONLY)
            .routing(Routing.QUERY)
            .categories(AclCategory.DANGEROUS)
            .arguments(index, arg("field", Type.STRING))
            .complexity("O(N) for N tags")
            .handler((DataInvocation call) -> run(call, TagValuesJob::new)),
        declare("ft.info", 2, "Describes an index.", READONLY)
            .arguments(index)
            .handler((DataInvocation call) -> info(call)),
        declare("ft._list", 1, "Lists the indexes.", READONLY)
            .categories(AclCategory.ADMIN)
            .handler((DataInvocation call) -> list(call)));
  }

  private void run(DataInvocation call, IndexJob.Factory factory) {
    call.slicedReads().run(call, 0, () -> new IndexJob(this::findWhole, factory));
  }

  private AggregateJob aggregation(
      DataInvocation call, SearchIndex index, SlicedReads.Slice slice) {
    return new AggregateJob(
        call,
        index,
        slice,
        search.cursors,
        reader -> Search.requireRights(reader, index.schema(), KeyFlag.ACCESS));
  }

  private SearchIndex findWhole(DataInvocation call) {
    Search.requireWholeDatabase(call, call.services().role().isSpread(0));
    return search.find(call, 1);
  }

  private void list(DataInvocation call) {
    List<Schema> visible =
        search.all().stream()
            .map(SearchIndex::schema)
            .filter(schema -> Search.hasRights(call, schema, KeyFlag.ACCESS))
            .toList();
    call.reply().set(visible.size());
    visible.forEach(schema -> call.reply().bulk(schema.name()));
  }

  private void info(DataInvocation call) {
    new IndexInfo(call.reply(), search.find(call, 1), search.cursors).write();
  }
}
