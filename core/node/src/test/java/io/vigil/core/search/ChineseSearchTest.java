package io.vigil.core.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.resp.Reply;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChineseSearchTest {
  private CommandTester tester = new CommandTester();

  private Reply run(String... words) {
    return tester.run(
        Stream.of(words)
            .map(word -> new String(word.getBytes(UTF_8), ISO_8859_1))
            .toArray(String[]::new));
  }

  private String find(String query) {
    Reply reply = run("FT.SEARCH", "i", query, "NOCONTENT", "LANGUAGE", "chinese", "DIALECT", "2");
    return reply instanceof Reply.Array found
        ? found.elements().stream().skip(1).map(Reply::asText).sorted().collect(joining())
        : reply.asText();
  }

  @BeforeEach
  void fill() {
    run("FT.CREATE i LANGUAGE chinese SCHEMA t TEXT u TEXT".split(" "));
    run("HSET", "a", "t", "今天北京大学开学，学生很多");
    run("HSET", "b", "t", "他在北京。大学里有ＷｉＦｉ和USB接口");
    run("HSET", "c", "t", "东京的京大", "u", "学生𠮷野");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          北京 -> ab
          京 -> abc
          北京大学 -> a
          京大学 -> a
          京北 -> ''
          大学 北京 -> ab
          北京，学生 -> a
          "北京 大学" -> ab
          "大学 北京" -> ''
          (北京 开学)=>{$slop:1} -> ''
          (开学 北京)=>{$slop:2} -> a
          北京 -北京大学 -> b
          东京|开学 -> ac
          @u:学生 -> c
          𠮷野 -> c
          wifi -> b
          usb接口 -> b
          北京大* -> a
          和us* -> b
          %北京% -> ERR a wildcard or fuzzy term in Chinese is not supported
          """)
  void finds(String query, String keys) {
    assertThat(find(query)).isEqualTo(keys);
  }

  @Test
  void theLanguageSurvivesChangesAndARestart() {
    run("FT.ALTER i SCHEMA ADD v TEXT".split(" "));
    run("HSET", "a", "t", "上海", "v", "去南京路");
    run("SAVE");
    tester = new CommandTester("", tester.disk().copy());
    assertThat(find("北京") + find("南京")).isEqualTo("ba");
    assertThat(tester.text("FT.INFO", "i")).containsSubsequence("default_language", "chinese");
    tester.node().keyspace().verify();
  }
}
