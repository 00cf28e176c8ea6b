package io.vigil.it.manual;

import io.vigil.it.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the manual, by its path in the clone. */
record Page(String path, String text) {
  private static final Pattern REPLY = Pattern.compile(" # (.+)");

  /**
   * A fenced block. A comment after a command is its reply.
   *
   * @param machine what a first line {@code # On ...} names, or null
   */
  record Block(String machine, String lines) {
    List<String> replies() {
      return REPLY.matcher(lines).results().map(reply -> reply.group(1)).toList();
    }
  }

  static Page read(String path) throws IOException {
    return new Page(path, Files.readString(Programs.root().resolve(path)));
  }

  List<Block> blocks(String language) {
    return Pattern.compile("```" + language + "\n(?:# On ([^\n]+)\n)?(.*?)```", Pattern.DOTALL)
        .matcher(text)
        .results()
        .map(block -> new Block(block.group(1), block.group(2)))
        .toList();
  }

  /** What stands under a second-level heading. */
  Page section(String heading) {
    int start = text.indexOf("## " + heading + "\n");
    int end = text.indexOf("\n## ", start);
    return new Page(path, text.substring(start, end < 0 ? text.length() : end));
  }

  /** The first block in that language after a heading. */
  String block(String heading, String language) {
    String rest = text.substring(text.indexOf("# " + heading + "\n"));
    return new Page(path, rest).blocks(language).getFirst().lines();
  }
}
