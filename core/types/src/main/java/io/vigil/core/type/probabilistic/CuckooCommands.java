package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.WRITE;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.keyspace.FilterSettings;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.spec.Routing;
import java.util.Arrays;
import java.util.List;

/** Commands that change a Cuckoo filter. */
final class CuckooCommands {
  private static final AclCategory CUCKOO = AclCategory.CUCKOO;
  private static final String PER_ITEM = "O(F + I) per item, for F sub-filters and I iterations.";

  /**
   * Redis checks {@code cf-max-expansions} only when a command starts. This bounds the sub-filters
   * of a single command that repeats an item, whose work would grow with their square.
   */
  private static final int FILTERS_WITHIN_COMMAND = 1024;

  private static final byte ADDED = 1;
  private static final byte PRESENT = 0;
  private static final byte FULL = -1;

  private CuckooCommands() {}

  static List<CommandSpec> all() {
    return List.of(RESERVE, ADD, ADDNX, INSERT, INSERTNX, DEL, COMPACT, LOADCHUNK);
  }

  static final CommandSpec RESERVE =
      Sketches.writing("cf.reserve", CUCKOO, -3)
          .categories(AclCategory.FAST)
          .arguments(
              keyArg("key"),
              arg("capacity", Type.INTEGER),
              arg("bucketsize", Type.INTEGER).token("BUCKETSIZE").optional(),
              arg("maxiterations", Type.INTEGER).token("MAXITERATIONS").optional(),
              arg("expansion", Type.INTEGER).token("EXPANSION").optional())
          .growth(
              1,
              Sketches.creates((words, settings) -> CuckooFilter.size(reserved(words, settings))))
          .summary("Creates an empty Cuckoo filter for a capacity.")
          .complexity("O(N) where N is the size of the filter.")
          .handler((DataInvocation call) -> reserve(call));

  private static void reserve(DataInvocation call) {
    CuckooHeader header = reserved(call.arguments(), Sketches.settings(call));
    if (Sketches.forWriting(call, CuckooType.TYPE) != null) {
      throw Sketches.EXISTS;
    }
    create(call, header);
    if (Sketches.propagateHeader(call, "CF.LOADCHUNK", header::toBytes)) {
      call.preventPropagation();
    }
    Sketches.changed(call);
    call.reply().ok();
  }

  private static CuckooHeader reserved(Arguments words, FilterSettings settings) {
    if (words.count() % 2 == 0) {
      throw CommandError.wrongArity("cf.reserve");
    }
    long capacity = Sketches.integer(words, 2, "Bad capacity");
    long iterations =
        option(words, "MAXITERATIONS", 1, CuckooHeader.MAX_ITERATIONS, settings.cuckooIterations());
    long bucketSize =
        option(words, "BUCKETSIZE", 1, CuckooHeader.MAX_BUCKET_SIZE, settings.cuckooBucketSize());
    long expansion =
        option(words, "EXPANSION", 0, Sketches.MAX_EXPANSION, settings.cuckooExpansion());
    Sketches.within(
        capacity,
        2 * bucketSize,
        Sketches.MAX_CAPACITY,
        "Capacity must be in the range [2 * BUCKETSIZE, 1073741824]");
    return CuckooHeader.sized(capacity, bucketSize, iterations, expansion);
  }

  private static long option(Arguments words, String name, long low, long high, long otherwise) {
    int at = words.find(3, name);
    if (at < 0) {
      return otherwise;
    }
    if (at + 1 == words.count()) {
      throw new CommandError("Couldn't parse " + name);
    }
    long value = Sketches.integer(words, at + 1, "Couldn't parse " + name);
    return Sketches.within(
        value, low, high, name + ": value must be in the range [" + low + ", " + high + "]");
  }

  private static Sketch create(DataInvocation call, CuckooHeader header) {
    Sketch sketch = Sketches.create(call, CuckooType.TYPE, CuckooFilter.size(header));
    CuckooFilter.initialize(sketch.bytes, header);
    return sketch;
  }

  // ---- Adding ----

  static final CommandSpec ADD =
      Sketches.writing("cf.add", CUCKOO, 3)
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Adds an item to a Cuckoo filter, creating the filter if needed.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> add(call, false));

  static final CommandSpec ADDNX =
      Sketches.writing("cf.addnx", CUCKOO, 3)
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Adds an item to a Cuckoo filter unless it seems to be there.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> add(call, true));

  private static void add(DataInvocation call, boolean unique) {
    InsertOptions options = new InsertOptions(Sketches.settings(call).cuckooCapacity(), true, 2);
    byte result = addItems(call, options, unique)[0];
    if (result == FULL) {
      Sketches.itemError(call, "Filter is full");
    } else {
      Sketches.changed(call);
      call.reply().bool(result == ADDED);
    }
  }

  static final CommandSpec INSERT =
      inserting("cf.insert")
          .summary("Adds items to a Cuckoo filter, with options for creating the filter.")
          .handler((DataInvocation call) -> insert(call, false));

  static final CommandSpec INSERTNX =
      inserting("cf.insertnx")
          .summary("Adds the items that do not seem to be in a Cuckoo filter.")
          .handler((DataInvocation call) -> insert(call, true));

  private static CommandSpec.Builder inserting(String name) {
    return Sketches.writing(name, CUCKOO, -4)
        .arguments(
            keyArg("key"),
            arg("capacity", Type.INTEGER).token("CAPACITY").optional(),
            flag("nocreate", "NOCREATE").optional(),
            arg("item", Type.STRING).token("ITEMS").multiple())
        .growth(
            1,
            Sketches.creates(
                (words, settings) -> {
                  InsertOptions options = InsertOptions.parse(name, words, settings);
                  return options.creates ? CuckooFilter.size(options.header(settings)) : 0;
                }))
        .complexity(PER_ITEM);
  }

  private static void insert(DataInvocation call, boolean unique) {
    InsertOptions options =
        InsertOptions.parse(call.spec().name(), call.arguments(), Sketches.settings(call));
    byte[] results = addItems(call, options, unique);
    Sketches.changed(call);
    ReplyWriter reply = call.reply();
    reply.array(results.length);
    for (byte result : results) {
      if (unique || reply.protocol() == 2) {
        reply.integer(result);
      } else {
        reply.bool(result == ADDED);
      }
    }
  }

  private record InsertOptions(long capacity, boolean creates, int firstItem) {
    static InsertOptions parse(String command, Arguments words, FilterSettings settings) {
      long capacity = settings.cuckooCapacity();
      boolean creates = true;
      for (int at = 2; at + 1 < words.count(); at++) {
        if (Sketches.abbreviates(words, at, "ITEMS")) {
          return new InsertOptions(capacity, creates, at + 1);
        } else if (Sketches.abbreviates(words, at, "NOCREATE")) {
          creates = false;
        } else if (Sketches.abbreviates(words, at, "CAPACITY")) {
          capacity = Sketches.integer(words, ++at, "Bad capacity");
          Sketches.within(
              capacity,
              2 * settings.cuckooBucketSize(),
              Sketches.MAX_CAPACITY,
              "Capacity must be in the range [cf-bucket-size * 2, 1073741824]");
        } else {
          throw Sketches.UNKNOWN_OPTION;
        }
      }
      throw CommandError.wrongArity(command);
    }

    CuckooHeader header(FilterSettings settings) {
      return CuckooHeader.sized(
          capacity,
          settings.cuckooBucketSize(),
          settings.cuckooIterations(),
          settings.cuckooExpansion());
    }
  }

  /** Returns the result for each item. The caller reports the write. */
  private static byte[] addItems(DataInvocation call, InsertOptions options, boolean unique) {
    Sketch sketch = openOrCreate(call, options);
    CuckooFilter filter = new CuckooFilter(sketch.bytes);
    byte[] results = new byte[call.count() - options.firstItem];
    // The cost shows only as items are added. A new filter stays, as when it cannot grow.
    CuckooHeader before = call.dirtyCount() == 0 && results.length > 1 ? filter.header() : null;
    if (before != null) {
      call.requireBuffer((long) results.length * Long.BYTES);
      filter.keepAdditions(results.length);
    }
    sketch.prepareWrite(call, results.length * filter.writesPerItem(), 0);
    Arrays.fill(results, FULL);
    WorkLimit limit = new WorkLimit(call);
    for (int i = 0; i < results.length; i++) {
      limit.count(filter.takeSteps());
      if (limit.isExceeded() && before != null) {
        filter.undo(sketch, before);
        call.dirty(-call.dirtyCount());
        throw WorkLimit.EXCEEDED;
      } else if (limit.isExceeded()) {
        propagateUpTo(call, options.firstItem, options.firstItem + i);
        break;
      }
      long hash = CuckooFilter.hash(call.arguments(), options.firstItem + i);
      if (unique && filter.contains(hash)) {
        results[i] = PRESENT;
        continue;
      }
      boolean added = filter.add(hash);
      if (!added && filter.growthBytes() > 0) {
        long copied = sketch.copiedBytes((results.length - i) * filter.writesPerItem());
        if (!mayGrow(call, filter, copied)) {
          propagateUpTo(call, options.firstItem, options.firstItem + i);
          break;
        }
        filter.grow(sketch);
        added = filter.add(hash);
      }
      if (added) {
        results[i] = ADDED;
        call.dirty(1);
      }
    }
    return results;
  }

  private static Sketch openOrCreate(DataInvocation call, InsertOptions options) {
    Sketch sketch = Sketches.forWriting(call, CuckooType.TYPE);
    FilterSettings settings = Sketches.settings(call);
    if (sketch == null && options.creates) {
      CuckooHeader header = options.header(settings);
      Sketch created = create(call, header);
      Sketches.propagateHeader(call, "CF.LOADCHUNK", header::toBytes);
      return created;
    }
    int filters = new CuckooFilter(Sketches.require(sketch, Sketches.NOT_FOUND).bytes).filters();
    if (filters >= settings.cuckooMaxFilters() && !call.origin().mustObey()) {
      throw new CommandError("Maximum expansions reached");
    }
    return sketch;
  }

  /** A command that has changed nothing is refused, or waits, if memory is short. */
  private static boolean mayGrow(DataInvocation call, CuckooFilter filter, long copiedBytes) {
    boolean replayed = call.origin().mustObey();
    long limit = Math.max(FILTERS_WITHIN_COMMAND, Sketches.settings(call).cuckooMaxFilters());
    if (filter.filters() >= CuckooHeader.MAX_FILTERS || (filter.filters() >= limit && !replayed)) {
      return false;
    }
    long needed = filter.growthBytes() + copiedBytes;
    if (call.dirtyCount() == 0 || replayed) {
      call.requireRoom(needed);
    }
    return replayed || call.hasRoom(call.database(), needed);
  }

  /** Replicas must not add the items from {@code end} on, although they might have room. */
  private static void propagateUpTo(DataInvocation call, int firstItem, int end) {
    if (end == firstItem) {
      call.preventPropagation();
      return;
    }
    Arguments words = call.arguments();
    Arguments applied = new Arguments();
    for (int i = 0; i < end; i++) {
      applied.add(words.array(i), words.offset(i), words.length(i));
    }
    call.rewrite(applied);
  }

  // ---- Deleting ----

  static final CommandSpec DEL =
      Sketches.declare("cf.del", CUCKOO, 3)
          .flags(WRITE, FAST)
          .keys(KeySpec.key(1).rw())
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Deletes one occurrence of an item from a Cuckoo filter.")
          .complexity("O(F) for F sub-filters, or that of CF.COMPACT after many deletions.")
          .handler((DataInvocation call) -> delete(call));

  private static void delete(DataInvocation call) {
    Sketch sketch = existing(call, "Not found");
    CuckooFilter filter = new CuckooFilter(sketch.bytes);
    long hash = CuckooFilter.hash(call.arguments(), 2);
    boolean found = filter.contains(hash);
    if (found) {
      call.requireBuffer(filter.compactsAfterDelete() ? filter.compactionBytes() : 0);
      sketch.prepareWrite(call, filter.compactsAfterDelete() ? Long.MAX_VALUE : 2, 0);
      filter.delete(sketch, hash);
    }
    Sketches.changed(call);
    call.reply().bool(found);
  }

  /** Redis declares it read-only. It does write, so the guards treat it as a write. */
  static final CommandSpec COMPACT =
      Sketches.declare("cf.compact", CUCKOO, -1)
          .routing(Routing.ONE_SLOT)
          .flags(READONLY, FAST, MAY_REPLICATE)
          .flagFinder((words, flags) -> flags & ~READONLY.mask() | WRITE.mask())
          .keys(KeySpec.key(1).rw().access().update())
          .arguments(keyArg("key"))
          .summary("Moves items to older sub-filters of a Cuckoo filter and frees empty ones.")
          .complexity("O(N * F) for N slots in F sub-filters.")
          .handler((DataInvocation call) -> compact(call));

  private static void compact(DataInvocation call) {
    if (call.count() != 2) {
      throw call.wrongArity();
    }
    Sketch sketch = existing(call, "Cuckoo filter was not found");
    CuckooFilter filter = new CuckooFilter(sketch.bytes);
    call.requireBuffer(filter.compactionBytes());
    sketch.prepareWrite(call, filter.filters() > 1 ? Long.MAX_VALUE : 1, 0);
    filter.compact(sketch, true);
    Sketches.changed(call);
    call.reply().ok();
  }

  private static Sketch existing(DataInvocation call, String error) {
    long record = call.database().lookupWrite(call.arguments(), 1);
    Sketch sketch = Sketches.ifPresent(call, record, CuckooType.TYPE);
    if (sketch == null) {
      throw new CommandError(error);
    }
    return sketch;
  }

  // ---- Loading ----

  static final CommandSpec LOADCHUNK =
      Sketches.writing("cf.loadchunk", CUCKOO, 4)
          .arguments(keyArg("key"), arg("iterator", Type.INTEGER), arg("data", Type.STRING))
          .growth(1, Sketches.creates((words, settings) -> CuckooFilter.size(loadedHeader(words))))
          .summary("Restores one chunk of a Cuckoo filter that CF.SCANDUMP returned.")
          .complexity("O(N) where N is the size of the chunk, or of the filter for the first.")
          .handler((DataInvocation call) -> loadChunk(call));

  private static void loadChunk(DataInvocation call) {
    Arguments words = call.arguments();
    long cursor = Sketches.integer(words, 2, 1, Long.MAX_VALUE, "Invalid position");
    Sketch sketch = Sketches.forWriting(call, CuckooType.TYPE);
    if (cursor == 1 && sketch != null) {
      throw Sketches.EXISTS;
    } else if (cursor == 1) {
      create(call, loadedHeader(words));
    } else {
      CuckooFilter filter = new CuckooFilter(Sketches.require(sketch, Sketches.NOT_FOUND).bytes);
      int length = words.length(3);
      FilterChunks.Span rest = FilterChunks.locate(filter.allSlots(), cursor - length - 1);
      if (length == 0 || rest == null || rest.length() < length) {
        throw new CommandError("Couldn't load chunk!");
      }
      FilterChunks.load(call, sketch, rest.at());
    }
    Sketches.changed(call);
    call.reply().ok();
  }

  private static CuckooHeader loadedHeader(Arguments words) {
    CuckooHeader header = CuckooHeader.parse(words.array(3), words.offset(3), words.length(3));
    if (header == null) {
      throw new CommandError("Invalid header");
    }
    return header;
  }
}
