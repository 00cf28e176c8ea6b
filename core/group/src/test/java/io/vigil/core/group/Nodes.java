package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Contact;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Remembered;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.Survival;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.Vitals;
import java.util.List;
import java.util.stream.Stream;

/**
 * Nodes for tables of cases. {@code a} is a healthy voter at offset 9, and words after slashes
 * change that, as in {@code a/amnesic/offset=7}. Of two sites, a, b and c are in the east.
 */
final class Nodes {
  static final long NOW_MS = 100;
  static final View VIEW = new View("group", 5, 1, voters("abc"), "");

  private Nodes() {}

  static Address address(String name) {
    return new Address(name, 1);
  }

  private static List<View.Voter> voters(String ids) {
    return ids.chars()
        .mapToObj(Character::toString)
        .map(id -> new View.Voter(id, id + ":1"))
        .toList();
  }

  /** {@code sites} is the active one, or {@code east>west} during a switch. */
  static View view(String voters, String sites, long switches, long epoch, String... removed) {
    List<Sites.Member> members =
        voters("abcxyz").stream()
            .map(each -> new Sites.Member(each, VIEW.contains(each.id()) ? "east" : "west"))
            .toList();
    List<String> names = List.of(sites.split(">"));
    Sites both = new Sites(names.getFirst(), names.getLast(), switches, members);
    return new View(
        "group", epoch, 1, voters(voters), "", List.of(removed), View.Loss.NONE, 0, both, false);
  }

  static List<Peer> all(String text) {
    return text == null ? List.of() : Stream.of(text.split(" +")).map(Nodes::one).toList();
  }

  static Peer one(String text) {
    List<String> words = List.of(text.split("/"));
    Address address = address(words.getFirst());
    if (words.contains("silent")) {
      String failure = value(words, "error", "no reply");
      return new Peer(
          new Contact(address, null, 0, 0, 0, 0, false, false, false, failure, null),
          null,
          NOW_MS,
          0);
    }
    long askedMs = words.contains("stale") ? 0 : NOW_MS;
    Status status = status(words);
    return new Peer(
        new Contact(
            address,
            status,
            askedMs,
            NOW_MS,
            askedMs,
            NOW_MS,
            false,
            !words.contains("unlinked"),
            false,
            "",
            null),
        Heartbeat.of(status),
        0,
        1);
  }

  private static Status status(List<String> words) {
    String name = words.getFirst();
    boolean isNew = words.contains("new");
    String flags =
        (isNew ? "" : "" + Status.ACTIVE + Status.FORMED)
            + (words.contains("partial") || words.contains("witness") ? "" : Status.COMPLETE)
            + (words.contains("witness") ? Status.WITNESS : "")
            + (words.contains("old") ? "" : Status.BASELINE)
            + (words.contains("withholds") ? Status.WITHHOLDS : "")
            + (words.contains("leads") ? Status.LEADING : "")
            + (words.contains("unfit") ? Status.UNFIT : "")
            + (words.contains("abdicated") ? Status.ABDICATED : "");
    LogPosition position =
        new LogPosition(
            Long.parseLong(value(words, "epoch", "5")),
            Long.parseLong(value(words, "offset", "9")));
    String data = value(words, "data", null);
    var heartbeat =
        new Heartbeat(
            value(words, "run", name),
            Integer.parseInt(value(words, "priority", "100")),
            position.offset(),
            0,
            value(words, "list", "same"),
            null,
            data == null ? null : new Heartbeat.Data(0, List.of(data)),
            words.contains("replica") ? address("outside") : null,
            new Heartbeat.Time(0, 0, true),
            MemoryLimits.NONE,
            "",
            0,
            "",
            0,
            Vitals.NONE,
            true,
            false);
    var told =
        new Introduction(
            value(words, "name", "same"), words.contains("copy"), position, null, null);
    return new Status(
        value(words, "id", name),
        words.contains("unnamed") ? "" : name + ":1",
        "",
        isNew ? "" : value(words, "group", "group"),
        5,
        position,
        0,
        flags,
        heartbeat.encode(),
        told.encode(),
        words.contains("amnesic") ? new Remembered(VIEW, 0) : null,
        new Survival(0, LogPosition.START, LogPosition.START));
  }

  private static String value(List<String> words, String key, String otherwise) {
    return words.stream()
        .filter(word -> word.startsWith(key + "="))
        .map(word -> word.substring(key.length() + 1))
        .findFirst()
        .orElse(otherwise);
  }
}
