package io.vigil.core.consensus;

import io.vigil.core.base.Generations;
import java.util.List;
import java.util.stream.Stream;

/**
 * Statuses for tables of cases. {@code a:9} is the node a, with a complete log up to offset 9 of
 * epoch 5. Words after slashes change that, as in {@code a:9/amnesic}.
 */
final class Nodes {
  static final long EPOCH = 5;
  static final long FORCED_EPOCH = Generations.FIRST << Generations.LOW_BITS;
  static final View VIEW =
      new View("group", EPOCH, 1, Stream.of("a", "b", "c").map(Nodes::voter).toList(), "");

  private Nodes() {}

  static View.Voter voter(String id) {
    return new View.Voter(id, id + ":1");
  }

  static List<Status> all(String text) {
    return text == null ? List.of() : Stream.of(text.split(" +")).map(Nodes::one).toList();
  }

  static Status one(String text) {
    List<String> words = List.of(text.split("[:/]"));
    String id = words.getFirst();
    String group = VIEW.group();
    String flags = "" + Status.ACTIVE + Status.FORMED + Status.COMPLETE;
    long offset = Long.parseLong(words.get(1));
    LogPosition position = offset == 0 ? LogPosition.START : new LogPosition(EPOCH, offset);
    long promised = EPOCH;
    Remembered remembered = null;
    Survival survival = Survival.NONE;
    for (String word : words.subList(2, words.size())) {
      switch (word) {
        case "amnesic" -> remembered = new Remembered(VIEW, 0);
        case "had20" -> remembered = new Remembered(VIEW, 20);
        case "partial" -> flags = "" + Status.ACTIVE + Status.FORMED;
        case "witness" -> flags = "" + Status.ACTIVE + Status.FORMED + Status.WITNESS;
        case "wiped" -> {
          id += "2";
          group = "";
          flags = "" + Status.FORMED;
        }
        case "new" -> {
          group = "";
          flags = "";
        }
        case "complete" -> flags += Status.COMPLETE;
        case "foreign" -> group = "another";
        case "voted" -> promised++;
        case "overruled" -> promised = FORCED_EPOCH;
        case "forced" -> position = new LogPosition(FORCED_EPOCH, offset);
        case "recovered" -> survival = new Survival(EPOCH, LogPosition.START, LogPosition.START);
        case "strong" -> flags += Status.STRONG;
        case "won" -> flags += Status.NEW;
        case "requests" -> flags += Status.REQUESTING;
        case "busy" -> flags += Status.BUSY;
        case "damaged" -> flags += Status.DAMAGED;
        case "leads" -> flags += Status.LEADING;
        case "recovers" -> flags += Status.RECOVERS;
        case "resigned" -> flags += Status.RESIGNED;
        case "withholds" -> flags += Status.WITHHOLDS;
        default -> throw new IllegalArgumentException(word);
      }
    }
    return new Status(
        id,
        voter(words.getFirst()).name(),
        "",
        group,
        promised,
        position,
        0,
        flags,
        "",
        "",
        remembered,
        survival);
  }
}
