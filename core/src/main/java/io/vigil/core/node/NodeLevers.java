package io.vigil.core.node;

import io.vigil.core.cluster.Cluster;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.Database;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.persist.store.PersistenceSettings;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.script.Scripting;
import java.io.IOException;

/** What DEBUG can move in a server. */
final class NodeLevers implements DebugCommands.Levers {

  private final Env env;
  private final ReplicationStream stream;
  private final Observations observed;
  private final DataReload dataReload;
  private final AppendOnlyFile appendOnlyFile;
  private final Housekeeper housekeeper;
  private final Scripting scripting;
  private final PersistenceSettings files;

  /** Null where this node is in no cluster. */
  private final Cluster cluster;

  NodeLevers(
      Env env,
      ReplicationStream stream,
      Observations observed,
      DataReload dataReload,
      AppendOnlyFile appendOnlyFile,
      Housekeeper housekeeper,
      Scripting scripting,
      PersistenceSettings files,
      Cluster cluster) {
    this.cluster = cluster;
    this.files = files;
    this.scripting = scripting;
    this.housekeeper = housekeeper;
    this.dataReload = dataReload;
    this.appendOnlyFile = appendOnlyFile;
    this.observed = observed;
    this.env = env;
    this.stream = stream;
  }

  @Override
  public void changeReplicationId() {
    stream.newHistory(env.entropy().nextId());
  }

  @Override
  public String rewriteWholeConfiguration() {
    if (observed.rewriter() == null) {
      return "The server is running without a config file";
    }
    try {
      observed.rewriter().rewriteEverything();
      return null;
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  @Override
  public void openScripts(boolean open) {
    scripting.openToAllCommands(open);
  }

  @Override
  public void skipChecksums(boolean skip) {
    files.skipsChecksums = skip;
  }

  @Override
  public void pauseClockwork(boolean paused) {
    housekeeper.pause(paused);
  }

  @Override
  public void reload(DataInvocation call, boolean save) {
    dataReload.run(call, save);
  }

  @Override
  public void loadAppendOnlyFile(DataInvocation call) {
    dataReload.runAppendOnly(call);
  }

  @Override
  public void delayFileWrites(long micros) {
    appendOnlyFile.flushSleepMicros(micros);
  }

  @Override
  public void dropClusterMessages(int type) {
    if (cluster != null) {
      cluster.dropMessages(type);
    }
  }

  @Override
  public void closeClusterLinksOnDrop(boolean close) {
    if (cluster != null) {
      cluster.closeLinksOnDrop(close);
    }
  }

  @Override
  public boolean closeClusterLinks(String nodeId, boolean from, boolean to) {
    return cluster != null && cluster.closeLinks(nodeId, from, to);
  }

  @Override
  public long serializedBytes(Database database, long record) {
    MemoryAccount memory = database.keyspace().memory();
    long freeBytes = memory.limitBytes() - memory.committedBytes();
    return DumpCommands.serializedBytes(database, record, freeBytes) - 1; // without the type
  }
}
