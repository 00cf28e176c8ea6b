package io.vigil.core.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Earth;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.search.schema.Analysis;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.Field.Option;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.text.Chinese;
import io.vigil.core.search.text.Stemmer;
import io.vigil.core.search.text.Tokenizer;
import io.vigil.core.spec.CommandError;
import io.vigil.core.structure.SortedPairs;
import io.vigil.core.type.DocumentType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/**
 * The terms, numbers and vectors of one key. They depend on nothing but its value and the schema.
 */
final class Extraction implements DocumentType.Sink {
  private static final CommandError NO_ROOM = new CommandError("No memory for the value");

  /** What a distinct term takes at most besides its text, here and in the index. */
  private static final int TERM_BYTES = 256;

  /** By field; null where there is none. They are read even if another field is invalid. */
  final byte[][] vectors;

  /** Why the key stays out of the index, or null. */
  String failure;

  /** True if memory ran out, so that nothing here is complete. */
  boolean lacksRoom;

  private final Schema schema;
  private final Keyspace keyspace;
  private final Map<String, Occurrences> terms = new LinkedHashMap<>();
  private final List<FieldNumber> numbers = new ArrayList<>();
  private int textFields;
  private int position;
  private int occurrences;
  private long length;
  private long reservedBytes;
  private long checkedBytes;

  private Field field;
  private int fieldIndex;
  private int valueCount;

  private record FieldNumber(int field, long value) {}

  private static final class Occurrences {
    int id;
    int[] positions = {};
    int count;

    /** Itself if the word is its own stem; null until that is needed. */
    Occurrences stem;
  }

  Extraction(
      Schema schema,
      List<DocumentType.Path> paths,
      Database database,
      long record,
      IntPredicate skipsField) {
    this.schema = schema;
    keyspace = database.keyspace();
    vectors = new byte[paths.size()][];
    for (; fieldIndex < paths.size() && !lacksRoom; fieldIndex++) {
      if (skipsField.test(fieldIndex)) {
        continue;
      }
      field = schema.fields().get(fieldIndex);
      try {
        readField(paths.get(fieldIndex), database, record);
      } catch (CommandError invalid) {
        vectors[fieldIndex] = null;
        failure = invalid.text() + " in field " + SearchErrors.brief(field.name());
      }
    }
    long expiryMs = database.expiry().earliestDeadlineMs(record);
    if (expiryMs != Long.MAX_VALUE) {
      numbers.add(new FieldNumber(Entry.EXPIRY, expiryMs));
    }
  }

  private void readField(DocumentType.Path path, Database database, long record) {
    valueCount = 0;
    if (field.has(Option.NOINDEX)) {
      return;
    }
    if (!path.read(database, record, this)) {
      if (field.has(Option.INDEXMISSING)) {
        term(Terms.MISSING, field.name());
      }
    } else if (field.type() == Field.Type.TEXT) {
      numbers.add(textFields++, new FieldNumber(fieldIndex, position));
    } else if (field.type() == Field.Type.VECTOR) {
      require(valueCount == field.vector().dimension(), "Invalid vector length");
      require(
          field.vector().type().isFinite(vectors[fieldIndex]), "A vector component is not finite");
    }
  }

  private static void require(boolean isValid, String problem) {
    if (!isValid) {
      throw new CommandError(problem);
    }
  }

  /** The write has happened, so the index may use the overdraft. */
  @Override
  public void reserve(long bytes) {
    reservedBytes += 2 * bytes;
    if (reservedBytes > checkedBytes) {
      checkedBytes = reservedBytes + MemoryBudget.SMALL_BYTES;
      lacksRoom = reservedBytes > Integer.MAX_VALUE || !keyspace.canLoad(reservedBytes);
      if (lacksRoom) {
        throw NO_ROOM;
      }
    }
  }

  /** About 50 ns each. */
  long workUnits() {
    return 20L * (terms.size() + numbers.size()) + 4L * occurrences + reservedBytes / 256;
  }

  @Override
  public void string(byte[] value) {
    switch (field.type()) {
      case TEXT -> text(value);
      case TAG ->
          Tokenizer.tags(value, field.separator(), field.has(Option.CASESENSITIVE), this::tag);
      case NUMERIC ->
          number(schema.isJson() ? Double.NaN : Numbers.parseDouble(value, 0, value.length));
      case GEO -> point(new String(value, ISO_8859_1).strip().split("[, ]+", 3));
      case VECTOR -> {
        valueCount = field.vector().dimension();
        require(
            !schema.isJson() && value.length == field.vector().bytes(), "Invalid vector blob size");
        vectors[fieldIndex] = value;
      }
    }
  }

  @Override
  public void number(double value) {
    if (field.type() == Field.Type.VECTOR) {
      require(valueCount < field.vector().dimension(), "Invalid vector length");
      if (valueCount == 0) {
        reserve(field.vector().bytes());
        vectors[fieldIndex] = new byte[field.vector().bytes()];
      }
      require(
          field.vector().type().put(vectors[fieldIndex], valueCount++, value),
          "Invalid vector element");
    } else {
      require(field.type() == Field.Type.NUMERIC, "Invalid JSON type: a number");
      require(!Double.isNaN(value), "Invalid numeric value");
      add(SortedPairs.keyOf(value));
    }
  }

  @Override
  public void bool(boolean value) {
    require(field.type() == Field.Type.TAG, "Invalid JSON type: a boolean");
    tag(Boolean.toString(value));
  }

  @Override
  public void container() {
    throw new CommandError("Invalid JSON type: an object or nested array");
  }

  private void point(String[] parts) {
    require(parts.length == 2, "Invalid geo string");
    double longitude = Numbers.parseDouble(parts[0].getBytes(ISO_8859_1), 0, parts[0].length());
    double latitude = Numbers.parseDouble(parts[1].getBytes(ISO_8859_1), 0, parts[1].length());
    require(
        Math.abs(longitude) <= 180 && Math.abs(latitude) <= Earth.MAX_LATITUDE,
        "Invalid geo coordinates");
    add(GeoPoint.of(longitude, latitude));
  }

  private void add(long number) {
    reserve(3 * Entry.NUMBER_BYTES);
    numbers.add(new FieldNumber(fieldIndex, number));
  }

  private void tag(String tag) {
    if (!tag.isEmpty() || field.has(Option.INDEXEMPTY)) {
      term(fieldIndex, tag);
    }
  }

  private void text(byte[] value) {
    require(position < 1 << 30, "Too many values");
    position += valueCount++ == 0 ? 0 : schema.analysis().elementDistance() - 1;
    if (value.length == 0 && field.has(Option.INDEXEMPTY)) {
      word("");
    }
    if (schema.analysis().isChinese()) {
      reserve(2L * value.length);
      Chinese.split(value, this::piece);
    } else {
      Tokenizer.split(value, this::word);
    }
  }

  /** Stopwords stay among the ideographs, since they may be parts of longer words. */
  private void piece(String piece) {
    if (!Chinese.isRun(piece)) {
      word(piece);
      return;
    }
    Chinese.forEachIdeograph(
        piece,
        (alone, pair) -> {
          advance(alone);
          if (pair != null) {
            occur(term(Terms.WORDS, pair));
          }
        });
  }

  private Occurrences advance(String word) {
    position++;
    length += Math.max(1, (int) field.weight());
    Occurrences own = term(Terms.WORDS, word);
    occur(own);
    return own;
  }

  private void word(String word) {
    if (schema.isStopword(word)) {
      return;
    }
    Occurrences own = advance(word);
    Analysis analysis = schema.analysis();
    if (!field.has(Option.NOSTEM)
        && !analysis.isChinese()
        && word.length() >= analysis.minStemBytes()) {
      if (own.stem == null) {
        String stem = Stemmer.stem(word);
        own.stem = stem.equals(word) ? own : term(Terms.STEMS, stem);
      }
      if (own.stem != own) {
        occur(own.stem);
      }
    }
  }

  private Occurrences term(int space, String text) {
    return terms.computeIfAbsent(
        Terms.term(space, text),
        term -> {
          reserve(TERM_BYTES / 2 + term.length());
          return new Occurrences();
        });
  }

  private void occur(Occurrences term) {
    reserve(2 * Integer.BYTES);
    if (term.count == term.positions.length) {
      term.positions = Arrays.copyOf(term.positions, 2 * term.count + 1);
    }
    term.positions[term.count++] = position;
    occurrences++;
  }

  /**
   * Takes over an earlier expiry time: that of a large hash is a bound, which rises unannounced.
   */
  void keepExpiryOf(Entry entry) {
    int last = numbers.size() - 1;
    if (last >= 0 && last < entry.numberCount() && numbers.get(last).field == Entry.EXPIRY) {
      numbers.set(
          last,
          new FieldNumber(Entry.EXPIRY, Math.min(numbers.get(last).value, entry.number(last))));
    }
  }

  /** The bytes of an {@link Entry}, with the terms numbered by {@code ids}. */
  byte[] encode(ToIntFunction<String> ids) {
    terms.forEach((text, term) -> term.id = ids.applyAsInt(text));
    List<Occurrences> sorted = new ArrayList<>(terms.values());
    sorted.sort(Comparator.comparingInt(term -> term.id));
    int bytes =
        Entry.HEADER_BYTES
            + sorted.size() * Entry.TERM_BYTES
            + numbers.size() * Entry.NUMBER_BYTES
            + occurrences * Integer.BYTES;
    ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.putInt(sorted.size())
        .putInt(numbers.size())
        .putInt((int) Math.min(length, Integer.MAX_VALUE));
    int end = 0;
    for (Occurrences term : sorted) {
      end += term.count;
      out.putInt(term.id).putInt(end);
    }
    numbers.forEach(number -> out.putInt(number.field).putLong(number.value));
    for (Occurrences term : sorted) {
      for (int i = 0; i < term.count; i++) {
        out.putInt(term.positions[i]);
      }
    }
    return out.array();
  }
}
