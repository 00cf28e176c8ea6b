package io.vigil.core.shards;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.observe.InfoFields;
import java.util.List;

/**
 * What a source tells the target in the last two words of ESTABLISH.
 *
 * @param bytes what the slots take of the source's data limit
 * @param observed true if a backup follows the source
 * @param sites the names of the source's two sites, or empty
 * @param activeSite one of them, or empty
 */
record MoveFacts(long bytes, boolean observed, String sites, String activeSite) {
  private static final String WORD = "FACTS";

  /** Beyond any memory, and far from an overflow. */
  private static final long MOST_BYTES = 1L << 56;

  static MoveFacts parse(String text) {
    InfoFields fields = InfoFields.pairs(text, ",");
    return new MoveFacts(
        Arithmetic.clamp(fields.number("bytes"), 0, MOST_BYTES),
        fields.is("observed", "1"),
        fields.all().getOrDefault("sites", ""),
        fields.all().getOrDefault("active", ""));
  }

  List<String> words() {
    return List.of(
        WORD,
        "bytes="
            + bytes
            + ",observed="
            + (observed ? 1 : 0)
            + (sites.isEmpty() ? "" : ",sites=" + sites + ",active=" + activeSite));
  }
}
