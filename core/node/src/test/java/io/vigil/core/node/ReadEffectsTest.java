package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.resp.Reply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What reads do besides replying: they delete expired data, and mark keys as used. */
class ReadEffectsTest {
  private final CommandTester tester = Shadow.original();
  private final Keyspace keyspace = tester.node().keyspace();

  /** Otherwise a successor with a slower clock could show again what a client saw expire. */
  @ParameterizedTest
  @CsvSource({"3, HGETALL k", "3, HSCAN k 0", "600, HKEYS k", "600, HRANDFIELD k"})
  void aLinearizableReadDeletesTheFieldsThatItHides(int count, String read) {
    tester.runAll("DEBUG SET-ACTIVE-EXPIRE 0; HSETEX k PX 2 FIELDS 1 last 1");
    tester.runAll("HSETEX k PX 1 FIELDS " + count + " {old% 1 }*" + count);
    keyspace.linearizableWhile(() -> true);
    tester.world().passMs(2);
    assertThat(tester.runAll(read)).contains("last").doesNotContain("old");
    assertThat(keyspace.stats().expiredFields).isEqualTo(count);
    tester.world().passMs(1);
    assertThat(tester.runAll(read)).doesNotContain("last");
    assertThat(keyspace.size()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1501"})
  void keysDeletesWhatItHidesOnlyIfLinearizable(boolean linearizable, int left) {
    tester.runAll("DEBUG SET-ACTIVE-EXPIRE 0; SET k v; {SET % v PX 1;}*1500");
    keyspace.linearizableWhile(() -> linearizable);
    tester.world().passMs(5000);
    assertThat(tester.runAll("KEYS *")).isEqualTo("*1\r\n$1\r\nk\r\n");
    assertThat(keyspace.size()).isEqualTo(left);
    assertThat(tester.runAll("OBJECT IDLETIME k")).isEqualTo(":5\r\n");
  }

  @Test
  void aScanOfALargeHashHidesExpiredFields() {
    tester.runAll(
        "DEBUG SET-ACTIVE-EXPIRE 0; HSET k kept 1; HSETEX k PX 1 FIELDS 600 {old% 1 }*600");
    tester.world().passMs(2);
    assertThat(tester.runAll("HSCAN k 0 COUNT 9999")).contains("kept").doesNotContain("old");
  }

  @ParameterizedTest
  @CsvSource({"ON, 5", "OFF, 0"})
  void noTouchStillAppliesAfterTouchAndAfterBlocking(String mode, int idle) {
    tester.runAll("SET k v; RPUSH to a; CLIENT NO-TOUCH " + mode);
    tester.world().advanceMs(5000);
    tester.runAll("MULTI; TOUCH other; GET k; EXEC; BLMOVE from to LEFT LEFT 0");
    TestClient other = tester.connect();
    other.call("RPUSH", "from", "b");
    assertThat(other.call("OBJECT", "IDLETIME", "k")).isEqualTo(new Reply.Int(idle));
    assertThat(other.call("OBJECT", "IDLETIME", "to")).isEqualTo(new Reply.Int(idle));
  }
}
