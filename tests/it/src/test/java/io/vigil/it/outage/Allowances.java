package io.vigil.it.outage;

import static io.vigil.it.outage.Fault.FROZEN_REPLICAS;
import static io.vigil.it.outage.Fault.KILL;
import static io.vigil.it.outage.Fault.LOSS_70S;
import static io.vigil.it.outage.Fault.LOSS_8S;
import static io.vigil.it.outage.Fault.LOST_MAJORITY;
import static io.vigil.it.outage.Fault.PLANNED_FAILOVER;
import static io.vigil.it.outage.Fault.RESTART;
import static io.vigil.it.outage.Fault.ROLLING_RESTART;
import static io.vigil.it.outage.Fault.STAGGERED_RESTART;

import io.vigil.it.outage.Client.Route;
import java.util.List;
import java.util.Map;

/**
 * The harms that no server can prevent, each with its cause. "Configure your library" in the manual
 * describes them. A lost write, a skipped stream entry and a stalled client are never allowed.
 */
record Allowances(Fault fault, List<Harm> seen, Reports reports) {
  /** The libraries that resend a write when its reply is this many seconds late. */
  private static final Map<String, Integer> RESENDS_AFTER =
      Map.of("redis-rb", 1, "go-redis", 3, "redisson", 3, "sidekiq", 3);

  boolean allow(Harm harm) {
    Client client = harm.client();
    return client.isControl()
        || switch (harm.kind()) {
          case "write-error", "job-error", "message-error", "entry-error" ->
              !lostReply(harm)
                  && (isDisconnected(client)
                      || isImpatient(client)
                      || givesUp(client)
                      || onRedis(harm));
          case "message-missed" -> isDisconnected(client) || givesUp(client);
          case "write-repeated" -> serverCrashes(client) || resentAfterTimeout(harm);
          case "job-repeated" -> Client.QUEUES.contains(client.library()) && mayRunTwice(harm);
          case "job-missed" -> serverCrashes(client) || givesUp(client) || droppedByWorker(harm);
          case "job-dropped", "worker-exit" -> closedDuringJob(harm);
          default -> false;
        };
  }

  /** The client's server stops or hands over, or there is no primary for longer than it waits. */
  private boolean isDisconnected(Client client) {
    return during(LOST_MAJORITY, STAGGERED_RESTART, RESTART)
        || (client.route() == Route.NODE && during(ROLLING_RESTART))
        || (client.route() == Route.SENTINEL && during(KILL, PLANNED_FAILOVER, ROLLING_RESTART));
  }

  /** The replies that were on their way are lost with the server that the client talks to. */
  private boolean serverCrashes(Client client) {
    return (client.route() == Route.NODE && during(RESTART))
        || (client.route() == Route.SENTINEL && during(KILL, LOST_MAJORITY, RESTART));
  }

  /** Timeouts of 1 to 3 s race with every fault, also on Redis. */
  private static boolean isImpatient(Client client) {
    return client.library().equals("jedis") || RESENDS_AFTER.containsKey(client.library());
  }

  /** The library abandons a connection or a pop whose reply is late, and with it that reply. */
  private boolean givesUp(Client client) {
    return switch (client.library()) {
      case "sidekiq", "redisson" -> during(LOSS_8S, LOSS_70S, FROZEN_REPLICAS, LOST_MAJORITY);
      case "lettuce", "phpredis" -> during(LOSS_70S);
      // TCP keepalive ends the connection, unless a proxy on the same machine answers it.
      case "ioredis", "node-redis" -> during(LOSS_70S) && client.route() != Route.PROXY;
      default -> false;
    };
  }

  /** All replies here are small enough to be recorded for the next primary. */
  private static boolean lostReply(Harm harm) {
    return harm.cases().stream().anyMatch(error -> error.contains("not recorded"));
  }

  private boolean resentAfterTimeout(Harm harm) {
    Integer seconds = RESENDS_AFTER.get(harm.client().library());
    return seconds != null
        && harm.cases().stream()
            .map(number -> reports.pauseAt(harm.client(), Long.parseLong(number)))
            .allMatch(pause -> pause.toSeconds() >= seconds);
  }

  /** A job runs twice if its producer has resent it. */
  private boolean mayRunTwice(Harm harm) {
    return serverCrashes(harm.client()) || resentAfterTimeout(harm);
  }

  /** RQ exits and Celery drops the job if a connection fails just after a pop, as on Redis. */
  private boolean closedDuringJob(Harm harm) {
    return isDisconnected(harm.client())
        && harm.cases().stream().allMatch(cause -> cause.matches("(Connection|BusyLoading)Error"));
  }

  /** A stopping node gives Celery time to record its jobs. An RQ job may outlast that time. */
  private boolean droppedByWorker(Harm harm) {
    Client client = harm.client();
    if (client.equals(new Client("celery", Route.NODE)) && during(ROLLING_RESTART)) {
      return false;
    }
    return harm.cases().size() <= count(client, "job-dropped") + count(client, "worker-exit");
  }

  private boolean onRedis(Harm harm) {
    return count(new Client(harm.client().library(), Route.REDIS), harm.kind()) > 0;
  }

  private int count(Client client, String kind) {
    return seen.stream()
        .filter(harm -> harm.client().equals(client) && harm.kind().equals(kind))
        .mapToInt(harm -> harm.cases().size())
        .sum();
  }

  private boolean during(Fault... faults) {
    return List.of(faults).contains(fault);
  }
}
