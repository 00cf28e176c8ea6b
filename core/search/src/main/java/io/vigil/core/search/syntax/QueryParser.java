package io.vigil.core.search.syntax;

import static io.vigil.core.search.schema.SearchErrors.arguments;
import static io.vigil.core.search.schema.SearchErrors.brief;
import static io.vigil.core.search.schema.SearchErrors.limit;
import static io.vigil.core.search.schema.SearchErrors.unsupported;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Earth;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.Field.Option;
import io.vigil.core.search.schema.Field.Type;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.syntax.Lexer.Kind;
import io.vigil.core.search.syntax.Lexer.Token;
import io.vigil.core.search.text.Chinese;
import io.vigil.core.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses Redis's query language by precedence climbing. While parsing, null stands for a clause of
 * only stopwords, which the enclosing clause ignores.
 */
public final class QueryParser {
  /** Counts a parameter each time it is used. */
  public static final int MAX_BYTES = 256 * 1024;

  /** Words, tags, filters, text field names, and the operators {@code - ~ *}. */
  public static final int MAX_TERMS = 4096;

  public static final int MAX_DEPTH = 128;

  private static final int ANY_SLOP = 1 << 30;
  private static final int MAX_FUZZY_DISTANCE = 3;
  private static final Query NONE = new Query.None();

  /**
   * How tightly each operator binds. A clause joins the one before it if its first token binds more
   * tightly than the pending operator, so in dialect 1 {@code -a b} negates both words.
   */
  private record Binding(
      int optional, int quote, int not, int word, int field, int and, int or, int attributes) {}

  private static final Binding DIALECT_1 = new Binding(1, 2, 3, 4, 5, 6, 7, 8);
  private static final Binding DIALECT_2 = new Binding(2, 2, 2, 2, 2, 2, 1, 3);

  private final Lexer lexer;
  private final Schema schema;
  private final QueryOptions options;
  private final VectorClauses vectors;
  private final boolean isDialect1;
  private final Binding binding;
  private final BitSet stemmed = new BitSet();
  private final BitSet withEmpty = new BitSet();
  private final Map<String, Integer> positions = new TreeMap<>();

  /** The text fields that a word is looked for in. Never modified once a word has it. */
  private BitSet scope = new BitSet();

  private int depth;
  private int terms;

  private QueryParser(String text, Schema schema, QueryOptions options) {
    this.schema = schema;
    this.options = options;
    lexer = new Lexer(text, options);
    vectors = new VectorClauses(lexer, schema);
    isDialect1 = options.dialect() == 1;
    binding = isDialect1 ? DIALECT_1 : DIALECT_2;
    for (int i = 0; i < schema.fields().size(); i++) {
      Field field = schema.fields().get(i);
      scope.set(i, field.type() == Type.TEXT && !field.has(Option.NOINDEX));
      stemmed.set(
          i, !field.has(Option.NOSTEM) && !options.verbatim() && !schema.analysis().isChinese());
      withEmpty.set(i, field.has(Option.INDEXEMPTY));
    }
    if (options.textFields() != null) {
      scope.and(options.textFields());
    }
  }

  /**
   * Dialects 3 and 4 have the syntax of 2. They differ from it in how JSON values are returned, so
   * they are accepted only for hashes.
   *
   * @throws io.vigil.core.spec.CommandError if the query is invalid or exceeds a limit
   */
  public static Query parse(String text, Schema schema, QueryOptions options) {
    if (options.dialect() < 1 || options.dialect() > 4) {
      throw arguments("DIALECT requires a non negative integer >=1 and <= 4");
    }
    if (options.dialect() > 2 && schema.isJson()) {
      throw unsupported("DIALECT " + options.dialect() + " on a JSON index");
    }
    return new QueryParser(text, schema, options).root();
  }

  /** The same as {@code @field:[bounds]}, for the options FILTER and GEOFILTER. */
  public static Query filter(String field, String bounds, Schema schema) {
    QueryOptions strict = new QueryOptions(2, new TreeMap<>(), false, false, -1, false, null, 1);
    QueryParser parser = new QueryParser(bounds, schema, strict);
    Query filter = parser.bracketed(new Token(Kind.FIELD, field, Pattern.Kind.EXACT, 0));
    parser.lexer.expect(Kind.END);
    return filter;
  }

  private Query root() {
    Query query = lexer.peek().kind() == Kind.END ? null : allOrExpression();
    if (lexer.accept("=>")) {
      query = vectors.nearest(query == null ? new Query.All() : query);
    }
    lexer.expect(Kind.END);
    return query == null ? NONE : query;
  }

  private Query allOrExpression() {
    if (!lexer.accept("*")) {
      return expression(0);
    }
    countTerm();
    return new Query.All();
  }

  /** Parses clauses for as long as they bind more tightly than {@code pending}. */
  private Query expression(int pending) {
    if (++depth > MAX_DEPTH) {
      throw limit("levels of nesting in a query", MAX_DEPTH);
    }
    Query left = clause();
    while (bindingOfNext() > pending) {
      List<Query> parts = new ArrayList<>();
      parts.add(left);
      if (lexer.accept("=>")) {
        left = withAttributes(left);
      } else if (lexer.peek().is("|")) {
        while (lexer.accept("|")) {
          parts.add(expression(binding.or));
        }
        parts.removeIf(part -> part == null);
        left = parts.size() > 1 ? new Query.Or(parts) : parts.isEmpty() ? null : parts.get(0);
      } else {
        while (bindingOfNext() > pending && !lexer.peek().is("|") && !lexer.peek().is("=>")) {
          parts.add(expression(binding.and));
        }
        left = all(parts, options.slop(), options.inOrder());
      }
    }
    depth--;
    return left;
  }

  private int bindingOfNext() {
    Token token = lexer.peek();
    return switch (token.kind()) {
      case END -> 0;
      case FIELD -> binding.field;
      case QUOTED -> binding.quote;
      case WORD, PARAMETER -> binding.word;
      case SYMBOL ->
          switch (token.text()) {
            case "~" -> binding.optional;
            case "-" -> binding.not;
            case "(", "%" -> binding.word;
            case "|" -> binding.or;
            case "=>" -> lexer.isFollowedBy('[') ? 0 : binding.attributes;
            default -> 0;
          };
    };
  }

  /** The intersection. A slop or an order constrains those of the parts that are words. */
  private static Query all(List<Query> parts, int slop, boolean inOrder) {
    List<Query> words = new ArrayList<>();
    List<Query> all = new ArrayList<>();
    for (Query part : parts) {
      if (part != null) {
        ((slop >= 0 || inOrder) && hasPositions(part) ? words : all).add(part);
      }
    }
    if (words.size() > 1) {
      all.add(0, new Query.Near(words, slop < 0 ? ANY_SLOP : Math.min(slop, ANY_SLOP), inOrder));
    } else {
      all.addAll(0, words);
    }
    return all.size() > 1 ? new Query.And(all) : all.isEmpty() ? null : all.get(0);
  }

  private static boolean hasPositions(Query query) {
    return query instanceof Query.Or or
        ? or.parts().stream().allMatch(QueryParser::isWord)
        : isWord(query);
  }

  private static boolean isWord(Query query) {
    return query instanceof Query.Word || query instanceof Query.Run;
  }

  private Query clause() {
    if (lexer.peek().isKeyword("ismissing") && !isDialect1 && lexer.isFollowedBy('(')) {
      return missing();
    }
    Token token = lexer.take();
    if (token.kind() == Kind.FIELD) {
      return fieldClause(token);
    } else if (token.isTerm()) {
      return isDialect1 && isBareWord(token) ? wordRun(token) : term(token);
    } else if (token.is("%")) {
      return fuzzy();
    } else if (token.is("(")) {
      Query inner = allOrExpression();
      lexer.expect(")");
      return inner;
    } else if (token.is("-") || token.is("~")) {
      countTerm();
      Query part = expression(token.is("-") ? binding.not : binding.optional);
      return part == null ? null : token.is("-") ? new Query.Not(part) : new Query.Optional(part);
    }
    throw Lexer.unexpected(token);
  }

  private Query withAttributes(Query clause) {
    Map<String, String> attributes = new TreeMap<>();
    // Adjacent lists are merged: rebuilding the clause for each would take quadratic time.
    do {
      Attributes.read(lexer, attributes);
    } while (!lexer.isFollowedBy('[') && lexer.accept("=>"));
    Query query = clause instanceof Query.Weighted weighted ? weighted.part() : clause;
    double weight = clause instanceof Query.Weighted weighted ? weighted.weight() : 1;
    if (query instanceof Query.VectorRange range) {
      query = vectors.withAttributes(range, attributes);
    }
    int slop = query instanceof Query.Near near ? near.slop() : options.slop();
    boolean inOrder = query instanceof Query.Near near ? near.inOrder() : options.inOrder();
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      String name = attribute.getKey().toLowerCase(Locale.ROOT);
      String value = attribute.getValue();
      switch (name) {
        case "weight" -> weight = Attributes.nonNegative(name, value);
        case "slop" -> slop = (int) Attributes.integer(name, value, -1, Integer.MAX_VALUE);
        case "inorder" -> inOrder = Attributes.bool(name, value);
        case "phonetic" -> {
          if (Attributes.bool(name, value)) {
            throw unsupported("PHONETIC");
          }
        }
        default -> throw arguments("Invalid attribute " + brief(name));
      }
    }
    if (query instanceof Query.And and) {
      query = all(and.parts(), slop, inOrder);
    } else if (query instanceof Query.Near near) {
      query = all(near.parts(), slop, inOrder);
    }
    return query == null || weight == 1 ? query : new Query.Weighted(query, weight);
  }

  // ---- text

  private static boolean isBareWord(Token token) {
    return token.kind() == Kind.WORD && token.isPlain();
  }

  /** In dialect 1, adjacent words bind more tightly than any operator. */
  private Query wordRun(Token first) {
    List<Query> words = new ArrayList<>();
    words.add(term(first));
    while (isBareWord(lexer.peek())) {
      words.add(term(lexer.take()));
    }
    return all(words, options.slop(), options.inOrder());
  }

  private Query term(Token token) {
    if (!token.isPlain()) {
      return starred(token);
    }
    String text = lexer.raw(token);
    if (text.isEmpty()) {
      requireEmptyIndexed(scope.isEmpty() || scope.intersects(withEmpty), token);
      return word(Pattern.exact(""), false);
    }
    if (token.kind() == Kind.QUOTED) {
      return phrase(text.getBytes(ISO_8859_1));
    }
    String folded = Tokenizer.fold(Lexer.unescape(text));
    if (!schema.analysis().isChinese()) {
      return wordUnlessStopword(folded, scope.intersects(stemmed));
    }
    List<Query> words = new ArrayList<>();
    Chinese.pieces(folded, piece -> words.add(isIgnored(piece) ? null : piece(piece)));
    return all(words, options.slop(), options.inOrder());
  }

  /** Chinese stopwords have positions, so a phrase needs them. */
  private Query phrase(byte[] text) {
    List<Query> words = new ArrayList<>();
    if (schema.analysis().isChinese()) {
      Chinese.split(
          text,
          piece -> words.add(isIgnored(piece) && !Chinese.isRun(piece) ? null : piece(piece)));
    } else {
      Tokenizer.split(text, word -> words.add(wordUnlessStopword(word, false)));
    }
    return all(words, 0, true);
  }

  private Query piece(String piece) {
    if (!Chinese.isRun(piece)) {
      return word(Pattern.exact(piece), false);
    }
    List<Query.Word> run = new ArrayList<>();
    Chinese.forEachIdeograph(
        piece, (alone, pair) -> run.add(word(Pattern.exact(pair == null ? alone : pair), false)));
    return run.size() == 1 ? run.get(0) : new Query.Run(run);
  }

  /** A prefix, suffix, infix or wildcard. Ideographs match inside a text in any case. */
  private Query starred(Token token) {
    Pattern pattern = pattern(token, false);
    if (isTooShort(token)) {
      return NONE;
    }
    List<String> pieces =
        chinesePieces(
            Tokenizer.fold(Lexer.unescape(lexer.raw(token))),
            token.match() == Pattern.Kind.WILDCARD);
    if (pieces.isEmpty()) {
      return word(pattern, false);
    }
    List<Query> words = new ArrayList<>();
    for (String piece : pieces) {
      boolean opensLeft = words.isEmpty() && token.match() != Pattern.Kind.PREFIX;
      boolean opensRight =
          words.size() == pieces.size() - 1 && token.match() != Pattern.Kind.SUFFIX;
      words.add(
          Chinese.isRun(piece) || !(opensLeft || opensRight)
              ? piece(piece)
              : word(
                  Pattern.of(opensLeft ? Pattern.Kind.SUFFIX : Pattern.Kind.PREFIX, piece), false));
    }
    return all(words, 0, true);
  }

  /** Empty unless the index is Chinese and the text has ideographs. */
  private List<String> chinesePieces(String text, boolean needsWordBounds) {
    List<String> pieces = new ArrayList<>();
    if (schema.analysis().isChinese()) {
      Chinese.pieces(text, pieces::add);
    }
    if (pieces.stream().noneMatch(Chinese::isRun)) {
      return List.of();
    } else if (needsWordBounds) {
      throw unsupported("a wildcard or fuzzy term in Chinese");
    }
    return pieces;
  }

  private boolean isTooShort(Token token) {
    return options.minPrefixBytes() > 1
        && !token.isPlain()
        && token.match() != Pattern.Kind.WILDCARD
        && Lexer.unescape(lexer.raw(token)).length() < options.minPrefixBytes();
  }

  private boolean isIgnored(String word) {
    return schema.isStopword(word) && !options.keepsStopwords();
  }

  private Query wordUnlessStopword(String text, boolean stems) {
    Query word = word(Pattern.exact(text), stems);
    return isIgnored(text) ? null : word;
  }

  private Query.Word word(Pattern pattern, boolean stems) {
    countTerm();
    return new Query.Word(scope, pattern, stems);
  }

  private Query fuzzy() {
    int distance = 1;
    while (distance < MAX_FUZZY_DISTANCE && lexer.accept("%")) {
      distance++;
    }
    String text = Tokenizer.fold(lexer.takeValue());
    for (int i = 0; i < distance; i++) {
      lexer.expect("%");
    }
    chinesePieces(text, true);
    return word(Pattern.fuzzy(text, distance), false);
  }

  private Pattern pattern(Token token, boolean keepsCase) {
    String text = lexer.raw(token);
    text = token.match() == Pattern.Kind.WILDCARD ? text : Lexer.unescape(text);
    return Pattern.of(token.match(), keepsCase ? text : Tokenizer.fold(text));
  }

  private static void requireEmptyIndexed(boolean isIndexed, Token token) {
    if (!isIndexed) {
      throw Lexer.error(
          "Use `INDEXEMPTY` in field creation in order to index and query for empty strings",
          token);
    }
  }

  private void countTerm() {
    if (++terms > MAX_TERMS) {
      throw limit("terms in a query", MAX_TERMS);
    }
  }

  // ---- fields

  private Query fieldClause(Token name) {
    Token next = lexer.peek();
    if (next.kind() == Kind.SYMBOL
        && !next.is("=>")
        && "=!<>".contains(next.text().substring(0, 1))) {
      return comparison(name, lexer.take());
    }
    List<Token> names = new ArrayList<>(List.of(name));
    while (lexer.accept("|")) {
      countTerm();
      names.add(lexer.expect(Kind.WORD));
    }
    lexer.expect(":");
    if (names.size() == 1 && lexer.accept("{")) {
      return tags(field(name, Type.TAG));
    }
    if (names.size() == 1 && lexer.accept("[")) {
      Query filter = bracketed(name);
      lexer.expect("]");
      return filter;
    }
    if (names.size() == 1 && lexer.peek().is("(") && lexer.isFollowedBy('{')) {
      return tagUnion(field(name, Type.TAG));
    }
    countTerm();
    BitSet outer = scope;
    scope = new BitSet();
    for (Token each : names) {
      int field = field(each, Type.TEXT);
      if (field >= 0 && outer.get(field)) {
        scope.set(field);
      }
    }
    Query text = expression(binding.field);
    scope = outer;
    return text;
  }

  /** The position of a field, or -1 if nothing can match. Dialect 1 tolerates a wrong name. */
  private int field(Token name, Type type) {
    int position = positions.computeIfAbsent(Lexer.unescape(name.text()), schema::indexOf);
    Field field = position < 0 ? null : schema.fields().get(position);
    if (field != null && (type == null || field.type() == type)) {
      return field.has(Option.NOINDEX) ? -1 : position;
    }
    if (isDialect1) {
      return -1;
    }
    throw Lexer.error(field == null ? "Unknown field" : "Expected a " + type + " field", name);
  }

  private Query missing() {
    countTerm();
    lexer.take();
    lexer.expect("(");
    Token name = lexer.expect(Kind.FIELD);
    lexer.expect(")");
    int field = field(name, null);
    if (field < 0 || !schema.fields().get(field).has(Option.INDEXMISSING)) {
      throw Lexer.error("'ismissing' requires a field that is defined with 'INDEXMISSING'", name);
    }
    return new Query.Missing(field);
  }

  private Query tags(int field) {
    boolean keepsCase = field >= 0 && schema.fields().get(field).has(Option.CASESENSITIVE);
    List<Pattern> patterns = new ArrayList<>();
    do {
      countTerm();
      Token first = lexer.take();
      if (!first.isTerm()) {
        throw Lexer.unexpected(first);
      }
      Pattern pattern = pattern(first, keepsCase);
      if (first.isPlain()) {
        StringBuilder tag = new StringBuilder(pattern.literalPrefix());
        while (lexer.peek().isPlain()) {
          tag.append(' ').append(pattern(lexer.take(), keepsCase).literalPrefix());
        }
        requireEmptyIndexed(!tag.isEmpty() || field < 0 || withEmpty.get(field), first);
        pattern = Pattern.exact(tag.toString());
      }
      if (!isTooShort(first)) {
        patterns.add(pattern);
      }
    } while (lexer.accept("|"));
    lexer.expect("}");
    return field < 0 ? NONE : new Query.Tags(field, patterns);
  }

  /** The form <code>({a} | {b})</code>, which LangChain.js sends. */
  private Query tagUnion(int field) {
    List<Query> parts = new ArrayList<>();
    lexer.expect("(");
    do {
      lexer.expect("{");
      parts.add(tags(field));
    } while (lexer.accept("|"));
    lexer.expect(")");
    return parts.size() == 1 ? parts.get(0) : new Query.Or(parts);
  }

  private Query comparison(Token name, Token operator) {
    countTerm();
    lexer.requireDialect2(operator);
    int field = field(name, Type.NUMERIC);
    double value = lexer.takeNumber();
    return switch (operator.text()) {
      case "==" -> range(field, value, false, value, false);
      case "!=" -> new Query.Not(range(field, value, false, value, false));
      case ">", ">=" -> range(field, value, operator.is(">"), Double.POSITIVE_INFINITY, false);
      default -> range(field, Double.NEGATIVE_INFINITY, false, value, operator.is("<"));
    };
  }

  /** A numeric range, a circle or a vector range. */
  private Query bracketed(Token name) {
    countTerm();
    Token first = lexer.peek();
    if (first.isKeyword("VECTOR_RANGE")) {
      lexer.requireDialect2(first);
      return vectors.range(field(name, Type.VECTOR));
    }
    for (String predicate : List.of("WITHIN", "CONTAINS", "INTERSECTS", "DISJOINT")) {
      if (first.isKeyword(predicate)) {
        throw unsupported("GEOSHAPE");
      }
    }
    boolean excludesMin = lexer.accept("(");
    double min = lexer.takeNumber();
    if (!excludesMin && lexer.peek().is("]")) {
      return range(field(name, Type.NUMERIC), min, false, min, false);
    }
    boolean excludesMax = lexer.accept("(");
    double max = lexer.takeNumber();
    return excludesMin || excludesMax || !lexer.peek().isTerm()
        ? range(field(name, Type.NUMERIC), min, excludesMin, max, excludesMax)
        : circle(name, min, max);
  }

  private static Query range(
      int field, double min, boolean excludesMin, double max, boolean excludesMax) {
    if (field < 0 || min > max || (min == max && (excludesMin || excludesMax))) {
      return NONE;
    }
    return new Query.Range(
        field, excludesMin ? Math.nextUp(min) + 0.0 : min, excludesMax ? Math.nextDown(max) : max);
  }

  private Query circle(Token name, double longitude, double latitude) {
    double radius = lexer.takeNumber();
    Token unit = lexer.peek();
    double meters =
        switch (lexer.takeValue().toLowerCase(Locale.ROOT)) {
          case "m" -> 1;
          case "km" -> 1000;
          case "mi" -> 1609.34;
          case "ft" -> 0.3048;
          default -> throw Lexer.error("Invalid GeoFilter unit", unit);
        };
    if (Math.abs(longitude) > 180 || Math.abs(latitude) > Earth.MAX_LATITUDE) {
      throw Lexer.error("Invalid GeoFilter lat/lon", name);
    }
    if (radius <= 0) {
      throw Lexer.error("Invalid GeoFilter radius", name);
    }
    int field = field(name, Type.GEO);
    return field < 0 ? NONE : new Query.Circle(field, longitude, latitude, radius * meters);
  }
}
