package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code --hotkeys}: the keys used most, by the counters that a server with an LFU policy keeps.
 */
final class HotKeys extends KeySurvey {
  private static final int SHOWN = 16;

  private record HotKey(String name, long counter) {}

  /** The hottest so far, the coolest of them first. */
  private final List<HotKey> hottest = new ArrayList<>(SHOWN + 1);

  HotKeys(
      CliOptions options,
      RedisConnection connection,
      OutputStream out,
      PrintStream err,
      Interrupts interrupts) {
    super(options, connection, out, err, interrupts);
  }

  @Override
  String aim() {
    return "hot";
  }

  @Override
  void look(List<byte[]> keys) throws IOException {
    List<HotKey> page = counters(keys);
    for (HotKey key : page) {
      countSampled();
      if (isAmongHottest(key)) {
        printProgress("Hot key '" + key.name + "' found so far with counter " + key.counter + "\n");
      }
    }
  }

  private List<HotKey> counters(List<byte[]> keys) {
    List<List<byte[]>> questions = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      questions.add(List.of(Ascii.bytes("OBJECT"), Ascii.bytes("FREQ"), key));
    }
    send(questions);
    List<HotKey> counters = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      String name = quoted(key);
      counters.add(new HotKey(name, counter(name)));
    }
    return counters;
  }

  private long counter(String name) {
    return switch (answer("freq", name)) {
      case Reply.Int counter -> counter.value();
      case Reply.Failure failure -> throw new CliExit(1, "Error: " + failure.utf8());
      default -> {
        warn(
            "Warning: OBJECT freq on '",
            name.getBytes(StandardCharsets.US_ASCII),
            "' failed (may have been deleted)\n");
        yield 0;
      }
    };
  }

  /** Puts the key where it belongs; of keys used alike the one found first is the hotter. */
  private boolean isAmongHottest(HotKey key) {
    int place = 0;
    while (place < hottest.size() && hottest.get(place).counter < key.counter) {
      place++;
    }
    boolean isFull = hottest.size() == SHOWN;
    if (key.counter == 0 || isFull && place == 0) {
      return false;
    }
    hottest.add(place, key);
    if (isFull) {
      hottest.removeFirst();
    }
    return true;
  }

  @Override
  void sumUp() throws IOException {
    for (HotKey key : hottest.reversed()) {
      print("hot key found with counter: " + key.counter + "\tkeyname: " + key.name + "\n");
    }
  }
}
