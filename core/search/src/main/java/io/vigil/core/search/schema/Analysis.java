package io.vigil.core.search.schema;

import io.vigil.core.config.SearchSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * How an index turns text into terms. It keeps the settings of its creation, so that its postings
 * are the same on every node and after a restart.
 *
 * @param minStemBytes shorter words are indexed without their stem
 * @param elementDistance in words, between two elements of a JSON array
 */
public record Analysis(boolean isChinese, int minStemBytes, int elementDistance) {
  public static final Analysis DEFAULT = new Analysis(false, 4, 100);

  public static Analysis of(SearchSettings settings) {
    return new Analysis(false, settings.minStemBytes.getInt(), settings.multiTextSlop.getInt());
  }

  /** The options of FT.CREATE that differ from the default. Only LANGUAGE is one of Redis. */
  public List<String> toArguments() {
    List<String> out = new ArrayList<>(isChinese ? List.of("LANGUAGE", "chinese") : List.of());
    if (minStemBytes != DEFAULT.minStemBytes) {
      out.addAll(List.of("MINSTEMLEN", Integer.toString(minStemBytes)));
    }
    if (elementDistance != DEFAULT.elementDistance) {
      out.addAll(List.of("MULTI_TEXT_SLOP", Integer.toString(elementDistance)));
    }
    return out;
  }

  /** Throws for a language other than English and Chinese. */
  public static boolean isChinese(String language) {
    if (!language.equalsIgnoreCase("english") && !language.equalsIgnoreCase("chinese")) {
      throw SearchErrors.unsupported("LANGUAGE " + SearchErrors.brief(language));
    }
    return language.equalsIgnoreCase("chinese");
  }
}
