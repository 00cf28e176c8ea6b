package io.vigil.core.lifecycle;

import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.load.RestoreRecord;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.role.Replication;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.ClientPause;
import java.io.IOException;

/** A server's part in its orderly end. */
public record NodeEnd(
    Env env,
    Settings settings,
    Persistence persistence,
    AppendOnlyFile appendOnlyFile,
    LoadState loading,
    Scripting scripting,
    Replication replication,
    ClientPause pause,
    Mode mode,
    Runnable finishSharedFiles,
    String pidFile,
    Runnable closeListeners)
    implements ShutdownSequence.Owner {

  @Override
  public String product() {
    return "Redis";
  }

  @Override
  public boolean hasSavePoints() {
    return !settings.savePoints.get().isEmpty();
  }

  @Override
  public boolean isLoading() {
    return loading.isActive();
  }

  @Override
  public boolean runsScript() {
    return scripting.isRunning();
  }

  @Override
  public boolean stopScript() {
    return scripting.stop();
  }

  @Override
  public void mayDiscardScript(boolean may) {
    scripting.awaitDiscard(may);
  }

  @Override
  public boolean hasCompleteAof() {
    appendOnlyFile.watch.checkNow();
    return appendOnlyFile.isComplete() && appendOnlyFile.failure() == null;
  }

  @Override
  public boolean writesFirstAof() {
    appendOnlyFile.watch.checkNow();
    return appendOnlyFile.awaitsFirstBase();
  }

  @Override
  public long patienceMs() {
    return settings.shutdownTimeoutSeconds.get() * 1000;
  }

  @Override
  public Mode departure() {
    return mode;
  }

  @Override
  public boolean replicasInSync() {
    return replication.primary.replicasInSync();
  }

  @Override
  public boolean hasUnconfirmedReplica() {
    return replication.primary.hasUnconfirmedReplica();
  }

  @Override
  public void startWaiting() {
    if (!pause.isActive()) {
      replication.primary.wantAcknowledgements();
    }
    pause.pause(ClientPause.Purpose.SHUTDOWN, ClientPause.Mode.WRITE, Long.MAX_VALUE);
  }

  @Override
  public void stopWaiting() {
    pause.resume(ClientPause.Purpose.SHUTDOWN);
  }

  @Override
  public void reportReplicas() {
    replication.primary.reportReplicasAtEnd();
  }

  @Override
  public boolean finishFile(boolean force) {
    return appendOnlyFile.finish(force);
  }

  /** A replica's writes are on its primary, and a group has its own guard for the last copy. */
  @Override
  public boolean hasUnsavedWrites() {
    return appendOnlyFile.failure() != null
        && !replication.role.isReplica()
        && !mode.guardsLastCopy();
  }

  @Override
  public boolean saveFinally() {
    persistence.cancel();
    replication.backlogFile.write();
    return persistence.save();
  }

  @Override
  public void removeUnfinishedFiles() {
    persistence.end();
    finishSharedFiles.run();
    env.offload().await(StateFile.LANE);
    if (mode.hasHandedOver()) {
      rememberRole();
    }
    replication.member.shutDown();
  }

  /** The node starts as a replica next time: clients must not find two primaries. */
  private void rememberRole() {
    new RestoreRecord(env, settings).handedOver(replication.lineage.ownEpoch());
    ConfigRewriter file = mode.roleFile();
    try {
      if (file != null) {
        file.rewrite();
      }
    } catch (IOException e) {
      env.log()
          .warning("The configuration file still says that this is a master: " + e.getMessage());
    }
  }

  @Override
  public void stopListening() {
    appendOnlyFile.lock.release();
    closeListeners.run();
    scripting.blameRunningScript();
  }
}
