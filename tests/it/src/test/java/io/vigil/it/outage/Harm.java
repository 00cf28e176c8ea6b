package io.vigil.it.outage;

import java.util.List;

/**
 * One kind of harm that a fault did to one client.
 *
 * @param kind {@code write}, {@code job}, {@code message} or {@code entry}, followed by {@code
 *     -missed}, {@code -repeated}, {@code -error} or {@code -stalled}; {@code job-dropped} for a
 *     job that a worker has received and discarded; or {@code worker-exit}
 * @param cases the number of each write or delivery, or the text of each error
 */
record Harm(Client client, String kind, List<String> cases) {
  @Override
  public String toString() {
    return "%s %s %d %s"
        .formatted(client, kind, cases.size(), cases.stream().distinct().limit(3).toList());
  }
}
