package io.vigil.core.type.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.KeyHash;
import io.vigil.core.node.CommandTester;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.spec.CommandError;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Stored JSON text is decoded piece by piece, with the same result as {@link JsonParser}'s. */
class TextReaderTest {
  private static final KeyHash HASH = new KeyHash(1);
  private static final String REFUSED = "refused";
  private static final String SAMPLE =
      " {\"a\" : [1, -2.5e3,true ,null,[],{}], \"bb\\n\":\"\\u00e9\\ud83d\\ude00\u00e9\\\"\","
          + "\"dddd\":{\"ccc\":[[18446744073709551615],\"\"]}} ";

  private static String print(Value value) {
    Buffer text = new Buffer(Budget.unlimited(), 64);
    new JsonPrinter(text, JsonPrinter.Style.COMPACT).value(value);
    return new String(text.array, 0, text.size, ISO_8859_1);
  }

  private static String parsed(byte[] text) {
    try {
      return print(new JsonParser(text, 0, text.length, HASH, Budget.unlimited()).parse().value());
    } catch (CommandError invalid) {
      return REFUSED;
    }
  }

  private static String read(byte[] text, int pieceBytes) {
    Assembler document = new Assembler(HASH, null);
    TextReader reader = new TextReader(document);
    try {
      for (int at = 0; at < text.length; at += pieceBytes) {
        reader.feed(text, at, Math.min(text.length, at + pieceBytes));
      }
      reader.finish();
      document.finish();
      return print(document.out.value());
    } catch (CommandError | RdbException invalid) {
      return REFUSED;
    }
  }

  private static void assertSameResult(String text) {
    byte[] bytes = text.getBytes(ISO_8859_1);
    for (int pieceBytes : List.of(1, 7, 1000)) {
      assertThat(read(bytes, pieceBytes)).as(text).isEqualTo(parsed(bytes));
    }
  }

  @Test
  void itAcceptsExactlyWhatTheParserAccepts() {
    String sample = new String(SAMPLE.getBytes(UTF_8), ISO_8859_1);
    assertThat(read(sample.getBytes(ISO_8859_1), 1)).contains("18446744073709551615");
    List.of("", "12", "1 2", "true", "\"s\"", "\"s\"1", "[]]", "1,")
        .forEach(TextReaderTest::assertSameResult);
    for (int at = 0; at < sample.length(); at++) {
      String head = sample.substring(0, at);
      assertSameResult(head);
      assertSameResult(head + sample.substring(at + 1));
      for (char other : "{}[],:\"\\ 1\n".toCharArray()) {
        assertSameResult(head + other + sample.substring(at));
        assertSameResult(head + other + sample.substring(at + 1));
      }
    }
  }

  @Test
  void aLargeDocumentGoesToThePagesAsItArrives() throws RdbException {
    String string = "\"" + "\u00e9\\ud83d\\ude00x".repeat(40_000) + "\"";
    byte[] text = ("[" + (SAMPLE + ",").repeat(5_000) + string + "]").getBytes(UTF_8);
    CommandTester node = new CommandTester();
    Assembler document = new Assembler(HASH, node.node().keyspace().database(0).contents());
    TextReader reader = new TextReader(document);

    for (int at = 0; at < text.length; at += 65_537) {
      reader.feed(text, at, Math.min(text.length, at + 65_537));
    }
    document.finish();

    assertThat(document.out.array.length).isLessThan(6 * Assembler.SPILL_BYTES);
    assertThat(print(document.tree().root())).isEqualTo(parsed(text));
  }
}
