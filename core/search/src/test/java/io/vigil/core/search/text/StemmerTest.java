package io.vigil.core.search.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StemmerTest {
  @ParameterizedTest
  @CsvSource({
    "classes replies pies keys bus yes node's, class repli pie key bus yes node",
    "agreed speed stopped caching saved enabled ring, agre speed stop cach save enabl ring",
    "retry relay by, retri relay by",
    "operational serialization quickly topology durability, oper serial quick topolog durabl",
    "usefulness duplicate replacement eviction controlling, use duplic replac evict control",
    "skies news exceeds generously communication, sky news exceed generous communic"
  })
  void stemsEnglish(String words, String stems) {
    assertThat(words.split(" ")).extracting(Stemmer::stem).containsExactly(stems.split(" "));
  }
}
