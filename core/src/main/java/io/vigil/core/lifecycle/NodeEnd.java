package io.vigil.core.lifecycle;

import io.vigil.core.config.Settings;
import io.vigil.core.forwarding.Forwarding;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.role.Replication;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.ClientPause;

/** A server's part in its orderly end; {@code forwarding} is null outside a group. */
public record NodeEnd(
    Settings settings,
    Persistence persistence,
    AppendOnlyFile appendOnlyFile,
    LoadState loading,
    Scripting scripting,
    Replication replication,
    ClientPause pause,
    Succession succession,
    Forwarding forwarding,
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
  public void stopScript(boolean timeIsUp) {
    scripting.stop(timeIsUp);
  }

  @Override
  public long patienceMs() {
    return settings.shutdownTimeoutSeconds.get() * 1000;
  }

  @Override
  public boolean askForSuccessor(boolean requested) {
    return succession.ask(requested);
  }

  @Override
  public boolean ownsSlots() {
    return succession.ownsSlots();
  }

  @Override
  public boolean awaitsSuccessor() {
    return succession.isAwaited();
  }

  @Override
  public void drainClients(long timeoutMs, Runnable done) {
    if (forwarding == null) {
      done.run();
    } else {
      forwarding.drain(timeoutMs, done);
    }
  }

  @Override
  public boolean replicasInSync() {
    return replication.primary.replicasInSync();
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
  public void admitClients() {
    if (forwarding != null) {
      forwarding.endDrain();
    }
  }

  @Override
  public void reportReplicas() {
    replication.primary.reportReplicasAtEnd();
  }

  @Override
  public boolean finishFile(boolean force) {
    return appendOnlyFile.finish(force);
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
    succession.remember();
    replication.member.shutDown();
  }

  @Override
  public void stopListening() {
    closeListeners.run();
  }
}
