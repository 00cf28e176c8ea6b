package io.vigil.core.search;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.InfoText;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.search.aggregate.Cursors;
import io.vigil.core.search.index.Catalog;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.DataTypes;
import java.util.ArrayList;
import java.util.List;

/** A node's search: its commands, and its way to the indexes of the present dataset. */
public final class Search implements KeyIndexes.Factory {

  private static final CommandError DENIED =
      new CommandError("NOPERM User does not have the required permissions to query the index");

  final Cursors cursors = new Cursors();
  final Builder builder;
  private final GraphSync graphs;
  private final Env env;
  private final Keyspace keyspace;
  private final DataTypes types;
  private final Conditions conditions;
  private long wordBytes;

  public enum Room {
    FREE,
    PENDING,
    NONE
  }

  /** What builds and copies of graphs ask of the node. */
  public interface Conditions {
    /** False while the data load, a script runs, or the stream must not move. */
    boolean mayBuild();

    /** Evicts and compacts for one step, as for a write. */
    Room makeRoom();

    long offset();

    /** True outside strong mode. */
    boolean isCommitted(long offset);

    boolean hasOnlineReplicas();

    /** True if no replica lags behind this offset, as far as it can tell. */
    boolean haveReplicasReached(long offset);

    void askForAcknowledgements();

    /** Asks this node's primary; false without a link to it. */
    boolean askForGraph(String index, int field);

    /** There is something new to save, which took so long to compute. */
    void changed(long nanos);

    void rewriteAof();
  }

  public Search(
      Env env, Keyspace keyspace, DataTypes types, Propagation propagation, Conditions conditions) {
    this.env = env;
    this.keyspace = keyspace;
    this.types = types;
    this.conditions = conditions;
    builder = new Builder(this, env, propagation, conditions);
    graphs = new GraphSync(this, env, propagation, conditions);
    keyspace.bindIndexes(this);
  }

  @Override
  public KeyIndexes create(Database database) {
    return new Catalog(database, types, env);
  }

  public List<CommandSpec> commands() {
    IndexCommands indexes = new IndexCommands(this);
    List<CommandSpec> all = new ArrayList<>(indexes.all());
    all.addAll(new RedisPrimaryCommands(this, indexes).all());
    all.addAll(new QueryCommands(this).all());
    all.replaceAll(this::onLiveData);
    all.add(cursors.spec());
    return all;
  }

  /** SCRIPT DEBUG YES runs on a copy of the keys, which has no indexes. */
  private CommandSpec onLiveData(CommandSpec spec) {
    return spec.withHandler(
        context -> {
          if (((DataInvocation) context).keyspace() != keyspace) {
            throw SearchErrors.unsupported("search in SCRIPT DEBUG YES");
          }
          spec.handler().run(context);
        });
  }

  /** Lets PING carry {@link IndexRecord}s from a primary or an AOF. */
  public CommandSpec adapt(CommandSpec spec) {
    if (!spec.name().equals("ping")) {
      return spec;
    }
    return spec.withHandler(
        context -> {
          if (context.origin().mustObey() && IndexRecord.isCarriedBy(context.arguments())) {
            apply((DataInvocation) context, IndexRecord.of(context.arguments()));
          } else {
            spec.handler().run(context);
          }
        });
  }

  void apply(DataInvocation call, byte[] record) {
    String problem = catalog().apply(record);
    if (problem != null) {
      if (call.origin().mustObey()) {
        call.session().fail(problem);
      }
      throw new CommandError("ERR cannot restore the index: " + problem);
    }
    call.dirty(record[0] == IndexRecord.GRAPH_CHECK ? 0 : 1);
    call.reply().ok();
    builder.wake();
  }

  /** A periodic task. */
  public void tick() {
    if (keyspace.usesIndexes) {
      for (SearchIndex index : all()) {
        index.maintain(env.log());
        if (index.build.needsRewrite && index.build.isComplete()) {
          index.build.needsRewrite = false;
          conditions.rewriteAof();
        }
      }
      cursors.closeOrphans();
      builder.wake();
      graphs.tick();
    }
  }

  /** Tells the budget of the indexes' prefixes and stopwords, and returns their size. */
  public long recharge(MemoryBudget budget) {
    long bytes = 0;
    for (SearchIndex index : all()) {
      bytes += index.wordBytes;
    }
    budget.chargeState(0, 2 * (bytes - wordBytes)); // A snapshot or full sync has another copy.
    wordBytes = bytes;
    return bytes;
  }

  /** A replica has another HNSW graph than the primary. */
  public void graphWanted(String name, long field) {
    SearchIndex index = lookUp(name);
    if (index != null) {
      index.graphCopies().forEach(copy -> copy.isWanted |= copy.field() == field);
    }
  }

  public void writeInfo(InfoText out) {
    List<SearchIndex> all = all();
    out.field("search_number_of_indexes", all.size());
    out.field(
        "search_number_of_active_indexes_indexing",
        all.stream().filter(index -> !index.build.isComplete()).count());
    out.field("search_used_memory_indexes", all.stream().mapToLong(SearchIndex::blockBytes).sum());
    out.field(
        "search_errors_indexing_failures",
        all.stream().mapToLong(index -> index.documents.failures()).sum());
    out.field("vigil_skipped_indexes", keyspace.indexes() == null ? 0 : catalog().skippedCount());
  }

  Catalog catalog() {
    return (Catalog) keyspace.openIndexes();
  }

  List<SearchIndex> all() {
    return keyspace.indexes() == null ? List.of() : catalog().all();
  }

  /** By name or alias; null if there is none. */
  SearchIndex lookUp(String name) {
    if (keyspace.indexes() == null) {
      return null;
    }
    SearchIndex index = catalog().named(name);
    return index == null ? catalog().aliased(name) : index;
  }

  /** The index that an argument names, if the user may read its keys. */
  SearchIndex find(DataInvocation call, int argument) {
    SearchIndex index = lookUp(call.text(argument));
    if (index == null) {
      throw notFound(call, SearchErrors.brief(call.text(argument)));
    }
    requireRights(call, index.schema(), KeyFlag.ACCESS);
    return index;
  }

  /** Clients compare these texts, which differ by command in Redis Stack. */
  private static CommandError notFound(DataInvocation call, String name) {
    if (call.redisVersion() == RedisVersion.V8) {
      return new CommandError("SEARCH_INDEX_NOT_FOUND Index not found: " + name);
    }
    return new CommandError(
        switch (call.spec().name()) {
          case "ft.search", "ft.aggregate" -> name + ": no such index";
          case "ft.dropindex" -> "Unknown Index name";
          default -> "Unknown index name";
        });
  }

  /** Counts and scores reveal other keys too, so rights to some of them are not enough. */
  static boolean hasRights(DataInvocation call, Schema schema, KeyFlag use) {
    for (String prefix : schema.prefixes()) {
      if (!call.mayUseEveryKey(0, prefix, use.mask())) {
        return false;
      }
    }
    return true;
  }

  static void requireRights(DataInvocation call, Schema schema, KeyFlag use) {
    if (!hasRights(call, schema, use)) {
      throw DENIED;
    }
  }

  /** An index of one node's keys would give partial results. */
  static void requireWholeDatabase(DataInvocation call, boolean isSpread) {
    call.refuseInCluster("ERR search indexes are not supported in Cluster mode");
    if (isSpread) {
      throw new CommandError(BundledModule.SEARCH_IS_SPREAD);
    }
  }

  static CommandSpec.Builder declare(String name, int arity, String summary, CommandFlag... flags) {
    return CommandSpec.command(name)
        .routing(Routing.FIRST_GROUP)
        .module(BundledModule.SEARCH)
        .since("1.0.0")
        .arity(arity)
        .flags(flags)
        .categories(AclCategory.SEARCH)
        .summary(summary)
        .complexity("O(1)");
  }
}
