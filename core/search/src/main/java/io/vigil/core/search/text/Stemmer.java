package io.vigil.core.search.text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The English (Porter2) stemming algorithm, as published for Snowball 2. The names of its steps and
 * of the regions R1 and R2 are those of that description.
 */
public final class Stemmer {
  private static final Map<String, String> IRREGULAR = new HashMap<>();
  private static final List<String> FINAL_AFTER_PLURAL =
      List.of("inning", "outing", "canning", "herring", "earring", "proceed", "exceed", "succeed");
  private static final List<String> R1_PREFIXES = List.of("gener", "commun", "arsen");

  // Each rule is a suffix and its replacement. A suffix precedes the shorter ones that it ends in.
  private static final String[][] STEP_1B = rules("eedly>ee eed>ee ingly> edly> ing> ed>");
  private static final String[][] STEP_2 =
      rules(
          "ational>ate tional>tion enci>ence anci>ance abli>able entli>ent izer>ize ization>ize"
              + " ation>ate ator>ate alism>al aliti>al alli>al fulness>ful ousli>ous ousness>ous"
              + " iveness>ive iviti>ive biliti>ble bli>ble ogi>og fulli>ful lessli>less li>");
  private static final String[][] STEP_3 =
      rules("ational>ate tional>tion alize>al icate>ic iciti>ic ical>ic ful> ness> ative>");
  private static final String[][] STEP_4 =
      rules(
          "al> ance> ence> er> ic> able> ible> ant> ement> ment> ent> ism> ate> iti> ous> ive> ize>"
              + " ion>");

  static {
    String irregular =
        "skis>ski skies>sky dying>die lying>lie tying>tie idly>idl gently>gentl ugly>ugli"
            + " early>earli only>onli singly>singl sky>sky news>news howe>howe atlas>atlas"
            + " cosmos>cosmos bias>bias andes>andes";
    for (String[] rule : rules(irregular)) {
      IRREGULAR.put(rule[0], rule[1]);
    }
  }

  /** A y that acts as a consonant is held as Y. */
  private final StringBuilder word;

  private final int r1;
  private final int r2;

  private Stemmer(String text) {
    word = new StringBuilder(text);
    for (int i = 0; i < word.length(); i++) {
      if (word.charAt(i) == 'y' && (i == 0 || isVowel(i - 1))) {
        word.setCharAt(i, 'Y');
      }
    }
    int start = regionAfter(0);
    for (String prefix : R1_PREFIXES) {
      start = text.startsWith(prefix) ? prefix.length() : start;
    }
    r1 = start;
    r2 = regionAfter(r1);
  }

  private static String[][] rules(String text) {
    return List.of(text.split(" ")).stream().map(r -> r.split(">", 2)).toArray(String[][]::new);
  }

  /** The stem of a folded word. */
  public static String stem(String word) {
    if (word.length() < 3) {
      return word;
    }
    String irregular = IRREGULAR.get(word);
    return irregular != null
        ? irregular
        : new Stemmer(word.startsWith("'") ? word.substring(1) : word).run();
  }

  private String run() {
    step1a();
    if (!FINAL_AFTER_PLURAL.contains(word.toString())) {
      step1b();
      int last = word.length() - 1;
      if (last > 1 && isOneOf(last, "yY") && !isVowel(last - 1)) {
        word.setCharAt(last, 'i');
      }
      replace(STEP_2, r1);
      replace(STEP_3, r1);
      replace(STEP_4, r2);
      step5();
    }
    return word.toString().replace('Y', 'y');
  }

  private void step1a() {
    drop(endsWith("'s'") ? 3 : endsWith("'s") ? 2 : endsWith("'") ? 1 : 0);
    if (endsWith("sses")) {
      drop(2);
    } else if (endsWith("ied") || endsWith("ies")) {
      drop(word.length() > 4 ? 2 : 1);
    } else if (endsWith("s") && !endsWith("us") && !endsWith("ss")) {
      drop(hasVowelBefore(word.length() - 2) ? 1 : 0);
    }
  }

  private void step1b() {
    String[] rule = find(STEP_1B);
    if (rule == null) {
      return;
    }
    int start = word.length() - rule[0].length();
    if (!rule[1].isEmpty()) {
      replace(STEP_1B, r1);
    } else if (hasVowelBefore(start)) {
      word.setLength(start);
      if (endsWith("at") || endsWith("bl") || endsWith("iz")) {
        word.append('e');
      } else if (isOneOf(start - 1, "bdfgmnprt")
          && word.charAt(start - 2) == word.charAt(start - 1)) {
        drop(1);
      } else if (r1 == start && isShortSyllable(start)) {
        word.append('e');
      }
    }
  }

  /** Applies the rule of the longest suffix, if that lies in the region. */
  private void replace(String[][] rules, int region) {
    String[] rule = find(rules);
    int start = rule == null ? -1 : word.length() - rule[0].length();
    boolean applies =
        start >= region
            && switch (rule[0]) {
              case "ogi" -> isOneOf(start - 1, "l");
              case "li" -> isOneOf(start - 1, "cdeghkmnrt");
              case "ative" -> start >= r2;
              case "ion" -> isOneOf(start - 1, "st");
              default -> true;
            };
    if (applies) {
      word.replace(start, word.length(), rule[1]);
    }
  }

  private void step5() {
    int last = word.length() - 1;
    if (endsWith("e")) {
      drop(last >= r2 || (last >= r1 && !isShortSyllable(last)) ? 1 : 0);
    } else if (endsWith("ll") && last >= r2) {
      drop(1);
    }
  }

  private String[] find(String[][] rules) {
    for (String[] rule : rules) {
      if (endsWith(rule[0])) {
        return rule;
      }
    }
    return null;
  }

  /** The position after the first consonant that follows a vowel. */
  private int regionAfter(int from) {
    for (int i = from + 1; i < word.length(); i++) {
      if (isVowel(i - 1) && !isVowel(i)) {
        return i + 1;
      }
    }
    return word.length();
  }

  private boolean isShortSyllable(int end) {
    return end >= 2
        && !isVowel(end - 1)
        && isVowel(end - 2)
        && (end == 2 || (!isVowel(end - 3) && !isOneOf(end - 1, "wxY")));
  }

  private boolean hasVowelBefore(int end) {
    for (int i = 0; i < end; i++) {
      if (isVowel(i)) {
        return true;
      }
    }
    return false;
  }

  private boolean isVowel(int at) {
    return isOneOf(at, "aeiouy");
  }

  private boolean isOneOf(int at, String letters) {
    return letters.indexOf(word.charAt(at)) >= 0;
  }

  private boolean endsWith(String suffix) {
    int start = word.length() - suffix.length();
    for (int i = suffix.length() - 1; i >= 0; i--) {
      if (start < 0 || word.charAt(start + i) != suffix.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private void drop(int letters) {
    word.setLength(word.length() - letters);
  }
}
