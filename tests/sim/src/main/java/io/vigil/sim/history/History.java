package io.vigil.sim.history;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Hands out random requests and records their outcomes. A request that is never completed has an
 * unknown outcome. Thread-safe: the order of the calls is the history's real-time order.
 *
 * <p>Linearizability is local, so each object is checked alone. To bound the search, writes move on
 * to a new object once one has many requests or open writes. Old objects are still read.
 */
public final class History {
  /** How the report of a proven violation starts. */
  public static final String NOT_LINEARIZABLE = "Not linearizable";

  private static final int MAX_REQUESTS = 400;
  private static final int MAX_OPEN_WRITES = 5;

  /** Errors that promise that nothing was executed. The model rejects all others but INDOUBT. */
  private static final Set<String> REFUSALS =
      Set.of(
          "-MOVED",
          "-TRYAGAIN",
          "-CLUSTERDOWN",
          "-MASTERDOWN",
          "-READONLY",
          "-LOADING",
          "-MISCONF",
          "-NOREPLICAS",
          "-UNBLOCKED",
          "-EXECABORT");

  private final Rng rng;
  private final LongSupplier clockMs;
  private final Map<String, ObjectLog> byName = new LinkedHashMap<>();
  private final List<ObjectLog> objects = new ArrayList<>();
  private final List<ObjectLog> current = new ArrayList<>();
  private long events;
  private long invoked;
  private long succeeded;
  private long refused;

  /** How many requests ended in each way. */
  public record Counts(long succeeded, long refused, long unknown) {}

  private static final class ObjectLog {
    final String tag;
    final String name;
    final Action.Type type;
    final List<Action> actions;
    final List<Request> requests = new ArrayList<>();
    int openWrites;
    String lastValue = "0";

    ObjectLog(String tag, Action.Type type, int number) {
      this.tag = tag;
      this.name = "{" + tag + "}" + type + number;
      this.type = type;
      this.actions = type.actions();
    }
  }

  /** Keys get one of the hash tags {@code tags}. The clock only labels reports. */
  public History(Rng rng, List<String> tags, LongSupplier clockMs) {
    this.rng = rng;
    this.clockMs = clockMs;
    for (String tag : tags) {
      for (Action.Type type : Action.Type.values()) {
        current.add(newObject(tag, type));
      }
    }
  }

  private ObjectLog newObject(String tag, Action.Type type) {
    ObjectLog object = new ObjectLog(tag, type, objects.size());
    objects.add(object);
    byName.put(object.name, object);
    return object;
  }

  /** Starts a random request, which the client then sends. */
  public synchronized Request invoke(String client, boolean write) {
    int index = rng.nextInt(current.size());
    ObjectLog object = current.get(index);
    if (object.requests.size() >= MAX_REQUESTS || (write && object.openWrites >= MAX_OPEN_WRITES)) {
      object = newObject(object.tag, object.type);
      current.set(index, object);
    } else if (!write && rng.nextInt(10) == 0) {
      object = objects.get(rng.nextInt(objects.size()));
    }
    Action action;
    do {
      action = object.actions.get(rng.nextInt(object.actions.size()));
    } while (action.writes != write);
    return start(client, object, action);
  }

  /** The names of all objects so far. */
  public synchronized List<String> objects() {
    return List.copyOf(byName.keySet());
  }

  /** Starts a read of an object's whole state. A run ends with one for each object. */
  public synchronized Request invokeRead(String client, String name) {
    ObjectLog object = byName.get(name);
    return start(client, object, object.actions.getFirst());
  }

  private Request start(String client, ObjectLog object, Action action) {
    Request request = new Request(object.name, action, Long.toString(++invoked), object.lastValue);
    request.client = client;
    request.invoked = ++events;
    request.invokedMs = clockMs.getAsLong();
    object.requests.add(request);
    if (action.writes) {
      object.openWrites++;
      object.lastValue = request.value;
    }
    return request;
  }

  /**
   * Records the replies to all commands of a request; true unless there is an error among them.
   *
   * @param replies each as {@code OK}, {@code 1}, {@code nil}, {@code [a, b]} or {@code -ERR text}
   */
  public synchronized boolean complete(Request request, List<String> replies) {
    String last = replies.getLast();
    if (isInDoubt(last)) {
      return false;
    }
    boolean failed = last.startsWith("-");
    boolean watched = request.action == Action.WATCHED_SET && !failed;
    if (watched && (isRefusal(replies.get(0)) || isRefusal(replies.get(1)))) {
      return false; // The transaction ran unguarded, which an unknown outcome covers.
    }
    end(request, watched ? replies.get(1) + " " + last : last, isRefusal(last));
    return !failed;
  }

  /** The server has promised in another way than by a reply that it did not run the request. */
  public synchronized void notApplied(Request request) {
    end(request, "not applied", true);
  }

  /** The two were pipelined on one connection, so they must take effect in this order. */
  public synchronized void order(Request earlier, Request later) {
    later.predecessor = earlier;
  }

  private void end(Request request, String reply, boolean wasRefused) {
    request.reply = reply;
    request.refused = wasRefused;
    request.returned = ++events;
    request.returnedMs = clockMs.getAsLong();
    byName.get(request.object).openWrites -= request.writes() ? 1 : 0;
    refused += wasRefused ? 1 : 0;
    succeeded += wasRefused ? 0 : 1;
  }

  /** True for an error, written {@code -CODE text}, that promises that nothing was executed. */
  public static boolean isRefusal(String reply) {
    return reply.startsWith("-") && REFUSALS.contains(reply.split(" ", 2)[0]);
  }

  /** True for the error that leaves the outcome unknown. */
  public static boolean isInDoubt(String reply) {
    return reply.startsWith("-INDOUBT ");
  }

  /** Null if the history is linearizable; otherwise a report on the first object that is not. */
  public synchronized String violation() {
    return objects.stream()
        .map(object -> Linearizability.violation(object.requests))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  public synchronized Counts counts() {
    return new Counts(succeeded, refused, invoked - succeeded - refused);
  }

  /** One line for each request, grouped by object. */
  public synchronized List<String> lines() {
    return objects.stream()
        .flatMap(object -> object.requests.stream())
        .map(Request::toString)
        .toList();
  }
}
