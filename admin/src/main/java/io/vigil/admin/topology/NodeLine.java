package io.vigil.admin.topology;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A line of CLUSTER NODES: what one node says of another, or of itself.
 *
 * <pre>
 *   id host:port@busPort flags primary ping pong epoch link slots...
 * </pre>
 *
 * @param address as it stands there
 * @param primary the id of the node it copies; null for none
 * @param slots numbers, ranges, and in brackets slots that are on their way
 */
public record NodeLine(
    String id,
    String address,
    List<String> flags,
    String primary,
    long epoch,
    String link,
    List<String> slots) {
  private static final int FIELDS = 8;

  /** All lines of a reply. */
  public static List<NodeLine> parse(String reply) throws IOException {
    List<NodeLine> lines = new ArrayList<>();
    for (String line : reply.split("\n")) {
      if (!line.isEmpty()) {
        lines.add(parseLine(line));
      }
    }
    return lines;
  }

  private static NodeLine parseLine(String line) throws IOException {
    List<String> words = List.of(line.split(" "));
    if (words.size() < FIELDS || !words.get(1).contains(":")) {
      throw new IOException("invalid CLUSTER NODES reply");
    }
    return new NodeLine(
        words.get(0),
        words.get(1),
        List.of(words.get(2).split(",")),
        words.get(3).equals("-") ? null : words.get(3),
        Long.parseLong(words.get(6)),
        words.get(7),
        words.subList(FIELDS, words.size()));
  }

  public boolean isMyself() {
    return flags.contains("myself");
  }

  /** Whether the node that says this cannot speak with the one it says it of, or not yet. */
  public boolean isOutOfReach() {
    return !isMyself()
        && (flags.contains("disconnected")
            || link.equals("disconnected")
            || flags.contains("handshake"));
  }
}
