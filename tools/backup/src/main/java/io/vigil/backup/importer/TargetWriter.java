package io.vigil.backup.importer;

import static io.vigil.admin.client.RedisConnection.rawWords;
import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.ReplyStream;
import io.vigil.admin.discovery.Connector;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The one connection that carries an attempt's writes. Its node routes them, and runs each exactly
 * once through failovers or else closes the connection. So nothing is ever sent twice.
 */
final class TargetWriter implements AutoCloseable {
  private static final int BATCH_BYTES = 64 << 10;
  private static final int MOST_BYTES_IN_FLIGHT = 2 << 20;
  private static final byte[] PING = Ascii.bytes("*1\r\n$4\r\nPING\r\n");

  final Address address;
  private final RedisConnection connection;
  private final OutputBuffer pending = new OutputBuffer();
  private final ReplyWriter encoder = new ReplyWriter(pending);
  private int pendingCommands;
  private int database;

  /** Guards the connection and the fields below, for {@link #keepAlive}. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Deque<Batch> inFlight = new ArrayDeque<>();
  private long bytesInFlight;

  private record Batch(byte[] bytes, int commands) {}

  TargetWriter(Connector connector, Address address) throws IOException {
    this.address = address;
    connection = connector.open(address);
  }

  /** Pipelines a command. An error reply is thrown by a later call. */
  void send(int inDatabase, List<byte[]> command) throws IOException {
    if (inDatabase != database) {
      database = inDatabase;
      send(database, words("SELECT", Integer.toString(database)));
    }
    encoder.array(command.size());
    for (byte[] argument : command) {
      encoder.bulk(argument, 0, argument.length);
    }
    pendingCommands++;
    if (pending.pendingBytes() >= BATCH_BYTES) {
      flush(MOST_BYTES_IN_FLIGHT);
    }
  }

  /** Returns its reply, once it and all earlier commands have succeeded. */
  Reply call(String... command) throws IOException {
    send(0, rawWords(command));
    return flush(0);
  }

  /** Returns once all commands have succeeded. */
  void sync() throws IOException {
    send(database, words("PING"));
    flush(0);
  }

  private Reply flush(long mayRemain) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(pending.pendingBytes())];
    pending.writeTo(ByteBuffer.wrap(bytes)::put);
    pending.consume(bytes.length);
    Reply last = null;
    lock.lock();
    try {
      connection.sendRaw(bytes, 0, bytes.length);
      inFlight.add(new Batch(bytes, pendingCommands));
      bytesInFlight += bytes.length;
      pendingCommands = 0;
      while (bytesInFlight > mayRemain) {
        Batch batch = inFlight.remove();
        bytesInFlight -= batch.bytes.length;
        for (int i = 0; i < batch.commands; i++) {
          last = connection.read();
          if (last instanceof Reply.Failure failure) {
            throw Refused.unlessPassing("it refuses " + describe(batch, i), explain(failure));
          }
        }
      }
      return last;
    } catch (IOException e) {
      String message = "the target's node " + address + ": " + e.getMessage();
      throw e instanceof Refused ? new Refused(message) : new IOException(message, e);
    } finally {
      lock.unlock();
    }
  }

  private static String explain(Reply.Failure failure) {
    return switch (failure.code()) {
      case "CROSSSLOT" ->
          "the application combines keys of several slots. Import into a single group";
      case "OOM" -> "the data do not fit. " + Target.MORE_MEMORY;
      default -> failure.text();
    };
  }

  private static String describe(Batch batch, int index) throws IOException {
    ReplyStream commands = new ReplyStream(new ByteArrayInputStream(batch.bytes));
    for (int i = 0; i < index; i++) {
      commands.read();
    }
    List<Reply> command = commands.read().elements();
    return command.getFirst().asText()
        + (command.size() > 1 ? " " + Report.key(command.get(1).bytes()) : "");
  }

  /** Keeps the target's {@code timeout} from closing an idle connection. For any thread. */
  void keepAlive() {
    if (lock.tryLock()) {
      try {
        // More might fill the socket, and block the thread that notices a frozen node.
        if (inFlight.isEmpty() || inFlight.element().bytes == PING) {
          connection.sendRaw(PING, 0, PING.length);
          inFlight.add(new Batch(PING, 1));
          bytesInFlight += PING.length;
        }
      } catch (IOException e) {
        close(); // The next command reports it.
      } finally {
        lock.unlock();
      }
    }
  }

  /** For any thread. Closing a TLS socket waits for a write that is blocked. */
  @Override
  public void close() {
    Thread.startVirtualThread(() -> Connector.closeQuietly(connection));
  }
}
