package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Quote;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventRulesTest {
  private final TestWorld world = new TestWorld();
  private ConfigRegistry registry;

  private EventRules load(String text) throws ConfigError {
    world.files.put("/c.conf", text);
    registry = new ConfigRegistry(new Settings(world));
    new ConfigLoader(registry, world, world, world, false).load("/c.conf", null, "");
    return registry.settings().vigilEventStream;
  }

  private String set(String value) {
    return registry.set(
        List.of(EventRules.NAME, value), new ConfigRegistry.SetContext(false, true));
  }

  private String rewritten() throws IOException {
    return new ConfigRewriter(registry, world, world, "/c.conf", false).content();
  }

  @Test
  void linesOfAFileAddUpAndConfigSetReplacesThem() throws ConfigError, IOException {
    EventRules rules =
        load("vigil-event-stream a DEL,set x* MAXLEN 7 values\nvigil-event-stream b all *\n");
    assertThat(rules.text()).isEqualTo("a del,set x* values maxlen 7 ; b all *");
    assertThat(rules.maxLength(ByteString.of("a"))).isEqualTo(7);
    assertThat(set("c expired *")).isNull();
    assertThat(rules.streams()).containsExactly(ByteString.of("c"));
    assertThat(rewritten()).containsOnlyOnce(EventRules.NAME);
    assertThat(set("")).isNull();
    assertThat(rewritten()).doesNotContain(EventRules.NAME);
  }

  @Test
  void oddNamesAndPatternsSurviveConfigGetAndARewrite() throws ConfigError, IOException {
    String bytes =
        IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
    for (String odd : List.of(bytes, ";", "", "values", "#", "a b", "'", "\\*")) {
      EventRules rules = load("");
      String line = Quote.of(odd) + " del " + Quote.of(odd);
      assertThat(set(line + " ; " + line + " values")).isNull();
      List<EventRules.Line> lines = rules.get();
      assertThat(lines).hasSize(2).allMatch(each -> each.pattern().equals(ByteString.of(odd)));
      assertThat(rules.streams()).containsExactly(ByteString.of(odd));
      assertThat(set(rules.text())).isNull();
      assertThat(rules.get()).isEqualTo(lines);
      assertThat(load(rewritten()).get()).isEqualTo(lines);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s",
        "s del",
        "s delete *",
        "s keymiss *",
        "s del, *",
        "s del * maxlen",
        "s del * maxlen 0",
        "s del * maxlen 1k",
        "s del a* b*",
        "s del a*; t del b*",
        "s del * ;",
        "s del \"open",
        "s del a\0b"
      })
  void aRefusedValueChangesNothing(String value) throws ConfigError {
    EventRules rules = load("vigil-event-stream kept del *\n");
    assertThat(set(value)).startsWith("ERR CONFIG SET failed");
    assertThat(rules.text()).isEqualTo("kept del *");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"cluster-enabled yes", "vigil-group 127.0.0.1:6379\nvigil-shards 127.0.0.1:6379"})
  void slotsRefuseIt(String mode) throws ConfigError {
    String reason = "a key and the stream can be on different nodes";
    load(mode);
    assertThat(set("s del *")).contains(reason);
    assertThatThrownBy(() -> load(mode + "\nvigil-event-stream s del *"))
        .hasMessageContaining(reason);
  }
}
