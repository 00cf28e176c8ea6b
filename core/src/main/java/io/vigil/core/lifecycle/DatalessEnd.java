package io.vigil.core.lifecycle;

import io.vigil.core.config.Settings;

/** The shutdown of a Sentinel or a proxy, which has no data to save and no replicas to wait for. */
public record DatalessEnd(
    String product, Settings settings, String pidFile, Clients clients, Runnable closeListeners)
    implements ShutdownSequence.Owner {

  /** See {@link ShutdownSequence.Owner#drainClients}. */
  @FunctionalInterface
  public interface Clients {
    void drain(long timeoutMs, Runnable done);
  }

  @Override
  public void drainClients(long timeoutMs, Runnable done) {
    clients.drain(timeoutMs, done);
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
