package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.FAST;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.keyspace.FilterSettings;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** Creating Bloom filters, adding items and testing them. */
final class BloomCommands {
  private static final AclCategory BLOOM = AclCategory.BLOOM;
  private static final String ERROR_RANGE =
      "ERR error rate must be in the range (0.000000, 1.000000)";

  private BloomCommands() {}

  static List<CommandSpec> all() {
    return List.of(RESERVE, ADD, MADD, INSERT, EXISTS, MEXISTS, LOADCHUNK);
  }

  static final CommandSpec RESERVE =
      Sketches.writing("bf.reserve", BLOOM, -4)
          .categories(AclCategory.FAST)
          .arguments(
              keyArg("key"),
              arg("error_rate", Type.DOUBLE),
              arg("capacity", Type.INTEGER),
              arg("expansion", Type.INTEGER).token("EXPANSION").optional(),
              flag("nonscaling", "NONSCALING").optional())
          .growth(
              1, Sketches.creates((words, settings) -> BloomFilter.size(reserved(words, settings))))
          .summary("Creates an empty Bloom filter for a capacity and a false positive rate.")
          .complexity("O(N) where N is the size of the filter.")
          .handler((DataInvocation call) -> reserve(call));

  private static void reserve(DataInvocation call) {
    BloomHeader header = reserved(call.arguments(), Sketches.settings(call));
    if (Sketches.forWriting(call, BloomType.TYPE) != null) {
      throw Sketches.EXISTS;
    }
    create(call, header);
    if (Sketches.propagateHeader(call, "BF.LOADCHUNK", header::toBytes)) {
      call.preventPropagation();
    }
    Sketches.changed(call);
    call.reply().ok();
  }

  private static BloomHeader reserved(Arguments words, FilterSettings settings) {
    if (words.count() > 7) {
      throw CommandError.wrongArity("bf.reserve");
    }
    Sketches.real(words, 2, "ERR bad error rate");
    double error = Sketches.fraction(words, 2, ERROR_RANGE);
    long capacity = Sketches.integer(words, 3, "ERR bad capacity");
    Sketches.within(
        capacity, 1, Sketches.MAX_CAPACITY, "ERR capacity must be in the range [1, 1073741824]");
    long expansion = settings.bloomExpansion();
    boolean scales = expansion > 0 && words.find(4, "NONSCALING") < 0;
    int option = words.find(4, "EXPANSION");
    if (option + 1 == words.count()) {
      throw new CommandError("ERR no expansion");
    }
    if (option > 0) {
      expansion = Sketches.integer(words, option + 1, "ERR bad expansion");
      Sketches.within(
          expansion, 0, Sketches.MAX_EXPANSION, "ERR expansion must be in the range [0, 32768]");
      if (expansion > 0 && !scales) {
        throw new CommandError("Nonscaling filters cannot expand");
      }
    }
    return BloomHeader.sized(capacity, error, expansion, scales && expansion > 0);
  }

  private static Sketch create(DataInvocation call, BloomHeader header) {
    Sketch sketch = Sketches.create(call, BloomType.TYPE, BloomFilter.size(header));
    new BloomFilter(sketch.bytes).initialize(header);
    return sketch;
  }

  // ---- Adding ----

  static final CommandSpec ADD =
      Sketches.writing("bf.add", BLOOM, 3)
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Adds an item to a Bloom filter, creating the filter if needed.")
          .complexity("O(K) where K is the number of hash functions in all sub-filters.")
          .handler((DataInvocation call) -> add(call, false));

  static final CommandSpec MADD =
      Sketches.writing("bf.madd", BLOOM, -3)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Adds items to a Bloom filter, creating the filter if needed.")
          .complexity("O(K) per item, where K is the number of hash functions in all sub-filters.")
          .handler((DataInvocation call) -> add(call, true));

  private static void add(DataInvocation call, boolean many) {
    Sketch sketch = Sketches.forWriting(call, BloomType.TYPE);
    if (sketch == null) {
      sketch = createFor(call, new InsertOptions(Sketches.settings(call)), 2);
    }
    addItems(call, sketch, 2, many);
  }

  static final CommandSpec INSERT =
      Sketches.writing("bf.insert", BLOOM, -4)
          .arguments(
              keyArg("key"),
              arg("capacity", Type.INTEGER).token("CAPACITY").optional(),
              arg("error", Type.DOUBLE).token("ERROR").optional(),
              arg("expansion", Type.INTEGER).token("EXPANSION").optional(),
              flag("nocreate", "NOCREATE").optional(),
              flag("nonscaling", "NONSCALING").optional(),
              arg("item", Type.STRING).token("ITEMS").multiple())
          .growth(1, Sketches.creates(BloomCommands::insertedBytes))
          .summary("Adds items to a Bloom filter, with options for creating the filter.")
          .complexity("O(K) per item, where K is the number of hash functions in all sub-filters.")
          .handler((DataInvocation call) -> insert(call));

  private static void insert(DataInvocation call) {
    InsertOptions options = new InsertOptions(Sketches.settings(call));
    int first = options.parse(call.arguments());
    Sketch sketch = Sketches.forWriting(call, BloomType.TYPE);
    if (sketch == null && !options.creates) {
      throw Sketches.NOT_FOUND;
    }
    addItems(call, sketch == null ? createFor(call, options, first) : sketch, first, true);
  }

  private static long insertedBytes(Arguments words, FilterSettings settings) {
    InsertOptions options = new InsertOptions(settings);
    options.parse(words);
    return options.creates ? BloomFilter.size(options.header()) : 0;
  }

  /** Creates a filter, provided that it also has room to grow for the items from {@code first}. */
  private static Sketch createFor(DataInvocation call, InsertOptions options, int first) {
    BloomHeader header = options.header();
    long overflow =
        BloomHeader.scales(header.options()) ? call.count() - first - options.capacity : 0;
    BloomLayer layer = header.layers().get(0);
    call.requireRoom(
        BloomFilter.size(header) + BloomFilter.growthBytes(layer, header.expansion(), overflow));
    long fitting = Math.min(call.count() - first, options.capacity);
    new WorkLimit(call)
        .spend(
            fitting * BloomFilter.steps(layer.hashes())
                + BloomFilter.growthSteps(layer, header.expansion(), overflow));
    Sketch sketch = create(call, header);
    Sketches.propagateHeader(call, "BF.LOADCHUNK", header::toBytes);
    return sketch;
  }

  private static void addItems(DataInvocation call, Sketch sketch, int first, boolean many) {
    Arguments words = call.arguments();
    BloomFilter filter = new BloomFilter(sketch.bytes);
    int count = call.count() - first;
    if (call.dirtyCount() == 0) { // A filter that this command created has its room already.
      prepare(call, sketch, filter, first);
    }
    Sketches.changed(call);
    ReplyWriter reply = call.reply();
    // The reply ends at the first item that does not fit.
    ReplyWriter.Deferred shortened = many && count > filter.vacancies() ? reply.deferred() : null;
    if (many && shortened == null) {
      reply.array(count);
    }
    int done = 0;
    boolean full = false;
    while (done < count && !full) {
      BloomFilter.Outcome outcome = filter.add(sketch, words, first + done++);
      full = outcome == BloomFilter.Outcome.FULL;
      if (full) {
        Sketches.itemError(
            call,
            filter.scales()
                ? "ERR problem inserting into filter"
                : "ERR non scaling filter is full");
      } else {
        reply.bool(outcome == BloomFilter.Outcome.ADDED);
      }
    }
    if (shortened != null) {
      reply.setArray(shortened, done);
    }
  }

  private static void prepare(DataInvocation call, Sketch sketch, BloomFilter filter, int first) {
    int count = call.count() - first;
    // The format bounds the work of a single item.
    WorkLimit limit = count > 1 ? new WorkLimit(call) : null;
    if (limit != null) {
      filter.spendOnTests(limit, call.arguments(), first);
    }
    boolean mayGrow = count > filter.vacancies();
    int added = mayGrow ? absent(filter, call.arguments(), first) : count;
    if (limit != null) {
      limit.spend(filter.additionSteps(added));
    }
    long growth = mayGrow ? filter.growthBytes(added) : 0;
    sketch.prepareWrite(call, count * filter.writesPerItem(), growth);
  }

  private static int absent(BloomFilter filter, Arguments words, int first) {
    int absent = 0;
    for (int i = first; i < words.count(); i++) {
      absent += filter.contains(words, i) ? 0 : 1;
    }
    return absent;
  }

  /** How a filter is created by a command that adds to it. */
  private static final class InsertOptions {
    long capacity;
    double error;
    long expansion;
    boolean scales;
    boolean creates = true;

    InsertOptions(FilterSettings settings) {
      capacity = settings.bloomCapacity();
      error = settings.bloomError();
      expansion = settings.bloomExpansion();
      scales = expansion > 0;
    }

    /** Returns the index of the first item. */
    int parse(Arguments words) {
      int at = 2;
      while (!Sketches.abbreviates(words, present(words, at), "ITEMS")) {
        if (Sketches.abbreviates(words, at, "CAPACITY")) {
          capacity =
              Sketches.integer(
                  words, present(words, ++at), 1, Sketches.MAX_CAPACITY, "Bad capacity");
        } else if (Sketches.abbreviates(words, at, "EXPANSION")) {
          expansion =
              Sketches.integer(
                  words, present(words, ++at), 0, Sketches.MAX_EXPANSION, "Bad expansion");
        } else if (Sketches.abbreviates(words, at, "ERROR")) {
          error = Sketches.fraction(words, present(words, ++at), "Bad error rate");
        } else if (Sketches.abbreviates(words, at, "NONSCALING")) {
          scales = false;
        } else if (Sketches.abbreviates(words, at, "NOCREATE")) {
          creates = false;
        } else {
          throw Sketches.UNKNOWN_OPTION;
        }
        at++;
      }
      return present(words, at + 1);
    }

    private static int present(Arguments words, int index) {
      if (index >= words.count()) {
        throw CommandError.wrongArity("bf.insert");
      }
      return index;
    }

    BloomHeader header() {
      return BloomHeader.sized(capacity, error, expansion, scales && expansion > 0);
    }
  }

  // ---- Testing ----

  static final CommandSpec EXISTS =
      Sketches.reading("bf.exists", BLOOM, 3)
          .flags(FAST)
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Tests whether a Bloom filter may contain an item.")
          .complexity("O(K) where K is the number of hash functions in all sub-filters.")
          .handler((DataInvocation call) -> exists(call, false));

  static final CommandSpec MEXISTS =
      Sketches.reading("bf.mexists", BLOOM, -3)
          .flags(FAST)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Tests for each item whether a Bloom filter may contain it.")
          .complexity("O(K) per item, where K is the number of hash functions in all sub-filters.")
          .handler((DataInvocation call) -> exists(call, true));

  private static void exists(DataInvocation call, boolean many) {
    Arguments words = call.arguments();
    Sketch sketch = Sketches.ifPresent(call, call.database().lookupRead(words, 1), BloomType.TYPE);
    BloomFilter filter = sketch == null ? null : new BloomFilter(sketch.bytes);
    if (many && filter != null) {
      filter.spendOnTests(new WorkLimit(call), words, 2);
    }
    if (many) {
      call.reply().array(call.count() - 2);
    }
    for (int i = 2; i < call.count(); i++) {
      call.reply().bool(filter != null && filter.contains(words, i));
    }
  }

  // ---- Loading ----

  static final CommandSpec LOADCHUNK =
      Sketches.writing("bf.loadchunk", BLOOM, 4)
          .arguments(keyArg("key"), arg("iterator", Type.INTEGER), arg("data", Type.STRING))
          .growth(1, Sketches.creates((words, settings) -> BloomFilter.size(loadedHeader(words))))
          .summary("Restores one chunk of a Bloom filter that BF.SCANDUMP returned.")
          .complexity("O(N) where N is the size of the chunk, or of the filter for the first.")
          .handler((DataInvocation call) -> loadChunk(call));

  private static void loadChunk(DataInvocation call) {
    Arguments words = call.arguments();
    long cursor = Sketches.integer(words, 2, "ERR Second argument must be numeric");
    Sketch sketch = Sketches.forWriting(call, BloomType.TYPE);
    if (sketch == null && cursor == 1) {
      create(call, loadedHeader(words));
    } else {
      Sketches.require(sketch, Sketches.NOT_FOUND);
      int length = words.length(3);
      if (cursor <= 0 || cursor < length) {
        throw new CommandError("ERR received bad data");
      }
      FilterChunks.Span rest =
          FilterChunks.locate(new BloomFilter(sketch.bytes).bitmaps(), cursor - length - 1);
      if (rest == null) {
        throw new CommandError("ERR invalid offset - no link found");
      }
      if (rest.length() < length) {
        throw new CommandError("ERR invalid chunk - Too big for current filter");
      }
      FilterChunks.load(call, sketch, rest.at());
    }
    Sketches.changed(call);
    call.reply().ok();
  }

  private static BloomHeader loadedHeader(Arguments words) {
    BloomHeader header = BloomHeader.parse(words.array(3), words.offset(3), words.length(3));
    if (header == null) {
      throw new CommandError("ERR received bad data");
    }
    return header;
  }
}
