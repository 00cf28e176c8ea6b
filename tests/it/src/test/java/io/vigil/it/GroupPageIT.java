package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/group.md on three machines, each a network namespace with a home
 * directory. Then it checks that the result is secured and survives the loss of a machine.
 */
@Tag("slow")
@Tag("peer")
class GroupPageIT {
  private static final List<String> MACHINES = List.of("db1", "db2", "db3");
  private static final Pattern BLOCK =
      Pattern.compile("```sh\n(?:# On ([^\n]+)\n)?(.*?)```", Pattern.DOTALL);
  private static final Pattern REPLY = Pattern.compile(" # (.+)");

  private static final String NETWORK =
      """
      PATH=$bin:$PATH:/usr/sbin:/sbin
      mount -t tmpfs none /run
      ip link add switch type bridge
      ip link set switch up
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
      export -f scp
      on() { (cd $1 && HOME=$PWD nsenter --net=/run/netns/$1 bash -e ../$2); }
      trap 'tail -n 15 db?/vigil/vigil.log >&2' EXIT
      """;

  /** Follows the page's last block. The primary is never the machine that runs it. */
  private static final String CHECKS =
      """
      until [ "$(primary)" ] && [ "$(primary)" != db1 ]; do
        cli -h db1 sentinel failover mymaster >&2; sleep 2
      done
      lost=$(primary)
      (unset REDISCLI_AUTH; cli -h $lost get greeting | grep -o NOAUTH)
      vigil-cli -h $lost ping >&2 || echo needs TLS
      until cli -h $lost info replication | grep -q vigil_voters_online:3; do sleep 1; done
      ip -n $lost link set eth0 down
      until [ "$(primary)" ] && [ "$(primary)" != $lost ]; do sleep 1; done
      cli -h $(primary) append greeting !
      """;

  @TempDir Path folder;

  @Test
  void thePageLeadsToASecuredGroup() throws IOException {
    String page = Files.readString(Programs.root().resolve("docs/group.md"));
    List<MatchResult> blocks = BLOCK.matcher(page).results().toList();
    StringBuilder script = new StringBuilder(NETWORK);
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < blocks.size(); i++) {
      String where = blocks.get(i).group(1);
      String commands = blocks.get(i).group(2);
      assertThat(where).as("the machine for\n" + commands).isNotNull();
      Files.writeString(
          folder.resolve("step" + i), commands + (i == blocks.size() - 1 ? CHECKS : ""));
      for (String machine : where.equals("each machine") ? MACHINES : List.of(where)) {
        script.append("on ").append(machine).append(" step").append(i).append('\n');
      }
      REPLY.matcher(commands).results().forEach(reply -> expected.add(reply.group(1)));
    }
    expected.addAll(List.of("NOAUTH", "needs TLS", "6"));
    Files.writeString(folder.resolve("run"), script);

    Script.Result result =
        Script.run(
            folder,
            Map.of("bin", Programs.root().resolve("bin").toString()),
            "exec unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc"
                + " bash -e run > replies");

    assertThat(Files.readAllLines(folder.resolve("replies")))
        .as(result.output())
        .isEqualTo(expected);
    assertThat(result.code()).as(result.output()).isZero();
  }
}
