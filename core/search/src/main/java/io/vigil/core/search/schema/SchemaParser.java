package io.vigil.core.search.schema;

import static io.vigil.core.search.schema.SearchErrors.arguments;
import static io.vigil.core.search.schema.SearchErrors.brief;
import static io.vigil.core.search.schema.SearchErrors.limit;
import static io.vigil.core.search.schema.SearchErrors.unsupported;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.search.schema.Field.Option;
import io.vigil.core.search.schema.Field.Type;
import io.vigil.core.search.text.Tokenizer;
import io.vigil.core.spec.CommandError;
import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Metric;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Parses FT.CREATE and FT.ALTER. Every schema passes through here, also one from a file. */
public final class SchemaParser {
  public static final int MAX_FIELDS = 1024;
  public static final int MAX_PREFIXES = 1024;
  public static final int MAX_STOPWORDS = 1024;
  public static final int MAX_NAME_BYTES = 1024;
  public static final int MAX_DIMENSION = 32_768;
  public static final int MAX_M = 512;
  public static final int MAX_EF_CONSTRUCTION = 4096;
  public static final int MAX_EF_RUNTIME = 1_000_000;

  static final Field.Vector VECTOR_DEFAULTS =
      new Field.Vector(false, null, 0, null, 16, 200, 10, 0.01);

  private final Arguments args;
  private int at = 2;

  public record Creation(Schema schema, boolean skipsInitialScan) {}

  private SchemaParser(Arguments args) {
    this.args = args;
  }

  /** Parses a whole FT.CREATE command. */
  public static Creation create(Arguments command) {
    return new SchemaParser(command).creation();
  }

  /** Parses a whole FT.ALTER command, whose fields follow those of {@code schema}. */
  public static Schema alter(Schema schema, Arguments command) {
    SchemaParser parser = new SchemaParser(command);
    if (parser.accept("SKIPINITIALSCAN")) {
      throw unsupported("FT.ALTER with SKIPINITIALSCAN");
    }
    if (!parser.accept("SCHEMA")) {
      throw arguments("ALTER must be followed by SCHEMA");
    }
    if (!parser.accept("ADD")) {
      throw arguments("Unknown action passed to ALTER SCHEMA");
    }
    return storable(
        new Schema(
            schema.name(),
            schema.isJson(),
            schema.prefixes(),
            schema.customStopwords(),
            schema.defaultScore(),
            schema.analysis(),
            parser.fields(schema.fields(), schema.isJson())));
  }

  /** Fields that are named like keywords could make the stored form read as another schema. */
  private static Schema storable(Schema schema) {
    Arguments stored = Arguments.of(schema.toArguments().toArray(String[]::new));
    if (!new SchemaParser(stored).definition().schema.equals(schema)) {
      throw arguments("A field name is ambiguous with a keyword");
    }
    return schema;
  }

  private Creation creation() {
    Creation creation = definition();
    storable(creation.schema);
    return creation;
  }

  private Creation definition() {
    at = 1;
    String name = name("the index name");
    boolean isJson = false;
    boolean skipsScan = false;
    double score = 1;
    boolean isChinese = false;
    int minStemBytes = Analysis.DEFAULT.minStemBytes();
    int elementDistance = Analysis.DEFAULT.elementDistance();
    List<String> prefixes = List.of();
    SortedSet<String> stopwords = null;
    while (!accept("SCHEMA")) {
      if (at == args.count()) {
        throw arguments("No schema found");
      }
      String option = keyword("FT.CREATE");
      switch (option) {
        case "ON" -> isJson = isJson(keyword(option));
        case "PREFIX" -> prefixes = names(option, MAX_PREFIXES);
        case "STOPWORDS" -> stopwords = folded(names(option, MAX_STOPWORDS));
        case "SCORE" -> score = number(option, 1);
        case "SKIPINITIALSCAN" -> skipsScan = true;
        case "LANGUAGE" -> isChinese = Analysis.isChinese(name(option));
        case "MINSTEMLEN" -> minStemBytes = integer(option, 2, Integer.MAX_VALUE);
        case "MULTI_TEXT_SLOP" -> elementDistance = integer(option, 1, 100_000);
        case "INDEXALL" -> requireValue(option, "DISABLE");
        // These make Redis store less. Vigil answers as if they were absent.
        case "MAXTEXTFIELDS", "NOHL", "NOOFFSETS", "NOFIELDS", "NOFREQS" -> {}
        case "FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD", "TEMPORARY", "ASYNC" ->
            throw unsupported("FT.CREATE with " + option);
        default -> throw arguments("Unknown argument `" + previous() + "`");
      }
    }
    prefixes = prefixes.isEmpty() ? List.of("") : prefixes;
    List<Field> fields = fields(List.of(), isJson);
    Analysis analysis = new Analysis(isChinese, minStemBytes, elementDistance);
    return new Creation(
        new Schema(name, isJson, prefixes, stopwords, score, analysis, fields), skipsScan);
  }

  private static boolean isJson(String keyType) {
    if (!keyType.equals("JSON") && !keyType.equals("HASH")) {
      throw arguments("Invalid rule type: ON takes HASH or JSON");
    }
    return keyType.equals("JSON");
  }

  private static SortedSet<String> folded(List<String> words) {
    SortedSet<String> folded = new TreeSet<>();
    words.forEach(word -> folded.add(Tokenizer.fold(word)));
    return Collections.unmodifiableSortedSet(folded);
  }

  private List<Field> fields(List<Field> existing, boolean isJson) {
    if (at == args.count()) {
      throw arguments("Fields arguments are missing");
    }
    List<Field> fields = new ArrayList<>(existing);
    Set<String> names = new HashSet<>();
    existing.forEach(field -> names.add(field.name()));
    while (at < args.count()) {
      if (fields.size() == MAX_FIELDS) {
        throw limit("fields in a schema", MAX_FIELDS);
      }
      Field field = field(isJson);
      if (!names.add(field.name())) {
        throw arguments("Duplicate field in schema - " + brief(field.name()));
      }
      fields.add(field);
    }
    return List.copyOf(fields);
  }

  private Field field(boolean isJson) {
    String path = name("a field");
    String name = accept("AS") ? name("AS") : path;
    if (at == args.count()) {
      throw arguments("Field `" + brief(name) + "` does not have a type");
    }
    if (accept("GEOSHAPE")) {
      throw unsupported("GEOSHAPE");
    }
    Type type = args.constant(at++, Type.values());
    if (type == null) {
      throw arguments("Invalid field type for field `" + brief(name) + "`");
    }
    Field.Vector vector = type == Type.VECTOR ? vector() : null;
    int options = 0;
    double weight = 1;
    char separator = type == Type.TAG && !isJson ? ',' : 0;
    while (at < args.count() && !isAliasedField()) {
      Option option = args.constant(at, Option.values());
      if (option != null && applies(option, type, options)) {
        options |= bit(option);
        at++;
      } else if (type == Type.TEXT && accept("WEIGHT")) {
        weight = number("WEIGHT", Float.MAX_VALUE);
      } else if (type == Type.TEXT && accept("PHONETIC")) {
        throw unsupported("PHONETIC");
      } else if (type == Type.TAG && accept("SEPARATOR")) {
        separator = separator();
      } else {
        break;
      }
    }
    boolean keepsCase =
        isJson || type == Type.NUMERIC || (options & bit(Option.CASESENSITIVE)) != 0;
    if (keepsCase && (options & bit(Option.SORTABLE)) != 0) {
      options |= bit(Option.UNF);
    }
    Field field = new Field(path, name, type, options, weight, separator, vector);
    if (field.has(Option.NOINDEX) && field.has(Option.INDEXMISSING)) {
      throw arguments("Field `" + brief(name) + "` cannot have both `NOINDEX` and `INDEXMISSING`");
    }
    return field;
  }

  /** Tells a field that is named like an option, as in {@code weight AS w NUMERIC}, from one. */
  private boolean isAliasedField() {
    return at + 3 < args.count()
        && args.is(at + 1, "AS")
        && args.constant(at + 3, Type.values()) != null;
  }

  static int bit(Option option) {
    return 1 << option.ordinal();
  }

  private static boolean applies(Option option, Type type, int earlier) {
    return switch (option) {
      case CASESENSITIVE -> type == Type.TAG;
      case NOSTEM -> type == Type.TEXT;
      case WITHSUFFIXTRIE, INDEXEMPTY -> type == Type.TAG || type == Type.TEXT;
      case SORTABLE, NOINDEX -> type != Type.VECTOR;
      case UNF -> (earlier & bit(Option.SORTABLE)) != 0;
      case INDEXMISSING -> true;
    };
  }

  private char separator() {
    String text = name("SEPARATOR");
    if (text.length() != 1) {
      throw arguments("Tag separator must be a single character. Got `" + brief(text) + "`");
    }
    return text.charAt(0);
  }

  private Field.Vector vector() {
    String algorithm = keyword("vector similarity algorithm");
    boolean isHnsw = algorithm.equals("HNSW");
    if (!isHnsw && !algorithm.equals("FLAT")) {
      throw algorithm.equals("SVS-VAMANA")
          ? unsupported(algorithm)
          : bad("vector similarity algorithm", "expected FLAT or HNSW");
    }
    int count = integer("vector similarity number of parameters", 0, args.count() - at - 1);
    if (count % 2 != 0) {
      throw bad("vector similarity number of parameters", "expected an even number");
    }
    Encoding type = null;
    int dimension = 0;
    Metric metric = null;
    int m = VECTOR_DEFAULTS.m();
    int efConstruction = VECTOR_DEFAULTS.efConstruction();
    int efRuntime = VECTOR_DEFAULTS.efRuntime();
    double epsilon = VECTOR_DEFAULTS.epsilon();
    for (int i = 0; i < count; i += 2) {
      String option = keyword(algorithm);
      if (!isHnsw && List.of("M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON").contains(option)) {
        throw bad("algorithm FLAT", option);
      }
      switch (option) {
        case "TYPE" -> type = vectorType();
        case "DIM" -> dimension = integer(option, 1, MAX_DIMENSION);
        case "DISTANCE_METRIC" -> metric = metric();
        case "M" -> m = integer(option, 2, MAX_M);
        case "EF_CONSTRUCTION" -> efConstruction = integer(option, 1, MAX_EF_CONSTRUCTION);
        case "EF_RUNTIME" -> efRuntime = integer(option, 1, MAX_EF_RUNTIME);
        case "EPSILON" -> epsilon = number(option, Float.MAX_VALUE);
        case "INITIAL_CAP", "BLOCK_SIZE" -> integer(option, 0, Integer.MAX_VALUE);
        default -> throw bad("algorithm " + algorithm, previous());
      }
    }
    if (type == null || dimension == 0 || metric == null) {
      String missing = type == null ? "TYPE" : dimension == 0 ? "DIM" : "DISTANCE_METRIC";
      throw arguments(
          "Missing mandatory parameter: cannot create "
              + algorithm
              + " index without specifying "
              + missing
              + " argument");
    }
    return new Field.Vector(isHnsw, type, dimension, metric, m, efConstruction, efRuntime, epsilon);
  }

  private Encoding vectorType() {
    Encoding type =
        args.constant(next("vector TYPE"), Encoding.FIELD_TYPES.toArray(Encoding[]::new));
    if (type == null) {
      throw bad("vector TYPE", "expected one of " + Encoding.FIELD_TYPES);
    }
    return type;
  }

  private Metric metric() {
    Metric metric = args.constant(next("DISTANCE_METRIC"), Metric.values());
    if (metric == null) {
      throw bad("DISTANCE_METRIC", "expected L2, IP or COSINE");
    }
    return metric;
  }

  private boolean accept(String keyword) {
    boolean found = at < args.count() && args.is(at, keyword);
    at += found ? 1 : 0;
    return found;
  }

  private int next(String what) {
    if (at >= args.count()) {
      throw bad(what, "Expected an argument, but none provided");
    }
    return at++;
  }

  private String previous() {
    return brief(args.text(at - 1, MAX_NAME_BYTES));
  }

  private String keyword(String what) {
    return args.text(next(what), MAX_NAME_BYTES).toUpperCase(Locale.ROOT);
  }

  private void requireValue(String option, String supported) {
    if (!keyword(option).equals(supported)) {
      throw unsupported(option + " " + previous());
    }
  }

  private String name(String what) {
    int index = next(what);
    if (args.length(index) > MAX_NAME_BYTES) {
      throw limit("bytes in " + what, MAX_NAME_BYTES);
    }
    return args.text(index);
  }

  private List<String> names(String option, int most) {
    List<String> names = new ArrayList<>();
    for (int left = integer(option, 0, most); left > 0; left--) {
      names.add(name(option));
    }
    return List.copyOf(names);
  }

  private int integer(String what, int min, int max) {
    int index = next(what);
    long value = Numbers.parseLong(args.array(index), args.offset(index), args.length(index), -1);
    if (value < min || value > max) {
      throw bad(what, "expected an integer from " + min + " to " + max);
    }
    return (int) value;
  }

  private double number(String what, double max) {
    int index = next(what);
    int length = args.length(index);
    double value =
        length > MAX_NAME_BYTES
            ? Double.NaN
            : Numbers.parseDouble(args.array(index), args.offset(index), length);
    if (!(value >= 0 && value <= max)) {
      throw bad(what, "expected a number " + (max == 1 ? "from 0 to 1" : "of 0 or more"));
    }
    return value + 0.0;
  }

  private static CommandError bad(String what, String reason) {
    return arguments("Bad arguments for " + what + ": " + reason);
  }
}
