package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ListCommandsTest {
  private final CommandTester tester = new CommandTester();

  private long usedBytes(String key) {
    return ((Reply.Int) tester.run("MEMORY", "USAGE", key)).value();
  }

  @Test
  void elementsAreRemovedFromEitherEnd() {
    tester.run("RPUSH", "l", "a", "b", "a", "c", "a", "a");
    assertThat(tester.text("LREM", "l", "-2", "a")).isEqualTo(":2\r\n");
    assertThat(tester.text("LRANGE", "l", "0", "-1"))
        .isEqualTo("*4\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\na\r\n$1\r\nc\r\n");
    assertThat(tester.text("LREM", "l", "1", "a")).isEqualTo(":1\r\n");
    assertThat(tester.text("LREM", "l", "0", "none")).isEqualTo(":0\r\n");
    assertThat(tester.text("LRANGE", "l", "0", "-1"))
        .isEqualTo("*3\r\n$1\r\nb\r\n$1\r\na\r\n$1\r\nc\r\n");
  }

  /** Of each hundred elements one stays, so that every node keeps some. */
  @Test
  void whatIsRemovedGivesItsMemoryBack() {
    for (int i = 0; i < 300; i++) {
      tester.run("RPUSH", "l", "stays");
      for (int j = 0; j < 99; j++) {
        tester.run("RPUSH", "l", "this one goes");
      }
    }
    long full = usedBytes("l");
    assertThat(tester.text("LREM", "l", "0", "this one goes")).isEqualTo(":29700\r\n");
    assertThat(usedBytes("l")).isLessThan(full / 20);
  }

  @Test
  void aQueueThatIsNearlyEmptyIsSmall() {
    for (int i = 0; i < 2000; i++) {
      tester.run("RPUSH", "l", "element " + i);
    }
    for (int i = 1; i < 2000; i++) {
      tester.run("LPOP", "l");
    }
    assertThat(usedBytes("l")).isLessThan(1000);
  }

  /** Well below a second, where each removal looks for its place anew it is twenty. */
  @Test
  @Tag("extended")
  void manyElementsAreRemovedInOneWalk() {
    String[] words = new String[20_002];
    Arrays.setAll(words, i -> i % 2 == 0 ? "a" : "b");
    words[0] = "RPUSH";
    words[1] = "l";
    for (int i = 0; i < 100; i++) {
      tester.run(words);
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    String removed = tester.text("LREM", "l", "0", "a");
    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - startNanos))
        .as("CPU time")
        .isPositive()
        .isLessThan(Duration.ofSeconds(8));
    assertThat(removed).isEqualTo(":1000000\r\n");
    assertThat(tester.text("LLEN", "l")).isEqualTo(":1000000\r\n");
  }
}
