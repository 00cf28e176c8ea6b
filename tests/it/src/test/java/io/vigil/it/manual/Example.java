package io.vigil.it.manual;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A command of a {@code console} block, and the output that the page shows for it.
 *
 * <p>The real output must be the same, apart from spacing and what differs from run to run: times,
 * ids, IP addresses, versions, measurements, and numbers of six digits or more. {@code ...} stands
 * for any lines, or for any part of its line.
 */
record Example(String command, String output) {
  private static final Pattern PROMPT =
      Pattern.compile("(?ms)^\\$ (.*?)(?<!\\\\)\n(.*?)(?=^\\$ |\\z)");

  /** What a reader may copy from one command's output into a later command. */
  private static final String NAME =
      "\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\\b\\p{XDigit}{8,}(?:-\\d+)?\\b|\\d+(?:\\.\\d+){2,3}";

  private static final String MEASUREMENT = "[+-]?\\d[\\d,.]* (?:ms|s|B|[KMG]iB)\\b";
  private static final Pattern VARIABLE =
      Pattern.compile(
          "(?m)(?<lines>^\\.{3}\n)|(?<part>\\.{3})|(?<name>"
              + NAME
              + ")|(?<measurement>"
              + MEASUREMENT
              + ")|\\d{6,}|\\d+(?:,\\d{3}){2,}");

  /** Commands that change nothing, which a reader repeats until the deployment has settled. */
  private static final Pattern QUERY =
      Pattern.compile(
          "(?i)\\b(status|info|role|doctor|backup list|ls|sudo"
              + " grep|curl|get-master-addr-by-name)\\b(?! .*--wait)");

  static List<Example> parse(String block) {
    if (!block.startsWith("$ ")) {
      throw new IllegalArgumentException("A console block must begin with a prompt:\n" + block);
    }
    return PROMPT
        .matcher(block)
        .results()
        .map(each -> new Example(each.group(1), each.group(2)))
        .toList();
  }

  /** Replaces what a page shows with the real values, in the map's order. */
  static String replace(String shown, Map<String, String> realValues) {
    String real = shown;
    for (Map.Entry<String, String> value : realValues.entrySet()) {
      real = real.replace(value.getKey(), value.getValue());
    }
    return real;
  }

  boolean isQuery() {
    return QUERY.matcher(command).find();
  }

  /** If the output is as shown, returns the real value of each time, id and address in it. */
  Optional<Map<String, String>> match(String actual) {
    String shown = normalize(output);
    List<String> names = new ArrayList<>();
    StringBuilder regex = new StringBuilder();
    int position = 0;
    for (Matcher variable = VARIABLE.matcher(shown); variable.find(); position = variable.end()) {
      regex.append(Pattern.quote(shown.substring(position, variable.start())));
      if (variable.group("lines") != null) {
        regex.append("(?s:.*?)^");
      } else if (variable.group("part") != null) {
        regex.append(".*");
      } else if (variable.group("name") != null) {
        regex.append("(" + NAME + "|\\d+)");
        names.add(variable.group());
      } else {
        regex.append(variable.group("measurement") != null ? MEASUREMENT : "[\\d,]+");
      }
    }
    // A line cannot begin at the end of the input, so both get one more.
    regex.append(Pattern.quote(shown.substring(position) + "$"));
    Matcher real =
        Pattern.compile(regex.toString(), Pattern.MULTILINE).matcher(normalize(actual) + "$");
    if (!real.matches()) {
      return Optional.empty();
    }
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      values.put(names.get(i), real.group(i + 1));
    }
    return Optional.of(values);
  }

  /** Also drops the progress lines of {@code vigil status --wait}, and the time of a slow reply. */
  private static String normalize(String text) {
    return text.lines()
        .filter(line -> !line.isBlank() && !line.matches("Waiting: .*|\\([\\d.]+s\\)"))
        .map(line -> line.strip().replaceAll("\\s+", " ") + "\n")
        .collect(Collectors.joining());
  }
}
