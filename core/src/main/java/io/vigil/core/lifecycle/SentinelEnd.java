package io.vigil.core.lifecycle;

import io.vigil.core.config.Settings;

/** A Sentinel's part in its orderly end: it has no data to save and no replicas to wait for. */
public record SentinelEnd(Settings settings, String pidFile, Runnable closeListeners)
    implements ShutdownSequence.Owner {

  @Override
  public String product() {
    return "Sentinel";
  }

  @Override
  public boolean hasSavePoints() {
    return false;
  }

  @Override
  public boolean isLoading() {
    return false;
  }

  @Override
  public boolean runsScript() {
    return false;
  }

  @Override
  public void stopScript(boolean timeIsUp) {
    throw new IllegalStateException("there are no scripts");
  }

  @Override
  public long patienceMs() {
    return settings.shutdownTimeoutSeconds.get() * 1000;
  }

  @Override
  public boolean replicasInSync() {
    return true;
  }

  @Override
  public void startWaiting() {
    // Nobody writes to this process.
  }

  @Override
  public void stopWaiting() {
    // Nothing was paused.
  }

  @Override
  public void reportReplicas() {
    // There are none.
  }

  @Override
  public boolean finishFile(boolean force) {
    return true;
  }

  @Override
  public boolean saveFinally() {
    return true;
  }

  @Override
  public void removeUnfinishedFiles() {}

  @Override
  public void stopListening() {
    closeListeners.run();
  }
}
