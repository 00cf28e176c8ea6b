package io.vigil.core.type.timeseries;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.BriefDouble;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.config.TimeSeriesDefaults;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;

/** The settings and labels of a series. */
record SeriesOptions(
    long retention,
    int chunkSize,
    boolean compressed,
    DuplicatePolicy policy,
    long ignoreTime,
    double ignoreValue,
    List<Label> labels) {
  private static final CommandError BAD_POLICY =
      new CommandError("ERR TSDB: Couldn't parse DUPLICATE_POLICY");
  private static final CommandError BAD_IGNORE =
      new CommandError("ERR TSDB: Couldn't parse IGNORE");

  static SeriesOptions of(TimeSeriesDefaults defaults) {
    return new SeriesOptions(
        defaults.retentionMs(),
        defaults.chunkBytes(),
        defaults.compressed(),
        DuplicatePolicy.valueOf(defaults.duplicatePolicy()),
        defaults.ignoreTimeMs(),
        defaults.ignoreValue(),
        List.of());
  }

  /**
   * These options with those of a command, from argument {@code first} on. As in Redis, an option
   * is recognized anywhere, also among the labels, and unknown arguments are ignored.
   */
  SeriesOptions with(DataInvocation call, int first, boolean withEncoding) {
    List<Label> newLabels = parseLabels(call, call.arguments().find(first, "LABELS"));
    long newRetention = parseRetention(call, call.arguments().find(first, "RETENTION"));
    int newChunkSize = parseChunkSize(call, call.arguments().find(first, "CHUNK_SIZE"));
    boolean newCompressed = withEncoding ? parseEncoding(call, first) : compressed;
    DuplicatePolicy newPolicy =
        parsePolicy(call, call.arguments().find(first, "DUPLICATE_POLICY"), policy);
    long newTime = ignoreTime;
    double newValue = ignoreValue;
    int ignore = call.arguments().find(first, "IGNORE");
    if (ignore >= 0) {
      if (ignore + 2 >= call.count()) {
        throw BAD_IGNORE;
      }
      newTime = call.integer(ignore + 1, BAD_IGNORE);
      newValue = call.real(ignore + 2, BAD_IGNORE);
      if (newTime < 0 || newValue < 0) {
        throw new CommandError("ERR TSDB: IGNORE arguments cannot be negative");
      }
    }
    return new SeriesOptions(
        newRetention, newChunkSize, newCompressed, newPolicy, newTime, newValue, newLabels);
  }

  /** The policy after the option at {@code at}, or {@code otherwise} if that is -1. */
  static DuplicatePolicy parsePolicy(DataInvocation call, int at, DuplicatePolicy otherwise) {
    if (at < 0) {
      return otherwise;
    }
    if (at + 1 == call.count()) {
      throw BAD_POLICY;
    }
    DuplicatePolicy named = DuplicatePolicy.named(call.arguments(), at + 1);
    // A primary names NONE for the destinations that ts-compaction-policy creates.
    if (named == null || named == DuplicatePolicy.NONE && !call.isReplayed()) {
      throw new CommandError("ERR TSDB: Unknown DUPLICATE_POLICY");
    }
    return named;
  }

  private static long integerAfter(DataInvocation call, int at, String option) {
    if (at + 1 == call.count() || !call.isInteger(at + 1)) {
      throw new CommandError("ERR TSDB: Couldn't parse " + option);
    }
    return call.integer(at + 1);
  }

  private long parseRetention(DataInvocation call, int at) {
    long value = at < 0 ? retention : integerAfter(call, at, "RETENTION");
    if (value < 0) {
      throw new CommandError("TSDB: Couldn't parse RETENTION");
    }
    return value;
  }

  private int parseChunkSize(DataInvocation call, int at) {
    if (at < 0) {
      return chunkSize;
    }
    long value = integerAfter(call, at, "CHUNK_SIZE");
    String error = TimeSeriesDefaults.checkChunkBytes(value);
    if (error != null) {
      throw new CommandError("ERR " + error);
    }
    return (int) value;
  }

  private boolean parseEncoding(DataInvocation call, int first) {
    int at = call.arguments().find(first, "ENCODING");
    if (at < 0) {
      return compressed && call.arguments().find(first, "UNCOMPRESSED") < 0;
    }
    if (at + 1 == call.count()) {
      throw call.wrongArity();
    }
    if (!call.is(at + 1, "COMPRESSED") && !call.is(at + 1, "UNCOMPRESSED")) {
      throw new CommandError("ERR TSDB: unknown ENCODING parameter");
    }
    return call.is(at + 1, "COMPRESSED");
  }

  private List<Label> parseLabels(DataInvocation call, int at) {
    if (at < 0) {
      return labels;
    }
    List<Label> parsed = new ArrayList<>();
    for (int i = at + 1; i + 1 < call.count(); i += 2) {
      Label label =
          new Label(
              ByteString.copyOf(call.arguments(), i), ByteString.copyOf(call.arguments(), i + 1));
      if (label.name().length() == 0 || !isValue(label.value())) {
        throw new CommandError("ERR TSDB: Couldn't parse LABELS");
      }
      call.useBuffer(label.name().length() + (long) label.value().length());
      parsed.add(label);
    }
    return List.copyOf(parsed);
  }

  /** Filters could not name a value with the characters of their lists. */
  private static boolean isValue(ByteString value) {
    for (byte character : value.array()) {
      if (character == '(' || character == ')' || character == ',') {
        return false;
      }
    }
    return value.length() > 0;
  }

  SeriesOptions withLabels(List<Label> newLabels) {
    return new SeriesOptions(
        retention, chunkSize, compressed, policy, ignoreTime, ignoreValue, newLabels);
  }

  Chunk newChunk() {
    return new Chunk(compressed, chunkSize);
  }

  long heapBytes() {
    long bytes = 0;
    for (Label label : labels) {
      bytes += label.heapBytes();
    }
    return bytes;
  }

  /** A TS.CREATE that leaves nothing to the receiver's configuration. */
  byte[][] asCommand(ByteString key) {
    List<byte[]> command = new ArrayList<>();
    command.add(Ascii.bytes("TS.CREATE"));
    command.add(key.array());
    for (String argument :
        List.of(
            "RETENTION",
            Long.toString(retention),
            "CHUNK_SIZE",
            Integer.toString(chunkSize),
            "ENCODING",
            compressed ? "COMPRESSED" : "UNCOMPRESSED",
            "DUPLICATE_POLICY",
            policy.name(),
            "IGNORE",
            Long.toString(ignoreTime),
            BriefDouble.text(ignoreValue),
            "LABELS")) {
      command.add(Ascii.bytes(argument));
    }
    for (Label label : labels) {
      command.add(label.name().array());
      command.add(label.value().array());
    }
    return command.toArray(new byte[0][]);
  }
}
