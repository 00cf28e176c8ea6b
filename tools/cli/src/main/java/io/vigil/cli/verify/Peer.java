package io.vigil.cli.verify;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.base.Ascii;
import io.vigil.core.replication.verify.KeyPrint;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.Fingerprint;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The client's end of {@code REPLCONF VERIFY} on one node. An {@link IOException} says why the node
 * cannot be compared.
 */
final class Peer implements Closeable {
  private static final long POLL_MS = 20;
  private static final Duration BUSY_LIMIT = Duration.ofMinutes(10);
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(10);
  private static final int MOST_INTERRUPTIONS = 5;

  /** A node's data at one offset. {@code listing} is null if the keys were too many. */
  record Prints(long keys, LongBuffer sums, List<KeyPrint> listing) {}

  private final Address address;
  private final RedisConnection connection;
  private final Consumer<String> notes;
  private int interruptions;

  Peer(Address address, RedisConnection connection, Consumer<String> notes) {
    this.address = address;
    this.connection = connection;
    this.notes = notes;
  }

  void prepare(String id, BitSet buckets) throws IOException {
    if (number(call("PREPARE", Ascii.bytes(id), buckets.toByteArray())) != Fingerprint.VERSION) {
      throw new IOException("it hashes values differently; use the vigil-cli of its version");
    }
  }

  /** Makes this primary mark its stream, and returns the offset. */
  long start() throws IOException {
    return number(call("START"));
  }

  /** Waits for the fingerprints at {@code offset}; null if the round must be repeated. */
  Prints await(long offset) throws IOException {
    long reached = -1;
    long movedNanos = 0;
    while (true) {
      List<Reply> result = call("RESULT").elements();
      String state = result.getFirst().asText();
      long at = number(result.get(1));
      if (state.equals("DONE") && at == offset) {
        return new Prints(
            number(result.get(2)),
            ByteBuffer.wrap(result.get(3).bytes()).asLongBuffer(),
            result.get(4) instanceof Reply.Bulk listing ? KeyPrint.decode(listing.bytes()) : null);
      }
      // A full sync takes a replica past the marker.
      boolean waiting = state.equals("WAITING") && at <= offset;
      if (!waiting && !state.equals("RUNNING")) {
        if (++interruptions == MOST_INTERRUPTIONS) {
          throw new IOException("saves, flushes or resyncs kept interrupting the comparison");
        }
        return null;
      }
      if (at != reached) {
        reached = at;
        movedNanos = System.nanoTime();
      } else if (waiting && System.nanoTime() - movedNanos > SILENCE_LIMIT.toNanos()) {
        throw new IOException("it does not receive its primary's stream");
      }
      Pause.forMs(POLL_MS);
    }
  }

  /** Repeats the command while the node is busy. */
  private Reply call(String step, byte[]... arguments) throws IOException {
    List<byte[]> command = new ArrayList<>(RedisConnection.words("REPLCONF", "VERIFY", step));
    command.addAll(List.of(arguments));
    long startNanos = System.nanoTime();
    boolean noted = false;
    Reply reply = connection.call(command);
    while (reply instanceof Reply.Failure failure) {
      long waitedNanos = System.nanoTime() - startNanos;
      if (!failure.code().equals("TRYAGAIN") || waitedNanos > BUSY_LIMIT.toNanos()) {
        throw new IOException(
            Phrase.UNKNOWN_REPLCONF.isIn(failure.text()) ? "it is not Vigil" : failure.text());
      }
      if (!noted && waitedNanos > Duration.ofSeconds(1).toNanos()) {
        noted = true;
        notes.accept("Waiting for " + address + ", which is saving, loading or paused.");
      }
      Pause.forMs(POLL_MS);
      reply = connection.call(command);
    }
    return reply;
  }

  private static long number(Reply reply) throws IOException {
    if (reply instanceof Reply.Int number) {
      return number.value();
    }
    throw new IOException("unexpected reply " + reply);
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
