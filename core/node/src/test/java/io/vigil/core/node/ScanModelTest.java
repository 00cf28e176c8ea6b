package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An iteration returns every element that stays, none that is absent, and none twice. */
class ScanModelTest {
  /** One slot, and too long for a listpack, which would be returned whole. */
  private static final String PREFIX = "{b}" + "x".repeat(64);

  private final Random random = new Random(1);
  private final BitSet present = new BitSet();
  private CommandTester tester;

  private record Commands(String add, String remove, String scan) {}

  @ParameterizedTest
  @CsvSource({
    "false, SET @ 1, DEL @, SCAN @",
    "true, SET @ 1, DEL @, SCAN @",
    "true, SET @ 1, DEL @, CLUSTERSCAN @ SLOT 3300",
    "false, HSET k @ 1, HDEL k @, HSCAN k @ NOVALUES",
    "false, SADD k @, SREM k @, SSCAN k @",
    "false, ZADD k 1 @, ZREM k @, ZSCAN k @ NOSCORES"
  })
  void whileTheTableGrowsAndShrinks(boolean cluster, String add, String remove, String scan) {
    tester = cluster ? ClusterModeTest.tester("0-9999") : new CommandTester();
    Commands commands = new Commands(add, remove, scan);
    for (int size : new int[] {20, 100, 1500}) {
      for (int element = 0; element < size / 4; element++) {
        write(commands, element, true);
      }
      iterate(commands, size, true);
      iterate(commands, size, false);
    }
  }

  private void iterate(Commands commands, int size, boolean grows) {
    BitSet missed = (BitSet) present.clone();
    BitSet seen = new BitSet();
    String cursor = commands.scan.startsWith("CLUSTER") ? "0-{b}-0" : "0";
    do {
      List<Reply> page =
          run(commands.scan + " COUNT " + (1 + random.nextInt(12)), cursor).elements();
      cursor = page.getFirst().asText();
      for (Reply name : page.getLast().elements()) {
        int element = Integer.parseInt(name.asText().substring(PREFIX.length()));
        assertThat(present.get(element)).as("%d exists", element).isTrue();
        assertThat(seen.get(element)).as("%d is repeated", element).isFalse();
        seen.set(element);
      }
      for (int i = 0; i < 40; i++) {
        write(commands, random.nextInt(size), grows);
      }
      missed.and(present);
    } while (!cursor.equals("0"));
    missed.andNot(seen);
    assertThat(missed.stream()).isEmpty();
  }

  private void write(Commands commands, int element, boolean adds) {
    if (present.get(element) != adds) {
      run(adds ? commands.add : commands.remove, PREFIX + element);
      present.set(element, adds);
    }
  }

  private Reply run(String command, String argument) {
    return tester.run(command.replace("@", argument).split(" "));
  }
}
