package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unions, intersections and differences of every size and encoding, against a model. */
class SetAlgebraTest {
  private static final int[] SIZES = {0, 3, 20, 100, 400, 3000};

  private final CommandTester tester = new CommandTester();
  private final Random random = new Random(1);

  private String run(String command, Collection<String> more) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(more);
    return tester.text(words.toArray(String[]::new));
  }

  private Set<String> members(String command, Collection<String> more) {
    return new TreeSet<>(
        run(command, more)
            .lines()
            .filter(line -> !line.startsWith("$") && !line.startsWith("*"))
            .toList());
  }

  /** Stores the same members as a set and as a sorted set. */
  private Set<String> source(int number, int size, int range, String prefix) {
    Set<String> members = new TreeSet<>();
    random
        .ints(size, 0, range)
        .forEach(i -> members.add((i == 7 ? prefix.repeat(20_000) : prefix) + i));
    tester.run("DEL", "s" + number);
    if (size > 0) {
      run("SADD s" + number, members);
    }
    tester.run("ZUNIONSTORE", "z" + number, "1", "s" + number);
    return members;
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNION", "INTER", "DIFF"})
  void resultsAreThoseOfTheModel(String operation) {
    for (int round = 0; round < 24; round++) {
      String prefix = round < 12 ? "" : "m";
      int size = SIZES[round % SIZES.length];
      boolean many = round % 12 < 6;
      Set<String> expected = source(0, size, size + 5, prefix);
      List<String> sets = new ArrayList<>(List.of("s0"));
      List<String> mixed = new ArrayList<>(List.of("z0"));
      for (int i = 1; i <= (many ? 20 : 2); i++) {
        Set<String> other =
            source(i, many ? size / 8 : size / i, (many ? 1 : i) * size + 5, prefix);
        switch (operation) {
          case "UNION" -> expected.addAll(other);
          case "INTER" -> expected.retainAll(other);
          default -> expected.removeAll(other);
        }
        sets.addAll(List.of("s" + i, "s1"));
        mixed.add((i % 2 == 0 ? "s" : "z") + i);
      }
      String count = ":" + expected.size() + "\r\n";
      assertThat(members("S" + operation, sets)).isEqualTo(expected);
      assertThat(run("S" + operation + "CARD " + sets.size(), sets)).isEqualTo(count);
      assertThat(run("S" + operation + "STORE set", sets)).isEqualTo(count);
      assertThat(members("SMEMBERS set", List.of())).isEqualTo(expected);
      assertThat(run("Z" + operation + "STORE zset " + mixed.size(), mixed)).isEqualTo(count);
      assertThat(members("ZRANGE zset 0 -1", List.of())).isEqualTo(expected);
      tester.run("COPY", "set", "copy", "REPLACE");
      tester.node().keyspace().verify();
    }
  }
}
