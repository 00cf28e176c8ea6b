package io.vigil.core.sentinel.net;

import io.vigil.core.propagation.Position;
import java.util.List;

/**
 * A primary's request to be replaced although it runs, on {@link LeavingMessage#CHANNEL}. Older
 * Sentinels ignore it.
 *
 * @param forMs how long it has been unfit
 * @param hungMs how long an fsync that every write waits for has been hanging; 0 if none is
 * @param successors the run ids of the replicas that would do better
 */
public record UnfitMessage(String runId, long forMs, long hungMs, List<String> successors) {
  public String encode() {
    return runId + " unfit " + forMs + " " + hungMs + " " + String.join(",", successors);
  }

  /** Returns null for any other payload. */
  public static UnfitMessage parse(String payload) {
    String[] fields = payload.split(" ", -1);
    if (fields.length < 5 || !fields[1].equals("unfit")) {
      return null;
    }
    long forMs = Position.number(fields[2]);
    long hungMs = Position.number(fields[3]);
    return forMs < 0 || hungMs < 0
        ? null
        : new UnfitMessage(fields[0], forMs, hungMs, List.of(fields[4].split(",", -1)));
  }
}
