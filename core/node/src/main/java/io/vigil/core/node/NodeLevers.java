package io.vigil.core.node;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.keyspace.Database;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.persist.load.DataReload;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.type.DataTypes;
import java.io.IOException;

/** What DEBUG can move in a server. */
record NodeLevers(Node node, DataReload dataReload, DebugCommands.Bus bus)
    implements DebugCommands.Levers {

  @Override
  public void changeReplicationId() {
    node.stream.newHistory(node.env.entropy().nextId());
  }

  @Override
  public String rewriteWholeConfiguration() {
    if (node.observed.rewriter() == null) {
      return "The server is running without a config file";
    }
    try {
      node.observed.rewriter().rewriteEverything();
      return null;
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  @Override
  public void bypassedAof() {
    node.aof.recorder.bypassed();
  }

  @Override
  public void openScripts(boolean open) {
    node.scripting.openToAllCommands(open);
  }

  @Override
  public void skipChecksums(boolean skip) {
    node.persistence.skipsChecksums = skip;
  }

  @Override
  public void pauseClockwork(boolean paused) {
    node.housekeeper.pause(paused);
  }

  @Override
  public void reload(DataInvocation call, boolean save) {
    dataReload.run(call, save);
    if (!save) {
      bypassedAof();
    }
  }

  @Override
  public void loadAppendOnlyFile(DataInvocation call) {
    dataReload.runAppendOnly(call);
  }

  @Override
  public void delayFileWrites(long micros) {
    node.aof.flushSleepMicros(micros);
  }

  @Override
  public long serializedBytes(Database database, long record) {
    MemoryAccount memory = database.keyspace().memory();
    long freeBytes = memory.limitBytes() - memory.committedBytes();
    DataTypes types = node.persistence.types();
    return DumpCommands.serializedBytes(types, database, record, freeBytes) - 1; // without the type
  }
}
