package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What SORT does where no recording of a stock server can say it. */
class SortCommandsTest {
  private static final String NOT_NUMBERS =
      "-ERR One or more scores can't be converted into double\r\n";

  private final CommandTester tester = Shadow.original();

  @Test
  void numbersOutOfRangeAreAnErrorOfThatSortAlone() {
    for (String number : new String[] {"1e400", "4e-324", "1e-99999", "1e99999", "nan", "1x"}) {
      tester.text("DEL", "l");
      tester.text("RPUSH", "l", "1", number);
      assertThat(tester.text("SORT", "l")).as(number).isEqualTo(NOT_NUMBERS);
    }
    tester.text("RPUSH", "m", "2", "1", "-inf", "0x3");
    assertThat(tester.text("SORT", "m"))
        .isEqualTo("*4\r\n$4\r\n-inf\r\n$1\r\n1\r\n$1\r\n2\r\n$3\r\n0x3\r\n");
  }

  @Test
  void membersOfEqualWeightGoByTheirBytesHoweverTheTableLies() {
    Shadow shadow = Shadow.of(tester);
    for (int i = 300; i > 0; i--) {
      tester.text("SADD", "s", "member:" + i);
    }
    assertThat(tester.text("SORT", "s", "BY", "none*", "ALPHA", "LIMIT", "0", "2", "DESC"))
        .isEqualTo("*2\r\n$8\r\nmember:1\r\n$9\r\nmember:10\r\n");
    assertThat(tester.text("SORT", "s", "BY", "nosort", "STORE", "d")).isEqualTo(":300\r\n");
    assertThat(tester.text("LRANGE", "d", "0", "0")).isEqualTo("*1\r\n$8\r\nmember:1\r\n");
    shadow.verify();
  }

  @Test
  void aZeroByteEndsATextUnlessItIsStored() {
    tester.text("RPUSH", "l", "b\0z", "b\0a", "a");
    assertThat(tester.text("SORT", "l", "ALPHA"))
        .isEqualTo("*3\r\n$1\r\na\r\n$3\r\nb\0z\r\n$3\r\nb\0a\r\n");
    assertThat(tester.text("SORT", "l", "ALPHA", "STORE", "d")).isEqualTo(":3\r\n");
    assertThat(tester.text("LRANGE", "d", "0", "-1"))
        .isEqualTo("*3\r\n$1\r\na\r\n$3\r\nb\0a\r\n$3\r\nb\0z\r\n");
  }

  @Test
  void whatBelongsToAnElementIsLookedUpAsReading() {
    tester.text("RPUSH", "l", "1", "2");
    tester.text("SET", "w_1", "x");
    assertThat(tester.text("SORT_RO", "l", "GET", "w_*")).isEqualTo("*2\r\n$1\r\nx\r\n$-1\r\n");
    assertThat(tester.text("SORT_RO", "l", "STORE", "d")).isEqualTo("-ERR syntax error\r\n");
    assertThat(tester.text("COMMAND", "GETKEYS", "SORT", "l", "GET", "STORE", "STORE", "d"))
        .isEqualTo("*2\r\n$1\r\nl\r\n$1\r\nd\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "SORT {a} BY {a}* GET #, false",
    "SORT {a} BY w*, true",
    "SORT {a} STORE by GET w*, true",
    "SORT {a} ALPHA GET, false",
    "SORT_RO {a} GET {a}* GET {b}*, true",
    "SORT_RO {a} GET {a}*, false"
  })
  void onlyPatternsWithoutTheKeysHashTagSpanSlots(String command, boolean spans) {
    Arguments words = Arguments.of(command.split(" "));
    assertThat(tester.node().services().table().find(words, 0).spec().routing().spansSlots(words))
        .isEqualTo(spans);
  }

  @Test
  void theScoresOfALargeSortedSetAreNotSorted() {
    assertThat(tester.runAll("ZADD large {0 % }*600; SORT large LIMIT 0 1"))
        .isEqualTo("*1\r\n$1\r\n1\r\n");
  }
}
