package io.vigil.it.manual;

import io.vigil.it.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A page of the manual, or a section of one, by its path in the clone. */
public record Page(String path, String text) {
  private static final Pattern REPLY = Pattern.compile(" # (.+)");
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^( *)```(\\w*)\n(?: *# On ([^\n]+)\n)?(.*?)^ *```");

  /** Matches blocks too, so that a comment in one is not taken for a heading. */
  private static final Pattern HEADING = Pattern.compile("(?ms)```.*?```|^#+ ([^\n]+)");

  /**
   * A fenced block. A comment after a command is its reply.
   *
   * @param machine what a first line {@code # On ...} names, or null
   */
  public record Block(String language, String machine, String lines) {
    List<String> replies() {
      return REPLY.matcher(lines).results().map(reply -> reply.group(1)).toList();
    }
  }

  /** With an anchor after the path, reads from that heading to the next one of any level. */
  public static Page read(String link) throws IOException {
    String[] parts = link.split("#", 2);
    String text = Files.readString(Programs.root().resolve(parts[0]));
    if (parts.length == 1) {
      return new Page(link, text);
    }
    List<MatchResult> headings =
        HEADING
            .matcher(text)
            .results()
            .filter(each -> each.group(1) != null)
            .dropWhile(each -> !anchor(each.group(1)).equals(parts[1]))
            .toList();
    if (headings.isEmpty()) {
      throw new IllegalArgumentException("No such section: " + link);
    }
    int end = headings.size() > 1 ? headings.get(1).start() : text.length();
    return new Page(link, text.substring(headings.getFirst().start(), end));
  }

  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  /** Blocks in a list lose its indentation. */
  public List<Block> blocks() {
    return BLOCK
        .matcher(text)
        .results()
        .map(
            each ->
                new Block(
                    each.group(2),
                    each.group(3),
                    each.group(4).replaceAll("(?m)^" + each.group(1), "")))
        .toList();
  }

  public List<Block> blocks(String language) {
    return blocks().stream().filter(block -> block.language().equals(language)).toList();
  }

  /** What stands under a second-level heading. */
  public Page section(String heading) {
    int start = text.indexOf("## " + heading + "\n");
    int end = text.indexOf("\n## ", start);
    return new Page(path, text.substring(start, end < 0 ? text.length() : end));
  }

  /** The first block in that language after a heading. */
  public String block(String heading, String language) {
    String rest = text.substring(text.indexOf("# " + heading + "\n"));
    return new Page(path, rest).blocks(language).getFirst().lines();
  }
}
