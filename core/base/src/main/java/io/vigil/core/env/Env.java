package io.vigil.core.env;

import static io.vigil.core.base.PlantedBug.NONE;

import io.vigil.core.base.PlantedBug;

/** Everything a node is given of the world. */
public record Env(
    Clock clock,
    Timers timers,
    Entropy entropy,
    Network network,
    Disk disk,
    Dns dns,
    Offload offload,
    Processes processes,
    Host host,
    Log log,
    PlantedBug plantedBug) {

  public Env {
    plantedBug.requireAllowed();
  }

  public Env(
      Clock clock,
      Timers timers,
      Entropy entropy,
      Network network,
      Disk disk,
      Dns dns,
      Offload offload,
      Processes processes,
      Host host,
      Log log) {
    this(clock, timers, entropy, network, disk, dns, offload, processes, host, log, NONE);
  }

  public Env withClock(Clock other) {
    return new Env(
        other, timers, entropy, network, disk, dns, offload, processes, host, log, plantedBug);
  }

  /** For the simulator; throws {@link IllegalStateException} anywhere else. */
  public Env withBug(PlantedBug bug) {
    return new Env(clock, timers, entropy, network, disk, dns, offload, processes, host, log, bug);
  }

  /** For work on files whose failure only needs to be logged. */
  public void offloadOrWarn(String lane, String problem, Offload.FileJob job) {
    offload.run(
        lane,
        job,
        failure -> {
          if (failure != null) {
            log.warning(problem + ": " + failure.getMessage());
          }
        });
  }

  public boolean hasBug(PlantedBug bug) {
    return plantedBug == bug;
  }
}
