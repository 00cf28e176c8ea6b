package io.vigil.core.node;

import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.Storage;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;
import io.vigil.core.role.ConsensusLog;
import java.util.function.Consumer;

/** Connects strong mode to a node's configuration, replication and AOF. */
final class ConsensusWiring {
  private ConsensusWiring() {}

  static void bind(Node node, ConsensusLog log, Manager manager) {
    Settings settings = node.observed().settings;
    Consensus consensus =
        new Consensus(node.env, log, new Files(settings, node.aof), manager, node.sessions);
    node.replication.consensus(consensus);
    node.aof.beforeReplacement(consensus::whenSaved);
    node.keyspace().linearizableWhile(() -> consensus.leadership() != null);
    Runnable apply =
        () -> {
          consensus.configure(settings.vigilConsistency.is("strong"));
          node.replication.inSync.refresh();
        };
    node.observed.config.afterChange("vigil-consistency", apply);
    apply.run();
    node.observed.config.follow(consensus.steady::disturb);
  }

  private record Files(Settings settings, AppendOnlyFile aof) implements Storage {
    @Override
    public String voterFile() {
      return Sidecar.VOTER.path(settings);
    }

    @Override
    public boolean isAppendOnly() {
      return settings.appendOnly.get();
    }

    @Override
    public boolean fsyncsAlways() {
      return aof.syncsAlways() || settings.promisesFsyncs();
    }

    @Override
    public Durability durability() {
      return settings.durability();
    }

    @Override
    public boolean isComplete() {
      return aof.isComplete();
    }

    @Override
    public boolean isWritten() {
      return aof.isWritten();
    }

    @Override
    public Position writtenPosition() {
      return aof.writtenPosition();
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

    @Override
    public boolean forceLater(Consumer<Boolean> then) {
      return aof.forceLater(then);
    }
  }
}
