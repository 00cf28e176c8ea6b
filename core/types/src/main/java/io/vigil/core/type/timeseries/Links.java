package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import io.vigil.core.command.common.ServerRole;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Resolves the links between a series and its compactions.
 *
 * <p>Both ends hold the other's key, and a link counts only while they agree. Deleting, expiring,
 * evicting or overwriting either end therefore needs no bookkeeping, and the ends can be loaded or
 * migrated in any order. Only writes drop what remains of a broken link, so replicas do the same.
 */
final class Links {
  private static final CommandError IN_TRANSIT =
      new CommandError("TRYAGAIN A compaction rule's keys are on different nodes during rehashing");

  private static final CommandError CROSS_SLOT =
      new CommandError(
          "CROSSSLOT A compaction rule of this series leads to another slot: remove it with"
              + " TS.DELETERULE, and give the series and its destinations one hash tag");

  private final Database database;
  private final ToLongFunction<byte[]> lookup;

  private Links(Database database, ToLongFunction<byte[]> lookup) {
    this.database = database;
    this.lookup = lookup;
  }

  /** Hides expired keys and changes nothing. */
  static Links forReading(Database database) {
    return new Links(database, key -> database.peek(key, 0, key.length));
  }

  /** Deletes expired keys, which replicas learn before the command. */
  static Links forWriting(Database database) {
    return new Links(database, key -> database.lookupWrite(key, 0, key.length));
  }

  /** Sees expired keys, as a replica applying the command would. */
  static Links stored(Database database) {
    return new Links(database, key -> database.peekStored(key, 0, key.length));
  }

  /** True if the keys can be linked: in a cluster they must share a slot. */
  static boolean mayLink(Database database, ByteString one, ByteString other) {
    return !one.equals(other)
        && (!database.slotKeys().forbidsLinksAcrossSlots() || slot(one) == slot(other));
  }

  /** True if the keys may be on different shards, whichever has them now. */
  static boolean areApart(DataInvocation call, ByteString one, ByteString other) {
    return call.services().role().isSpread(call.databaseIndex()) && slot(one) != slot(other);
  }

  private static int slot(ByteString key) {
    return KeySlot.of(key.array(), 0, key.length());
  }

  private Series partner(Series series, ByteString key) {
    return key != null && mayLink(database, series.key(), key)
        ? SeriesValues.of(database, lookup.applyAsLong(key.array()))
        : null;
  }

  /** The series that a rule writes to; null if the link is broken. */
  Series destination(Series source, Rule rule) {
    Series destination = partner(source, rule.destination);
    return destination != null && source.key().equals(destination.source()) ? destination : null;
  }

  /** The rules of a series whose links are intact. */
  List<Rule> rules(Series source) {
    List<Rule> intact = new ArrayList<>(source.rules());
    intact.removeIf(rule -> destination(source, rule) == null);
    return intact;
  }

  /** The series whose rule writes to this one, or null. */
  Series source(Series destination) {
    Series source = partner(destination, destination.source());
    return source != null && ruleTo(source, destination.key()) != null ? source : null;
  }

  static Rule ruleTo(Series source, ByteString destination) {
    for (Rule rule : source.rules()) {
      if (rule.destination.equals(destination)) {
        return rule;
      }
    }
    return null;
  }

  static void removeRuleTo(Series source, ByteString destination) {
    List<Rule> rules = new ArrayList<>(source.rules());
    rules.removeIf(rule -> rule.destination.equals(destination));
    source.setLinks(source.source(), rules);
  }

  /** Links two series that are free to be linked. */
  static void link(Series source, Series destination, Aggregator aggregator, Buckets buckets) {
    removeRuleTo(source, destination.key());
    List<Rule> rules = new ArrayList<>(source.rules());
    rules.add(new Rule(destination.key(), buckets, new Accumulator(aggregator), Rule.NO_BUCKET));
    source.setLinks(null, rules);
    destination.setLinks(source.key(), List.of());
  }

  /** Gives a series its new key, here and at the other ends of its links. */
  void rename(Series series, ByteString newKey) {
    // A partner that the rename has overwritten resolves to the series itself.
    Series source = newKey.equals(series.source()) ? null : source(series);
    List<Rule> rules = rules(series);
    rules.removeIf(rule -> rule.destination.equals(newKey));
    // Resolved before any change, because a payload may name a destination twice.
    for (Series destination : rules.stream().map(rule -> destination(series, rule)).toList()) {
      destination.setLinks(newKey, destination.rules());
    }
    if (source != null) {
      removeRuleTo(source, newKey);
      List<Rule> renamed = new ArrayList<>(source.rules());
      renamed.replaceAll(
          rule -> rule.destination.equals(series.key()) ? rule.copyTo(newKey) : rule);
      source.setLinks(source.source(), renamed);
    }
    series.setLinks(source == null ? null : source.key(), rules);
    series.setKey(newKey);
  }

  /**
   * While a slot moves key by key, the other end of a link may be on the other node. A command that
   * needs it must wait for the migration, or it would drop the rule. So would one on a shard whose
   * rule is from before the first move.
   */
  static void requireLocal(DataInvocation call, Series series) {
    for (int i = 0; i < series.rules().size() && !call.origin().mustObey(); i++) {
      if (areApart(call, series.key(), series.rules().get(i).destination)) {
        throw CROSS_SLOT;
      }
    }
    ServerRole role = call.services().role();
    if (!role.isClustered() || call.origin().mustObey() || !role.isInTransit(slot(series.key()))) {
      return;
    }
    Links links = stored(call.database());
    boolean apart = series.source() != null && links.partner(series, series.source()) == null;
    for (Rule rule : series.rules()) {
      apart |= links.partner(series, rule.destination) == null;
    }
    if (apart) {
      throw IN_TRANSIT;
    }
  }
}
