package io.vigil.core.config;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Numbers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The values of the {@code ts-*} directives, which apply to new time series.
 *
 * @param duplicatePolicy in upper case
 */
public record TimeSeriesDefaults(
    long retentionMs,
    int chunkBytes,
    boolean compressed,
    String duplicatePolicy,
    long ignoreTimeMs,
    double ignoreValue,
    List<Compaction> compactions) {
  public static final TimeSeriesDefaults BUILT_IN =
      new TimeSeriesDefaults(0, 4096, true, "BLOCK", 0, 0, List.of());

  static final int MIN_CHUNK_BYTES = 48;
  static final int MAX_CHUNK_BYTES = 1 << 20;

  private static final List<String> POLICIES =
      List.of("block", "first", "last", "min", "max", "sum");
  private static final List<String> AGGREGATORS =
      List.of(
          "min max sum avg count first last range std.p std.s var.p var.s twa countnan countall"
              .split(" ", 0));

  /** Redis cuts the message off within the digits of the largest double. */
  private static final int LIMIT_DIGITS = 171;

  /** One rule of {@code ts-compaction-policy}. */
  public record Compaction(String aggregator, long bucketMs, long retentionMs, long alignmentMs) {}

  public static TimeSeriesDefaults of(Settings settings) {
    return new TimeSeriesDefaults(
        settings.tsRetentionMs.get(),
        Integer.parseInt(settings.tsChunkBytes.get()),
        settings.tsEncoding.get().equals("compressed"),
        settings.tsDuplicatePolicy.get().toUpperCase(Locale.ROOT),
        settings.tsIgnoreTimeMs.get(),
        real(settings.tsIgnoreValue.get()),
        compactions(settings.tsCompactionPolicy.get()));
  }

  // Each check returns what is wrong with a value, or null.

  public static String checkChunkBytes(long bytes) {
    return bytes >= MIN_CHUNK_BYTES && bytes <= MAX_CHUNK_BYTES && bytes % 8 == 0
        ? null
        : "TSDB: CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]";
  }

  static String checkChunkText(String text) {
    return checkChunkBytes(Numbers.parseLong(text).orElse(0));
  }

  static String checkDuplicatePolicy(String text) {
    return POLICIES.contains(text) ? null : "Invalid duplicate policy: " + text;
  }

  static String checkEncoding(String text) {
    return text.equals("compressed") || text.equals("uncompressed")
        ? null
        : "Invalid encoding: " + text;
  }

  static String checkIgnoreValue(String text) {
    double value = real(text);
    return value >= 0 && value <= Double.MAX_VALUE
        ? null
        : "Invalid value for `ts-ignore-max-val-diff`. Value must be in the range [0.000000 .. "
            + new BigDecimal(Double.MAX_VALUE).toPlainString().substring(0, LIMIT_DIGITS);
  }

  static String checkCompactions(String text) {
    return compactions(text) == null ? "Invalid compaction policy: " + text : null;
  }

  private static double real(String text) {
    byte[] bytes = ByteString.of(text).array();
    return Numbers.parseDouble(bytes, 0, bytes.length);
  }

  /** Parses {@code aggregator:bucket:retention[:alignment];...}; null if it is invalid. */
  private static List<Compaction> compactions(String text) {
    List<Compaction> rules = new ArrayList<>();
    for (String rule : text.split(";", 0)) {
      if (rule.isEmpty()) {
        continue;
      }
      String[] parts = rule.split(":", -1);
      if (parts.length < 3
          || parts.length > 4
          || !AGGREGATORS.contains(parts[0].toLowerCase(Locale.ROOT))) {
        return null;
      }
      long alignment = parts.length == 4 ? milliseconds(parts[3]) : 0;
      Compaction parsed =
          new Compaction(parts[0], milliseconds(parts[1]), milliseconds(parts[2]), alignment);
      if (parsed.bucketMs <= 0 || parsed.retentionMs < 0 || alignment < 0) {
        return null;
      }
      rules.add(parsed);
    }
    return List.copyOf(rules);
  }

  /** A number and a unit: m for milliseconds, s, M for minutes, h or d. Negative if invalid. */
  private static long milliseconds(String text) {
    if (text.length() < 2) {
      return text.equals("0") ? 0 : -1;
    }
    long unit =
        switch (text.charAt(text.length() - 1)) {
          case 'm' -> 1;
          case 's', 'S' -> 1000;
          case 'M' -> 60_000;
          case 'h', 'H' -> 3_600_000;
          case 'd', 'D' -> 86_400_000;
          default -> 0;
        };
    long number = Numbers.parseLong(text.substring(0, text.length() - 1)).orElse(-1);
    return unit == 0 || number < 0 || number > Long.MAX_VALUE / unit ? -1 : number * unit;
  }
}
