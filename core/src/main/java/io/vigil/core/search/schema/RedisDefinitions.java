package io.vigil.core.search.schema;

import static io.vigil.core.search.schema.SchemaParser.VECTOR_DEFAULTS;
import static io.vigil.core.search.schema.SearchErrors.unsupported;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Quote;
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

/**
 * Reads the index definitions that Redis Stack 7.2 to Redis 8.10 save in an RDB file.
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
  private static final int NEWEST_VERSION = 27;
  private static final int SIGNED_INTEGER = 1;
  private static final int LONGEST_STRING = 1 << 16;

  private static final int HAS_STOPWORDS = 0x8;
  private static final int HAS_SYNONYMS = 0x100;
  private static final int TEMPORARY = 0x200;
  private static final int PHONETIC = 0x8;

  /** The bit that Redis has for each {@link Option}. Case sensitivity is saved apart. */
  private static final int[] OPTION_BITS = {0, 0x1, 0x20, 0x2, 0x4, 0x40, 0x100, 0x200};

  private final RdbInput input;
  private int version;
  private String indexName;

  public record Definition(Schema schema, List<String> aliases) {}

  private RedisDefinitions(byte[] record) {
    input = RdbInput.of(record, LONGEST_STRING);
  }

  /**
   * Parses a module AUX record, without its opcode.
   *
   * @throws CommandError if it is damaged or uses a feature that Vigil lacks
   */
  public static List<Definition> parse(byte[] record) {
    RedisDefinitions reader = new RedisDefinitions(record);
    try {
      return reader.definitions(record.length);
    } catch (RdbException e) {
      throw reader.failure(e.getMessage());
    } catch (CommandError e) {
      throw reader.failure(e.text().substring(e.text().indexOf(' ') + 1));
    }
  }

  private CommandError failure(String reason) {
    String what =
        indexName == null ? "indexes" : "index " + Quote.of(SearchErrors.brief(indexName));
    return new CommandError("ERR cannot load Redis's search " + what + ": " + reason);
  }

  private List<Definition> definitions(int length) throws RdbException {
    long id = input.identifier();
    require(ModuleId.name(id).equals("ft_index0"));
    version = ModuleId.version(id);
    integer(); // Whether the record precedes or follows the keys.
    long count = integer();
    if (count != 0 && (version < OLDEST_VERSION || version > NEWEST_VERSION)) {
      throw unsupported("encoding version " + version);
    }
    List<Definition> definitions = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      definitions.add(definition());
      indexName = null;
    }
    require(count >= 0 && input.length() == ModuleValue.END && input.offset() == length);
    return definitions;
  }

  private Definition definition() throws RdbException {
    indexName = name();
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
      refuseIf(integer() != 0, option);
    }
    double score = real();
    refuseIf(integer() != 0, "a LANGUAGE other than English");
    refuseIf(version >= INDEX_ALL_SINCE && integer() != 0, "INDEXALL");
    SortedSet<String> stopwords = (flags & HAS_STOPWORDS) == 0 ? null : new TreeSet<>();
    for (int left = stopwords == null ? 0 : count(); left > 0; left--) {
      stopwords.add(string());
    }
    integer(); // The timeout of a temporary index.
    List<String> aliases = names();
    Schema unchecked =
        new Schema(indexName, keyType.equals("JSON"), prefixes, stopwords, score, fields);
    Arguments command = Arguments.of(unchecked.toArguments().toArray(String[]::new));
    return new Definition(SchemaParser.create(command).schema(), aliases);
  }

  private Field field() throws RdbException {
    String name = name();
    String path = integer() == 0 ? name : name();
    Type type =
        switch (count()) {
          case 1 -> Type.TEXT;
          case 2 -> Type.NUMERIC;
          case 4 -> Type.GEO;
          case 8 -> Type.TAG;
          case 16 -> Type.VECTOR;
          case 32 -> throw unsupported("GEOSHAPE");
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
    }
    Field.Vector vector = type == Type.VECTOR ? vector() : null;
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
    if (isHnsw) {
      refuseIf(integer() != 1, "SVS-VAMANA");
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

  private static void refuseIf(boolean used, String feature) {
    if (used) {
      throw unsupported(feature);
    }
  }
}
