package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.READONLY;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.spec.Routing;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/** Commands that describe or export a Bloom filter. */
final class BloomInspectionCommands {
  private static final AclCategory BLOOM = AclCategory.BLOOM;
  private static final List<String> OPTIONS =
      List.of("CAPACITY", "SIZE", "FILTERS", "ITEMS", "EXPANSION");
  private static final List<String> FIELDS =
      List.of(
          "Capacity", "Size", "Number of filters", "Number of items inserted", "Expansion rate");

  /** What Redis counts for the filter and for each sub-filter, beside the bitmaps. */
  private static final int REPORTED_FILTER_BYTES = 32;

  private static final int REPORTED_LAYER_BYTES = 64;

  private BloomInspectionCommands() {}

  static List<CommandSpec> all() {
    return List.of(CARD, INFO, DEBUG, SCANDUMP);
  }

  private static Sketch existing(DataInvocation call) {
    return Sketches.require(Sketches.forReading(call, 1, BloomType.TYPE), Sketches.NOT_FOUND);
  }

  static final CommandSpec CARD =
      Sketches.reading("bf.card", BLOOM, 2)
          .flags(FAST)
          .categories(AclCategory.FAST)
          .arguments(keyArg("key"))
          .summary("Returns the number of items that a Bloom filter accepted as new.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> card(call));

  private static void card(DataInvocation call) {
    Sketch sketch = Sketches.forReading(call, 1, BloomType.TYPE);
    call.reply().integer(sketch == null ? 0 : new BloomFilter(sketch.bytes).items());
  }

  static final CommandSpec INFO =
      Sketches.reading("bf.info", BLOOM, -2)
          .flags(FAST)
          .categories(AclCategory.FAST)
          .arguments(
              keyArg("key"),
              oneOf(
                      "field",
                      flag("capacity", "CAPACITY"),
                      flag("size", "SIZE"),
                      flag("filters", "FILTERS"),
                      flag("items", "ITEMS"),
                      flag("expansion", "EXPANSION"))
                  .optional())
          .summary("Returns the parameters and counters of a Bloom filter.")
          .complexity("O(N) where N is the number of sub-filters.")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    call.limitArity(3);
    BloomHeader header = new BloomFilter(existing(call).bytes).header();
    ReplyWriter reply = call.reply();
    if (call.count() == 2) {
      reply.map(FIELDS.size());
      for (int field = 0; field < FIELDS.size(); field++) {
        reply.simple(FIELDS.get(field));
        value(reply, header, OPTIONS.get(field));
      }
      return;
    }
    String option =
        OPTIONS.stream()
            .filter(name -> call.is(2, name))
            .findFirst()
            .orElseThrow(() -> new CommandError("Invalid information value"));
    if (reply.protocol() == 2) {
      reply.array(1);
    } else {
      reply.map(1);
      reply.simple(FIELDS.get(OPTIONS.indexOf(option)));
    }
    value(reply, header, option);
  }

  private static void value(ReplyWriter reply, BloomHeader header, String option) {
    List<BloomLayer> layers = header.layers();
    switch (option) {
      case "CAPACITY" -> reply.integer(layers.stream().mapToLong(BloomLayer::capacity).sum());
      case "SIZE" ->
          reply.integer(
              REPORTED_FILTER_BYTES
                  + layers.stream()
                      .mapToLong(one -> REPORTED_LAYER_BYTES + one.bitmapBytes())
                      .sum());
      case "FILTERS" -> reply.integer(layers.size());
      case "ITEMS" -> reply.integer(header.items());
      default -> {
        if (BloomHeader.scales(header.options())) {
          reply.integer(header.expansion());
        } else {
          reply.nullBulk();
        }
      }
    }
  }

  static final CommandSpec DEBUG =
      Sketches.declare("bf.debug", BLOOM, -1)
          .routing(Routing.ONE_SLOT)
          .flags(READONLY, FAST)
          .keys(KeySpec.key(1).rw().access().update())
          .arguments(keyArg("key"))
          .summary("Describes each sub-filter of a Bloom filter.")
          .complexity("O(N) where N is the number of sub-filters.")
          .handler((DataInvocation call) -> debug(call));

  private static void debug(DataInvocation call) {
    if (call.count() != 2) {
      throw call.wrongArity();
    }
    BloomHeader header = new BloomFilter(existing(call).bytes).header();
    call.reply().array(1 + header.layers().size());
    call.reply().bulk("size:" + header.items());
    for (BloomLayer layer : header.layers()) {
      call.reply()
          .bulk(
              String.format(
                  Locale.ROOT,
                  "bytes:%d bits:%d hashes:%d hashwidth:64 capacity:%d size:%d ratio:%s",
                  layer.bitmapBytes(),
                  layer.bits(),
                  layer.hashes(),
                  layer.capacity(),
                  layer.items(),
                  sixDigits(layer.error())));
    }
  }

  /** C's {@code %g} of a number between 0 and 1. */
  private static String sixDigits(double value) {
    BigDecimal rounded =
        new BigDecimal(value)
            .round(new MathContext(6, RoundingMode.HALF_EVEN))
            .stripTrailingZeros();
    int zeros = rounded.scale() - rounded.precision() + 1;
    return zeros <= 4
        ? rounded.toPlainString()
        : String.format(Locale.ROOT, "%se-%02d", rounded.movePointRight(zeros), zeros);
  }

  static final CommandSpec SCANDUMP =
      Sketches.declare("bf.scandump", BLOOM, 3)
          .flags(READONLY, FAST)
          .keys(KeySpec.key(1).rw())
          .arguments(keyArg("key"), arg("iterator", Type.INTEGER))
          .summary("Returns the next chunk of a Bloom filter, for BF.LOADCHUNK.")
          .complexity("O(N) where N is the size of the chunk.")
          .handler((DataInvocation call) -> scanDump(call));

  private static void scanDump(DataInvocation call) {
    SketchBytes bytes = existing(call).bytes;
    long cursor = Sketches.integer(call.arguments(), 2, "Second argument must be numeric");
    BloomFilter filter = new BloomFilter(bytes);
    ReplyWriter reply = call.reply();
    reply.array(2);
    if (cursor == 0) {
      reply.integer(1);
      reply.bulk(filter.header().toBytes());
    } else if (cursor < 0 || !FilterChunks.scan(reply, bytes, filter.bitmaps(), cursor)) {
      reply.integer(0);
      reply.bulk("");
    }
  }
}
