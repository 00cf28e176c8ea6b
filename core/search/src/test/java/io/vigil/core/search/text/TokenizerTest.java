package io.vigil.core.search.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TokenizerTest {
  private static List<String> words(String text) {
    List<String> words = new ArrayList<>();
    Tokenizer.split(
        text.getBytes(UTF_8), word -> words.add(new String(word.getBytes(ISO_8859_1), UTF_8)));
    return words;
  }

  private static List<String> tags(String value, char separator, boolean caseSensitive) {
    List<String> tags = new ArrayList<>();
    Tokenizer.tags(value.getBytes(UTF_8), separator, caseSensitive, tags::add);
    return tags;
  }

  @Test
  void splitsAtBlanksAndPunctuationButNotAtUnderscoresOrLineBreaks() {
    assertThat(words(" One,two\tx_y--3.5 a\nb \n"))
        .containsExactly("one", "two", "x_y", "3", "5", "ab");
  }

  @Test
  void aBackslashEscapesTheNextCharacter() {
    assertThat(words("a\\-b c\\ d e\\\\ f\\")).containsExactly("a-b", "c d", "e\\", "f");
  }

  @Test
  void foldsUnicodeAndKeepsInvalidBytes() {
    assertThat(words("ÉCOLE Привет 東京 𐐀")).containsExactly("école", "привет", "東京", "𐐨");
    assertThat(words("İz")).containsExactly("i\u0307z");
    assertThat(Tokenizer.fold("A\377\303B\342\202")).isEqualTo("a\377\303b\342\202");
  }

  @Test
  void tagsAreSplitAndTrimmedOnlyWithASeparator() {
    assertThat(tags(" New York ,,B", ',', false)).containsExactly("new york", "", "b");
    assertThat(tags(" A,b\0c ", '\0', true)).containsExactly(" A,b\0c ");
  }
}
