package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # commands,                     state, sent, in doubt, not applied, opens, queued, unfinished
          incr;incr;incr,                 plain, 2, 2, 1, false, 0, false
          multi;incr;exec;incr,           plain, 3, 3, 1, false, 0, false
          incr;multi;incr;exec,           plain, 3, 1, 3, false, 0, false
          incr;multi;incr;multi,          plain, 4, 1, 0, true,  2, true
          multi;discard;multi;reset,      plain, 0, 0, 4, false, 0, false
          incr,                           multi, 1, 0, 0, false, 1, true
          incr;exec,                      multi, 2, 2, 0, false, 0, false
          incr;incr,                      skip,  2, 1, 0, false, 0, false
          incr;incr;client reply on;incr, off,   4, 2, 0, false, 0, false
          """)
  void eachCommandThatExpectsAReplyGetsOne(
      String commands,
      String state,
      int sent,
      int inDoubt,
      int notApplied,
      boolean opens,
      int queued,
      boolean unfinished) {
    List<Outline.Entry> outline = new ArrayList<>();
    for (String command : commands.split(";", -1)) {
      outline.add(
          new Outline.Entry(
              Outline.Kind.of(Arguments.of(command.split(" "))), outline.size() + 1L));
    }
    int flags =
        switch (state) {
          case "multi" -> ConnectionState.IN_TRANSACTION;
          case "skip" -> ConnectionState.REPLY_SKIP;
          case "off" -> ConnectionState.REPLY_OFF;
          default -> 0;
        };

    assertThat(Refusal.of(outline, flags, sent))
        .isEqualTo(new Refusal(inDoubt, notApplied, opens, queued, unfinished));
  }
}
