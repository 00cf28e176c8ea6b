package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;

/**
 * Settings other than the defaults, none of which an active client may notice.
 *
 * @param timeoutSeconds 0 for none
 * @param routed whether a single group gets {@code vigil-shards}, and so a router
 */
record DrawnSettings(int timeoutSeconds, boolean routed, String lines) {
  private static final List<String> CHOICES =
      List.of(
          "client-query-buffer-limit 1mb",
          "client-output-buffer-limit normal 16mb 8mb 10",
          "maxmemory-clients 64mb",
          "notify-keyspace-events KEA");

  static DrawnSettings of(Scenario scenario) {
    Rng rng = scenario.rng("settings");
    int timeoutSeconds = rng.nextInt(3) == 0 ? 1 : 0;
    StringBuilder lines = new StringBuilder("timeout " + timeoutSeconds + "\n");
    for (String line : CHOICES) {
      lines.append(rng.nextInt(4) == 0 ? line + "\n" : "");
    }
    lines.append(scenario.nearCache == null ? "" : CacheWorkload.CONFIG);
    boolean routed = rng.nextInt(3) == 0 && !scenario.hasWitness;
    return new DrawnSettings(timeoutSeconds, routed, lines.toString());
  }
}
