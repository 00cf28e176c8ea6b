package io.vigil.core.env;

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
    Log log) {

  public Env withClock(Clock other) {
    return new Env(other, timers, entropy, network, disk, dns, offload, processes, host, log);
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
}
