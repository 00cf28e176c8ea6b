package io.vigil.core.search.schema;

import static io.vigil.core.search.schema.SchemaParser.VECTOR_DEFAULTS;
import static io.vigil.core.search.schema.SearchErrors.unsupported;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.search.schema.Field.Option;
import io.vigil.core.search.schema.Field.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads the index definitions that Redis Stack 7.2 to Redis 8.12 save in an RDB file.
 *
 * <pre>
 *   record := id phase count index* 0
 *   index  := name flags count field* rule [count stopword*] [synonyms] timeout count alias*
 *   field  := name [path] type options sort-position details
 *   rule   := key-type count prefix* [filter] [language-field] [score-field] [payload-field]
 *             score language index-all
 * </pre>
 */
public final class RedisDefinitions {
  private static final int OLDEST_VERSION = 23;
  private static final int INDEX_ALL_SINCE = 24;
  private static final int EPSILON_SINCE = 25;
  private static final int RERANK_SINCE = 27;
  private static final int COMPRESSION_SINCE = 28;

  /** Version 29 adds a field only for indexes on disk, which open-source Redis does not have. */
  private static final int NEWEST_VERSION = 29;

  private static final int SIGNED_INTEGER = 1;
  private static final int LONGEST_STRING = 1 << 16;
  private static final int MOST_UNPACKED_BYTES = 4 << 20;

  private static final int HAS_STOPWORDS = 0x8;
  private static final int HAS_SYNONYMS = 0x100;
  private static final int TEMPORARY = 0x200;
  private static final int PHONETIC = 0x8;
  private static final int GEOSHAPE = 32;
  private static final int SVS_INTEGERS = 10;

  /** The bit that Redis has for each {@link Option}. Case sensitivity is saved apart. */
  private static final int[] OPTION_BITS = {0, 0x1, 0x20, 0x2, 0x4, 0x40, 0x100, 0x200};

  private static final List<String> LANGUAGES =
      List.of(
          ("english arabic basque catalan chinese danish dutch finnish french german greek hindi"
                  + " hungarian italian indonesian irish lithuanian nepali norwegian portuguese"
                  + " romanian russian spanish swedish tamil turkish armenian serbian yiddish")
              .split(" ", 0));

  private final RdbInput input;
  private final Analysis analysis;
  private final List<Omission> omissions = new ArrayList<>();
  private final List<Definition> definitions = new ArrayList<>();
  private int version;
  private String indexName;

  /** The first feature of the present index that Vigil lacks, or null. */
  private String missing;

  public record Definition(Schema schema, List<String> aliases) {}

  private RedisDefinitions(byte[] record, Analysis analysis) {
    input = RdbInput.of(record, MOST_UNPACKED_BYTES);
    this.analysis = analysis;
  }

  /**
   * Parses a module AUX record, without its opcode.
   *
   * @param analysis the settings, which Redis does not save
   * @param omissions receives what is damaged or needs a feature that Vigil lacks, and may throw
   */
  public static List<Definition> parse(
      byte[] record, Analysis analysis, Consumer<Omission> omissions) {
    RedisDefinitions reader = new RedisDefinitions(record, analysis);
    try {
      reader.record(record.length);
    } catch (RdbException e) {
      reader.omissions.add(new Omission("indexes", e.getMessage()));
    } catch (CommandError e) {
      reader.omissions.add(new Omission("indexes", Omission.reason(e)));
    }
    reader.omissions.forEach(omissions);
    return reader.definitions;
  }

  private void record(int length) throws RdbException {
    long id = input.identifier();
    version = ModuleId.version(id);
    integer(); // Whether the record precedes or follows the keys.
    int count = count();
    if (ModuleId.name(id).equals(IndexRecord.REDIS_DICTIONARIES)) {
      dictionaries(count);
      return;
    }
    require(ModuleId.name(id).equals("ft_index0"));
    if (count != 0 && (version < OLDEST_VERSION || version > NEWEST_VERSION)) {
      throw unsupported("encoding version " + version);
    }
    for (int i = 0; i < count; i++) {
      index();
    }
    require(input.length() == ModuleValue.END && input.offset() == length);
  }

  /** RediSearch 2 also saves those that have been emptied. */
  private void dictionaries(int count) throws RdbException {
    for (int i = 0; i < count; i++) {
      name();
      if (integer() != 0) {
        omissions.add(Omission.DICTIONARIES);
        return;
      }
    }
  }

  /** Reads an unsupported index to its end too, for the sake of those that follow. */
  private void index() throws RdbException {
    indexName = name();
    missing = null;
    Definition unchecked = definition();
    try {
      if (missing != null) {
        throw unsupported(missing);
      }
      Arguments command = Arguments.of(unchecked.schema.toArguments().toArray(String[]::new));
      definitions.add(new Definition(SchemaParser.create(command).schema(), unchecked.aliases));
    } catch (CommandError e) {
      omissions.add(Omission.of(indexName, e));
    }
  }

  private Definition definition() throws RdbException {
    long flags = integer();
    refuseIf((flags & HAS_SYNONYMS) != 0, "FT.SYNUPDATE");
    refuseIf((flags & TEMPORARY) != 0, "TEMPORARY");
    List<Field> fields = new ArrayList<>();
    for (int left = count(); left > 0; left--) {
      fields.add(field());
    }
    String keyType = name();
    require(keyType.equals("HASH") || keyType.equals("JSON"));
    List<String> prefixes = names();
    for (String option : List.of("FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD")) {
      if (integer() != 0) {
        refuseIf(true, option);
        name();
      }
    }
    double score = real();
    int code = count();
    String language = code < LANGUAGES.size() ? LANGUAGES.get(code) : "number " + code;
    refuseIf(code != 0 && !language.equals("chinese"), "LANGUAGE " + language);
    refuseIf(version >= INDEX_ALL_SINCE && integer() != 0, "INDEXALL");
    SortedSet<String> stopwords = (flags & HAS_STOPWORDS) == 0 ? null : new TreeSet<>();
    for (int left = stopwords == null ? 0 : count(); left > 0; left--) {
      stopwords.add(string());
    }
    for (int left = (flags & HAS_SYNONYMS) == 0 ? 0 : count(); left > 0; left--) {
      name();
      names(); // The term's groups.
    }
    integer(); // The timeout of a temporary index.
    Analysis own =
        new Analysis(
            language.equals("chinese"), analysis.minStemBytes(), analysis.elementDistance());
    return new Definition(
        new Schema(indexName, keyType.equals("JSON"), prefixes, stopwords, score, own, fields),
        names());
  }

  private Field field() throws RdbException {
    String name = name();
    String path = integer() == 0 ? name : name();
    int code = count();
    refuseIf(code == GEOSHAPE, "GEOSHAPE");
    Type type =
        switch (code) {
          case 1 -> Type.TEXT;
          case 2 -> Type.NUMERIC;
          case 4, GEOSHAPE -> Type.GEO;
          case 8 -> Type.TAG;
          case 16 -> Type.VECTOR;
          default -> throw damaged();
        };
    long saved = integer();
    refuseIf((saved & PHONETIC) != 0, "PHONETIC");
    int options = 0;
    for (Option option : Option.values()) {
      options |= (saved & OPTION_BITS[option.ordinal()]) == 0 ? 0 : SchemaParser.bit(option);
    }
    integer(); // The position among the sortable fields.
    double weight = 1;
    char separator = 0;
    if (type == Type.TEXT) {
      integer(); // The position among the text fields.
      weight = real();
    } else if (type == Type.TAG) {
      options |= (integer() & 1) == 0 ? 0 : SchemaParser.bit(Option.CASESENSITIVE);
      String text = string();
      require(text.length() == 1);
      separator = text.charAt(0);
    } else if (code == GEOSHAPE) {
      integer(); // The coordinate system.
    }
    Field.Vector vector = type == Type.VECTOR ? vector() : null;
    if (vector != null && vector.isHnsw() && version >= COMPRESSION_SINCE) {
      refuseIf(integer() != 0, "COMPRESSION SQ8");
      integer(); // TRAINING_THRESHOLD
    }
    if (vector != null && vector.isHnsw() && version >= RERANK_SINCE) {
      integer(); // RERANK, which concerns only indexes on disk.
    }
    return new Field(path, name, type, options, weight, separator, vector);
  }

  private Field.Vector vector() throws RdbException {
    integer(); // The length in bytes.
    long algorithm = integer();
    boolean isHnsw = algorithm == 2;
    require(isHnsw || algorithm == 0);
    if (isHnsw && integer() != 1) {
      refuseIf(true, "SVS-VAMANA");
      for (int i = 0; i < SVS_INTEGERS; i++) {
        integer();
      }
      real();
      return null;
    } else if (isHnsw) {
      integer(); // When Redis removes deleted nodes.
    }
    int type = count();
    require(type < Encoding.FIELD_TYPES.size());
    int dimension = count();
    int metric = count();
    require(metric < Metric.values().length);
    refuseIf(integer() != 0, "a path to several vectors");
    if (version < EPSILON_SINCE) {
      integer(); // INITIAL_CAP
      if (!isHnsw) {
        integer(); // BLOCK_SIZE
      }
    }
    return new Field.Vector(
        isHnsw,
        Encoding.FIELD_TYPES.get(type),
        dimension,
        Metric.values()[metric],
        isHnsw ? count() : VECTOR_DEFAULTS.m(),
        isHnsw ? count() : VECTOR_DEFAULTS.efConstruction(),
        isHnsw ? count() : VECTOR_DEFAULTS.efRuntime(),
        isHnsw && version >= EPSILON_SINCE ? real() : VECTOR_DEFAULTS.epsilon());
  }

  private List<String> names() throws RdbException {
    List<String> names = new ArrayList<>();
    for (int left = count(); left > 0; left--) {
      names.add(name());
    }
    return names;
  }

  private String name() throws RdbException {
    String text = string();
    require(text.endsWith("\0"));
    return text.substring(0, text.length() - 1);
  }

  private String string() throws RdbException {
    require(input.length() == ModuleValue.STRING);
    input.string();
    require(input.stringLength <= LONGEST_STRING);
    String text = new String(input.stringArray, input.stringOffset, input.stringLength, ISO_8859_1);
    input.commit();
    return text;
  }

  private int count() throws RdbException {
    long value = integer();
    require(value >= 0 && value <= Integer.MAX_VALUE);
    return (int) value;
  }

  private long integer() throws RdbException {
    long tag = input.length();
    long value = input.identifier();
    require(tag == ModuleValue.INTEGER || tag == SIGNED_INTEGER);
    return value;
  }

  private double real() throws RdbException {
    long tag = input.length();
    long bits = input.littleEndian(Double.BYTES);
    require(tag == ModuleValue.DOUBLE);
    return Double.longBitsToDouble(bits);
  }

  private void require(boolean valid) {
    if (!valid || input.starved()) {
      throw damaged();
    }
  }

  private CommandError damaged() {
    return new CommandError("ERR the definition is damaged at byte " + input.offset());
  }

  private void refuseIf(boolean used, String feature) {
    if (used && missing == null) {
      missing = feature;
    }
  }
}
