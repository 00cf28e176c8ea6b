package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.READONLY;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.Locale;

/** Commands that read a Cuckoo filter. */
final class CuckooQueryCommands {
  private static final AclCategory CUCKOO = AclCategory.CUCKOO;
  private static final String PER_ITEM = "O(F) per item, where F is the number of sub-filters.";

  /** What Redis counts for the filter and for each sub-filter, beside the slots. */
  private static final int REPORTED_FILTER_BYTES = 40;

  private static final int REPORTED_SUB_FILTER_BYTES = 16;

  private CuckooQueryCommands() {}

  static List<CommandSpec> all() {
    return List.of(EXISTS, MEXISTS, COUNT, INFO, DEBUG, SCANDUMP);
  }

  private static SketchBytes existing(DataInvocation call) {
    return Sketches.require(Sketches.forReading(call, 1, CuckooType.TYPE), Sketches.NOT_FOUND)
        .bytes;
  }

  /** Null for a missing key or one of another type. */
  private static CuckooFilter ifPresent(DataInvocation call) {
    long record = call.database().lookupRead(call.arguments(), 1);
    Sketch sketch = Sketches.ifPresent(call, record, CuckooType.TYPE);
    return sketch == null ? null : new CuckooFilter(sketch.bytes);
  }

  static final CommandSpec EXISTS =
      Sketches.reading("cf.exists", CUCKOO, 3)
          .flags(FAST)
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Tests whether a Cuckoo filter may contain an item.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> exists(call, false));

  static final CommandSpec MEXISTS =
      Sketches.reading("cf.mexists", CUCKOO, -3)
          .flags(FAST)
          .arguments(keyArg("key"), arg("item", Type.STRING).multiple())
          .summary("Tests for each item whether a Cuckoo filter may contain it.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> exists(call, true));

  private static void exists(DataInvocation call, boolean many) {
    CuckooFilter filter = ifPresent(call);
    if (many && filter != null) {
      new WorkLimit(call).spend((call.count() - 2) * filter.searchSteps());
    }
    if (many) {
      call.reply().array(call.count() - 2);
    }
    for (int i = 2; i < call.count(); i++) {
      call.reply().bool(filter != null && filter.contains(CuckooFilter.hash(call.arguments(), i)));
    }
  }

  static final CommandSpec COUNT =
      Sketches.reading("cf.count", CUCKOO, 3)
          .flags(FAST)
          .arguments(keyArg("key"), arg("item", Type.STRING))
          .summary("Returns an upper bound on how often a Cuckoo filter contains an item.")
          .complexity(PER_ITEM)
          .handler((DataInvocation call) -> count(call));

  private static void count(DataInvocation call) {
    CuckooFilter filter = ifPresent(call);
    call.reply().integer(filter == null ? 0 : filter.count(CuckooFilter.hash(call.arguments(), 2)));
  }

  static final CommandSpec INFO =
      Sketches.reading("cf.info", CUCKOO, 2)
          .flags(FAST)
          .categories(AclCategory.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the parameters and counters of a Cuckoo filter.")
          .complexity("O(F) where F is the number of sub-filters.")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    CuckooHeader header = new CuckooFilter(existing(call)).header();
    long size =
        REPORTED_FILTER_BYTES + header.filters() * REPORTED_SUB_FILTER_BYTES + header.slots();
    ReplyWriter reply = call.reply();
    reply.map(8);
    reply.simpleField("Size", size);
    reply.simpleField("Number of buckets", header.buckets());
    reply.simpleField("Number of filters", header.filters());
    reply.simpleField("Number of items inserted", header.items());
    reply.simpleField("Number of items deleted", header.deletes());
    reply.simpleField("Bucket size", header.bucketSize());
    reply.simpleField("Expansion rate", header.expansion());
    reply.simpleField("Max iterations", header.maxIterations());
  }

  static final CommandSpec DEBUG =
      Sketches.declare("cf.debug", CUCKOO, -1)
          .routing(Routing.ONE_SLOT)
          .flags(READONLY, FAST)
          .keys(KeySpec.key(1).rw().access().update())
          .arguments(keyArg("key"))
          .summary("Describes a Cuckoo filter in one line.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> debug(call));

  private static void debug(DataInvocation call) {
    if (call.count() != 2) {
      throw call.wrongArity();
    }
    CuckooHeader header = new CuckooFilter(existing(call)).header();
    call.reply()
        .bulk(
            String.format(
                Locale.ROOT,
                "bktsize:%d buckets:%d items:%d deletes:%d filters:%d max_iterations:%d"
                    + " expansion:%d",
                header.bucketSize(),
                header.buckets(),
                header.items(),
                header.deletes(),
                header.filters(),
                header.maxIterations(),
                header.expansion()));
  }

  static final CommandSpec SCANDUMP =
      Sketches.declare("cf.scandump", CUCKOO, 3)
          .flags(READONLY, FAST)
          .keys(KeySpec.key(1).rw())
          .arguments(keyArg("key"), arg("iterator", Type.INTEGER))
          .summary("Returns the next chunk of a Cuckoo filter, for CF.LOADCHUNK.")
          .complexity("O(N) where N is the size of the chunk.")
          .handler((DataInvocation call) -> scanDump(call));

  private static void scanDump(DataInvocation call) {
    long cursor = Sketches.integer(call.arguments(), 2, 0, Long.MAX_VALUE, "Invalid position");
    SketchBytes bytes = existing(call);
    CuckooFilter filter = new CuckooFilter(bytes);
    CuckooHeader header = filter.header();
    ReplyWriter reply = call.reply();
    reply.array(2);
    if (cursor == 0 && header.items() > 0) {
      reply.integer(1);
      reply.bulk(header.toBytes());
    } else if (header.items() == 0 || !FilterChunks.scan(reply, bytes, filter.allSlots(), cursor)) {
      reply.integer(0);
      reply.nullBulk();
    }
  }
}
