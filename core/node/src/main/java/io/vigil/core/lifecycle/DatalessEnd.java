package io.vigil.core.lifecycle;

import io.vigil.core.config.Settings;

/** The shutdown of a Sentinel or a proxy, which has no data to save and no replicas to wait for. */
public record DatalessEnd(
    String product,
    Settings settings,
    String pidFile,
    ShutdownSequence.Departure departure,
    Runnable closeListeners)
    implements ShutdownSequence.Owner {

  @Override
  public long patienceMs() {
    return settings.shutdownTimeoutSeconds.get() * 1000;
  }

  @Override
  public void stopListening() {
    closeListeners.run();
  }
}
