package io.vigil.core.search;

import static io.vigil.core.search.Search.declare;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.WRITE;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.query.IndexJob;
import io.vigil.core.search.schema.Analysis;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SchemaParser;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import io.vigil.core.spec.KeyFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The commands that create, change and drop indexes and aliases. */
final class IndexCommands {
  private static final int WORDS_SHARE = 4;

  private static final int MAX_INDEXES = 10_000;

  private final Search search;

  IndexCommands(Search search) {
    this.search = search;
  }

  List<CommandSpec> all() {
    ArgumentSpec index = arg("index", Type.STRING);
    ArgumentSpec alias = arg("alias", Type.STRING);
    ArgumentSpec fields = arg("field", Type.STRING).multiple();
    String building = "O(N) for N keys, in the background";
    Handler<DataInvocation> create =
        call -> create(call, call.origin().mustObey() ? call.arguments() : withSettings(call));
    Handler<DataInvocation> alter = this::alter;
    Handler<DataInvocation> drop = this::drop;
    Handler<DataInvocation> setAlias = this::setAlias;
    Handler<DataInvocation> deleteAlias = this::deleteAlias;
    List<CommandSpec> all = new ArrayList<>();
    all.add(
        declare("ft.create", -5, "Creates an index over hashes or JSON documents.", WRITE, DENYOOM)
            .arguments(
                index,
                arg("option", Type.STRING).optional().multiple(),
                flag("schema", "SCHEMA"),
                fields)
            .complexity(building)
            .handler(create));
    all.add(
        declare("ft.alter", -6, "Adds fields to an index.", WRITE, DENYOOM)
            .arguments(index, flag("schema", "SCHEMA"), flag("add", "ADD"), fields)
            .complexity(building)
            .handler(alter));
    all.add(
        declare("ft.dropindex", -2, "Drops an index, and with DD its keys.", WRITE)
            .categories(AclCategory.DANGEROUS)
            .arguments(index, flag("dd", "DD").optional())
            .complexity("O(N) for N deleted keys")
            .handler(drop));
    all.add(
        declare("ft.aliasadd", 3, "Adds an alias.", WRITE, DENYOOM)
            .arguments(alias, index)
            .handler(setAlias));
    all.add(
        declare("ft.aliasupdate", 3, "Adds or moves an alias.", WRITE, DENYOOM)
            .arguments(alias, index)
            .handler(setAlias));
    all.add(
        declare("ft.aliasdel", 2, "Deletes an alias.", WRITE)
            .arguments(alias)
            .handler(deleteAlias));
    all.add(
        declare(
                "ft._restore",
                2,
                "Restores a part of a saved index, for vigil backup.",
                WRITE,
                DENYOOM)
            .categories(AclCategory.SEARCH, AclCategory.DANGEROUS)
            .arguments(arg("record", Type.STRING))
            .systemCommand()
            .handler((DataInvocation call) -> restore(call)));
    return all;
  }

  private static void done(DataInvocation call) {
    call.dirty(1);
    call.reply().ok();
  }

  private void requireRoomForWords(DataInvocation call) {
    if (!call.session()
        .memory()
        .admitsState(search.recharge(call.budget()), 0, WORDS_SHARE, call.mayBlock())) {
      throw new CommandError(
          call.budget()
              .refusal(
                  "The prefixes and stopwords of all indexes can take a quarter of it, if the keys"
                      + " leave room."));
    }
  }

  private void requireRoomForIndex(DataInvocation call) {
    Search.requireWholeDatabase(
        call, call.keyspace().isSharded() && call.keyspace().slotDatabase() == 0);
    if (call.databaseIndex() != 0) {
      throw new CommandError("Cannot create index on db != 0");
    }
    if (search.all().size() >= MAX_INDEXES) {
      throw SearchErrors.limit("indexes", MAX_INDEXES);
    }
  }

  /** The command with this node's settings for text, which replicas and the AOF must keep. */
  Arguments withSettings(DataInvocation call) {
    List<String> options = Analysis.of(call.keyspace().settings().search).toArguments();
    if (options.isEmpty()) {
      return call.arguments();
    }
    List<String> words = new ArrayList<>(List.of("FT.CREATE", call.text(1)));
    words.addAll(options);
    IntStream.range(2, call.count()).forEach(i -> words.add(call.text(i)));
    Arguments command = Arguments.of(words.toArray(String[]::new));
    call.rewrite(command);
    return command;
  }

  void create(DataInvocation call, Arguments command) {
    SchemaParser.Creation creation = SchemaParser.create(command);
    Schema schema = creation.schema();
    if (!call.origin().mustObey()) {
      requireRoomForIndex(call);
      Search.requireRights(call, schema, KeyFlag.ACCESS);
      if (search.lookUp(schema.name()) != null) {
        throw new CommandError(
            (call.redisVersion() == RedisVersion.V8 ? "SEARCH_INDEX_EXISTS " : "")
                + "Index already exists");
      }
      requireRoomForWords(call);
    }
    if (search.catalog().named(schema.name()) == null) {
      SearchIndex index = search.catalog().create(schema);
      if (creation.skipsInitialScan()) {
        index.build.skipScan();
      } else {
        index.build.begin();
      }
      search.builder.begin(call, command, index);
    }
    done(call);
  }

  void alter(DataInvocation call) {
    SearchIndex index = search.find(call, 1);
    if (index.build.isRestoring()) {
      throw IndexJob.RESTORING;
    }
    if (!call.origin().mustObey()
        || index.schema().indexOf(call.text(call.is(5, "AS") ? 6 : 4)) < 0) {
      Schema wider = SchemaParser.alter(index.schema(), call.arguments());
      index.extend(wider);
      index.build.begin();
      search.builder.begin(call, call.arguments(), index);
    }
    done(call);
  }

  void drop(DataInvocation call) {
    boolean deletesKeys = call.count() == 3 && call.is(2, "DD");
    if (call.origin().mustObey()) {
      search.catalog().forgetSkipped(call.text(1));
      // Any deletions come as commands of their own.
      drop(call, search.lookUp(call.text(1)));
    } else if (deletesKeys) {
      call.slicedReads().run(call, 0, () -> deletion(findForDeletion(call)));
    } else if (call.count() == 2
        || (call.count() == 3 && (call.is(2, "KEEPDOCS") || call.is(2, "")))) {
      drop(call, search.find(call, 1));
    } else {
      throw SearchErrors.arguments("Unknown argument");
    }
  }

  void drop(DataInvocation call, SearchIndex index) {
    if (index != null) {
      search.catalog().drop(index);
      search.cursors.closeOrphans();
      call.rewrite(Arguments.of("FT.DROPINDEX", index.schema().name()));
    }
    done(call);
  }

  private IndexJob deletion(SearchIndex index) {
    return new IndexJob(
        this::findForDeletion,
        (call, current, slice) -> {
          if (current != index) {
            throw new CommandError(
                "ERR the deletion has stopped, because the name now means another index");
          }
          return new Deletion(index);
        });
  }

  private SearchIndex findForDeletion(DataInvocation call) {
    Search.requireWholeDatabase(call, call.services().role().isSpread(0));
    SearchIndex index = search.find(call, 1);
    Search.requireRights(call, index.schema(), KeyFlag.DELETE);
    return index;
  }

  /** The index goes last, so that the command can be repeated after an interruption. */
  private final class Deletion implements SlicedReads.Job {
    private final SearchIndex index;
    private int left;

    Deletion(SearchIndex index) {
      this.index = index;
      left = index.documents.end();
    }

    @Override
    public boolean step(DataInvocation call, Slice slice) {
      while (left > 0) {
        if (slice.isSpent() && call.mayBlock()) {
          call.preventPropagation();
          return false;
        }
        slice.spend(1);
        if (index.documents.isIndexed(--left)) {
          long before = search.catalog().workUnits();
          delete(call, index.documents.key(left));
          slice.spend(40 + search.catalog().workUnits() - before);
        }
      }
      drop(call, index);
      return true;
    }

    private void delete(DataInvocation call, byte[] key) {
      if (index.database().delete(key, 0, key.length)) {
        call.modified(0, key, 0, key.length);
        call.event(NotifyClass.GENERIC, "del", 0, key, 0, key.length);
        call.alsoPropagateIn(0, Ascii.bytes("DEL"), key);
        call.dirty(1);
      }
    }
  }

  void setAlias(DataInvocation call) {
    String alias = call.text(1);
    // An alias that moves to a skipped index ends here.
    SearchIndex index =
        call.origin().mustObey() && call.keyspace().settings().skipsUnsupportedIndexes
            ? search.lookUp(call.text(2))
            : search.find(call, 2);
    SearchIndex old = search.lookUp(alias);
    if (!call.origin().mustObey()) {
      if (alias.length() > SchemaParser.MAX_NAME_BYTES) {
        throw SearchErrors.limit("bytes in an alias", SchemaParser.MAX_NAME_BYTES);
      } else if (old == null && search.catalog().aliasCount() >= MAX_INDEXES) {
        throw SearchErrors.limit("aliases", MAX_INDEXES);
      } else if (search.catalog().named(alias) != null) {
        throw new CommandError("Alias conflicts with an existing index name");
      } else if (old != null && call.spec().name().equals("ft.aliasadd")) {
        throw new CommandError("Alias already exists");
      } else if (old != null) {
        Search.requireRights(call, old.schema(), KeyFlag.ACCESS);
      }
    }
    search.catalog().setAlias(alias, index);
    done(call);
  }

  void deleteAlias(DataInvocation call) {
    SearchIndex index = search.catalog().aliased(call.text(1));
    if (index != null) {
      Search.requireRights(call, index.schema(), KeyFlag.ACCESS);
      search.catalog().setAlias(call.text(1), null);
    } else if (!call.origin().mustObey()) {
      throw new CommandError("Alias does not exist");
    }
    done(call);
  }

  /** An empty record only asks whether the node would accept one. */
  private void restore(DataInvocation call) {
    requireRoomForIndex(call);
    if (!call.mayUseEveryKey(KeyFlag.ACCESS.mask() | KeyFlag.UPDATE.mask())) {
      throw new CommandError("NOPERM restoring an index needs access to all keys");
    }
    byte[] record = call.arguments().copy(1);
    if (record.length == 0) {
      call.reply().ok();
    } else if (record[0] == IndexRecord.PROGRESS
        || record[0] == IndexRecord.REDIS
        || IndexRecord.isAboutGraph(record)) {
      throw CommandError.SYNTAX;
    } else {
      search.apply(call, record);
      call.rewrite(IndexRecord.command(record));
    }
  }
}
