package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Programs;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes the manual's commands, in namespaces that have the default ports to themselves. Where a
 * page needs three machines, each is a network namespace with a home directory.
 */
@Tag("slow")
@Tag("peer")
class PagesIT {
  private static final List<String> MACHINES = List.of("db1", "db2", "db3");
  private static final Pattern LISTED_PAGE = Pattern.compile("]\\((docs/[\\w-]+\\.md)\\)");
  private static final String COLOUR = "\\e\\[[\\d;]*m";
  private static final Pattern STARTS_A_SERVER = Pattern.compile("(?m)(^| )bin/vigil-server ");

  /** An installed program, which a page aims at the reader's own machines or bucket. */
  private static final Pattern FOR_A_DEPLOYMENT = Pattern.compile("(?m)^vigil ");

  private static final Pattern ERROR_REPLY =
      Pattern.compile(
          "(ERR|OOM|NO[A-Z]{4,}|WRONG[A-Z]+|[A-Z]+DOWN|READONLY|LOADING|MOVED|TRYAGAIN|INPROG|MISCONF)"
              + " .*");

  private static final String NETWORK =
      """
      PATH=$bin:$PATH
      ip link add switch type bridge
      ip link set switch up
      ip address add 198.18.1.254/24 dev switch
      echo 127.0.0.1 localhost $(hostname) > hosts
      for n in 1 2 3; do
        mkdir db$n
        echo 198.18.1.$n db$n >> hosts
        ip netns add db$n
        ip link add to-db$n master switch up type veth peer name eth0 netns db$n
        ip -n db$n address add 198.18.1.$n/24 dev eth0
        ip -n db$n link set eth0 up
        ip -n db$n link set lo up
      done
      mount --bind hosts /etc/hosts
      export machines=$PWD
      scp() { cp -a "$2" "$machines/${3%:}"; }
      vigil() { "$bin/launch" "$@"; }
      export -f scp vigil
      on() { (cd $1 && HOME=$PWD nsenter --net=/run/netns/$1 bash -e ../$2); }
      trap 'tail -n 15 db?/vigil/vigil.log >&2' EXIT
      """;

  /** Follows the page's last block. The primary is never the machine that runs it. */
  private static final String CHECKS =
      """
      until [ "$(primary)" ] && [ "$(primary)" != db1 ]; do
        cli -h db1 sentinel failover orders >&2; sleep 2
      done
      lost=$(primary)
      (unset REDISCLI_AUTH; cli -h $lost get greeting | grep -o NOAUTH)
      vigil-cli -h $lost ping >&2 || echo needs TLS
      until cli -h $lost info replication | grep -q vigil_voters_online:3; do sleep 1; done
      ip -n $lost link set eth0 down
      until [ "$(primary)" ] && [ "$(primary)" != $lost ]; do sleep 1; done
      cli -h $(primary) append greeting !
      """;

  /** Starts each profile. The group changes from one to the other by a rolling restart. */
  private static final String PROFILES =
      """
      export REDISCLI_AUTH=PASSWORD
      stop() {
        vigil-cli -h $1 shutdown
        while [ -e $1/vigil/pid ]; do sleep 0.2; done
      }
      for profile in cache sessions; do
        for db in db1 db2 db3; do on $db $profile; done
        on db1 whole
        vigil-cli -h db1 set name vigil
        vigil-cli -h db1 config get maxmemory-policy
        for db in db1 db2 db3; do stop $db; done
        [ $profile != cache ] || ls db1/vigil
        rm -r db?/vigil
      done

      for db in db1 db2 db3; do on $db queue; done
      on db1 whole
      haproxy -D -f haproxy.cfg
      vigil-cli rpush jobs first
      for db in db1 db2 db3; do
        stop $db
        on $db record
        on $db whole
        vigil-cli rpush jobs $db
      done
      vigil-cli config get maxmemory-policy
      """;

  /**
   * Gives each machine a container network as Docker does, with the same private address. That of
   * db3 cannot reach its own published port.
   */
  private static final String NAT =
      """
      export REDISCLI_AUTH=PASSWORD
      for n in 1 2 3; do
        ip netns add c$n
        ip -n db$n link add docker0 type veth peer name eth0 netns c$n
        ip -n db$n address add 172.17.0.1/24 dev docker0
        ip -n c$n address add 172.17.0.2/24 dev eth0
        ip -n db$n link set docker0 up
        ip -n c$n link set eth0 up
        ip -n c$n link set lo up
        ip -n c$n route add default via 172.17.0.1
        publish="tcp dport 7000 dnat to 172.17.0.2:6379"
        if [ $n = 3 ]; then publish="iif eth0 tcp dport 7000 dnat to 172.17.0.2:7000"; fi
        nsenter --net=/run/netns/db$n sh -ec "echo 1 > /proc/sys/net/ipv4/ip_forward; nft 'table ip nat {
          chain in { type nat hook prerouting priority -100; ip daddr 198.18.1.$n $publish; }
          chain out { type nat hook postrouting priority 100; masquerade; }
        }'"
      done
      sed 's/.* db3/127.0.0.1 db3/' hosts > hosts3
      start="vigil-server vigil.conf --daemonize yes --logfile vigil.log --vigil-http-port 9121"
      for n in 1 2 3; do mkdir db$n/vigil; cp vigil.conf db$n/vigil; done
      for n in 1 2; do (cd db$n/vigil; nsenter --net=/run/netns/c$n $start); done
      (cd db3/vigil; nsenter --net=/run/netns/c3 unshare --mount sh -ec \\
        "mount --bind $machines/hosts3 /etc/hosts; $start --port 7000")
      whole() { until vigil status -h db1 -p 7000 >&2; do sleep 1; done; }
      primary() { vigil-cli -h db1 -p 7000 sentinel get-master-addr-by-name mymaster | head -1; }
      whole
      first=$(primary)
      vigil-cli -h db2 -p 7000 incr n
      vigil-cli -h db1 -p 7000 sentinel failover mymaster
      until [ "$(primary)" ] && [ "$(primary)" != $first ]; do sleep 1; done
      whole
      vigil-cli -h db3 -p 7000 incr n
      until vigil-cli -h db1 -p 7000 --doctor > report; do cat report >&2; done
      grep -cE '^(primary|replica) +db.:7000' report
      for n in 1 2 3; do
        until nsenter --net=/run/netns/c$n curl -s localhost:9121/console/status |
          tee -a /dev/stderr | grep -o '"findings":..,"unchecked":[^,]*'; do sleep 1; done
      done
      """;

  private static final String IPV6 =
      """
      export REDISCLI_AUTH=PASSWORD
      ip address add fd00::ff/64 dev switch nodad
      for n in 1 2 3; do
        ip -n db$n address add fd00::$n/64 dev eth0 nodad
        on db$n start
      done
      until vigil status -h fd00::1 >&2; do sleep 1; done
      """;

  @TempDir Path folder;

  /** The console's doctor must also examine every node, although the list has host names. */
  @Test
  void theNatRecipeWorks() throws IOException {
    Page page = Page.read("docs/group.md");
    Files.writeString(folder.resolve("vigil.conf"), page.block("NAT and mapped ports", "text"));
    String clean = "\"findings\":[],\"unchecked\":[]";

    assertThat(run(NETWORK + NAT)).containsExactly("1", "OK", "2", "3", clean, clean, clean);
  }

  @Test
  void theIpv6RecipeWorks() throws IOException {
    Page page = Page.read("docs/group.md");
    Files.writeString(
        folder.resolve("start"),
        "mkdir vigil && cd vigil && cat > vigil.conf <<'END'\n"
            + page.block("IPv6", "text")
            + "END\nvigil-server vigil.conf --daemonize yes --logfile vigil.log\n");

    assertThat(run(NETWORK + IPV6 + page.block("IPv6", "sh"))).containsExactly("OK", "hello");
  }

  @Test
  void theGroupPageLeadsToASecuredGroup() throws IOException {
    List<Page.Block> blocks = Page.read("docs/group.md").section("Set it up").blocks("sh");
    StringBuilder script = new StringBuilder(NETWORK);
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < blocks.size(); i++) {
      Page.Block block = blocks.get(i);
      String where = block.machine();
      assertThat(where).as("the machine for\n" + block.lines()).isNotNull();
      Files.writeString(
          folder.resolve("step" + i), block.lines() + (i == blocks.size() - 1 ? CHECKS : ""));
      for (String machine : where.equals("each machine") ? MACHINES : List.of(where)) {
        script.append("on ").append(machine).append(" step").append(i).append('\n');
      }
      expected.addAll(block.replies());
    }
    expected.addAll(List.of("NOAUTH", "needs TLS", "6"));

    assertThat(run(script.toString())).isEqualTo(expected);
  }

  /** In the README's order, in one shell and directory. Each page must stop what it starts. */
  @Test
  void theTaskPagesWorkOneAfterAnother() throws IOException {
    Files.createSymbolicLink(folder.resolve("bin"), Programs.root().resolve("bin"));
    StringBuilder script = new StringBuilder("export TMPDIR=$PWD\n");
    List<String> expected = new ArrayList<>();
    for (Page page : taskPages()) {
      script.append("echo ").append(page.path()).append('\n');
      expected.add(page.path());
      for (Page.Block block : page.blocks("sh")) {
        if (!FOR_A_DEPLOYMENT.matcher(block.lines()).find()) {
          script.append(block.lines());
          expected.addAll(block.replies());
        }
      }
      script.append("ss -Hltn | (! grep .)\n");
    }
    assertThat(expected)
        .containsSubsequence("docs/backup.md", "docs/sentinel.md", "docs/persistence.md");

    // A page gives only the code of an error that it expects.
    List<String> output = run(script.toString());
    assertThat(output.stream().map(PagesIT::withoutMessage)).containsSubsequence(expected);
    assertThat(output)
        .filteredOn(ERROR_REPLY.asMatchPredicate())
        .allMatch(error -> expected.contains(withoutMessage(error)));
  }

  private static String withoutMessage(String line) {
    return ERROR_REPLY.matcher(line).matches() ? line.substring(0, line.indexOf(' ')) : line;
  }

  private static List<Page> taskPages() throws IOException {
    List<Page> pages = new ArrayList<>();
    String readme = Page.read("README.md").section("Documentation").text();
    for (String path : LISTED_PAGE.matcher(readme).results().map(row -> row.group(1)).toList()) {
      Page page = Page.read(path);
      if (page.blocks("sh").stream()
          .map(Page.Block::lines)
          .anyMatch(STARTS_A_SERVER.asPredicate())) {
        pages.add(page);
      }
    }
    return pages;
  }

  @Test
  void theProductionProfilesServe() throws IOException {
    Page page = Page.read("docs/production.md");
    writeStart("cache", page, "Cache");
    writeStart("sessions", page, "Sessions");
    writeStart("queue", page, "Queue");
    writeStart("record", page, "System of record");
    Files.writeString(
        folder.resolve("haproxy.cfg"), Page.read("docs/any-node.md").block("HAProxy", "text"));
    Files.writeString(
        folder.resolve("whole"),
        Page.read("docs/group-operations.md").block("Restart or upgrade", "sh"));

    assertThat(run(NETWORK + PROFILES))
        .containsSubsequence(
            "OK", "allkeys-lfu", "vigil.log", "volatile-lru", "1", "2", "3", "4", "noeviction")
        .doesNotContain("dump.rdb", "appendonlydir");
  }

  /** Writes a step that starts the packages' sample configuration with a profile appended. */
  private void writeStart(String step, Page page, String profile) throws IOException {
    Files.writeString(
        folder.resolve(step),
        "mkdir -p vigil && cd vigil && cat > vigil.conf <<'END'\n"
            + Page.read("packaging/conf/vigil.conf").text()
            + page.block("Profiles", "text")
            + page.block(profile, "text")
            + "END\nvigil-server vigil.conf --daemonize yes --logfile vigil.log --pidfile pid\n");
  }

  /** Returns the standard output of a script, all of whose commands must succeed. */
  private List<String> run(String script) throws IOException {
    Files.writeString(
        folder.resolve("run"),
        "PATH=$PATH:/usr/sbin:/sbin\nmount -t tmpfs none /run\nip link set lo up\n" + script);
    Script.Result result =
        Script.run(
            folder,
            Map.of("bin", Programs.root().resolve("bin").toString()),
            Await.PATIENCE.multipliedBy(3),
            "exec unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc"
                + " bash -ev run > replies");
    List<String> replies =
        Files.readString(folder.resolve("replies")).replaceAll(COLOUR, "").lines().toList();
    assertThat(result.code()).as("%s%s", result.output(), String.join("\n", replies)).isZero();
    return replies;
  }
}
