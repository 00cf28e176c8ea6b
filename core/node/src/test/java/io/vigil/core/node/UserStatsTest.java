package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.Exposition;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.Metrics;
import io.vigil.core.observe.UserUsage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** INFO userstats and its metrics. */
class UserStatsTest {
  private static final String GET = TestClient.encode("GET", "k");

  private final CommandTester tester = new CommandTester();

  private TestClient logIn(String name) {
    tester.run("ACL", "SETUSER", name, "on", "nopass", "~*", "&*", "+@all");
    TestClient client = tester.connect();
    client.call("AUTH", name, "any");
    return client;
  }

  private String info() {
    return tester.run("INFO", "userstats").asText();
  }

  private List<InfoFields> users() {
    return InfoFields.parse(info()).numbered("vigil_user");
  }

  /** Commands, bytes received and bytes sent. */
  private List<Long> usageOf(String name) {
    InfoFields user = users().stream().filter(each -> each.is("name", name)).findFirst().get();
    return List.of(
        user.number("commands"), user.number("net_input_bytes"), user.number("net_output_bytes"));
  }

  @Test
  void aPipelineIsDividedAtEachLogin() {
    TestClient client = logIn("alice");
    logIn("bob");
    tester.run("CONFIG", "RESETSTAT");
    String auth = TestClient.encode("AUTH", "bob", "any");
    client.sendRaw(GET.repeat(100) + auth + GET.repeat(2));
    client.pump();
    client.hangUp();
    assertThat(usageOf("alice")).containsExactly(100L, 100L * GET.length() + auth.length(), 500L);
    assertThat(usageOf("bob")).containsExactly(3L, 2L * GET.length(), 15L);
  }

  @Test
  void aSubscribersMessagesCountAndAReplicasStreamDoesNot() {
    logIn("alice").call("SUBSCRIBE", "c");
    tester.follower();
    tester.run("CONFIG", "RESETSTAT");
    tester.run("PUBLISH", "c", "m".repeat(1000));
    assertThat(usageOf("alice"))
        .containsExactly(
            0L, 0L, (long) TestClient.encode("message", "c", "m".repeat(1000)).length());
    assertThat(usageOf("default").getLast()).isLessThan(1000);
  }

  @Test
  void aScriptsCallsCountAndRulesMayChange() {
    logIn("alice").call("EVAL", "for i = 1, 10 do redis.call('incr', 'k') end", "0");
    tester.run("ACL", "SETUSER", "alice", "-del");
    assertThat(usageOf("alice").getFirst()).isEqualTo(1 + 1 + 10);
    tester.run("ACL", "DELUSER", "alice");
    assertThat(info()).doesNotContain("alice");
  }

  @Test
  void onlyTheUsersAreShownThatHaveBeenBusiestLately() {
    for (int i = 0; i < 60; i++) {
      logIn("user" + i);
      tester.node().access().user("user" + i).usage().nanos = (60 - i) * 1_000_000_000L;
    }
    assertThat(users()).hasSize(50).noneMatch(each -> each.is("name", "user59"));
    for (int minute = 0; minute < 2; minute++) {
      tester.world().advanceMs(60_000);
      info();
    }
    UserUsage spike = tester.node().access().user("user59").usage();
    spike.nanos += 500_000_000;
    assertThat(users().getFirst().all())
        .containsEntry("name", "user59")
        .containsEntry("usec", "1500000");
  }

  @Test
  void aNameCannotForgeAFieldOrAMetric() {
    logIn("a,commands=9:\"}\\");
    Metrics metrics = new Metrics();
    Exposition.add(info(), metrics);
    assertThat(metrics.text())
        .contains("vigil_user_commands_total{user=\"a%2ccommands%3d9%3a%22%7d%5c\"} 1\n");
    assertThat(tester.run("INFO").asText()).doesNotContain("vigil_user0");
  }
}
