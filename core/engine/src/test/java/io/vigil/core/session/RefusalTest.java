package io.vigil.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.session.ClientOutput.ReplyMode;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalTest {
  /** I stands for INDOUBT, M for MASTERDOWN, and O for OK. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # commands,                     transaction, mode, sent, replies, closed
          incr;incr;incr,                 false, ON,        2, IIM,  true
          multi;incr;exec;incr,           false, ON,        3, IIIM, true
          incr;multi;incr;exec,           false, ON,        3, IMMM, true
          incr;multi;incr;multi,          false, ON,        4, IOMM, false
          multi;discard;multi;reset,      false, ON,        0, MMMM, true
          multi;incr;quit,                false, ON,        0, MMM,  true
          incr,                           true,  ON,        1, M,    false
          incr;exec,                      true,  ON,        2, II,   true
          incr;incr,                      false, SKIP_NEXT, 2, I,    true
          incr;incr;client reply on;incr, false, OFF,       4, II,   true
          """)
  void eachCommandThatExpectsAReplyGetsOne(
      String commands,
      boolean transaction,
      ReplyMode mode,
      int sent,
      String replies,
      boolean closed) {
    ManualEnv world = new ManualEnv();
    Session session =
        new Sessions(new Settings(world), world, world, world).detached(new NoConnection());
    Refusal refusal = new Refusal(session, "a reason");
    refusal.startFrom(transaction, mode);
    int listed = 0;
    for (String command : commands.split(";", -1)) {
      refusal.add(Refusal.Kind.of(Arguments.of(command.split(" "))), listed++ < sent);
    }
    refusal.closeAfterRest();

    OutputBuffer output = session.connection().output();
    byte[] bytes = new byte[(int) output.pendingBytes()];
    output.peek(0, bytes, 0, bytes.length);
    assertThat(new String(bytes, StandardCharsets.US_ASCII).replaceAll("[-+](.).*\r\n", "$1"))
        .isEqualTo(replies);
    assertThat(session.isClosingAfterReply()).isEqualTo(closed);
  }
}
