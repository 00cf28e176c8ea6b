package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of CLUSTER NODES: what one node says of another, or of itself.
 *
 * @param endpoint {@code host:port@busPort,hostname}, as it stands there
 * @param address with an empty host or port 0 if the speaker does not know it
 * @param primary the id of the node that it replicates; null for none
 * @param pongMs the Unix time of its last reply, or 0
 */
public record NodeLine(
    String id,
    String endpoint,
    Address address,
    List<String> flags,
    String primary,
    long pongMs,
    long epoch,
    String link,
    BitSet slots,
    List<OpenSlot> open) {
  private static final Pattern LINE =
      Pattern.compile(
          "(\\S+) (([^ @]*):(\\d{1,5})\\S*) (\\S+) (\\S+) \\S+ (-?\\d{1,18}) (\\d{1,20})"
              + " (\\S+)(.*)");
  private static final Pattern RANGE = Pattern.compile(" (\\d{1,5})(?:-(\\d{1,5}))?");
  private static final Pattern OPEN = Pattern.compile("\\[(\\d{1,5})-([<>])-(\\w+)]");

  /** A slot that is migrating to the {@code other} node key by key, or being imported from it. */
  public record OpenSlot(int slot, boolean leaves, String other) {}

  /** All lines of a reply. */
  public static List<NodeLine> parse(String reply) throws IOException {
    return parse(reply, null);
  }

  /** Without handshakes. {@code speaker} stands in for the address of a node that lacks its own. */
  public static List<NodeLine> members(String reply, Address speaker) throws IOException {
    return parse(reply, speaker).stream()
        .filter(line -> !line.flags.contains("handshake"))
        .toList();
  }

  private static List<NodeLine> parse(String reply, Address speaker) throws IOException {
    List<NodeLine> lines = new ArrayList<>();
    for (String text : reply.lines().filter(each -> !each.isEmpty()).toList()) {
      Matcher line = LINE.matcher(text);
      if (!line.matches()) {
        throw new IOException("invalid CLUSTER NODES reply");
      }
      List<String> flags = List.of(line.group(5).split(",", -1));
      lines.add(
          new NodeLine(
              line.group(1),
              line.group(2),
              speaker != null && flags.contains("myself") && line.group(3).isEmpty()
                  ? speaker
                  : Address.of(line.group(3), Long.parseLong(line.group(4))),
              flags,
              line.group(6).equals("-") ? null : line.group(6),
              Long.parseLong(line.group(7)),
              new BigInteger(line.group(8)).longValue(), // It is unsigned.
              line.group(9),
              slots(line.group(10)),
              OPEN.matcher(line.group(10)).results().map(NodeLine::openSlot).toList()));
    }
    return lines;
  }

  /** The speaker's own line. */
  public static Optional<NodeLine> myself(List<NodeLine> lines) {
    return lines.stream().filter(NodeLine::isMyself).findFirst();
  }

  private static BitSet slots(String ranges) {
    BitSet slots = new BitSet();
    for (Matcher range = RANGE.matcher(ranges); range.find(); ) {
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      slots.set(first, Math.max(first, last) + 1);
    }
    return slots;
  }

  private static OpenSlot openSlot(MatchResult word) {
    return new OpenSlot(Integer.parseInt(word.group(1)), word.group(2).equals(">"), word.group(3));
  }

  public boolean isMyself() {
    return flags.contains("myself");
  }

  public boolean isPrimary() {
    return flags.contains("master");
  }

  public boolean isDown() {
    return flags.contains("fail") || flags.contains("fail?");
  }

  /** Whether the speaker has no link to it, or none yet. */
  public boolean isOutOfReach() {
    return !isMyself()
        && (flags.contains("disconnected")
            || link.equals("disconnected")
            || flags.contains("handshake"));
  }
}
