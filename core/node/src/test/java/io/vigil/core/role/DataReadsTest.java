package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A new command must either wait for the writes that it shows, or be listed here. */
class DataReadsTest {
  /** The limits in ADR 10 name these. A container stands for its subcommands. */
  private static final String EXCEPTIONS =
      """
      info role monitor debug slowlog commandlog latency hotkeys client|list client|info
      function|stats cluster|slot-stats memory|stats memory|doctor memory|malloc-stats
      save bgsave bgrewriteaof backup sync psync
      """;

  private static final String WITHOUT_DATA =
      """
      acl auth client command config echo hello module ping quit readonly readwrite reset select
      ft.config
      time shutdown lastsave pfselftest multi discard watch unwatch script function|kill
      memory|purge himport|prepare himport|discard himport|discardall
      publish spublish pubsub subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe
      replconf replicaof slaveof wait waitaof failover consistency asking import-run
      cluster|addslots cluster|addslotsrange cluster|delslots cluster|delslotsrange
      cluster|flushslots cluster|keyslot cluster|setslot cluster|cancelslotmigrations
      cluster|getslotmigrations cluster|migrateslots cluster|syncslots cluster|bumpepoch
      cluster|count-failure-reports cluster|failover cluster|forget cluster|info cluster|links
      cluster|meet cluster|myid cluster|myshardid cluster|nodes cluster|replicas cluster|slaves
      cluster|replicate cluster|reset cluster|saveconfig cluster|set-config-epoch cluster|shards
      cluster|slots
      """;

  @Test
  void everyCommandIsAccountedFor() {
    List<String> listed = List.of((EXCEPTIONS + WITHOUT_DATA).split("\\s+"));
    List<Command> commands = List.copyOf(new CommandTester("").node().services().table().all());

    assertThat(
            commands.stream()
                .flatMap(each -> Stream.concat(Stream.of(each), each.subcommands().stream()))
                .filter(each -> !each.isContainer())
                .filter(each -> !each.spec().has(CommandFlag.WRITE) && !DataReads.showsData(each))
                .map(Command::fullName))
        .isNotEmpty()
        .allMatch(
            name ->
                name.endsWith("|help")
                    || listed.contains(name)
                    || listed.contains(name.replaceFirst("\\|.*", "")));
  }
}
