package io.vigil.core.type.timeseries;

import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import java.util.List;

/** TS.CREATERULE and TS.DELETERULE. */
final class RuleCommands {
  private RuleCommands() {}

  static List<CommandSpec> all() {
    return List.of(CREATERULE, DELETERULE);
  }

  static final CommandSpec CREATERULE =
      SeriesSyntax.writing("ts.createrule", "1.0.0", -5)
          .routing(Routing.ONE_SLOT)
          .flags(CommandFlag.FAST)
          .keys(
              key(1).ro().notes("Source time series key"),
              key(2).rw().notes("Destination time series key"))
          .actualKeys(RuleCommands::findKeys)
          .arguments(
              keyArg("source"),
              keyArg("destination").keySpec(1),
              SeriesSyntax.string("aggregator").token("AGGREGATION"),
              SeriesSyntax.integer("bucket-duration"),
              SeriesSyntax.integer("alignment").optional())
          .summary("Makes one time series a downsampled copy of another's future samples.")
          .complexity("O(M) where M is the number of rules of the source.")
          .handler((DataInvocation call) -> createRule(call));

  private static void createRule(DataInvocation call) {
    if (call.count() < 6 || call.count() > 7 || !call.is(3, "AGGREGATION")) {
      throw call.wrongArity();
    }
    long duration = RangeQuery.duration(call, 3);
    List<Aggregator> aggregators = RangeQuery.aggregators(call.text(4));
    if (aggregators.size() > 1) {
      throw new CommandError("ERR TSDB: CREATERULE requires exactly one aggregation type");
    }
    long alignment = call.count() == 6 ? 0 : call.isInteger(6) ? call.integer(6) : -1;
    if (alignment < 0) {
      throw new CommandError("ERR TSDB: Couldn't parse alignTimestamp");
    }
    if (call.sameWords(1, 2)) {
      throw new CommandError("ERR TSDB: the source key and destination key should be different");
    }
    Links links = Links.forWriting(call.database());
    Series source = SeriesValues.forWriting(call, 1);
    Links.requireLocal(call, source);
    if (links.source(source) != null) {
      throw new CommandError("ERR TSDB: the source key already has a source rule");
    }
    Series destination = SeriesValues.forWriting(call, 2);
    Links.requireLocal(call, destination);
    if (!links.rules(destination).isEmpty()) {
      throw new CommandError("ERR TSDB: the destination key already has a dst rule");
    }
    if (links.source(destination) != null) {
      throw new CommandError("ERR TSDB: the destination key already has a src rule");
    }
    call.requireRoom(Series.OBJECT_BYTES + call.arguments().totalBytes());
    source.setLinks(null, links.rules(source));
    Links.link(source, destination, aggregators.get(0), new Buckets(duration, alignment));
    changed(call, "ts.createrule");
  }

  static final CommandSpec DELETERULE =
      SeriesSyntax.writing("ts.deleterule", "1.0.0", 3)
          .routing(Routing.ONE_SLOT)
          .categories(AclCategory.FAST)
          .keys(key(1).ro(), key(2).rw())
          .actualKeys(RuleCommands::findKeys)
          .arguments(keyArg("source"), keyArg("destination").keySpec(1))
          .summary("Deletes a compaction rule. Its destination keeps its samples.")
          .complexity("O(M) where M is the number of rules of the source.")
          .handler((DataInvocation call) -> deleteRule(call));

  private static void deleteRule(DataInvocation call) {
    Series source = SeriesValues.forWriting(call, 1);
    Rule rule = Links.ruleTo(source, ByteString.copyOf(call.arguments(), 2));
    Series destination =
        rule == null ? null : Links.forWriting(call.database()).destination(source, rule);
    boolean mayBeElsewhere =
        rule != null
            && (call.origin().mustObey() || Links.areApart(call, source.key(), rule.destination));
    if (destination == null && !mayBeElsewhere) {
      throw new CommandError("ERR TSDB: compaction rule does not exist");
    }
    Links.removeRuleTo(source, rule.destination);
    if (destination != null) {
      destination.setLinks(null, destination.rules());
    }
    changed(call, "ts.deleterule");
  }

  /** The source is declared read-only, as in Redis, but it holds the rule. */
  private static boolean findKeys(Arguments arguments, int base, KeyPositions keys) {
    keys.add(base + 1, KeyFlag.RW.mask() | KeyFlag.ACCESS.mask() | KeyFlag.UPDATE.mask());
    keys.add(base + 2, KeyFlag.RW.mask() | KeyFlag.UPDATE.mask());
    return true;
  }

  private static void changed(DataInvocation call, String event) {
    call.dirty(1);
    call.modified(1);
    call.modified(2);
    call.event(NotifyClass.MODULE, event + ":src", 1);
    call.event(NotifyClass.MODULE, event + ":dest", 2);
    call.reply().ok();
  }
}
