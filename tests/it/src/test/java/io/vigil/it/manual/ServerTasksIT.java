package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the pages on production, clients, tools and the modes other than a group. */
@Tag("slow")
@Tag("peer")
class ServerTasksIT {
  private static final String NODES = "db1 db2 db3";
  private static final String GROUP =
      """
      bind * -::*
      requirepass PASSWORD
      vigil-http-port 9121
      vigil-group db1:6379 db2:6379 db3:6379
      """;
  private static final String NOTHING_LISTENS = "! ss -Hltn | grep .";

  @TempDir Path folder;
  private Terminal terminal;

  @BeforeEach
  void open() throws IOException {
    terminal = new Terminal(folder);
  }

  @AfterEach
  void close() {
    terminal.close();
  }

  @Test
  void oneServer() throws IOException {
    terminal.follow("docs/reference/configuration.md#change-a-setting");
    terminal.follow("docs/operate/persistence.md#check-and-repair");
    terminal.run("printf '*1\\r\\n?damage\\r\\n' >> $dir/appendonlydir/*.incr.aof");
    terminal.follow("docs/operate/persistence.md#repair-an-aof");
    terminal.follow("docs/operate/persistence.md#file-compatibility");
    terminal.run("vigil-check-rdb --target redis-6.2 --drop-unsupported $dir/dump.rdb old.rdb");
    followDataTypes();
  }

  @Test
  void initScript() throws IOException {
    terminal.run("PATH=$PATH:/usr/sbin:/sbin");
    terminal.follow("docs/operate/monitoring.md#the-process");
    assertThat(terminal.run("tail -n 1 vigil.log")).contains("ready to exit");
  }

  private void followDataTypes() throws IOException {
    terminal.follow("docs/reference/data-types.md#try-them");
    terminal.follow("docs/reference/search.md#try-it");
  }

  @Test
  void sentinel() throws IOException {
    terminal.follow("docs/operate/sentinel.md#set-up");
    terminal.run("for n in 79 80; do redis-cli -p 63$n config set vigil-http-port 91$n; done");
    startHaproxy(
        terminal
            .steps("docs/clients/connect.md#haproxy")
            .with("/health", "/primary")
            .with("rise 1", "rise 1 on-marked-down shutdown-sessions")
            .with("bind :6379", "bind :7000")
            .with("db1:6379", "127.0.0.1:6379 port 9179")
            .with("db2:6379", "127.0.0.1:6380 port 9180")
            .with("server db3 db3:6379", ""));
    terminal.follow("docs/operate/sentinel.md#planned-failover");
    terminal.await("[ $(for n in 1 2 3 4; do redis-cli -p 7000 set a b; done | grep -c OK) = 4 ]");
    terminal.run("kill $(< haproxy.pid)");
    terminal.follow("docs/operate/sentinel.md#stop-the-example");
    terminal.await(NOTHING_LISTENS);
  }

  private void startHaproxy(Terminal.Steps configuration) throws IOException {
    Files.writeString(folder.resolve("haproxy.cfg"), configuration.text());
    terminal.run("haproxy -D -f haproxy.cfg -p haproxy.pid");
  }

  @Test
  void cluster() throws IOException {
    terminal.follow("docs/operate/cluster.md#create-a-cluster");
    terminal.follow("docs/operate/cluster.md#add-a-node-and-reshard");
    terminal.follow("docs/operate/cluster.md#remove-a-node");
    terminal.follow("docs/operate/cluster.md#planned-failover");
    terminal.follow("docs/operate/cluster.md#stop-the-example");
    terminal.await(NOTHING_LISTENS);
  }

  @ParameterizedTest
  @CsvSource({
    "docs/start/production.md#queue, noeviction, true",
    "docs/start/production.md#sessions, volatile-lru, true",
    "docs/start/production.md#cache, allkeys-lfu, false"
  })
  void profile(String section, String policy, boolean hasAof) throws IOException {
    startGroup(terminal.steps(section).text());
    assertThat(terminal.run("redis-cli -h db2 set name vigil")).isEqualTo("OK");
    assertThat(terminal.run("redis-cli -h db2 config get maxmemory-policy")).endsWith(policy);
    assertThat(Files.exists(folder.resolve("db1/var/lib/vigil/appendonlydir"))).isEqualTo(hasAof);
  }

  private void startGroup(String lines) throws IOException {
    prepareGroup(lines);
    terminal.run("start " + NODES + "; vigil status -h db1 --wait");
  }

  @Test
  void anApplicationBehindHaproxy() throws IOException {
    startGroup("");
    terminal.run("lead db1");
    terminal.follow("docs/operate/security.md#passwords-and-acls");
    terminal.follow("docs/operate/monitoring.md#prometheus-metrics-and-health-checks");
    startHaproxy(terminal.steps("docs/clients/connect.md#haproxy"));
    String app = "REDISCLI_AUTH=SHOP_PASSWORD redis-cli --user shop ";
    assertThat(terminal.run(app + "incr cart:n")).isEqualTo("1");
    assertThat(terminal.run(app + "flushall")).startsWith("NOPERM");

    terminal.run("ssh db1 systemctl stop vigil-server");
    assertThat(terminal.run("for db in " + NODES + "; do " + app + "incr cart:n; done"))
        .isEqualTo("2\n3\n4");
  }

  @Test
  void clientsAndToolsOfAGroup() throws IOException {
    prepareGroup("");
    terminal.run(
        "configure db1 <<< 'availability-zone a'; configure db2 <<< 'availability-zone b'");
    Terminal.Steps readPort = terminal.steps("docs/clients/connect.md#read-from-replicas");
    readPort.configure(NODES).run("start " + NODES).run("lead db1").rest();
    terminal
        .steps("docs/clients/connect.md#a-proxy-beside-the-application")
        .next()
        .await("redis-cli ping")
        .rest();
    followDataTypes();
    Files.writeString(
        folder.resolve("client.py"),
        terminal.steps("docs/clients/connect.md#sentinel-clients").text());
    assertThat(terminal.run("/usr/bin/python3 client.py")).isEqualTo("1");

    terminal.follow("docs/operate/monitoring.md#slow-commands-and-hot-keys");
    terminal.follow("docs/reference/tools.md#verify");
    terminal.run("lead db1; crash db3");
    terminal.follow("docs/reference/tools.md#status");
    terminal.follow("docs/reference/tools.md#doctor");
  }

  private void prepareGroup(String lines) throws IOException {
    terminal.run("export REDISCLI_AUTH=PASSWORD; machine " + NODES);
    terminal.run("configure " + NODES + " <<< '" + GROUP + lines + "'");
  }

  /**
   * The steps of docs/operate/security.md#move-a-group-to-tls, after a shortcut that is refused.
   */
  @Test
  void aRunningGroupMovesToTls() throws IOException {
    prepareGroup("vigil-group-durability memory\n");
    terminal.run(
        """
        openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=vigil \\
          -addext subjectAltName=DNS:db1,DNS:db2,DNS:db3 -keyout key.pem -out cert.pem
        for db in db1 db2 db3; do cp *.pem ~/$db/var/lib/vigil; done
        printf '%s\\n' 'tls-cert-file cert.pem' 'tls-key-file key.pem' \\
          'tls-ca-cert-file cert.pem' 'tls-auth-clients no' | configure db1 db2 db3
        start db1 db2 db3; vigil status -h db1 --wait 100; redis-cli -e -h db1 set key kept
        printf 'port 6380\\ntls-port 6379\\n' | configure db1
        ssh db1 systemctl stop vigil-server; start db1
        until redis-cli -h db1 -p 6380 info | grep 'First add a separate tls-port'; do sleep 1; done
        """);
    for (String step :
        new String[] {
          "printf 'port 6379\\ntls-port 6380\\n' | configure " + NODES,
          "sed -i '/^vigil-group /s/6379/6380/g' ~/db?/etc/vigil/vigil.conf",
          "echo port 0 | configure " + NODES
        }) {
      terminal.run(step);
      terminal.run("for db in " + NODES + "; do ssh $db systemctl restart vigil-server; done");
    }
    assertThat(terminal.run("redis-cli -h db1 -p 6380 --tls --cacert cert.pem get key"))
        .contains("kept");
  }

  @Test
  void aSelfSignedCertificateIsReplaced() throws IOException {
    prepareGroup(
        """
        port 0
        tls-port 6379
        tls-cert-file cert.pem
        tls-key-file key.pem
        tls-ca-cert-file cert.pem
        tls-auth-clients no
        """);
    String copy = "for db in db2 db3; do cp *.pem ~/$db/var/lib/vigil; done";
    terminal.run(
        """
        cd db1/var/lib/vigil
        openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=vigil \\
          -addext subjectAltName=DNS:db1,DNS:db2,DNS:db3 -keyout key.pem -out cert.pem
        """);
    String healthy = "vigil status -h db1 --tls --cacert cert.pem --wait 100";
    terminal.run(copy + "; start " + NODES + "; " + healthy);

    // A certificate that is its own CA waits until every node has it.
    terminal.run(
        """
        cp cert.pem old.crt
        openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=vigil \\
          -addext subjectAltName=DNS:db1,DNS:db2,DNS:db3 -keyout key.pem -out cert.pem
        until vigil-cli -h db1 --tls --cacert old.crt info server | grep 'not have the CA'; do sleep 1; done
        """);
    assertThat(terminal.run("vigil-cli -h db1 --tls --cacert old.crt --doctor || true"))
        .contains("tls-files-refused");
    terminal.run(copy + "; " + healthy);

    // The order of docs/operate/security.md#change-the-ca: everybody trusts both, and then the
    // nodes
    // switch.
    terminal.run(
        """
        openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=vigil-2 \\
          -addext subjectAltName=DNS:db1,DNS:db2,DNS:db3 -keyout new.key -out new.crt
        cat cert.pem new.crt > ca.pem
        %1$s
        for db in db1 db2 db3; do
          redis-cli -e -h $db --tls --cacert ca.pem config set tls-ca-cert-file ca.pem
          redis-cli -e -h $db --tls --cacert ca.pem config rewrite
        done
        cp new.crt cert.pem; cp new.key key.pem
        %1$s
        """
            .formatted(copy));
    terminal.run("ssh db3 systemctl restart vigil-server; " + healthy);
  }
}
