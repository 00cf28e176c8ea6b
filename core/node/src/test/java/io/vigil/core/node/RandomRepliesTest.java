package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the commands that choose elements at random guarantee, in every encoding and protocol. */
class RandomRepliesTest {
  private final CommandTester tester = Shadow.original();

  /** The elements are e1, e2 and so on; each has its number as its value or score. */
  @ParameterizedTest
  @CsvSource({
    "SRANDMEMBER, , 9, SADD k {e% }*9",
    "SRANDMEMBER, , 140, SADD k {e% }*140",
    "ZRANDMEMBER, WITHSCORES, 9, ZADD k {% e% }*9",
    "ZRANDMEMBER, WITHSCORES, 140, ZADD k {% e% }*140",
    "HRANDFIELD, WITHVALUES, 9, HSET k {e% % }*9",
    "HRANDFIELD, WITHVALUES, 140, HSET k {e% % }*140",
    "HRANDFIELD, WITHVALUES, 9, HSET k {e% % x% 0 }*9; HPEXPIRE k 1 FIELDS 9 {x% }*9",
    "HRANDFIELD, WITHVALUES, 90, HSET k {e% % x% 0 }*90; HPEXPIRE k 1 FIELDS 90 {x% }*90",
    "HRANDFIELD, WITHVALUES, 3, HSET k {e% % }*3; HSETEX k PX 1 FIELDS 600 {x% 0 }*600",
    "HRANDFIELD, WITHVALUES, 0, HSETEX k PX 1 FIELDS 200 {x% 0 }*200"
  })
  void everyLiveElementAndNoOtherIsChosen(String command, String option, int size, String fill) {
    tester.runAll("DEBUG SET-ACTIVE-EXPIRE 0;" + fill);
    tester.world().passMs(2);
    Set<String> all = new HashSet<>();
    IntStream.rangeClosed(1, size).forEach(i -> all.add("e" + i));
    for (int count : new int[] {1, 2, size / 2 + 1, size + 1, -2, -size - 1}) {
      Set<String> seen = new HashSet<>();
      for (int round = 0; round < 5 || (round < 30 * size && seen.size() < size); round++) {
        boolean nested = round % 4 == 3;
        if (round < 5) {
          tester.run("HELLO", round / 2 == 1 ? "3" : "2");
        }
        List<String> chosen =
            option == null || round % 2 == 0 || round > 3
                ? texts(tester.run(command, "k", "" + count))
                : firstOfPairs(tester.run(command, "k", "" + count, option), nested);
        int different = count > 0 ? Set.copyOf(chosen).size() : chosen.size();
        assertThat(different)
            .isEqualTo(size == 0 ? 0 : Math.abs(Math.min(count, size)))
            .isEqualTo(chosen.size());
        seen.addAll(chosen);
      }
      assertThat(seen).as("count %d", count).isEqualTo(all);
    }
    for (int round = 0; round < 20; round++) {
      assertThat(tester.text(command, "k")).matches(size == 0 ? "\\$-1\r\n" : "\\$.\r\ne\\d+\r\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"9, '', 4", "9, e, 8", "200, e, 1", "2100, '', 1000", "2100, e, 2001"})
  void popsRemoveWhatTheyReturnOnReplicasToo(int size, String prefix, int count) {
    Shadow shadow = Shadow.of(tester);
    tester.runAll("SADD k {" + prefix + "% }*" + size + "; WATCH k");
    List<String> before = texts(tester.run("SMEMBERS", "k"));
    List<String> after = new ArrayList<>(texts(tester.run("SPOP", "k", "" + count)));
    assertThat(after).hasSize(count);
    assertThat(tester.runAll("MULTI; EXEC")).isEqualTo("*-1\r\n");
    after.add(tester.run("SPOP", "k").asText());
    after.addAll(texts(tester.run("SMEMBERS", "k")));
    assertThat(after).hasSize(size);
    assertThat(Set.copyOf(after)).isEqualTo(Set.copyOf(before));
    shadow.verify();
  }

  private static List<String> texts(Reply reply) {
    return reply.elements().stream().map(Reply::asText).toList();
  }

  private static List<String> firstOfPairs(Reply reply, boolean nested) {
    List<Reply> items = reply.elements();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < items.size(); i += nested ? 1 : 2) {
      List<Reply> pair = nested ? items.get(i).elements() : items.subList(i, i + 2);
      assertThat(pair.getFirst().asText()).isEqualTo("e" + pair.get(1).asText());
      names.add(pair.getFirst().asText());
    }
    return names;
  }
}
