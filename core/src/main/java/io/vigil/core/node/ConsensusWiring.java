package io.vigil.core.node;

import io.vigil.core.cluster.Cluster;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.Storage;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.role.ConsensusLog;
import java.util.function.BooleanSupplier;

/** Connects strong mode to a node's configuration, replication and AOF. */
final class ConsensusWiring {
  private ConsensusWiring() {}

  static void bind(Node node) {
    Settings settings = node.observed().settings;
    Cluster cluster = node.cluster();
    ConsensusLog log = new ConsensusLog(node.replication, settings.requirePass::orNull);
    Consensus consensus =
        new Consensus(
            node.services().env(),
            log,
            new Files(settings, node.aof),
            manager(node, log),
            node.sessions());
    node.replication.consensus(consensus);
    if (cluster != null) {
      cluster.shardManager().bind(consensus, log);
    }
    node.keyspace().linearizableWhile(() -> consensus.leadership() != null);
    BooleanSupplier strong = () -> settings.vigilConsistency.get().equals("strong");
    Runnable apply = () -> consensus.configure(strong.getAsBoolean());
    ConfigRegistry config = node.observed().config;
    config.onChange(
        "vigil-consistency",
        () ->
            cluster != null && strong.getAsBoolean()
                ? cluster.shardManager().objectionToForming(true)
                : null);
    config.afterChange("vigil-consistency", apply);
    apply.run();
  }

  private static Manager manager(Node node, ConsensusLog log) {
    if (node.group() != null) {
      return node.group().manager();
    }
    return node.cluster() == null ? log.sentinels() : node.cluster().shardManager();
  }

  private record Files(Settings settings, AppendOnlyFile aof) implements Storage {
    @Override
    public String voterFile() {
      return settings.dbFilename.get() + ".voter";
    }

    @Override
    public boolean isAppendOnly() {
      return settings.appendOnly.get();
    }

    @Override
    public boolean fsyncsAlways() {
      return aof.syncsAlways();
    }

    @Override
    public boolean isDurable() {
      return aof.isDurable();
    }

    @Override
    public Position durablePosition() {
      return aof.durablePosition();
    }

    @Override
    public long fsyncMs() {
      return Math.max(aof.fsyncLatency().lastMs(), aof.fsyncLatency().runningMs());
    }

    @Override
    public boolean force() {
      return aof.force();
    }
  }
}
