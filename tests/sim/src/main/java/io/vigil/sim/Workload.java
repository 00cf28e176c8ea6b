package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.sim.Operation.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An application: one connection runs every type of {@link Operation}, and another consumes jobs
 * with blocking pops. Like a client library, each retries on a new connection after a timeout, an
 * error or a disconnect. All keys share a hash tag and MOVED is followed, so it also runs against a
 * cluster.
 */
final class Workload {
  private static final long WRITE_TIMEOUT_MS = 300;
  private static final long POP_TIMEOUT_MS = 1_500;
  private static final long RETRY_MS = 50;
  private static final long BURST_PACE_MS = 3;
  private static final List<Type> TYPES = Type.workload(BuiltinTypes.ALL);

  private final Env env;
  private final Locator locator;
  private final Listener listener;
  private final List<Client> clients;
  private long paceMs = 100;
  private long burstEndsMs;
  private long lastId;
  private boolean running;

  /** Finds the host to connect to on port 6379. It may answer late or never. */
  @FunctionalInterface
  interface Locator {
    void locate(Consumer<String> found);
  }

  /** Receives what the application sees. */
  @FunctionalInterface
  interface Listener {
    void acknowledged(Operation operation, String host);

    /** An error reply; {@code connectedAtMs} is on the client's monotonic clock. */
    default void rejected(Operation operation, String error, long connectedAtMs) {}
  }

  Workload(Env env, Rng rng, String tag, Locator locator, Listener listener) {
    this.env = env;
    this.locator = locator;
    this.listener = listener;
    clients =
        List.of(
            new Client(() -> new Operation(drawType(rng), tag, ++lastId), WRITE_TIMEOUT_MS),
            new Client(() -> new Operation(Type.BLOCKING_POP, tag, 0), POP_TIMEOUT_MS));
  }

  private static Type drawType(Rng rng) {
    Type type = TYPES.get(rng.nextInt(TYPES.size()));
    return type == Type.BLOCKING_POP ? Type.ENQUEUE : type;
  }

  /** Sets the pause between a reply and the next operation. */
  void pace(long pauseMs) {
    paceMs = pauseMs;
  }

  /** Sends operations almost without pause for a while, to hit narrow windows. */
  void burst(long durationMs) {
    burstEndsMs = env.clock().monotonicMs() + durationMs;
    clients.stream().filter(client -> client.idle).forEach(Client::attempt);
  }

  /** Does nothing if it is running. */
  void start() {
    if (!running) {
      running = true;
      clients.forEach(Client::attempt);
    }
  }

  /** Closes the connections. {@link #start} retries the operations that were in flight. */
  void stop() {
    running = false;
    clients.forEach(Client::disconnect);
  }

  /** One connection with one operation in flight. */
  private final class Client {
    private final Supplier<Operation> source;
    private final long timeoutMs;
    private Operation operation;
    private ClientLink link;
    private String host;
    private long connectedAtMs;
    private Timers.Timer timer = () -> {};
    private long generation;
    private boolean idle;

    Client(Supplier<Operation> source, long timeoutMs) {
      this.source = source;
      this.timeoutMs = timeoutMs;
      this.operation = source.get();
    }

    private void schedule(long delayMs, Runnable action) {
      timer.cancel();
      timer = env.timers().schedule(delayMs, action);
    }

    private void attempt() {
      idle = false;
      if (link != null) {
        send();
        return;
      }
      schedule(timeoutMs, this::retry);
      long asked = generation;
      locator.locate(
          found -> {
            if (asked == generation) {
              connect(found);
            }
          });
    }

    private void connect(String target) {
      host = target;
      connectedAtMs = env.clock().monotonicMs();
      link = new ClientLink(env, host, SimMachine.SERVER_PORT, this::retry);
      send();
    }

    private void send() {
      schedule(timeoutMs, this::retry);
      List<String[]> commands = operation.commands();
      List<Reply> replies = new ArrayList<>();
      for (String[] command : commands) {
        link.send(
            reply -> {
              replies.add(reply);
              if (reply instanceof Reply.Failure error) {
                rejected(error);
              } else if (replies.size() == commands.size()) {
                completed(reply);
              }
            },
            command);
      }
    }

    private void rejected(Reply.Failure error) {
      String text = error.text();
      listener.rejected(operation, text, connectedAtMs);
      retry();
      if (error.code().equals("MOVED")) {
        String target = text.substring(text.lastIndexOf(' ') + 1, text.lastIndexOf(':'));
        schedule(RETRY_MS, () -> connect(target));
      }
    }

    private void completed(Reply reply) {
      if (operation.type() != Type.BLOCKING_POP) {
        listener.acknowledged(operation, host);
      } else if (reply instanceof Reply.Array popped) {
        long job = Long.parseLong(popped.elements().getLast().asText());
        listener.acknowledged(new Operation(Type.BLOCKING_POP, operation.tag(), job), host);
      }
      operation = source.get();
      idle = true;
      schedule(env.clock().monotonicMs() < burstEndsMs ? BURST_PACE_MS : paceMs, this::attempt);
    }

    private void retry() {
      disconnect();
      schedule(RETRY_MS, this::attempt);
    }

    private void disconnect() {
      generation++;
      idle = false;
      timer.cancel();
      if (link != null) {
        link.close();
        link = null;
      }
    }
  }
}
