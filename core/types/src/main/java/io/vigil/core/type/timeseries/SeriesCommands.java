package io.vigil.core.type.timeseries;

import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.Locale;

/** TS.CREATE, TS.ALTER and TS.INFO. */
final class SeriesCommands {
  private static final int INFO_FIELDS = 14;

  private SeriesCommands() {}

  static List<CommandSpec> all() {
    return List.of(CREATE, ALTER, INFO);
  }

  static final CommandSpec CREATE =
      SeriesSyntax.writing("ts.create", "1.0.0", -2)
          .flags(CommandFlag.DENYOOM)
          .growth(1, SeriesCreation::growth)
          .categories(AclCategory.FAST)
          .keys(key(1).rw().insert().notes(""))
          .arguments(SeriesSyntax.withOptions(true, keyArg("key")))
          .summary("Creates an empty time series.")
          .complexity("O(N) where N is the number of labels.")
          .handler((DataInvocation call) -> create(call));

  private static void create(DataInvocation call) {
    SeriesCreation creation = new SeriesCreation(call, 2);
    if (call.database().lookupWrite(call.arguments(), 1) != 0) {
      throw new CommandError("ERR TSDB: key already exists");
    }
    creation.create(false);
    if (creation.isExplicit()) {
      call.preventPropagation();
    }
    call.modified(1);
    call.event(NotifyClass.MODULE, "ts.create", 1);
    call.reply().ok();
  }

  static final CommandSpec ALTER =
      SeriesSyntax.writing("ts.alter", "1.0.0", -2)
          .flags(CommandFlag.DENYOOM)
          .growth(1, SeriesCreation::growth)
          .keys(key(1).rw().notes(""))
          .arguments(SeriesSyntax.withOptions(false, keyArg("key")))
          .summary("Changes the options or replaces the labels of a time series.")
          .complexity("O(N) where N is the number of labels.")
          .handler((DataInvocation call) -> alter(call));

  private static void alter(DataInvocation call) {
    Series series = SeriesValues.forWriting(call, 1);
    SeriesOptions options = series.options().with(call, 2, false);
    call.requireRoom(Math.max(0, options.heapBytes() - series.options().heapBytes()));
    series.setOptions(options);
    if (call.arguments().find(2, "LABELS") >= 0) {
      series.inherit(List.of());
    }
    call.dirty(1);
    call.modified(1);
    call.event(NotifyClass.MODULE, "ts.alter", 1);
    call.reply().ok();
  }

  static final CommandSpec INFO =
      SeriesSyntax.reading("ts.info", "1.0.0", -2)
          .categories(AclCategory.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"), flag("debug", "DEBUG").optional())
          .summary("Returns the options, labels, rules and statistics of a time series.")
          .complexity("O(1), or O(N) in the number of chunks with DEBUG.")
          .handler((DataInvocation call) -> info(call));

  private static void info(DataInvocation call) {
    call.limitArity(3);
    Series series = SeriesValues.forReading(call, 1);
    boolean debug = call.count() == 3 && call.is(2, "DEBUG");
    SeriesOptions options = series.options();
    Samples oldest = series.samples(series.retainedFrom(), Long.MAX_VALUE, false);
    ReplyWriter reply = call.reply();
    reply.map(INFO_FIELDS + (debug ? 2 : 0));
    reply.simpleField("totalSamples", series.retainedCount());
    reply.simpleField("memoryUsage", series.memoryBytes());
    reply.simpleField("firstTimestamp", oldest.next() ? oldest.timestamp : 0);
    reply.simpleField("lastTimestamp", series.lastTimestamp());
    reply.simpleField("retentionTime", options.retention());
    reply.simpleField("chunkCount", series.chunkCount());
    reply.simpleField("chunkSize", options.chunkSize());
    reply.simple("chunkType");
    reply.simple(options.compressed() ? "compressed" : "uncompressed");
    reply.simple("duplicatePolicy");
    if (options.policy() == DuplicatePolicy.NONE) {
      reply.nil();
    } else {
      reply.simple(options.policy().name().toLowerCase(Locale.ROOT));
    }
    reply.simple("labels");
    LabelReply.write(reply, options.labels());
    links(call, series);
    reply.simpleField("ignoreMaxTimeDiff", options.ignoreTime());
    reply.simple("ignoreMaxValDiff");
    reply.doubleText(RedisVersion.V8.doubleText(options.ignoreValue()));
    if (debug) {
      reply.simple("keySelfName");
      reply.bulk(series.key().array());
      reply.simple("Chunks");
      reply.array(series.chunkCount());
      series.forEachChunk(false, chunk -> chunk(reply, chunk));
    }
  }

  private static void links(DataInvocation call, Series series) {
    if (series.source() != null || !series.rules().isEmpty()) {
      call.readUnnamed();
    }
    Links links = Links.forReading(call.database());
    ReplyWriter reply = call.reply();
    reply.simple("sourceKey");
    if (links.source(series) == null) {
      reply.nil();
    } else {
      reply.bulk(series.source().array());
    }
    List<Rule> rules = links.rules(series);
    reply.simple("rules");
    QueryCommands.beginEntries(reply, rules.size());
    for (Rule rule : rules) {
      QueryCommands.beginEntry(reply, rule.destination.array(), 3);
      reply.integer(rule.buckets.duration());
      reply.simple(rule.state.aggregator.upperCase);
      reply.integer(rule.buckets.alignment());
    }
  }

  private static void chunk(ReplyWriter reply, Chunk chunk) {
    boolean empty = chunk.count == 0;
    reply.map(5);
    reply.simpleField("startTimestamp", empty ? -1 : chunk.first);
    reply.simpleField("endTimestamp", empty ? -1 : chunk.last);
    reply.simpleField("samples", chunk.count);
    reply.simpleField("size", chunk.size);
    reply.simple("bytesPerSample");
    reply.doubleText(RedisVersion.V8.doubleText(empty ? 0 : (float) chunk.size / chunk.count));
  }
}
