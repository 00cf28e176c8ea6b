package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Address;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupSettingsTest {
  private static final String LOCAL = "vigil-group 127.0.0.1:6379 localhost:6380 [::1]:6381\n";
  private static final String REMOTE = "vigil-group a:6379 b:6379 c:6379\n";
  private static final String SECURED = REMOTE + "requirepass \"secret\"\n";

  private final TestWorld world = new TestWorld();
  private final Settings settings = new Settings(world);
  private final ConfigRegistry registry = new ConfigRegistry(settings);

  /** Returns the warnings. */
  private List<String> load(String file, String options) throws ConfigError {
    world.files.put("/c.conf", file);
    ConfigLoader loader = new ConfigLoader(registry, world, world, world, false);
    loader.load("/c.conf", null, options);
    return loader.warnings();
  }

  private String set(String... words) {
    return registry.set(List.of(words), new ConfigRegistry.SetContext(false, true));
  }

  private String rewritten() throws IOException {
    return new ConfigRewriter(registry, world, world, "/c.conf", false).content();
  }

  private void assertRefused(String file, String options, String problem) {
    assertThatThrownBy(() -> load(file, options))
        .isInstanceOfSatisfying(
            ConfigError.class,
            error -> assertThat(error.problem()).contains(problem).doesNotContain("\n"));
  }

  @Test
  void theLineImpliesTheSafeSettings() throws ConfigError {
    assertThat(load("", LOCAL)).isEmpty();
    assertThat(registry.get(List.of("*")))
        .containsAllEntriesOf(
            Map.of(
                "vigil-group", "127.0.0.1:6379 localhost:6380 [::1]:6381",
                "vigil-consistency", "strong",
                "appendonly", "yes",
                "appendfsync", "always",
                "vigil-hand-over-at-shutdown", "yes",
                "vigil-redis-version", "8"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          vigil-group-witness d:6379                             | which is not in vigil-group
          vigil-group-witness c                                  | is not host:port
          vigil-group-witness b:6379 c:6379                      | at most one witness
          vigil-group-witness b:6379;vigil-group-witness c:6379  | at most one witness
          vigil-group-witness b:6379;vigil-group a:6379 b:6379   | at least two data nodes
          vigil-group-witness c:6379;vigil-group ""              | needs vigil-group
          vigil-group-witness c:6379;vigil-group-site east       | combined with vigil-group-site
          vigil-group-witness c:6379;vigil-shards a:6379         | combined with vigil-shards
          """)
  void aWrongWitnessIsRefused(String lines, String problem) {
    assertRefused(SECURED + lines.replace(';', '\n'), "", problem);
  }

  @Test
  void onlyTheNamedNodeBecomesTheWitness() throws Exception {
    load(SECURED + "vigil-group-witness C:6379\n", "");
    assertThat(rewritten()).contains("vigil-group-witness C:6379");
    assertThat(settings.vigilGroupWitness.mayBeThisNode()).isTrue();

    settings.vigilGroupWitness.identify(new Address("a", 6379));
    assertThat(settings.vigilGroupWitness.mayBeThisNode()).isFalse();
    assertThat(settings.savePoints.get()).isNotEmpty();

    settings.vigilGroupWitness.identify(new Address("c", 6379));
    assertThat(settings.vigilGroupWitness.isThisNode()).isTrue();
    assertThat(settings.savePoints.get()).isEmpty();
  }

  @Test
  void nothingChangesWithoutAGroup() throws ConfigError {
    load(LOCAL, "vigil-group \"\"");
    assertThat(registry.get(List.of("*")))
        .containsEntry("appendonly", "no")
        .doesNotContainKey("vigil-group");
    assertThat(set("appendfsync", "no")).isNull();
  }

  @Test
  void defaultsThatAStockFileSpellsOutAreOverruled() throws Exception {
    List<String> warnings =
        load("appendonly no\nappendfsync everysec\nno-appendfsync-on-rewrite no\n" + LOCAL, "");
    assertThat(warnings).hasSize(2);
    assertThat(warnings.getFirst())
        .startsWith("Ignoring 'appendonly no' in line 1 of /c.conf")
        .endsWith("Remove the line.");
    assertThat(settings.appendOnly.get()).isTrue();
    assertThat(settings.appendFsync.get()).isEqualTo("always");
    assertThat(rewritten()).doesNotContain("appendonly", "appendfsync ");
  }

  @Test
  void theReadPortNeedsAGroupAndANumberOfItsOwn() {
    String line = "vigil-group-read-port 7009";
    assertRefused("", line, "needs vigil-group");
    new GroupSettingsTest().assertRefused(LOCAL, "port 7009\n" + line, "must differ from port");
  }

  @ParameterizedTest
  @CsvSource({
    "appendonly, no",
    "appendfsync, everysec",
    "appendfsync, no",
    "no-appendfsync-on-rewrite, yes",
    "vigil-consistency, async",
    "vigil-min-sentinels-to-write, 2"
  })
  void contradictionsAreRefused(String name, String value) throws ConfigError {
    String problem = "'" + name + " " + value + "' contradicts vigil-group";
    new GroupSettingsTest().assertRefused(LOCAL, name + " " + value, problem);
    load(LOCAL, "");
    String before = registry.directive(name).text();
    assertThat(set(name, value)).contains(problem, "Leave " + name + " unset.");
    assertThat(registry.directive(name).text()).isEqualTo(before);
    assertThat(set(name, before)).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          appendfsync no                      | contradicts vigil-group
          cluster-enabled yes                 | contradicts vigil-group
          port 0                              | this node has none
          vigil-group-name "my group"         | one word
          vigil-group                         | needs the host:port of every node
          vigil-group a b c                   | 'a' is not host:port
          vigil-group a 6379                  | 'a' is not host:port
          vigil-group a:1,b:1,c:1             | with spaces only
          vigil-group a:1, b:1, c:1           | with spaces only
          vigil-group redis://a:1             | is not host:port
          vigil-group a:1:2                   | is not host:port
          vigil-group fd00::1                 | [fd00::1]:6379
          vigil-group a:65536                 | is not host:port
          vigil-group a:1 b:1 A:1             | 'A:1' is listed twice
          vigil-group 0.0.0.0:1 b:1           | names no machine
          vigil-group localhost:1 b:1 c:1     | mix loopback
          """)
  void badLinesAreNamed(String line, String problem) {
    assertRefused(LOCAL + line, "", problem);
  }

  @Test
  void aSentinelRefusesTheLine() {
    ConfigLoader loader = new ConfigLoader(registry, world, world, world, true);
    assertThatThrownBy(() -> loader.load(null, null, LOCAL)).hasMessageContaining("for data nodes");
  }

  @Test
  void oneLinePerNodeIsPointedOut() throws ConfigError {
    assertThat(load("vigil-group localhost:1\nvigil-group localhost:2\n", ""))
        .singleElement()
        .asString()
        .contains("lists only localhost:2", "on one line");
  }

  @Test
  void wherePrivateNetworksAreAdmittedOnlyPublicAddressesNeedAPassword() throws ConfigError {
    settings.protectedMode.admitPrivateNetworks();
    assertThat(load("vigil-group 10.0.0.1:6379 b:6379 c:6379\n", ""))
        .singleElement()
        .asString()
        .contains("has no password");
    GroupSettingsTest exposed = new GroupSettingsTest();
    exposed.settings.protectedMode.admitPrivateNetworks();
    exposed.assertRefused("vigil-group a:6379 b:6379 192.0.2.1:6379\n", "", "needs a password");
  }

  @ParameterizedTest
  @CsvSource({"yes", "no"})
  void aRewriteStoresOnlyAProtectedModeThatWasSet(String value) throws ConfigError, IOException {
    settings.protectedMode.admitPrivateNetworks();
    load("", "");
    assertThat(set("protected-mode", value, "maxmemory", "much")).isNotNull();
    assertThat(rewritten()).doesNotContain("protected-mode");
    assertThat(set("protected-mode", value)).isNull();
    assertThat(rewritten()).contains("protected-mode " + value);
  }

  @Test
  void reachableAddressesNeedAPassword() throws ConfigError {
    new GroupSettingsTest().assertRefused(REMOTE, "", "Set the same requirepass on all nodes");
    assertThat(new GroupSettingsTest().load(REMOTE, "protected-mode no"))
        .singleElement()
        .asString()
        .contains("has no password");
    assertThat(new GroupSettingsTest().load(REMOTE, "aclfile /users\nmasterauth secret")).isEmpty();
    assertThat(load(SECURED, "")).isEmpty();
    assertThat(set("requirepass", "")).contains("needs a password");
    assertThat(set("requirepass", "other")).isNull();
  }

  @Test
  void aStockBindLineIsPointedOut() throws ConfigError {
    assertThat(load("bind 127.0.0.1 -::1\n" + SECURED, ""))
        .singleElement()
        .asString()
        .contains("Add this machine's address to bind");
  }

  @Test
  void thePortFollowsFromTheListUnlessItIsSet() throws Exception {
    load(SECURED, "vigil-group a:7000 b:7000 c:7000");
    assertThat(settings.port.get()).isEqualTo(7000);
    assertThat(rewritten()).doesNotContain("port");
    GroupSettingsTest forwarded = new GroupSettingsTest();
    forwarded.load(SECURED, "vigil-group a:7000 b:7000 c:7000\nport 6379");
    assertThat(forwarded.settings.port.get()).isEqualTo(6379);
    assertThat(forwarded.rewritten()).contains("\nport 6379\n");
  }

  @ParameterizedTest
  @CsvSource({"0, 6379, true", "7000, 6379, true", "6379, 7000, false", "7000, 7001, true"})
  void theListedPortDecidesOnTls(int port, int tlsPort, boolean tls) throws ConfigError {
    load(SECURED, "port " + port + "\ntls-port " + tlsPort);
    assertThat(settings.tlsReplication.get()).isEqualTo(tls);
  }

  @Test
  void tlsMustMatchTheListedPort() {
    assertRefused(SECURED, "tls-port 7000\ntls-replication yes", "lists the port without TLS");
    new GroupSettingsTest()
        .assertRefused(SECURED, "port 1\ntls-port 6379\ntls-replication no", "the port with TLS");
  }

  @Test
  void aRewrittenFileOfAnEarlierReleaseLoads() throws Exception {
    assertThat(load(LOCAL + "vigil-group-legacy-auth yes\n", "")).isEmpty();
  }

  @Test
  void rewriteKeepsChoicesAndOmitsImpliedValuesAndTheRole() throws Exception {
    load(LOCAL + "appendonly yes\n", "vigil-redis-version 7");
    settings.replicaOf.adjust("127.0.0.1", 6380);
    assertThat(set("vigil-hand-over-at-shutdown", "no")).isNull();
    assertThat(rewritten())
        .contains(
            LOCAL, "appendonly yes", "vigil-redis-version 7", "vigil-hand-over-at-shutdown no")
        .doesNotContain("replicaof", "appendfsync", "vigil-consistency");
  }

  @Test
  void aMappedPortIsNoCauseForAWarning() throws ConfigError {
    assertThat(load(SECURED, "port 7000")).isEmpty();
  }
}
