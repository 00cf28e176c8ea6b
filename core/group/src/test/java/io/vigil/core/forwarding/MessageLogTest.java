package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log has a sixteenth of the smallest budget, which is 256 KiB. */
class MessageLogTest implements MemoryBudget.Usage {
  private static final int LIMIT = 256 * 1024;
  private static final SubscriptionLog CHANNEL = subscription(0, "a");
  private final MemoryBudget budget = new MemoryBudget();
  private final MessageLog log = new MessageLog(budget);

  @BeforeEach
  void limitTheBudget() {
    budget.bind(this);
  }

  @Override
  public long dataLimitBytes() {
    return 0;
  }

  @Override
  public long pageBytes() {
    return 0;
  }

  @Override
  public long serverBufferBytes() {
    return 0;
  }

  private static SubscriptionLog subscription(int kind, String name) {
    return new SubscriptionLog(null, kind, true, ByteString.of(name));
  }

  /** The offset is also its time. */
  private void add(long offset, String channel, int bytes) {
    log.add(offset, offset, offset, false, Ascii.bytes(channel), new byte[bytes], 0, bytes);
  }

  private List<Long> offsetsFrom(long first) {
    List<Long> offsets = new ArrayList<>();
    log.read(first, (offset, number, toShard, channel, array, from, length) -> offsets.add(offset));
    return offsets;
  }

  @Test
  void messagesAreReadAsTheyWereAdded() {
    add(9, "a", 1);
    log.add(10, 2, 0, true, Ascii.bytes("s"), Ascii.bytes("xyz"), 1, 2);
    log.add(10, 3, 0, false, Ascii.bytes("c"), Ascii.bytes("w"), 0, 1);
    List<String> seen = new ArrayList<>();
    log.read(
        10,
        (offset, number, toShard, channel, array, from, length) ->
            seen.add(
                number
                    + (toShard ? " SPUBLISH " : " PUBLISH ")
                    + channel
                    + " "
                    + ByteString.copyOf(array, from, length)));
    assertThat(seen).containsExactly("2 SPUBLISH s yz", "3 PUBLISH c w");
    assertThat(log.heapBytes()).isLessThan(100);
  }

  @Test
  void aFullLogCoversExactlyWhatItStillHas() {
    LongStream.rangeClosed(1, 40).forEach(offset -> add(offset, "a", 10_000));
    assertThat(budget.chargedBytes())
        .isEqualTo(log.heapBytes())
        .isBetween(LIMIT / 2L, (long) LIMIT);
    for (long from = 0; from <= 41; from++) {
      assertThat(log.covers(from, CHANNEL)).isEqualTo(offsetsFrom(from).size() == 41 - from);
    }
    log.dropBefore(40);
    assertThat(log.covers(40, CHANNEL)).isTrue();
    log.dropBefore(41);
    assertThat(log.covers(40, CHANNEL)).isFalse();
    assertThat(budget.chargedBytes()).isZero();
  }

  @Test
  void aMessageThatIsTooLargeIsAGapOnlyForItsSubscribers() {
    add(5, "a", LIMIT / 2 - 1);
    add(10, "a", LIMIT / 2);
    assertThat(offsetsFrom(1)).containsExactly(5L);
    assertThat(
            Stream.of(
                    CHANNEL,
                    subscription(SubscriptionLog.PATTERN, "*"),
                    subscription(0, "*"),
                    subscription(SubscriptionLog.PATTERN, "b*"))
                .map(each -> log.covers(10, each)))
        .containsExactly(false, false, true, true);
    assertThat(log.covers(11, CHANNEL)).isTrue();
    log.restartAt(3);
    assertThat(log.covers(3, CHANNEL)).isTrue();
    assertThat(log.isEmpty()).isTrue();
  }

  @Test
  void aGapWhoseChannelIsNotRememberedConcernsEveryone() {
    byte[] large = new byte[LIMIT];
    LongStream.rangeClosed(1, 129)
        .forEach(offset -> log.add(offset, offset, 0, false, new byte[512], large, 0, LIMIT));
    assertThat(log.covers(1, CHANNEL)).isFalse();
    assertThat(log.covers(2, CHANNEL)).isTrue();
    add(200, "b".repeat(513), LIMIT);
    assertThat(log.covers(200, CHANNEL)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"10, 11, true", "5, 10, false", "11, 30, false", "4, 10, true"})
  void aRangeMayHaveHadAMessageIfItHasOneOrIsUnknown(long start, long end, boolean expected) {
    log.restartAt(5);
    add(10, "a", 1);
    add(20, "b", 1);
    assertThat(log.mayHaveHad(CHANNEL, start, end)).isEqualTo(expected);
  }
}
