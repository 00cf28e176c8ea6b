package io.vigil.core.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The index is a shortcut: with or without it, the parser must report the same. */
class RequestIndexTest {
  private static final String PIPELINE =
      "*1\r\n"
          + "$4\r\n"
          + "PING\r\n"
          + "*3\r\n"
          + "$3\r\n"
          + "SET\r\n"
          + "$0\r\n\r\n"
          + "$12\r\n"
          + "hello\r\n"
          + "world\r\n\r\n"
          + "*0\r\n"
          + "GET a\r\n";
  private static final String DAMAGE = "*$\r\n0129- \0";

  @Test
  void agreesWithTheParserOnDamagedAndSplitInput() {
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      StringBuilder text = new StringBuilder(PIPELINE.repeat(2));
      for (int i = random.nextInt(3); i > 0; i--) {
        int at = random.nextInt(text.length());
        text.replace(
            at, at + random.nextInt(2), "" + DAMAGE.charAt(random.nextInt(DAMAGE.length())));
      }
      assertAgreement(text.toString(), 1 + random.nextInt(text.length()), round % 5);
    }
  }

  @Test
  void agreesBeyondItsCapacity() {
    String wide = "*300\r\n" + "$1\r\na\r\n".repeat(300);
    String tooWide = "*600\r\n" + "$1\r\nb\r\n".repeat(600);
    String text = "*1\r\n$1\r\nc\r\n".repeat(200) + wide + wide + tooWide + wide;
    for (int mode = 0; mode < 5; mode++) {
      assertAgreement(text, text.length(), mode);
    }
  }

  private static void assertAgreement(String text, int readBytes, int mode) {
    assertThat(parse(text, readBytes, mode, new RequestIndex()))
        .as(text)
        .isEqualTo(parse(text, readBytes, mode, null));
  }

  private static List<String> parse(String text, int readBytes, int mode, RequestIndex index) {
    RequestParser parser = new RequestParser();
    parser.unauthenticated(mode == 1);
    parser.fromPrimary(mode == 2);
    parser.maxBulkBytes(mode == 3 ? 10 : 1 << 20);
    parser.maxCommandBytes(mode == 4 ? 20 : 1 << 20);
    List<String> seen = new ArrayList<>();
    Arguments arguments = new Arguments();
    for (int at = 0; at < text.length() && parser.error() == null; at += readBytes) {
      byte[] read =
          text.substring(at, Math.min(text.length(), at + readBytes))
              .getBytes(StandardCharsets.ISO_8859_1);
      if (index != null) {
        index.scan(read, 0, read.length);
      }
      parser.feed(read, 0, read.length);
      RequestParser.Outcome outcome;
      do {
        outcome = index == null ? parser.next(arguments) : parser.next(arguments, index);
        seen.add(
            outcome
                + " "
                + parser.error()
                + " "
                + parser.commandLength()
                + " "
                + parser.pendingBytes());
        for (int i = 0; i < arguments.count(); i++) {
          seen.add(arguments.text(i));
        }
      } while (outcome == RequestParser.Outcome.COMMAND
          || outcome == RequestParser.Outcome.TOO_LARGE);
      parser.retain();
    }
    return seen;
  }
}
