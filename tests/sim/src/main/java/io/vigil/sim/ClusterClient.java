package io.vigil.sim;

import io.vigil.core.base.KeySlot;
import io.vigil.core.env.Env;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client of a cluster as libraries make them: remembers who serves a slot, goes where it is sent,
 * and asks anybody when it does not know. Each write makes a new key, in one of some hundred slots.
 */
final class ClusterClient {
  static final int TAGS = 150;
  private static final long PACE_MS = 30;
  private static final long PATIENCE_MS = 600;
  private static final int MOST_HOPS = 5;

  private final Env env;
  private final String name;
  private final List<String> machines;
  private final io.vigil.core.base.Rng rng;
  private final ClusterLedger ledger;
  private final ClusterTotals totals;
  private final Map<Integer, String> servers = new LinkedHashMap<>();
  private final Map<String, RespLink> links = new LinkedHashMap<>();
  private long count;
  private long attempt;
  private boolean stopped;

  ClusterClient(
      Env env,
      String name,
      List<String> machines,
      io.vigil.core.base.Rng rng,
      ClusterLedger ledger,
      ClusterTotals totals) {
    this.env = env;
    this.name = name;
    this.machines = machines;
    this.rng = rng;
    this.ledger = ledger;
    this.totals = totals;
  }

  void start() {
    env.timers().schedule(PACE_MS, this::write);
  }

  void stop() {
    stopped = true;
  }

  /** The slot of all keys with this tag. */
  static int slotOf(int tag) {
    byte[] bytes = ("t" + tag).getBytes(StandardCharsets.ISO_8859_1);
    return KeySlot.of(bytes, 0, bytes.length);
  }

  private void write() {
    if (stopped) {
      return;
    }
    int tag = rng.nextInt(TAGS);
    int slot = slotOf(tag);
    String key = "{t" + tag + "}" + name + count++;
    String machine = servers.computeIfAbsent(slot, any -> anyMachine());
    send(machine, key, slot, false, 0);
  }

  private String anyMachine() {
    return machines.get(rng.nextInt(machines.size()));
  }

  private void next() {
    attempt++;
    env.timers().schedule(PACE_MS, this::write);
  }

  private void send(String machine, String key, int slot, boolean asking, int hops) {
    long current = ++attempt;
    long sentMs = ledger.nowMs();
    env.timers().schedule(PATIENCE_MS, () -> giveUp(current, machine, slot));
    whenOpen(
        machine,
        link -> {
          if (asking) {
            link.send(_ -> {}, "ASKING");
          }
          link.send(
              reply -> answered(reply, current, machine, key, slot, hops, sentMs), "SET", key, key);
        });
  }

  private void giveUp(long watched, String machine, int slot) {
    if (watched == attempt) {
      RespLink link = links.remove(machine);
      if (link != null) {
        link.close();
      }
      servers.remove(slot);
      next();
    }
  }

  private void whenOpen(String machine, java.util.function.Consumer<RespLink> then) {
    RespLink known = links.get(machine);
    if (known != null && known.isOpen()) {
      then.accept(known);
      return;
    }
    RespLink[] opening = new RespLink[1];
    opening[0] =
        ClientLink.dial(
            env,
            machine,
            ClusterWorld.PORT,
            PATIENCE_MS,
            new RespLink.Events() {
              @Override
              public void opened() {
                if (links.get(machine) == opening[0]) {
                  then.accept(opening[0]);
                }
              }

              @Override
              public void closed(String reason) {
                if (reason.startsWith("Protocol error")) {
                  throw new Violation(reason);
                }
                links.remove(machine, opening[0]); // The watch starts over.
              }
            });
    links.put(machine, opening[0]);
  }

  private void answered(
      Reply reply, long current, String machine, String key, int slot, int hops, long sentMs) {
    if (reply instanceof Reply.Simple) {
      ledger.acknowledged(key, slot, machine, sentMs);
    }
    if (current != attempt) {
      return; // It was given up.
    }
    if (reply instanceof Reply.Failure failure
        && isRedirection(failure.text())
        && hops < MOST_HOPS) {
      String[] words = failure.text().split(" ");
      if (Integer.parseInt(words[1]) != slot) {
        throw new Violation("%s is in slot %d: %s".formatted(key, slot, failure.text()));
      }
      String target = words[2].substring(0, words[2].lastIndexOf(':'));
      boolean once = words[0].equals("ASK");
      totals.asked += once ? 1 : 0;
      totals.redirections += once ? 0 : 1;
      if (!once) {
        servers.put(slot, target);
      }
      send(target, key, slot, once, hops + 1);
      return;
    }
    if (!(reply instanceof Reply.Simple)) {
      servers.remove(slot);
    }
    next();
  }

  private static boolean isRedirection(String text) {
    return text.startsWith("MOVED ") || text.startsWith("ASK ");
  }
}
