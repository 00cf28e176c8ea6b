package io.vigil.sim;

import io.vigil.core.env.Env;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * An operator with {@code redis-cli}: sends a command to a node over a connection of its own, and
 * moves slots as {@code --cluster reshard} does.
 */
final class ClusterAdmin {
  private static final long PATIENCE_MS = 3_000;
  private static final int KEYS_AT_ONCE = 5;

  private final Env env;

  ClusterAdmin(Env env) {
    this.env = env;
  }

  /** Sends a command; {@code then} gets its reply, or null where none came in time. */
  void send(String machine, Consumer<Reply> then, String... words) {
    boolean[] ended = new boolean[1];
    RespLink[] link = new RespLink[1];
    Consumer<Reply> end =
        reply -> {
          if (!ended[0]) {
            ended[0] = true;
            link[0].close();
            then.accept(reply);
          }
        };
    link[0] =
        ClientLink.dial(
            env,
            machine,
            ClusterWorld.PORT,
            PATIENCE_MS,
            new RespLink.Events() {
              @Override
              public void opened() {
                link[0].send(end::accept, words);
              }

              @Override
              public void closed(String reason) {
                end.accept(null);
              }
            });
    env.timers().schedule(PATIENCE_MS, () -> end.accept(null));
  }

  /** Sends commands one after the other; {@code then} hears whether all were answered with OK. */
  void sendAll(List<Order> orders, Consumer<Boolean> then) {
    if (orders.isEmpty()) {
      then.accept(true);
      return;
    }
    Order first = orders.getFirst();
    send(
        first.machine(),
        reply -> {
          if (reply instanceof Reply.Simple) {
            sendAll(orders.subList(1, orders.size()), then);
          } else {
            then.accept(false);
          }
        },
        first.words());
  }

  /** A command for a node. */
  record Order(String machine, String... words) {}

  /** A slot that goes from one primary to another, each given by its machine and its id. */
  record Move(int slot, String source, String sourceId, String target, String targetId) {}

  /** Moves a slot; {@code then} hears whether that was done to the end. */
  void move(Move move, Consumer<Boolean> then) {
    String slot = Integer.toString(move.slot());
    List<Order> close =
        List.of(
            new Order(move.target(), "CLUSTER", "SETSLOT", slot, "NODE", move.targetId()),
            new Order(move.source(), "CLUSTER", "SETSLOT", slot, "NODE", move.targetId()));
    sendAll(
        opening(move),
        opened -> {
          if (opened) {
            moveKeys(move, emptied -> closeWhen(emptied, close, then));
          } else {
            then.accept(false);
          }
        });
  }

  private static List<Order> opening(Move move) {
    String slot = Integer.toString(move.slot());
    return List.of(
        new Order(move.target(), "CLUSTER", "SETSLOT", slot, "IMPORTING", move.sourceId()),
        new Order(move.source(), "CLUSTER", "SETSLOT", slot, "MIGRATING", move.targetId()));
  }

  /** Opens a slot and moves its first few keys; {@code then} runs if all went well. */
  void beginMove(Move move, Runnable then) {
    sendAll(
        opening(move),
        opened -> {
          if (opened) {
            moveKeys(
                move,
                1,
                moved -> {
                  if (moved) {
                    then.run();
                  }
                });
          }
        });
  }

  private void closeWhen(boolean emptied, List<Order> close, Consumer<Boolean> then) {
    if (emptied) {
      sendAll(close, then);
    } else {
      then.accept(false);
    }
  }

  /** Sends all keys of a slot from one node to another, some at a time. */
  void moveKeys(Move move, Consumer<Boolean> then) {
    moveKeys(move, Integer.MAX_VALUE, then);
  }

  private void moveKeys(Move move, int batches, Consumer<Boolean> then) {
    send(
        move.source(),
        reply -> {
          if (!(reply instanceof Reply.Array keys)) {
            then.accept(false);
          } else if (keys.elements().isEmpty() || batches == 0) {
            then.accept(true);
          } else {
            migrate(move, keys.elements(), batches, then);
          }
        },
        "CLUSTER",
        "GETKEYSINSLOT",
        Integer.toString(move.slot()),
        Integer.toString(KEYS_AT_ONCE));
  }

  private void migrate(Move move, List<Reply> keys, int batches, Consumer<Boolean> then) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("MIGRATE", move.target(), Integer.toString(ClusterWorld.PORT), "", "0"));
    words.addAll(List.of("1000", "REPLACE", "KEYS"));
    keys.forEach(key -> words.add(((Reply.Bulk) key).text()));
    send(
        move.source(),
        reply -> {
          if (reply instanceof Reply.Simple) {
            moveKeys(move, batches - 1, then);
          } else {
            then.accept(false);
          }
        },
        words.toArray(String[]::new));
  }
}
