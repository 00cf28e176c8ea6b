package io.vigil.sim;

import io.vigil.core.resp.Reply;
import io.vigil.sim.history.History;
import io.vigil.sim.history.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One pipelining connection whose requests go into a {@link History}. It never retries. Reads on
 * replicas promise nothing, so it checks ROLE first, as the Sentinel client protocol requires.
 */
final class HistoryClient {
  private static final int MAX_PENDING = 3;
  private static final long TIMEOUT_MS = 400;
  private static final long OVERDUE_MS = 10;
  private static final long RECONNECT_MS = 200;

  private final Scenario scenario;
  private final StrongDeployment deployment;
  private final History history;
  private final String name;

  /** Stays with its node for as long as that claims to be the primary. */
  private final boolean sticky;

  private String host;
  private ClientLink link;
  private boolean verified;
  private int pending;
  private long progressMs;

  HistoryClient(
      Scenario scenario,
      StrongDeployment deployment,
      History history,
      String name,
      boolean sticky) {
    this.scenario = scenario;
    this.deployment = deployment;
    this.history = history;
    this.name = name;
    this.sticky = sticky;
  }

  /** True if a request may be sent now. Otherwise works towards a usable connection. */
  boolean prepare() {
    long idleMs = scenario.nowMs() - progressMs;
    if (link != null && (pending > 0 || !verified) && idleMs > (sticky ? 5 : 1) * TIMEOUT_MS) {
      disconnect();
    }
    if (link == null && idleMs >= RECONNECT_MS) {
      progressMs = scenario.nowMs();
      if (sticky && host != null) {
        connect(host);
      } else {
        deployment.locate(
            found -> {
              if (link == null) {
                connect(found);
              }
            });
      }
    }
    return verified && pending < MAX_PENDING;
  }

  /** Sends a read if the connection is idle. Replaces one whose replies are overdue. */
  void readNow(String object) {
    if (verified && pending == 0) {
      send(history.invokeRead(toString(), object), _ -> {});
    } else if (verified && scenario.nowMs() - progressMs > OVERDUE_MS) {
      connect(host);
    }
  }

  boolean sharesNodeWith(HistoryClient other) {
    return Objects.equals(host, other.host);
  }

  void connect(String address) {
    disconnect();
    host = address;
    progressMs = scenario.nowMs();
    link = new ClientLink(scenario.clients, host, SimMachine.SERVER_PORT, this::disconnect);
    // A cluster replica redirects instead.
    verified = deployment.plan.cluster();
    if (!verified) {
      link.send(this::checkRole, "ROLE");
    }
  }

  private void checkRole(Reply reply) {
    verified =
        reply instanceof Reply.Array role && role.elements().getFirst().asText().equals("master");
    if (!verified) {
      host = null;
      disconnect();
    }
  }

  /** Leaves the outcome of pending requests unknown. */
  void disconnect() {
    if (link != null) {
      link.close();
    }
    link = null;
    verified = false;
    pending = 0;
  }

  void send(Request request, Consumer<Request> onSuccess) {
    progressMs = pending++ == 0 ? scenario.nowMs() : progressMs;
    List<String[]> commands = request.commands();
    List<String> replies = new ArrayList<>();
    for (String[] command : commands) {
      link.send(
          reply -> {
            replies.add((reply instanceof Reply.Failure ? "-" : "") + SimClient.text(reply));
            if (replies.size() == commands.size() && complete(request, replies)) {
              onSuccess.accept(request);
            }
          },
          command);
    }
  }

  private boolean complete(Request request, List<String> replies) {
    pending--;
    progressMs = scenario.nowMs();
    boolean succeeded = history.complete(request, replies);
    scenario.print("client", request);
    String last = replies.getLast();
    if (last.startsWith("-MOVED ")) {
      connect(last.substring(last.lastIndexOf(' ') + 1, last.lastIndexOf(':')));
    } else if (!succeeded && !sticky) {
      disconnect();
    }
    return succeeded;
  }

  @Override
  public String toString() {
    return name + "@" + host;
  }
}
