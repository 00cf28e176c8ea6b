package io.vigil.backup.importer;

import io.vigil.admin.client.RedisConnection;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Reads the exact expiry times of keys, also from a server without PEXPIRETIME. */
final class ExpiryTimes {
  private static final int MOST_ROUNDS = 100;
  private static final List<byte[]> TIME = RedisConnection.words("TIME");

  private final RedisConnection connection;
  private final String node;
  private boolean hasAbsoluteTimes = true;

  ExpiryTimes(RedisConnection connection, String node) {
    this.connection = connection;
    this.node = node;
  }

  /** As PEXPIRETIME replies: -1 without a TTL, and -2 without the key. */
  long[] of(List<byte[]> keys) throws IOException {
    long[] times = new long[keys.size()];
    if (hasAbsoluteTimes) {
      connection.sendAll(
          keys.stream().map(key -> List.of(Ascii.bytes("PEXPIRETIME"), key)).toList());
      for (int i = 0; i < times.length; i++) {
        if (connection.read() instanceof Reply.Int time) {
          times[i] = time.value();
        } else {
          hasAbsoluteTimes = false;
        }
      }
    }
    return hasAbsoluteTimes ? times : fromTtls(keys);
  }

  /**
   * A PTTL between two readings of the clock bounds the time. It is asked until the bounds meet.
   */
  private long[] fromTtls(List<byte[]> keys) throws IOException {
    long[] earliest = new long[keys.size()];
    long[] latest = new long[keys.size()];
    Arrays.fill(latest, Long.MAX_VALUE);
    List<Integer> open = IntStream.range(0, keys.size()).boxed().toList();
    for (int round = 0; !open.isEmpty(); round++) {
      if (round == MOST_ROUNDS) {
        throw new Refused(
            node
                + " does not tell exactly when "
                + Report.key(keys.get(open.getFirst()))
                + " expires. Import its RDB files");
      }
      List<List<byte[]>> commands = new ArrayList<>(List.of(TIME));
      for (int i : open) {
        commands.addAll(List.of(List.of(Ascii.bytes("PTTL"), keys.get(i)), TIME));
      }
      connection.sendAll(commands);
      long beforeMs = milliseconds(read("TIME"));
      for (int i : open) {
        long ttl = Long.parseLong(read("PTTL").asText());
        long afterMs = milliseconds(read("TIME"));
        earliest[i] = ttl < 0 ? ttl : Math.max(earliest[i], beforeMs + ttl);
        latest[i] = ttl < 0 ? ttl : Math.min(latest[i], afterMs + ttl);
        beforeMs = afterMs;
      }
      open = open.stream().filter(i -> earliest[i] < latest[i]).toList();
    }
    return latest;
  }

  private Reply read(String command) throws IOException {
    return Refused.ifError(node + " refuses " + command, connection.read());
  }

  /** Of a reply to TIME. */
  static long milliseconds(Reply time) {
    return Long.parseLong(time.elements().get(0).asText()) * 1000
        + Long.parseLong(time.elements().get(1).asText()) / 1000;
  }
}
