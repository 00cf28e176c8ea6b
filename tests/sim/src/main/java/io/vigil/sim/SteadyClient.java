package io.vigil.sim;

import io.vigil.core.relay.Channel;
import io.vigil.core.resp.Reply;
import io.vigil.sim.PrivateKeys.Command;
import io.vigil.sim.RelayTotals.Counter;
import io.vigil.sim.history.History;
import io.vigil.sim.history.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * One connection of an application that knows a single address. It pipelines, never times out and
 * never retries. It fails the run on an error or a closed connection that the documentation does
 * not allow.
 */
final class SteadyClient {
  /** A relay gives up on a command once so many primaries have failed to answer it. */
  private static final int MAX_PRIMARIES = 3;

  /** Either a request of the shared history or a private command. */
  private record Sent(Request request, Command command, long atMs, long elections) {
    @Override
    public String toString() {
      return request == null ? atMs + " ms: " + command : request.toString();
    }
  }

  final SimMachine endpoint;
  final PrivateKeys keys;

  private final SteadyWorkload workload;
  private final Scenario scenario;
  private final String name;
  private final SimProcess process;
  private final long openedMs;
  private final ClientLink link;
  private final ArrayDeque<Sent> pending = new ArrayDeque<>();
  private final Map<String, Request> lastByObject = new LinkedHashMap<>();

  /** The endpoint has had a primary at some time since then. */
  private long servedMs;

  private long answeredMs;
  private boolean timedOut;

  /** What has entitled the endpoint to the last INDOUBT error, until a command succeeds. */
  private Counter doubt;

  private boolean open = true;

  SteadyClient(SteadyWorkload workload, String name, SimMachine endpoint) {
    this.workload = workload;
    this.scenario = workload.scenario;
    this.name = name;
    this.endpoint = endpoint;
    process = endpoint.process();
    openedMs = scenario.nowMs();
    answeredMs = openedMs;
    keys = new PrivateKeys(name, workload.rng);
    link = new ClientLink(scenario.clients, endpoint.address(), endpoint.port(), this::closed);
  }

  boolean isOpen() {
    return open;
  }

  int pending() {
    return pending.size();
  }

  /** True while a request from that time or before has no reply. */
  boolean awaitsReplyFrom(long timeMs) {
    return !pending.isEmpty() && pending.getFirst().atMs <= timeMs;
  }

  /** True if its node has given up a request for lack of a primary. */
  boolean hasTimedOut() {
    return timedOut;
  }

  void stall(long durationMs) {
    link.stall(scenario, durationMs);
  }

  void onMessage(LongConsumer listener) {
    link.onMessage(payload -> listener.accept(Long.parseLong(payload)));
  }

  void send(Command command) {
    send(command, () -> {});
  }

  /** Runs {@code served} after a reply that is no refusal. */
  void send(Command command, Runnable served) {
    add(null, command);
    link.send(
        reply -> {
          answered(List.of(text(reply)));
          if (!History.isRefusal(text(reply)) && !History.isInDoubt(text(reply))) {
            served.run();
          }
        },
        command.words().toArray(String[]::new));
  }

  /** Sends a random request for the keys that all clients share. */
  void sendShared(boolean write) {
    Request request = workload.history.invoke(toString(), write);
    workload.history.order(lastByObject.put(request.key(), request), request);
    add(request, null);
    List<String[]> commands = request.commands();
    List<String> replies = new ArrayList<>();
    for (String[] command : commands) {
      link.send(
          reply -> {
            replies.add(text(reply));
            if (replies.size() == commands.size()) {
              answered(replies);
            }
          },
          command);
    }
  }

  private void add(Request request, Command command) {
    if (pending.isEmpty()) {
      servedMs = workload.servedMs(process);
    }
    pending.add(new Sent(request, command, scenario.nowMs(), workload.elections()));
  }

  private static String text(Reply reply) {
    return (reply instanceof Reply.Failure ? "-" : "") + SimClient.text(reply);
  }

  private void leftInDoubt() {
    doubt = doubt == null ? cause() : doubt;
    Sent sent = pending.remove();
    Violation.check(
        doubt != null && doubt != Counter.CLOSED_BY_DRAIN,
        "%s: %s got INDOUBT for %s".formatted(SteadyWorkload.NOTICED, this, sent));
    workload.totals.count(doubt);
    timedOut |= doubt == Counter.UNKNOWN_AT_TIME_LIMIT;
    if (sent.command != null) {
      keys.unknown(sent.command);
    }
  }

  private void answered(List<String> replies) {
    if (History.isInDoubt(replies.getLast())) {
      leftInDoubt();
      return;
    }
    Sent sent = pending.remove();
    answeredMs = scenario.nowMs();
    scenario.print(name, new Answer(sent, replies));
    String refusal = replies.stream().filter(History::isRefusal).findFirst().orElse(null);
    if (sent.request != null) {
      workload.history.complete(sent.request, replies);
    } else if (refusal == null) {
      keys.answered(sent.command, replies.getFirst());
    }
    if (refusal != null) {
      checkRefusal(sent, refusal);
    } else if (sent.request != null || sent.command.increments()) {
      servedMs = sent.atMs;
      doubt = null;
      workload.served(process, servedMs);
    }
    workload.totals.count(refusal == null ? Counter.ANSWERED : Counter.REFUSED);
    if (refusal == null && sent.elections < workload.elections()) {
      workload.totals.count(
          endpoint.isProxy()
              ? Counter.ANSWERED_ACROSS_FAILOVER_BY_PROXY
              : Counter.ANSWERED_ACROSS_FAILOVER);
    }
  }

  /** Is formatted only if it is printed. */
  private record Answer(Sent sent, List<String> replies) {
    @Override
    public String toString() {
      return sent + " => " + PrivateKeys.abbreviate(replies.toString());
    }
  }

  /** MISCONF is the true reply of a primary whose disk fails. A late pop is not started. */
  private void checkRefusal(Sent sent, String refusal) {
    boolean isLatePop =
        refusal.endsWith("its timeout passed without a primary")
            && scenario.nowMs() - sent.atMs >= Channel.LATE_MS;
    if (!refusal.startsWith("-MISCONF") && !isLatePop && doubt == null && !mayHaveTimedOut()) {
      throw new Violation(
          "%s: %s got %s for %s".formatted(SteadyWorkload.NOTICED, this, refusal, sent));
    }
  }

  private boolean mayHaveTimedOut() {
    return scenario.nowMs() - servedMs >= workload.shortestTimeLimitMs();
  }

  private void closed() {
    scenario.print(name, "closed");
    Counter cause = cause() == null ? doubt : cause();
    if (cause == null) {
      throw new Violation(
          "%s: %s was closed with the open requests %s"
              .formatted(SteadyWorkload.NOTICED, this, pending));
    }
    workload.totals.count(cause);
    timedOut |= cause == Counter.UNKNOWN_AT_TIME_LIMIT;
    // A library would resend what a living endpoint leaves unanswered.
    boolean mayHaveRun = cause == Counter.CLOSED_WITH_OWN_NODE || cause == Counter.CLOSED_AS_IDLE;
    for (Sent sent : pending) {
      if (!mayHaveRun && sent.request != null) {
        workload.history.notApplied(sent.request);
      } else if (mayHaveRun && sent.command != null) {
        keys.unknown(sent.command);
      }
    }
    pending.clear();
    open = false;
  }

  /** What entitles the endpoint to close this connection; null if nothing does. */
  private Counter cause() {
    boolean drains = workload.isShuttingDown(process);
    if (drains ? !workload.drainsCompletely(endpoint, process) : !process.isAlive()) {
      return Counter.CLOSED_WITH_OWN_NODE;
    }
    if (mayHaveTimedOut()) {
      return pending.isEmpty() ? Counter.CLOSED_AT_TIME_LIMIT : Counter.UNKNOWN_AT_TIME_LIMIT;
    }
    if (!pending.isEmpty()
        && pending.getFirst().request != null
        && pending.getFirst().request.isBlockingPop()
        && scenario.nowMs() - pending.getFirst().atMs >= Channel.LATE_MS) {
      return Counter.CLOSED_AT_TIME_LIMIT; // A late pop is not started.
    }
    if (!pending.isEmpty()
        && workload.elections() - pending.getFirst().elections >= MAX_PRIMARIES) {
      return Counter.UNKNOWN_AFTER_THREE_PRIMARIES;
    }
    if (!pending.isEmpty()
        && workload.elections() > pending.getFirst().elections
        && workload.mayHaveTornSuccessor(process)) {
      return Counter.UNKNOWN_AFTER_TORN_AOF;
    }
    if (!pending.isEmpty() && keys.hasAskedForOversized()) {
      return Counter.UNKNOWN_AFTER_OVERSIZED_REPLY;
    }
    if (workload.mayLackMessages(this, openedMs)) {
      return Counter.SUBSCRIBER_CLOSED_AFTER_LOAD;
    }
    if (workload.mayBeIdle(
        this, (pending.isEmpty() ? scenario.nowMs() : pending.getFirst().atMs) - answeredMs)) {
      return Counter.CLOSED_AS_IDLE;
    }
    return drains ? Counter.CLOSED_BY_DRAIN : null;
  }

  /** Only when no write is open. */
  void close() {
    link.close();
    open = false;
  }

  /** The open requests, for a report. */
  String describe() {
    return this + " awaits " + pending;
  }

  @Override
  public String toString() {
    return name + "@" + endpoint;
  }
}
