package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupFolderTest {
  @TempDir Path directory;

  private GroupFolder open(String... more) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--dir", directory.toString(), "--server-command", "s", "--sentinel-command", "t"));
    arguments.addAll(List.of(more));
    return GroupFolder.open(UpOptions.parse(arguments.toArray(String[]::new)));
  }

  private Path node(int port) {
    return directory.resolve("node-" + port).resolve("vigil.conf");
  }

  private Path sentinel(int port) {
    return directory.resolve("sentinel-" + port).resolve("sentinel.conf");
  }

  @ParameterizedTest
  @CsvSource({
    "--port 7000, true, 3, 0",
    "--replicas 4, true, 5, 0",
    "--shards 2, true, 6, 0",
    "--standby 1, true, 4, 0",
    "--witness --replicas 1, true, 3, 0",
    "--durability everysec, true, 3, 0",
    "--sentinels 3, false, 3, 3",
    "--sentinels 0, false, 3, 0",
    "--replicas 0, false, 1, 3",
    "--replicas 1, false, 2, 3",
    "--consistency async, false, 3, 3",
    "--consistency strong, false, 3, 3",
    "--cluster 3, false, 6, 0"
  })
  void aNewFolderIsAGroupUnlessItsOptionsFitNoneAndKeepsItsMode(
      String options, boolean group, int nodes, int sentinels) throws IOException {
    for (String[] run : List.of(options.split(" ", -1), new String[0])) {
      try (GroupFolder folder = open(run)) {
        folder.prepare();
        assertThat(folder.isSelfManaged()).isEqualTo(group);
        assertThat(folder.layout().nodes()).hasSize(nodes);
        assertThat(folder.layout().sentinels()).hasSize(sentinels);
        for (Member node : folder.layout().nodes()) {
          assertThat(node.configuration())
              .content()
              .contains(group ? "vigil-group " : "appendonly yes\n")
              .doesNotContain("vigil-min-");
        }
      }
    }
  }

  @Test
  void aSelfManagedGroupIsResumedWithoutRoles() throws IOException {
    try (GroupFolder folder = open("--group", "--port", "7000", "--password", "secret")) {
      folder.prepare();
    }
    Files.delete(node(7001));
    try (GroupFolder folder = open()) {
      folder.prepare();
      assertThat(folder.isSelfManaged()).isTrue();
      assertThat(folder.layout().all()).hasSize(3);
    }
    for (int port = 7000; port <= 7002; port++) {
      assertThat(node(port))
          .content()
          .contains("vigil-group 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002\n", "requirepass")
          .doesNotContain("replicaof", "masterauth");
    }
  }

  @ParameterizedTest
  @CsvSource({"--group --witness, 6381", "--group --witness --replicas 3, 6383"})
  void theLastNodeIsTheWitnessAndStaysIt(String options, int port) throws IOException {
    for (String each : List.of(options, options, "--group")) {
      try (GroupFolder folder = open(each.split(" "))) {
        folder.prepare();
        assertThat(folder.layout().nodes().getLast().port()).isEqualTo(port);
        for (Member node : folder.layout().nodes()) {
          assertThat(node.configuration()).content().contains("-witness 127.0.0.1:" + port + "\n");
          assertThat(folder.isWitness(node)).isEqualTo(node.port() == port);
        }
      }
      Files.delete(node(port));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--group, --witness, created without --witness",
    "--group, --witness --cluster 3, exclude each other",
    "--group, --group --witness --sentinels 3, does not use Sentinels",
    "--group, --group --witness --shards 2, --witness and --shards",
    "--group, --group --witness --standby 1, --witness and --standby",
    "--group, --group --witness --replicas 0, two data nodes",
    "--group, --group --witness, created without --witness",
    "--group --witness, --group --shards 2, cannot have shards",
    "--group --witness, --group --witness --replicas 2, created with --replicas 1"
  })
  void aWitnessIsRefusedWhereItDoesNotFit(String created, String asked, String message)
      throws IOException {
    try (GroupFolder folder = open(created.split(" "))) {
      folder.prepare();
    }
    String properties = Files.readString(directory.resolve("group.properties"));
    assertThatThrownBy(() -> open(asked.split(" "))).hasMessageContaining(message);
    assertThat(directory.resolve("group.properties")).hasContent(properties);
    assertThat(node(6381)).exists();
  }

  @Test
  void eachShardListsBothSites() throws IOException {
    assertThatThrownBy(() -> open("--group", "--standby", "4")).hasMessageContaining("3 nodes");
    try (GroupFolder folder = open("--group", "--standby", "1", "--port", "7000")) {
      folder.prepare();
    }
    assertThatThrownBy(() -> open("--group", "--standby", "3")).hasMessageContaining("--standby 1");
    try (GroupFolder folder = open("--group", "--shards", "2")) {
      folder.prepare();
    }
    String list = "vigil-group 127.0.0.1:7004 127.0.0.1:7005 127.0.0.1:7006 127.0.0.1:7007\n";
    assertThat(node(7006)).content().contains(list, "vigil-group-site east\n");
    assertThat(node(7007)).content().contains(list, "vigil-group-site west\n");
  }

  @Test
  void eachShardIsAGroupThatNamesTheFirst() throws IOException {
    try (GroupFolder folder = open("--group", "--shards", "2", "--port", "7000")) {
      folder.prepare();
    }
    Files.delete(node(7004));
    try (GroupFolder folder = open()) {
      folder.prepare();
      assertThat(folder.layout().all()).hasSize(6);
    }
    assertThat(node(7004))
        .content()
        .contains("vigil-group 127.0.0.1:7003 127.0.0.1:7004 127.0.0.1:7005\n")
        .contains("vigil-shards 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002\n")
        .doesNotContain("cluster-enabled");
  }

  @Test
  void aPlainGroupOfAnEarlierReleaseGrowsWithItsEditedFiles() throws IOException {
    Files.writeString(
        directory.resolve("group.properties"),
        "port=7000\ncluster=1\nreplicas=2\nsentinels=0\nself-managed=yes\nconsistency=strong\n"
            + "password=old\n");
    String edited = "# café\nrequirepass né\nvigil-shards-database 2";
    Files.createDirectory(node(7000).getParent());
    Files.writeString(node(7000), edited);

    for (int run = 0; run < 2; run++) {
      try (GroupFolder folder = open("--group", "--shards", "2")) {
        folder.prepare();
      }
    }

    String line = "vigil-shards 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002\n";
    assertThat(Files.readString(node(7000))).isEqualTo(edited + "\n" + line);
    assertThat(Files.readString(node(7005)))
        .contains(line, "requirepass né\nvigil-shards-database 2\n")
        .doesNotContain("\"old\"");
    try (GroupFolder folder = open()) {
      assertThat(folder.layout().groups()).hasSize(2);
      assertThat(folder.password()).isEqualTo("old");
    }
  }

  @Test
  void anInterruptedDeletionIsFinishedBeforeItsPortsAreUsedAgain() throws IOException {
    try (GroupFolder folder = open("--group", "--shards", "2", "--port", "7000")) {
      folder.prepare();
    }
    Path properties = directory.resolve("group.properties");
    Files.writeString(
        properties,
        Files.readString(properties).replace("shards=2", "shards=1\ndiscarded-shard=1"));
    Path stale = Files.createFile(node(7004).resolveSibling("dump.rdb"));
    Path kept = Files.createFile(node(7002).resolveSibling("dump.rdb"));

    try (GroupFolder folder = open("--group", "--shards", "2")) {
      folder.prepare();
    }

    assertThat(stale).doesNotExist();
    assertThat(kept).exists();
    assertThat(properties).content().doesNotContain("discarded");
  }

  @ParameterizedTest
  @CsvSource({
    "--shards 17, --shards",
    "--shards 16 --replicas 6, more than 100 nodes",
    "--cluster 3, exclude each other",
    "--sentinels 3, omit --sentinels",
    "--consistency async, always strong",
    "--replicas 1, at least 2 replicas",
    "5, add --replicas 4"
  })
  void whatContradictsASelfManagedGroupIsRefused(String options, String message) {
    assertThatThrownBy(() -> open(("--group " + options).split(" ", -1)))
        .hasMessageContaining(message);
  }

  @Test
  void theDurabilityLevelIsThatOfANewGroup() throws IOException {
    assertThatThrownBy(() -> open("--group", "--durability", "no")).hasMessageContaining("must be");
    try (GroupFolder folder = open("--group", "--port", "7000", "--durability", "memory")) {
      folder.prepare();
    }
    Files.delete(node(7001));
    try (GroupFolder folder = open()) {
      folder.prepare();
    }
    assertThat(node(7001)).content().contains("vigil-group-durability memory\n");
    assertThatThrownBy(() -> open("--group", "--durability", "always"))
        .hasMessageContaining("CONFIG SET");
  }

  @Test
  void theFolderOfAnEarlierReleaseStaysASentinelGroup() throws IOException {
    Files.writeString(
        directory.resolve("group.properties"), "port=6379\nreplicas=2\nsentinels=3\n");
    assertThatThrownBy(() -> open("--group")).hasMessageContaining("holds no group");
    assertThatThrownBy(() -> open("--shards", "2")).hasMessageContaining("holds no group");
    try (GroupFolder folder = open()) {
      assertThat(folder.isSelfManaged()).isFalse();
      assertThat(folder.layout().sentinels()).hasSize(3);
    }
  }

  @Test
  void strongConsistencyIsStoredWithTheGroup() throws IOException {
    try (GroupFolder folder = open("--cluster", "3", "--consistency", "strong")) {
      folder.prepare();
      assertThat(folder.layout().replicas()).isEqualTo(2);
    }
    Files.delete(node(6380));
    try (GroupFolder folder = open()) {
      folder.prepare();
    }
    assertThat(node(6380))
        .content()
        .contains("vigil-consistency strong\n", "appendonly yes\n", "appendfsync always\n");
    assertThatThrownBy(() -> open("--consistency", "async"))
        .hasMessageContaining("created with --consistency strong, not async");
  }

  @Test
  void anImpossibleConsistencyIsRefused() throws IOException {
    assertThatThrownBy(() -> open("--consistency", "yes"))
        .hasMessage("--consistency must be async or strong, not 'yes'.");
    assertThatThrownBy(() -> open("--consistency", "strong", "--sentinels", "0"))
        .hasMessageContaining("needs Sentinels");
    try (GroupFolder folder = open("--sentinels", "3")) {
      folder.prepare();
    }
    assertThatThrownBy(() -> open("--consistency", "strong"))
        .hasMessageContaining("created with --consistency async, not strong");
  }

  @Test
  void aNewGroupHasOnePrimaryAndAMajorityAsQuorum() throws IOException {
    try (GroupFolder folder = open("--port", "7000", "--sentinels", "5", "--password", "a b\"c")) {
      folder.prepare();
      assertThat(folder.primaryPort()).isEqualTo(7000);
      assertThat(node(7000))
          .content()
          .contains("port 7000\n", "requirepass \"a b\\\"c\"\n", "masterauth \"a b\\\"c\"\n")
          .doesNotContain("replicaof");
      assertThat(node(7002)).content().contains("replicaof 127.0.0.1 7000\n");
      assertThat(sentinel(27004))
          .content()
          .contains(
              "port 27004\n",
              "sentinel monitor mymaster 127.0.0.1 7000 3\n",
              "sentinel auth-pass mymaster \"a b\\\"c\"\n");
    }
  }

  @Test
  void aClusterIsRefusedInTheDirectoryOfASentinelGroup() throws IOException {
    try (GroupFolder folder = open("--sentinels", "3")) {
      folder.prepare();
    }
    assertThatThrownBy(() -> open("--cluster", "3"))
        .hasMessageContaining("holds a replication group, not a cluster");
  }

  @Test
  void aNewSentinelIsToldOfTheReplicasAndTheOthers() throws IOException {
    try (GroupFolder folder = open("--port", "7000", "--sentinels", "3")) {
      folder.prepare();
    }
    assertThat(sentinel(27001))
        .content()
        .containsPattern("sentinel myid [0-9a-f]{40}\n")
        .contains(
            "sentinel known-replica mymaster 127.0.0.1 7001\n",
            "sentinel known-replica mymaster 127.0.0.1 7002\n",
            "sentinel known-sentinel mymaster 127.0.0.1 27000 " + idOf(27000) + "\n",
            "sentinel known-sentinel mymaster 127.0.0.1 27002 " + idOf(27002) + "\n")
        .doesNotContain(
            "known-replica mymaster 127.0.0.1 7000", "known-sentinel mymaster 127.0.0.1 27001");
    String others = idOf(27000);
    Files.delete(sentinel(27001));
    try (GroupFolder folder = open()) {
      folder.prepare();
    }
    assertThat(idOf(27000)).isEqualTo(others);
    assertThat(sentinel(27001)).content().contains("127.0.0.1 27000 " + others + "\n");
  }

  /** Members write their files anew with whatever umask they have. */
  @Test
  void othersDoNotGetAtTheFilesOfMembers() throws IOException {
    Path existing = Files.createDirectory(directory.resolve("node-7000"));
    Files.setPosixFilePermissions(existing, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (GroupFolder folder = open("--port", "7000", "--password", "x")) {
      folder.prepare();
      for (Member member : folder.layout().all()) {
        assertThat(Files.getPosixFilePermissions(member.directory()))
            .isEqualTo(PosixFilePermissions.fromString("rwx------"));
      }
    }
  }

  private String idOf(int port) throws IOException {
    return Files.readString(sentinel(port)).replaceAll("(?s).*myid ([0-9a-f]{40}).*", "$1");
  }

  @Test
  void theSentinelWithTheNewestEpochSaysWhoIsPrimary() throws IOException {
    try (GroupFolder folder = open("--port", "7000", "--sentinels", "3")) {
      folder.prepare();
    }
    rewrite(sentinel(27000), 7000, 3);
    rewrite(sentinel(27001), 7002, 4);
    rewrite(sentinel(27002), 7001, 2);
    try (GroupFolder folder = open()) {
      folder.prepare();
      assertThat(folder.primaryPort()).isEqualTo(7002);
      assertThat(node(7002)).content().doesNotContain("replicaof");
      assertThat(node(7000)).content().contains("replicaof 127.0.0.1 7002\n");
      assertThat(node(7001)).content().contains("replicaof 127.0.0.1 7000\n");
    }
  }

  @Test
  void includedFilesCountAndInvalidLinesDoNot() throws IOException {
    try (GroupFolder folder = open("--port", "7000", "--sentinels", "3")) {
      folder.prepare();
    }
    rewrite(sentinel(27001).resolveSibling("state.conf"), 7002, 4);
    Files.writeString(sentinel(27001), "include missing.conf\ninclude state*.conf\n");
    Files.writeString(node(7002).resolveSibling("role.conf"), "SLAVEOF 127.0.0.1 7000\r\n");
    Files.writeString(node(7002), "no-such-directive 1\ninclude role.conf\n");
    try (GroupFolder folder = open()) {
      Member promoted = folder.layout().nodes().get(2);
      assertThat(folder.replicaOf(promoted)).isEqualTo(7000);
      folder.prepare();
      assertThat(folder.primaryPort()).isEqualTo(7002);
      assertThat(folder.replicaOf(promoted)).isZero();
      assertThat(node(7002)).content().startsWith("no-such-directive 1\ninclude role.conf\n");
    }
  }

  private static void rewrite(Path file, int primary, int epoch) throws IOException {
    Files.writeString(
        file,
        "port 1\nsentinel monitor mymaster 127.0.0.1 %d 2\nsentinel config-epoch mymaster %d\n"
            .formatted(primary, epoch));
  }

  @Test
  void anotherGroupIsRefused() throws IOException {
    try (GroupFolder folder = open("--port", "7000", "--password", "x")) {
      folder.prepare();
    }
    assertThatThrownBy(() -> open("--replicas", "4"))
        .hasMessageContaining("was created with --replicas 2, not 4.");
    assertThatThrownBy(() -> open("--port", "6379"))
        .hasMessageContaining("was created with --port 7000, not 6379.");
    assertThatThrownBy(() -> open("--password", "y"))
        .hasMessageContaining("has a different password");
  }

  @Test
  void knowsWhetherTheLastRunWasKilled() throws IOException {
    try (GroupFolder folder = open()) {
      assertThat(folder.wasKilled()).isFalse();
      folder.prepare();
    }
    try (GroupFolder folder = open()) {
      assertThat(folder.wasKilled()).isFalse();
    }
    Files.writeString(directory.resolve("lock"), "4711\n");
    try (GroupFolder folder = open()) {
      assertThat(folder.wasKilled()).isTrue();
    }
  }

  @Test
  void theNodesOfAClusterKnowEachOtherFromTheStart() throws IOException {
    try (GroupFolder folder = open("--port", "7000", "--cluster", "3")) {
      folder.prepare();
      assertThat(folder.layout().all()).hasSize(6);
    }
    assertThat(node(7004)).content().contains("cluster-enabled yes\n").doesNotContain("replicaof");
    Path file = directory.resolve("node-7004").resolve("nodes.conf");
    assertThat(file)
        .content()
        .containsPattern(
            "\n([0-9a-f]{40}) 127.0.0.1:7001@17001 master - 0 0 2 connected 5461-10921\n")
        .containsPattern("127.0.0.1:7004@17004 myself,slave [0-9a-f]{40} 0 0 2 connected\n")
        .endsWith("\nvars currentEpoch 3 lastVoteEpoch 0\n");
    String written = Files.readString(file);
    try (GroupFolder folder = open()) {
      folder.prepare();
      assertThat(folder.layout().isCluster()).isTrue();
    }
    assertThat(file).hasContent(written);
    assertThatThrownBy(() -> open("--cluster", "4"))
        .hasMessageContaining("was created with --cluster 3, not 4.");
  }

  @Test
  void aClusterHasNoSentinelsAndNotTooManyNodes() {
    assertThatThrownBy(() -> open("--cluster", "3", "--sentinels", "3"))
        .hasMessage("A cluster does not use Sentinels: omit --sentinels.");
    assertThatThrownBy(() -> open("--cluster", "33", "--replicas", "3"))
        .hasMessage("--cluster 33 with --replicas 3 makes more than 100 nodes.");
    assertThatThrownBy(() -> open("--cluster", "2"))
        .hasMessage("--cluster requires a number from 3 to 33, not '2'.");
  }

  @Test
  void portsMustFit() {
    assertThatThrownBy(() -> open("--port", "45535", "--sentinels", "2"))
        .hasMessageContaining("is too high: the last Sentinel would listen on 65536");
    assertThatThrownBy(() -> open("--port", "65534", "--group"))
        .hasMessageContaining("the last node would listen on 65536");
    assertThatThrownBy(() -> open("--port", "55531", "--cluster", "3"))
        .hasMessageContaining("the last cluster bus would listen on 65536");
    assertThat(new GroupLayout(Path.of("up"), 65_533, 1, 2, 0, 0, false).nodes()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1"})
  void editedFilesAreReadAsTheMembersReadThem(String charset) throws IOException {
    try (GroupFolder folder = open("--sentinels", "1")) {
      folder.prepare();
      Charset encoding = Charset.forName(charset);
      Files.writeString(
          sentinel(26379),
          "# café\r\nSentinel MONITOR mymaster 127.0.0.1 \"6380\" 1\r\n",
          encoding);
      Files.writeString(node(6380), "# café\r\nSLAVEOF 127.0.0.1 '6379'\r\nhz 20\r\n", encoding);
      folder.prepare();
      assertThat(folder.primaryPort()).isEqualTo(6380);
      assertThat(Files.readAllBytes(node(6380))).isEqualTo("# café\nhz 20\n".getBytes(encoding));
    }
  }
}
