package io.vigil.core.persist.aof;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.Quote;
import io.vigil.core.base.Sequences;
import io.vigil.core.base.SplitArguments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The files that make up an append-only file, in the format of Redis 7.
 *
 * <pre>
 *   file appendonly.aof.2.base.rdb seq 2 type b      all data at one moment
 *   file appendonly.aof.1.incr.aof seq 1 type h      history: no longer needed, to be deleted
 *   file appendonly.aof.2.incr.aof seq 2 type i      what changed since, oldest first
 *   file appendonly.aof.3.incr.aof seq 3 type i
 * </pre>
 *
 * <p>Loading reads the base, then the increments in order. A manifest never changes: each change
 * makes a new one, which is written beside the old and renamed over it.
 *
 * @param base all data at one moment; null when the increments begin with an empty data set
 * @param history what a rewrite has replaced
 * @param increments what changed since the base, oldest first
 */
public record Manifest(Segment base, List<Segment> history, List<Segment> increments) {
  /** Nothing written yet. */
  public static final Manifest EMPTY = new Manifest(null, List.of(), List.of());

  private static final int MAX_LINE_BYTES = 1024;
  private static final String INVALID = "Invalid AOF manifest file format";
  private static final String INCREMENT_SUFFIX = ".incr.aof";
  private static final String MANIFEST_SUFFIX = ".manifest";

  /** What a file of the set is for. */
  public enum Kind {
    BASE('b'),
    HISTORY('h'),
    INCREMENT('i');

    private final char letter;

    Kind(char letter) {
      this.letter = letter;
    }

    private static Kind of(char letter) {
      for (Kind kind : values()) {
        if (kind.letter == letter) {
          return kind;
        }
      }
      return null;
    }
  }

  /** One file; {@code name} has no directory, and {@code seal} is null outside a backup. */
  public record Segment(String name, long sequence, Kind kind, Seal seal) {
    public Segment(String name, long sequence, Kind kind) {
      this(name, sequence, kind, null);
    }

    public Segment withSeal(Seal other) {
      return new Segment(name, sequence, kind, other);
    }

    private Segment asHistory() {
      return new Segment(name, sequence, Kind.HISTORY);
    }

    /** Its line in a manifest. */
    public String line() {
      String sealed = seal == null ? "" : seal.pairs();
      return "file " + quoted(name) + " seq " + sequence + " type " + kind.letter + sealed + "\n";
    }
  }

  /** Name of the manifest beside files called {@code fileName}, the {@code appendfilename}. */
  public static String nameFor(String fileName) {
    return fileName + MANIFEST_SUFFIX;
  }

  /** The {@code fileName} of a manifest with this name: undoes {@link #nameFor}. */
  static String fileNameOf(String manifestName) {
    return manifestName.substring(0, manifestName.length() - MANIFEST_SUFFIX.length());
  }

  /** Reads the text of a manifest, one character per byte. */
  public static Manifest parse(String text) throws ManifestException {
    Manifest manifest = EMPTY;
    int number = 0;
    for (int at = 0; at < text.length(); ) {
      number++;
      int end = text.indexOf('\n', at);
      String line = text.substring(at, end < 0 ? text.length() : end);
      at = end < 0 ? text.length() : end + 1;
      if (line.startsWith("#")) {
        continue;
      }
      if (end < 0 || line.length() >= MAX_LINE_BYTES) {
        throw new ManifestException("The AOF manifest file contains too long line", number, null);
      }
      String trimmed = line.strip();
      try {
        manifest = manifest.with(segment(trimmed));
      } catch (IllegalArgumentException e) {
        throw new ManifestException(e.getMessage(), number, trimmed);
      }
    }
    if (number == 0) {
      throw new ManifestException("Found an empty AOF manifest", 0, null);
    }
    manifest.requireAllParts();
    return manifest;
  }

  private void requireAllParts() throws ManifestException {
    List<Segment> sealed = toLoad().stream().filter(each -> each.seal != null).toList();
    if (sealed.stream().anyMatch(each -> each.seal.parts() != sealed.size())) {
      throw new ManifestException("The manifest of the sealed backup is incomplete", 0, null);
    }
  }

  /** True for the manifest of a sealed backup. */
  public boolean isSealed() {
    return toLoad().stream().anyMatch(each -> each.seal != null);
  }

  /** The same files, as an ordinary AOF. */
  public Manifest withoutSeals() {
    return new Manifest(
        base == null ? null : base.withSeal(null),
        history,
        increments.stream().map(each -> each.withSeal(null)).toList());
  }

  /** The same files as history, which the next base replaces in one step. */
  public Manifest retired() {
    List<Segment> all = new ArrayList<>(history);
    toLoad().forEach(each -> all.add(each.asHistory()));
    return new Manifest(null, List.copyOf(all), List.of());
  }

  /** Reads a line; pairs of words that are not known are those of a later version. */
  private static Segment segment(String line) {
    // Releases up to 0.6.0 did not quote a name with an apostrophe.
    boolean bareApostrophe = line.matches("file [^ \"']+'[^\"]*");
    List<String> words = bareApostrophe ? List.of(line.split(" ", -1)) : SplitArguments.of(line);
    check(words != null && words.size() >= 6 && words.size() % 2 == 0, INVALID);
    String name = "";
    long sequence = 0;
    String type = "";
    Map<String, String> others = new HashMap<>();
    for (int i = 0; i < words.size(); i += 2) {
      String value = words.get(i + 1);
      switch (words.get(i).toLowerCase(Locale.ROOT)) {
        case "file" -> {
          check(name.isEmpty(), INVALID); // Two lines that have lost the line end between them.
          name = value;
        }
        case "seq" -> sequence = Numbers.parseLong(value).orElse(0);
        case "type" -> type = value;
        default -> others.put(words.get(i), value);
      }
    }
    check(name.indexOf('/') < 0 && name.indexOf('\\') < 0, "File can't be a path, just a filename");
    check(!name.isEmpty() && sequence != 0 && !type.isEmpty(), INVALID);
    Kind kind = Kind.of(type.charAt(0));
    check(kind != null, "Unknown AOF file type");
    return new Segment(name, sequence, kind, Seal.of(others));
  }

  private static void check(boolean fine, String reason) {
    if (!fine) {
      throw new IllegalArgumentException(reason);
    }
  }

  private Manifest with(Segment segment) {
    switch (segment.kind) {
      case BASE -> check(base == null, "Found duplicate base file information");
      case INCREMENT -> {
        long last = increments.isEmpty() ? 0 : Sequences.last(increments).sequence;
        check(segment.sequence > last, "Found a non-monotonic sequence number");
      }
      case HISTORY -> {
        // In any order.
      }
    }
    return new Manifest(
        segment.kind == Kind.BASE ? segment : base,
        segment.kind == Kind.HISTORY ? plus(history, segment) : history,
        segment.kind == Kind.INCREMENT ? plus(increments, segment) : increments);
  }

  private static List<Segment> plus(List<Segment> segments, Segment last) {
    List<Segment> all = new ArrayList<>(segments);
    all.add(last);
    return List.copyOf(all);
  }

  /** The text of the file, one character per byte. */
  public String text() {
    StringBuilder text = new StringBuilder();
    if (base != null) {
      text.append(base.line());
    }
    history.forEach(segment -> text.append(segment.line()));
    increments.forEach(segment -> text.append(segment.line()));
    return text.toString();
  }

  /** All files that loading reads, in its order. */
  public List<Segment> toLoad() {
    List<Segment> all = new ArrayList<>(increments);
    if (base != null) {
      all.add(0, base);
    }
    return all;
  }

  /**
   * One flipped bit turns type i into type h, and history is deleted unread. A rewrite retires
   * increments only together with the base before them.
   */
  public boolean retiresIncrementWithoutBase() {
    return !history.isEmpty()
        && history.stream().allMatch(segment -> segment.name.endsWith(INCREMENT_SUFFIX));
  }

  /** The next number of an increment or base; also what is history still has its name. */
  private long nextSequence(boolean increment) {
    return 1
        + Stream.of(toLoad(), history)
            .flatMap(List::stream)
            .filter(segment -> segment.name.endsWith(INCREMENT_SUFFIX) == increment)
            .mapToLong(Segment::sequence)
            .max()
            .orElse(0);
  }

  /**
   * Adds the next increment, which is the last of {@link #increments}.
   *
   * @param fileName the {@code appendfilename}
   */
  public Manifest withNextIncrement(String fileName) {
    long sequence = nextSequence(true);
    String name = fileName + "." + sequence + INCREMENT_SUFFIX;
    return with(new Segment(name, sequence, Kind.INCREMENT));
  }

  /**
   * Puts the next base in place; the old one becomes history.
   *
   * @param fileName the {@code appendfilename}
   * @param dataFile true for a base in the format of an RDB file, false for one of commands
   */
  public Manifest withNextBase(String fileName, boolean dataFile) {
    long sequence = nextSequence(false);
    String name = fileName + "." + sequence + (dataFile ? ".base.rdb" : ".base.aof");
    return withBase(name, sequence);
  }

  /** Makes the one file of Redis up to 6.2 the base. */
  public Manifest withOldFile(String name) {
    return withBase(name, 1);
  }

  private Manifest withBase(String name, long sequence) {
    List<Segment> replaced = new ArrayList<>(history);
    if (base != null) {
      replaced.add(0, base.asHistory());
    }
    return new Manifest(new Segment(name, sequence, Kind.BASE), List.copyOf(replaced), increments);
  }

  /** Makes history of all increments but the last {@code kept}: the base holds what they say. */
  public Manifest withIncrementsReplaced(int kept) {
    int replaced = Math.max(0, increments.size() - kept);
    List<Segment> all = new ArrayList<>();
    increments.subList(0, replaced).forEach(segment -> all.add(segment.asHistory()));
    all.addAll(history);
    return new Manifest(
        base, List.copyOf(all), List.copyOf(increments.subList(replaced, increments.size())));
  }

  /** Forgets history, once its files are deleted. */
  public Manifest withoutHistory() {
    return new Manifest(base, List.of(), increments);
  }

  private static String quoted(String name) {
    boolean plain =
        name.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '"' && c != '\\' && c != '\'');
    return plain ? name : Quote.of(name);
  }
}
