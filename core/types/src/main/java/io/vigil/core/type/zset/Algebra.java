package io.vigil.core.type.zset;

import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.set.Difference;
import io.vigil.core.type.set.SetValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Union, intersection and difference of sorted sets and sets; members of a set have the score 1.
 * The arguments from the number of keys on are read, then the sources, then the result is made on
 * the heap.
 */
final class Algebra {
  /** What is done with the sources. */
  enum Operation {
    UNION,
    INTERSECTION,
    DIFFERENCE
  }

  private enum Aggregate {
    SUM,
    MIN,
    MAX,
    /** The sum of the weights of the sources that have the member. */
    COUNT;

    double join(double one, double other) {
      return switch (this) {
        case SUM, COUNT -> numberOrZero(one + other);
        case MIN -> other < one ? other : one;
        case MAX -> other > one ? other : one;
      };
    }
  }

  /** One source, or a missing one, which is empty. */
  private static final class Source {
    final ValueType type;
    final long record;
    final long count;
    double weight = 1;

    Source(ValueType type, long record, long count) {
      this.type = type;
      this.record = record;
      this.count = count;
    }
  }

  private final DataInvocation call;
  private final Operation operation;
  private final List<Source> sources = new ArrayList<>();
  private Aggregate aggregate = Aggregate.SUM;
  private boolean withScores;
  private long limit;

  private Algebra(DataInvocation call, Operation operation) {
    this.call = call;
    this.operation = operation;
  }

  private static double numberOrZero(double value) {
    return Double.isNaN(value) ? 0 : value;
  }

  /**
   * Reads what the words from {@code index} on, the number of keys, ask for.
   *
   * @param shows whether the result is answered: WITHSCORES is an option then
   * @param counts whether only the number of elements is wanted: LIMIT is an option then
   */
  static Algebra of(
      DataInvocation call, Operation operation, int index, boolean shows, boolean counts) {
    Algebra algebra = new Algebra(call, operation);
    long keys = call.integer(index);
    if (keys < 1) {
      throw new CommandError(
          "ERR at least 1 input key is needed for '" + call.command().fullName() + "' command");
    }
    if (keys > call.count() - index - 1) {
      throw CommandError.SYNTAX;
    }
    int end = index + 1 + (int) keys;
    for (int i = index + 1; i < end; i++) {
      algebra.sources.add(algebra.source(i));
    }
    algebra.readOptions(end, shows, counts);
    if (operation != Operation.DIFFERENCE) {
      algebra.sources.sort(Comparator.comparingLong(source -> source.count));
    }
    return algebra;
  }

  private Source source(int index) {
    long record = call.database().lookupRead(call.arguments(), index);
    if (record == 0) {
      return new Source(ZsetValues.TYPE, 0, 0);
    }
    ValueType type = call.database().type(record);
    if (type != ZsetValues.TYPE && type != SetValues.TYPE) {
      throw CommandError.WRONG_TYPE;
    }
    return new Source(type, record, call.database().collections(type).count(record));
  }

  private void readOptions(int first, boolean shows, boolean counts) {
    boolean weighs = operation != Operation.DIFFERENCE && !counts;
    int i = first;
    while (i < call.count()) {
      int left = call.count() - i;
      if (weighs && left > sources.size() && call.is(i, "WEIGHTS")) {
        CommandError error = new CommandError("ERR weight value is not a float");
        for (Source source : sources) {
          source.weight = call.real(++i, error);
        }
        i++;
      } else if (weighs && left >= 2 && call.is(i, "AGGREGATE")) {
        aggregate = aggregate(i + 1);
        i += 2;
      } else if (shows && call.is(i, "WITHSCORES")) {
        withScores = true;
        i++;
      } else if (counts && left >= 2 && call.is(i, "LIMIT")) {
        CommandError error = new CommandError("ERR LIMIT can't be negative");
        limit = call.integer(i + 1, error);
        if (limit < 0) {
          throw error;
        }
        i += 2;
      } else {
        throw CommandError.SYNTAX;
      }
    }
  }

  private Aggregate aggregate(int index) {
    for (Aggregate each : Aggregate.values()) {
      if (call.is(index, each.name())) {
        return each;
      }
    }
    throw CommandError.SYNTAX;
  }

  boolean withScores() {
    return withScores;
  }

  /** True when a Redis 7.0 does not know how to join scores so. */
  boolean isNewer() {
    return aggregate == Aggregate.COUNT;
  }

  // ---- Result ----

  /** The elements of the result, lowest first. */
  List<ScoredMember> result() {
    List<ScoredMember> result =
        switch (operation) {
          case UNION -> union();
          case INTERSECTION -> intersection();
          case DIFFERENCE -> difference();
        };
    result.sort(null);
    return result;
  }

  /** The number of elements of an intersection, or the limit given if that is less. */
  long intersectionCount() {
    Source first = sources.get(0);
    if (first.record == 0) {
      return 0;
    }
    long most = limit > 0 ? limit : Long.MAX_VALUE;
    long[] count = {0};
    call.database()
        .collections(first.type)
        .walkWhile(
            first.record,
            () -> count[0] < most,
            ItemParts.FIRST,
            member -> count[0] += isInOthers(member) ? 1 : 0);
    return Math.min(most, count[0]);
  }

  private boolean isInOthers(Item member) {
    for (int i = 1; i < sources.size(); i++) {
      if (Double.isNaN(score(sources.get(i), member))) {
        return false;
      }
    }
    return true;
  }

  /** What a source adds to the score of a member. */
  private double weighted(Source source, double score) {
    return source.weight * (aggregate == Aggregate.COUNT ? 1 : score);
  }

  private List<ScoredMember> union() {
    Union union = new Union(call, Sequences.last(sources).count, aggregate::join);
    for (Source source : sources) {
      forEach(source, (member, score) -> union.add(member, numberOrZero(weighted(source, score))));
    }
    return union.elements;
  }

  private List<ScoredMember> intersection() {
    Source first = sources.get(0);
    List<ScoredMember> result = new ArrayList<>();
    forEach(
        first,
        (member, own) -> {
          double score = numberOrZero(weighted(first, own));
          for (int i = 1; i < sources.size(); i++) {
            Source source = sources.get(i);
            double other = score(source, member);
            if (Double.isNaN(other)) {
              return;
            }
            score = aggregate.join(score, weighted(source, other));
          }
          result.add(new ScoredMember(call.copyOf(member), score));
        });
    return result;
  }

  private List<ScoredMember> difference() {
    List<ScoredMember> result = new ArrayList<>();
    if (sources.get(0).record != 0) {
      Difference difference =
          new Difference(call, sources.stream().mapToLong(source -> source.record).toArray());
      forEach(
          sources.get(0),
          (member, score) -> {
            if (difference.keeps(member)) {
              result.add(new ScoredMember(call.copyOf(member), score));
            }
          });
    }
    return result;
  }

  // ---- Sources ----

  private interface Visitor {
    void element(Item member, double score);
  }

  private void forEach(Source source, Visitor visitor) {
    if (source.record == 0) {
      return;
    }
    if (source.type == ZsetValues.TYPE) {
      Zsets.values(call).forEach(source.record, visitor::element);
    } else {
      call.database()
          .collections(SetValues.TYPE)
          .walk(source.record, ItemParts.FIRST, member -> visitor.element(member, 1));
    }
  }

  /** The score of a member, not-a-number where it is missing. */
  private double score(Source source, Item member) {
    if (source.record == 0) {
      return Double.NaN;
    }
    if (source.type == ZsetValues.TYPE) {
      Item text = member.contiguous();
      return Zsets.values(call)
          .score(source.record, text.array(), text.offset(), (int) text.length());
    }
    return SetValues.of(call.database()).contains(source.record, member) ? 1 : Double.NaN;
  }
}
