package io.vigil.core.sentinel.net;

import io.vigil.core.propagation.Position;
import java.util.List;

/**
 * A primary's request to be replaced although it runs, on {@link LeavingMessage#CHANNEL}. Older
 * Sentinels ignore it.
 *
 * @param forMs how long it has been unfit
 * @param successors the run ids of the replicas that would do better
 */
public record UnfitMessage(String runId, long forMs, List<String> successors) {
  public String encode() {
    return runId + " unfit " + forMs + " " + String.join(",", successors);
  }

  /** Returns null for any other payload. */
  public static UnfitMessage parse(String payload) {
    String[] fields = payload.split(" ", -1);
    long forMs = fields.length >= 4 && fields[1].equals("unfit") ? Position.number(fields[2]) : -1;
    return forMs < 0 ? null : new UnfitMessage(fields[0], forMs, List.of(fields[3].split(",", -1)));
  }
}
