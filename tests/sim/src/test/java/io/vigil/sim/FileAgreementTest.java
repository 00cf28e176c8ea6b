package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.acl.User;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A group runs what a majority of its files says, and names whatever differs from a file. */
@Tag("extended")
class FileAgreementTest {
  private static final String APP = "user app on >first-word ~* +@all";

  private enum Way {
    EDIT,
    REPLACE
  }

  private final Scenario scenario = new Scenario(1);
  private List<SimMachine> nodes;

  private OneLineGroup start(String... config) {
    OneLineGroup group = OneLineGroup.start(scenario, 3, config);
    nodes = group.nodes();
    scenario.run(1_000);
    return group;
  }

  private void deploy(Way way, SimMachine node, String from, String to) {
    assertThat(node.kill().config()).contains(from);
    (way == Way.REPLACE ? node.wipe() : node).config(node.config().replace(from, to)).start();
    scenario.await("the start of " + node, 30_000, node::hasStarted);
    scenario.run(1_500);
  }

  private void rollOut(Way way, String from, String to) {
    nodes.forEach(node -> deploy(way, node, from, to));
  }

  private void assertPasswords(String name, String... valid) {
    for (SimMachine node : nodes) {
      User user = node.node().services().access().user(name);
      assertThat(List.of("first-word", "second-word", "third-word"))
          .filteredOn(word -> user != null && user.isEnabled() && user.accepts(word))
          .containsExactly(valid);
    }
  }

  private void assertTimeout(String value) {
    assertThat(nodes)
        .extracting(node -> node.node().observed().config.directive("timeout").text())
        .containsOnly(value);
  }

  private static List<String> differences(SimMachine node) {
    return node.call("INFO", "replication")
        .lines()
        .filter(line -> line.matches("vigil_file_difference\\d+:.*"))
        .map(line -> line.split(":", 2)[1])
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void oneFileIsNamedAndTwoTakeEffect(Way way) {
    start(APP, "timeout 100");
    String before = APP + "\ntimeout 100";
    String after = "user a,b on >second-word\ntimeout 200";
    SimMachine first = nodes.getFirst();

    deploy(way, first, before, after);
    assertTimeout("100");
    assertThat(differences(first))
        .containsExactly(
            "setting=timeout,cause=ignored", "user=a%2Cb,cause=ignored", "user=app,cause=ignored");
    assertThat(first.log() + first.call("INFO"))
        .contains(
            "not in effect for timeout, the user 'a,b', the user 'app'", "waits until a majority")
        .doesNotContain("-word", PortableUsers.hash("second-word").substring(0, 12));

    deploy(way, nodes.get(1), before, after);
    assertTimeout("200");
    assertPasswords("app");
    assertPasswords("a,b", "second-word");
    assertThat(differences(first)).isEmpty();
    assertThat(differences(nodes.getLast()))
        .hasSize(3)
        .allMatch(line -> line.endsWith("overridden"));
  }

  @ParameterizedTest
  @EnumSource
  void aMajorityRollsAPasswordBack(Way way) {
    start(APP);
    rollOut(way, "first-word", "second-word");
    nodes.getFirst().require("ACL", "SETUSER", "app", "-keys");

    deploy(way, nodes.getFirst(), "second-word", "first-word");
    assertPasswords("app", "second-word");
    assertThat(differences(nodes.getFirst())).containsExactly("user=app,cause=ignored");
    deploy(way, nodes.getLast(), "second-word", "first-word");
    assertPasswords("app", "first-word");
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void whatACommandRetiredStaysRetiredWhileTheRestGoesBack(Way way) {
    start(APP, "user batch on >first-word");
    nodes.getFirst().require("ACL", "SETUSER", "app", "resetpass", ">second-word");
    rollOut(way, "first-word", "second-word");
    rollOut(way, "second-word", "first-word");
    rollOut(Way.EDIT, "", "");

    assertPasswords("app", "second-word");
    assertPasswords("batch", "first-word");
    nodes.forEach(node -> assertThat(differences(node)).containsExactly("user=app,cause=ignored"));
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void aRollbackEnablesNoUserThatACommandDisabled(Way way) {
    start(APP);
    rollOut(way, "first-word", "second-word");
    nodes.getFirst().require("ACL", "SETUSER", "app", "off");
    rollOut(way, "second-word", "first-word");

    assertPasswords("app");
  }

  @Test
  void rewrittenFilesRevertNoLaterCommand() {
    SimMachine primary = start("user app on nopass +get +@read -get").primary();
    primary.require("CONFIG", "SET", "timeout", "100");
    scenario.run(10);
    nodes.forEach(node -> node.require("CONFIG", "REWRITE"));
    primary.require("CONFIG", "SET", "timeout", "200");
    scenario.run(1_000);

    rollOut(Way.REPLACE, "", "");

    assertTimeout("200");
    assertThat(differences(primary)).containsExactly("setting=timeout,cause=overridden");
  }

  @Test
  void aRollbackOfRequirepassInRewrittenFilesOutlastsRestarts() {
    start("requirepass first-word");
    rollOut(Way.EDIT, "first-word", "second-word");
    for (SimMachine node : nodes) {
      try (SimClient client = node.connect()) {
        client.call("AUTH", "second-word");
        assertThat(client.call("CONFIG", "REWRITE")).isEqualTo("OK");
      }
    }

    deploy(Way.EDIT, nodes.getFirst(), "second-word", "first-word");
    deploy(Way.EDIT, nodes.getFirst(), "", "");
    assertPasswords("default", "second-word");
    deploy(Way.EDIT, nodes.getLast(), "second-word", "first-word");
    assertPasswords("default", "first-word");
  }

  @Test
  void movingRequirepassIntoAUserLineKeepsThePassword() {
    start("requirepass first-word");
    rollOut(Way.EDIT, "requirepass first-word", "user default on >first-word ~* &* +@all");

    assertPasswords("default", "first-word");
  }

  @Test
  void withdrawnEditsRevertNoCommand() {
    start("timeout 100").node(0).require("CONFIG", "SET", "timeout", "200");
    for (SimMachine node : nodes) {
      deploy(Way.EDIT, node, "timeout 100", "timeout 300");
      deploy(Way.EDIT, node, "timeout 300", "timeout 100");
    }

    assertTimeout("200");
  }

  @Test
  void aNodeThatWasDownDuringARolloutFollowsIt() {
    start("requirepass first-word");
    SimMachine down = nodes.getLast().kill();
    nodes.subList(0, 2).forEach(node -> deploy(Way.EDIT, node, "first-word", "second-word"));
    scenario.run(3_000);
    deploy(Way.EDIT, down, "", "");

    assertPasswords("default", "second-word");
    assertThat(down.log()).anyMatch(line -> line.contains("overrides this node's files"));
  }

  @Test
  void anUneditedWitnessSidesWithNoStaleFile() {
    OneLineGroup group = start(OneLineGroup.witnessLine(2), "requirepass first-word", "# users");
    nodes.subList(0, 2).forEach(node -> deploy(Way.EDIT, node, "# users", APP));
    assertPasswords("app", "first-word");

    deploy(Way.EDIT, group.node(0), APP, "# users");
    assertPasswords("app", "first-word");

    deploy(Way.EDIT, group.node(2), "requirepass first-word", "requirepass second-word");
    assertPasswords("default", "first-word");
    deploy(Way.EDIT, group.node(1), "requirepass first-word", "requirepass second-word");
    assertPasswords("default", "second-word");
  }

  @Test
  void correctingAStrayFileRevertsNoCommand() {
    SimMachine node = start("timeout 100", APP).node(0);
    node.require("CONFIG", "SET", "timeout", "200");
    node.require("ACL", "SETUSER", "app", ">second-word");
    deploy(Way.REPLACE, node, "timeout 100\n" + APP, "timeout 300");
    deploy(Way.EDIT, node, "timeout 300", "timeout 100\n" + APP);

    assertTimeout("200");
    assertPasswords("app", "first-word", "second-word");
  }

  @Test
  void deletingADisabledUserInTheFilesDoesNotFreeItsPassword() {
    start(APP).node(0).require("ACL", "SETUSER", "app", "off");
    rollOut(Way.EDIT, APP, "# gone");
    rollOut(Way.EDIT, "# gone", APP);

    assertPasswords("app");
  }

  @ParameterizedTest
  @CsvSource({
    "requirepass first-word, aclfile users.acl",
    "requirepass first-word, # none",
    "requirepass first-word, user default on nopass ~* +@all",
    "user default off, # none",
    "user default on nopass ~public +get, user default on nopass ~* +get"
  })
  void oneFileOpensNoNodeAndAMajorityDoes(String closed, String open) {
    String link = "user link on >word +@all";
    start("masteruser link", "masterauth word", link, closed);
    nodes.forEach(node -> writeAclFile(node, link));
    String from = open.startsWith("aclfile") ? link + "\n" + closed : closed;

    deploy(Way.EDIT, nodes.getFirst(), from, open);
    assertThat(nodes).allMatch(node -> node.call("GET", "key").startsWith("NO"));
    deploy(Way.EDIT, nodes.getLast(), from, open);
    assertThat(nodes).noneMatch(node -> node.call("GET", "key").startsWith("NO"));
  }

  @Test
  void oneFileOpensNoNodeInTwoSteps() {
    start(
        "masteruser link",
        "masterauth word",
        "user link on >word +@all",
        "user default on >first-word ~* +@all");
    deploy(Way.EDIT, nodes.getFirst(), "on >first-word", "off nopass");
    deploy(Way.EDIT, nodes.getFirst(), "off nopass", "on nopass");

    assertThat(nodes).allMatch(node -> node.call("GET", "key").startsWith("NOAUTH"));
  }

  @Test
  void aclLoadWithoutTheDefaultUsersLineChangesNothing() {
    OneLineGroup group = start("# users");
    nodes.forEach(node -> node.config(node.config().replace("# users", "aclfile users.acl")));
    rollOutAclFile(
        Way.EDIT, "user default on >first-word ~* +@all\nuser app on nopass ~a +get +set");
    writeAclFile(group.primary(), "user app on nopass %R~a +get");
    SimClient client = group.primary().connect();
    client.call("AUTH", "first-word");
    assertThat(client.call("ACL", "LOAD")).startsWith("ERR").contains("line for the default user");

    assertPasswords("default", "first-word");
    assertThat(nodes).allMatch(node -> node.node().services().access().user("app").mayRun("set"));
  }

  private static final String CLOSED =
      "user default on >first-word ~* &* +@all\nuser admin on >first-word ~* &* +@all";
  private static final String PROBE = CLOSED + "\nuser probe on nopass +ping";

  private OneLineGroup startClosed() {
    OneLineGroup group = start("# users");
    nodes.forEach(node -> node.config(node.config().replace("# users", "aclfile users.acl")));
    rollOutAclFile(Way.EDIT, CLOSED);
    return group;
  }

  /** ACL LOAD closes this user's clients, so the reply must come first. */
  private static String asAdmin(SimMachine node, String... command) {
    SimClient client = node.connect();
    client.call("AUTH", "admin", "first-word");
    return client.call(command);
  }

  private SimMachine node(OneLineGroup group, boolean primary) {
    return nodes.stream().filter(node -> node.equals(group.primary()) == primary).findAny().get();
  }

  @ParameterizedTest
  @CsvSource({"true,probe", "false,probe", "true,default", "false,default"})
  void aclLoadOfOneFileChangesAllNodes(boolean onPrimary, String user) {
    SimMachine loader = node(startClosed(), onPrimary);
    String text = user.equals("probe") ? PROBE : CLOSED.replaceFirst(">first-word", "nopass");
    writeAclFile(loader, text);

    assertThat(asAdmin(loader, "ACL", "LOAD")).isEqualTo("OK");
    assertThat(loader.node().services().access().user(user).hasNoPassword()).isTrue();
    scenario.run(500);
    for (SimMachine node : nodes) {
      assertThat(asAdmin(node, "ACL", "SAVE")).isEqualTo("OK");
      assertThat(new String(node.disk().contentOf("users.acl"), StandardCharsets.ISO_8859_1))
          .contains("user " + user + " on nopass");
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aclLoadThatDeletesItsCallerRepliesAndThenCloses(boolean onPrimary) {
    SimMachine loader = node(startClosed(), onPrimary);
    writeAclFile(loader, CLOSED.lines().findFirst().orElseThrow());
    SimClient client = loader.connect();
    client.call("AUTH", "admin", "first-word");

    assertThat(client.call("ACL", "LOAD")).isEqualTo("OK");
    scenario.run(500);
    assertThat(client.isClosed()).isTrue();
    assertPasswords("admin");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aRefusedAclLoadChangesNothing(boolean onPrimary) {
    SimMachine loader = node(startClosed(), onPrimary);
    writeAclFile(loader, PROBE.replace("default on", "default off"));

    assertThat(asAdmin(loader, "ACL", "LOAD")).startsWith("ERR").contains("must stay on");
    scenario.run(500);
    assertPasswords("probe");
    assertPasswords("default", "first-word");
  }

  @Test
  void aclLoadFailsWithoutAPrimary() {
    OneLineGroup group = startClosed();
    SimMachine loader = node(group, false);
    SimClient client = loader.connect();
    client.call("AUTH", "admin", "first-word");
    group.others(loader).forEach(SimMachine::kill);
    writeAclFile(loader, PROBE);

    assertThat(SimClient.text(client.send("ACL", "LOAD").read(6_000))).startsWith("TRYAGAIN");
    assertThat(loader.node().services().access().user("probe")).isNull();
  }

  @Test
  void oneStaleFileUndoesNoAclLoad() {
    SimMachine loader = node(startClosed(), false);
    nodes.forEach(node -> writeAclFile(node, CLOSED + "\n" + APP));
    assertThat(asAdmin(loader, "ACL", "LOAD")).isEqualTo("OK");

    writeAclFile(loader, CLOSED);
    deploy(Way.EDIT, loader, "", "");
    assertPasswords("app", "first-word");
    rollOutAclFile(Way.EDIT, CLOSED);
    assertPasswords("app");
  }

  @Test
  void aclLoadBringsBackAnOpenUserButKeepsTheDefaultPasswordOfACommand() {
    SimMachine primary = startClosed().primary();
    nodes.forEach(node -> writeAclFile(node, PROBE));
    assertThat(asAdmin(primary, "ACL", "LOAD")).isEqualTo("OK");
    asAdmin(primary, "ACL", "DELUSER", "probe");
    assertThat(asAdmin(primary, "ACL", "LOAD")).isEqualTo("OK");
    assertThat(primary.node().services().access().user("probe")).isNotNull();

    rollOutAclFile(Way.EDIT, "user admin on >first-word ~* &* +@all");
    primary = nodes.stream().filter(SimMachine::isPrimary).findAny().get();
    asAdmin(primary, "CONFIG", "SET", "requirepass", "second-word");
    assertThat(asAdmin(primary, "ACL", "LOAD")).isEqualTo("OK");
    assertPasswords("default", "second-word");
  }

  @ParameterizedTest
  @EnumSource
  void aLineWithARetiredPasswordStillRevokes(Way way) {
    start(APP + " >third-word")
        .node(0)
        .require("ACL", "SETUSER", "app", ">second-word", "<first-word");

    rollOut(way, "+@all >third-word", "+@read");
    assertPasswords("app", "second-word");
    assertThat(nodes).noneMatch(node -> node.node().services().access().user("app").mayRun("set"));
    rollOut(way, "app on", "app off");
    assertPasswords("app");
  }

  /** See docs/operate/security.md#disable-the-default-user. */
  @Test
  void oneRolloutIntroducesAMasteruserAndDisablesTheDefaultUser() {
    OneLineGroup group = start("requirepass first-word");
    rollOut(
        Way.EDIT,
        "requirepass first-word",
        "masteruser link\n"
            + "masterauth word\n"
            + "user link on >word +ping +psync +replconf\n"
            + "user default off");

    assertPasswords("default");
    group.awaitSuccessor(group.awaitWhole().primary().kill(), 5_000);
  }

  @Tag("extended")
  @Test
  void aclLoadWorksOnEveryShard() {
    nodes = ShardedGroups.start(scenario, 2, "# users").nodes();
    nodes.forEach(node -> node.config(node.config().replace("# users", "aclfile users.acl")));
    rollOutAclFile(Way.EDIT, APP);
    for (String password : List.of("second-word", "first-word")) {
      for (SimMachine node : nodes.reversed()) {
        writeAclFile(node, APP.replace("first-word", password));
        node.require("ACL", "LOAD");
      }
      scenario.run(2_000);
      assertPasswords("app", password);
      nodes.forEach(node -> assertThat(differences(node)).isEmpty());
    }
  }

  @Test
  void aclLoadOnAnotherShardAloneTakesEffect() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, "# users");
    nodes = groups.nodes();
    nodes.forEach(node -> node.config(node.config().replace("# users", "aclfile users.acl")));
    rollOutAclFile(Way.EDIT, APP);
    for (SimMachine node : groups.shard(1)) {
      String password = "word-of-" + node.address();
      writeAclFile(node, APP.replace("first-word", password));
      node.require("ACL", "LOAD");
      scenario.run(1_000);
      assertThat(nodes).allMatch(each -> each.call("AUTH", "app", password).equals("OK"));
    }

    groups.primary(0).call("ACL", "DELUSER", "app");
    scenario.run(1_000);
    SimMachine last = groups.shard(1).getLast();
    last.require("ACL", "LOAD");
    scenario.run(1_000);
    assertThat(nodes).allMatch(each -> each.call("ACL", "USERS").equals("[app, default]"));
  }

  @ParameterizedTest
  @CsvSource({"0,true", "0,false", "1,true", "1,false"})
  void aclLoadWithShardsRepliesToTheUserThatItDeletes(int shard, boolean onPrimary) {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, "# users");
    nodes = groups.nodes();
    nodes.forEach(node -> node.config(node.config().replace("# users", "aclfile users.acl")));
    rollOutAclFile(Way.EDIT, APP);
    SimMachine loader =
        groups.shard(shard).stream().filter(node -> node.isPrimary() == onPrimary).findAny().get();
    writeAclFile(loader, "");
    SimClient client = loader.connect();
    client.call("AUTH", "app", "first-word");

    assertThat(client.call("ACL", "LOAD")).isEqualTo("OK");
    scenario.run(500);
    assertThat(client.isClosed()).isTrue();
  }

  private static void writeAclFile(SimMachine node, String text) {
    node.disk().install("users.acl", (text + "\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  private void rollOutAclFile(Way way, String text) {
    for (SimMachine node : nodes) {
      writeAclFile(way == Way.REPLACE ? node.kill().wipe() : node, text);
      deploy(Way.EDIT, node, "", "");
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void aclLoadIsAChangeByFile(Way way) {
    OneLineGroup group = start("# users");
    nodes.forEach(node -> node.config(node.config().replace("# users", "aclfile users.acl")));
    rollOutAclFile(Way.EDIT, APP);
    String wider = APP + " >second-word";
    nodes.forEach(node -> writeAclFile(node, wider));
    group.primary().require("ACL", "LOAD");
    scenario.run(1_000);
    rollOutAclFile(way, APP);
    assertPasswords("app", "first-word");

    nodes.forEach(node -> writeAclFile(node, wider));
    (way == Way.EDIT ? List.of(group.primary()) : nodes)
        .forEach(node -> node.require("ACL", "LOAD"));
    group.primary().require("ACL", "SETUSER", "app", ">third-word");
    scenario.run(1_000);
    rollOutAclFile(way, wider);
    assertPasswords("app", "first-word", "second-word", "third-word");
  }

  @Test
  void theFoundersOwnFileCanBeOutvoted() {
    OneLineGroup group = new OneLineGroup(scenario);
    nodes = group.nodes();
    // Each file is the odd one in one value, so it does not matter which node is elected.
    for (String odd : List.of("timeout 100", APP, "user batch on >first-word")) {
      group.add(OneLineGroup.line(3), odd);
    }
    group.awaitWhole();
    scenario.run(1_500);

    assertTimeout("0");
    assertPasswords("app");
    assertPasswords("batch");
  }

  @Tag("extended")
  @Test
  void newMachinesEndNoOverlapOfPasswords() {
    SimClient operator = start("requirepass first-word").primary().connect();
    operator.call("AUTH", "first-word");
    assertThat(operator.call("ACL", "SETUSER", "default", ">second-word")).isEqualTo("OK");

    rollOut(Way.REPLACE, "first-word", "second-word");

    assertPasswords("default", "first-word", "second-word");
  }

  @Test
  void onlyAMemberReportsItsFiles() {
    assertThat(start().primary().call("REPLCONF", "SHARED-FILES", "user:default on"))
        .startsWith("TRYAGAIN Only a member");
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void shardsFollowTheFilesOfTheFirstGroup(Way way) {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, APP);
    nodes = groups.nodes();
    groups.shard(1).forEach(node -> deploy(way, node, "first-word", "second-word"));
    assertPasswords("app", "first-word");
    assertThat(differences(groups.primary(1))).containsExactly("user=app,cause=ignored");

    groups.shard(0).forEach(node -> deploy(way, node, "first-word", "second-word"));
    assertPasswords("app", "second-word");
    rollOut(way, "second-word", "first-word");
    assertPasswords("app", "first-word");
    nodes.forEach(node -> assertThat(differences(node)).isEmpty());
  }

  @Test
  void outsideAGroupARollbackNeedsThePrimarysFile() {
    String common = "vigil-shared-state yes\nappendonly yes\nrepl-diskless-sync-delay 0\n" + APP;
    nodes =
        List.of(
            scenario.server("10.0.0.2", common, "replicaof 10.0.0.1 6379"),
            scenario.server("10.0.0.3", common, "replicaof 10.0.0.1 6379"),
            scenario.server("10.0.0.1", common));
    scenario.run(3_000);
    rollOut(Way.EDIT, "first-word", "second-word");

    nodes.subList(0, 2).forEach(node -> deploy(Way.EDIT, node, "second-word", "first-word"));
    assertPasswords("app", "second-word");
    deploy(Way.EDIT, nodes.getLast(), "second-word", "first-word");
    assertPasswords("app", "first-word");

    // A Sentinel's failover rewrites the replicas' files.
    for (SimMachine replica : nodes.subList(0, 2)) {
      deploy(Way.EDIT, replica, "first-word", "third-word");
      replica.require("CONFIG", "REWRITE");
    }
    deploy(Way.EDIT, nodes.getLast(), "first-word", "third-word");
    assertPasswords("app", "third-word");
  }

  @Tag("extended")
  @Test
  void theFirstSequencesOfOperationsHold() {
    var summary = SimMain.operator(1, 3, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Tag("slow")
  @Test
  void everySequenceHolds() {
    FixedSeeds.assertHold(30, seed -> SimMain.operator(seed, seed, List.of()));
  }
}
