package io.vigil.core.search.query;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Earth;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.search.index.Documents;
import io.vigil.core.search.index.Entry;
import io.vigil.core.search.index.ExpiredFields;
import io.vigil.core.search.index.GeoPoint;
import io.vigil.core.search.index.PairCursor;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.index.Terms;
import io.vigil.core.search.query.Clause.Source;
import io.vigil.core.search.syntax.Pattern;
import io.vigil.core.search.syntax.Query;
import io.vigil.core.spec.CommandError;
import io.vigil.core.structure.SortedPairs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Turns a query into clauses, and holds what they share. */
final class Evaluation {
  /** One document cannot be interrupted, so this bounds how long other clients wait. */
  static final long MAX_DOCUMENT_UNITS = 1_000_000;

  static final CommandError TOO_COSTLY =
      new CommandError("ERR the query exceeds the cost limit for one document");

  final SearchIndex index;
  final Documents documents;
  final Scoring scoring;

  /** The vector clauses whose distances have names. */
  final Map<String, VectorSearch> distances = new LinkedHashMap<>();

  // Fixed at the start, so that the scores of different slices compare.
  final int documentCount;
  final double averageLength;

  /** Whether HNSW graphs are left aside. */
  boolean isExact;

  /** Whether keys or fields have expired here that only a primary may delete. */
  boolean hidesExpired;

  final Slice slice;
  private final Map<String, List<Clause>> branches = new LinkedHashMap<>();
  private final ExpiredFields expired;
  private long units;
  private int occurrences;
  private long limitUnits = Long.MAX_VALUE;

  private interface Scorer {
    double score(int document, Entry entry);
  }

  private record Composed(long estimate, Supplier<Source> source, Scorer scorer) implements Clause {
    @Override
    public double score(int document, Entry entry) {
      return scorer.score(document, entry);
    }

    @Override
    public Source candidates() {
      return source.get();
    }
  }

  Evaluation(SearchIndex index, Scoring scoring, Slice slice) {
    this.scoring = scoring;
    this.index = index;
    this.slice = slice;
    documents = index.documents;
    expired = new ExpiredFields(index, this::spend);
    documentCount = documents.size();
    averageLength = Math.max(documents.averageLength(), Double.MIN_NORMAL);
  }

  void spend(long count) {
    slice.spend(count);
    units += count;
    if (units > limitUnits) {
      throw TOO_COSTLY;
    }
  }

  long units() {
    return units;
  }

  /** As {@link Clause#score}, for any number. */
  double score(Clause clause, int document) {
    if (!documents.isIndexed(document)) {
      return Clause.NO_MATCH;
    }
    Entry entry = entry(document);
    spend(3 + entry.bytes() / 512);
    limitUnits = units + MAX_DOCUMENT_UNITS;
    double score = clause.score(document, entry);
    score = score < 0 ? score : scoring.normalize(score, entry, this);
    limitUnits = Long.MAX_VALUE;
    return score;
  }

  Entry entry(int document) {
    return hidesExpired ? expired.liveEntry(document) : documents.entry(document);
  }

  boolean isExpired(int document, int field) {
    return hidesExpired && expired.contains(document, field);
  }

  int fieldOf(Entry entry, int occurrence) {
    int field = entry.fieldAt(entry.position(occurrence));
    spend(occurrences++ % 8 == 0 ? 1 + field / 4 : 0);
    return field;
  }

  Source allDocuments() {
    return Source.counting(documents.end(), document -> document);
  }

  Clause compile(Query query) {
    slice.hold(512);
    return switch (query) {
      case Query.All all -> scanning((document, entry) -> 1);
      case Query.Keys keys ->
          scanning((document, entry) -> isAmong(document, keys) ? 0 : Clause.NO_MATCH);
      case Query.None none -> or(List.of());
      case Query.And and -> and(compile(and.parts()));
      case Query.Or or -> or(or.parts().stream().map(this::branch).toList());
      case Query.Not not -> {
        Clause part = branch(not.part());
        yield scanning((document, entry) -> part.score(document, entry) < 0 ? 0 : Clause.NO_MATCH);
      }
      case Query.Optional optional -> {
        Clause part = branch(optional.part());
        yield scanning((document, entry) -> Math.max(0, part.score(document, entry)));
      }
      case Query.Weighted weighted -> {
        Clause part = compile(weighted.part());
        yield new Composed(
            part.estimate(),
            part::candidates,
            (document, entry) -> {
              double score = part.score(document, entry);
              return score <= 0 ? score : Math.min(score * weighted.weight(), Float.MAX_VALUE);
            });
      }
      case Query.Word word -> new WordClause(this, word);
      case Query.Run run -> near(new Query.Near(List.of(run), 0, true));
      case Query.Near near -> near(near);
      case Query.Tags tags -> new TermClause(this, tags.field(), tags.patterns());
      case Query.Missing missing -> missing(missing.field());
      case Query.Range range ->
          numbers(
              range.field(),
              SortedPairs.keyOf(range.min()),
              SortedPairs.keyOf(range.max()),
              number -> true);
      case Query.Circle circle -> circle(circle);
      case Query.VectorRange range -> {
        VectorSearch search = vectorSearch(range.field(), range.vector(), range.distanceName());
        double radius = search.rounded(range.radius());
        yield new Composed(
            search.rangeEstimate(),
            () -> search.within(radius),
            (document, entry) -> search.distance(document) <= radius ? 0 : Clause.NO_MATCH);
      }
      case Query.Nearest nearest -> compile(nearest.filter());
    };
  }

  /** A part that may fail in a match. The distances that it names are then absent. */
  private Clause branch(Query query) {
    int earlier = distances.size();
    Clause clause = compile(query);
    if (distances.size() > earlier) {
      distances.keySet().stream()
          .skip(earlier)
          .forEach(name -> branches.computeIfAbsent(name, any -> new ArrayList<>()).add(clause));
    }
    return clause;
  }

  /** Whether a match has the named distance. */
  boolean yields(String name, int document) {
    return branches.getOrDefault(name, List.of()).stream()
        .allMatch(branch -> score(branch, document) >= 0);
  }

  private List<Clause> compile(List<Query> parts) {
    return parts.stream().map(this::compile).toList();
  }

  VectorSearch vectorSearch(int field, Query.Vector vector, String distanceName) {
    slice.hold(2L * vector.components.length);
    VectorSearch search = new VectorSearch(this, field, vector.components);
    if (distanceName != null) {
      distances.put(distanceName, search);
    }
    return search;
  }

  private Clause scanning(Scorer scorer) {
    return new Composed(documentCount, this::allDocuments, scorer);
  }

  private boolean isAmong(int document, Query.Keys keys) {
    byte[] key = documents.key(document);
    spend(4 + key.length / 64);
    return keys.names().contains(new String(key, ISO_8859_1));
  }

  private Clause and(List<Clause> parts) {
    Clause rarest = Collections.min(parts, Comparator.comparingLong(Clause::estimate));
    return new Composed(
        rarest.estimate(),
        rarest::candidates,
        (document, entry) -> {
          double sum = 0;
          for (Clause part : parts) {
            spend(1);
            double score = part.score(document, entry);
            if (score < 0) {
              return score;
            }
            sum += score;
          }
          return sum;
        });
  }

  private Clause or(List<? extends Clause> parts) {
    long estimate = parts.stream().mapToLong(Clause::estimate).sum();
    Scorer scorer = new Alternatives(this, parts)::score;
    return estimate > 4L * documentCount
        ? scanning(scorer)
        : new Composed(estimate, () -> Source.chain(parts, Clause::candidates), scorer);
  }

  private Clause missing(int field) {
    Pattern name = Pattern.exact(index.schema().fields().get(field).name());
    Clause due =
        numbers(
            Entry.EXPIRY, Long.MIN_VALUE, index.database().keyspace().wallMs() - 1, time -> true);
    return or(
        List.of(
            new TermClause(this, Terms.MISSING, List.of(name)),
            new Composed(
                due.estimate(),
                due::candidates,
                (document, entry) -> isExpired(document, field) ? 0 : Clause.NO_MATCH)));
  }

  private Clause near(Query.Near near) {
    List<List<Proximity.Run>> parts = new ArrayList<>();
    for (Query part : near.parts()) {
      List<Query> words = part instanceof Query.Or or ? or.parts() : List.of(part);
      parts.add(words.stream().map(this::run).toList());
    }
    Clause all =
        and(parts.stream().map(runs -> or(runs.stream().map(this::allTerms).toList())).toList());
    Proximity proximity = new Proximity(this, parts, near.slop(), near.inOrder());
    return new Composed(
        all.estimate(),
        all::candidates,
        (document, entry) -> {
          double score = all.score(document, entry);
          return score >= 0 && proximity.holds(entry) ? score : Clause.NO_MATCH;
        });
  }

  private Proximity.Run run(Query word) {
    List<? extends Query> terms = word instanceof Query.Run run ? run.terms() : List.of(word);
    return new Proximity.Run(terms.stream().map(term -> (WordClause) compile(term)).toList());
  }

  private Clause allTerms(Proximity.Run run) {
    return run.terms().size() == 1 ? run.terms().get(0) : and(List.copyOf(run.terms()));
  }

  /** The candidates lie in a band of latitudes. */
  private Clause circle(Query.Circle circle) {
    double height = circle.meters() / Earth.RADIUS_M / Earth.DEGREE + 1e-6;
    double south = Math.max(-90, circle.latitude() - height);
    double north = Math.min(90, circle.latitude() + height);
    double width = height / StrictMath.cos(Math.max(-south, north) * Earth.DEGREE);
    return numbers(
        circle.field(),
        GeoPoint.of(-180, south),
        GeoPoint.of(180, north),
        point -> {
          double across = Math.abs(GeoPoint.longitude(point) - circle.longitude());
          if (Math.min(across, 360 - across) > width) {
            return false;
          }
          spend(4);
          return Earth.distance(
                  circle.longitude(),
                  circle.latitude(),
                  GeoPoint.longitude(point),
                  GeoPoint.latitude(point))
              <= circle.meters();
        });
  }

  private Clause numbers(int field, long min, long max, LongPredicate accepts) {
    Supplier<Source> source =
        () -> {
          PairCursor cursor = index.range(field, min, max);
          return sink ->
              cursor.resume(
                  (number, document) ->
                      sink.test(accepts.test(number) ? document : Source.NOTHING));
        };
    return new Composed(
        index.range(field, min, max).count(),
        source,
        (document, entry) -> {
          spend(entry.numberCount() / 16);
          for (int i = 0; i < entry.numberCount(); i++) {
            long number = entry.number(i);
            if (entry.numberField(i) == field
                && number >= min
                && number <= max
                && accepts.test(number)) {
              return 0;
            }
          }
          return Clause.NO_MATCH;
        });
  }
}
