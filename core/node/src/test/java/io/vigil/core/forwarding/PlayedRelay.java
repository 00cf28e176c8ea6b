package io.vigil.core.forwarding;

import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A proxy that the test plays against a real primary. It acknowledges output only with input. */
final class PlayedRelay {
  final String id;
  final FrameLog frames = new FrameLog();
  private final WiredGroup group;
  private final Greeting greeting;
  private final List<Client> clients = new ArrayList<>();
  private final List<String> feed = new ArrayList<>();
  private FrameLog arriving;
  private long ageMs;
  private long missingMessageBytes;
  TestSocket link;
  long batchOffset;

  /** While true, all that the primary sends is lost. */
  boolean deaf;

  /** One channel, as of the last checkpoint that has arrived. */
  final class Client {
    final long number = clients.size() + 1L;
    final long clientId = Greeting.firstClientId(id) + number;
    private final StringBuilder input = new StringBuilder();
    private final StringBuilder output = new StringBuilder();
    private int read;
    private TestSocket openedOn;
    ConnectionState state = FrameLog.state(0);
    String address = "127.0.0.1:1";
    boolean presumed;
    String password;
    Wait blocked = Wait.NONE;
    long outputLimit = 1L << 40;
    long messagesFrom;
    long keepFrom;
    long done;
    String closeReason;

    Opening opening() {
      return new Opening(
          clientId,
          address,
          "127.0.0.1:2",
          state,
          presumed,
          password,
          keepFrom,
          done,
          output.length(),
          blocked,
          messagesFrom);
    }

    /** Opens the channel, and sends all input that is not done. */
    Client open() {
      ByteQueue fields = FrameLog.numbers(number);
      opening().encode(fields);
      closeReason = null;
      openedOn = link;
      write(FrameLog.encode(Frame.OPEN, fields, "") + inputFrame(keepFrom));
      return this;
    }

    Client send(String... commands) {
      return sendBytes(TestSocket.encode(commands));
    }

    Client sendBytes(String bytes) {
      write(frameWith(bytes));
      return this;
    }

    String frameWith(String bytes) {
      input.append(bytes);
      return inputFrame(input.length() - bytes.length());
    }

    private String inputFrame(long from) {
      return FrameLog.encode(
          Frame.INPUT,
          FrameLog.numbers(number, done, output.length(), outputLimit, from),
          input.substring((int) from));
    }

    Client acknowledge() {
      return send();
    }

    String call(String... commands) {
      return send(commands).read();
    }

    String read() {
      receive();
      String text = output.substring(read);
      read = output.length();
      return spaced(text);
    }

    Session session() {
      return link.session().attachment() instanceof RelayLink end ? end.sessionOf(number) : null;
    }

    private String checkpoint(Fields in) throws Malformed {
      done = in.number();
      keepFrom = done - in.number();
      byte[] encoded = in.bytesOrNull();
      state = encoded == null ? state : ConnectionState.decode(encoded, state);
      presumed = false;
      password = null;
      String text = FrameLog.rest(in);
      output.append(text);
      return text;
    }
  }

  PlayedRelay(WiredGroup group, String secret) {
    this.group = group;
    this.greeting = new Greeting(secret, 0, false, Frame.REVISION, null);
    this.id = Greeting.idOf(secret);
    connect();
  }

  /** Opens a new link, without any channel. */
  void connect() {
    link = group.connect(group.primary());
    arriving = new FrameLog();
    deaf = false;
    ageMs = 0;
    write(TestClient.encode("AUTH", Greeting.USER, greeting.encode()));
    if (!frames.take(Frame.WELCOME).isEmpty()) {
      ping();
    }
  }

  Client open() {
    return open(client -> client.presumed = true);
  }

  Client open(Consumer<Client> claims) {
    Client client = unopened();
    claims.accept(client);
    return client.open();
  }

  Client unopened() {
    clients.add(new Client());
    return clients.getLast();
  }

  void ping() {
    send(Frame.PING, ageMs, 3_000);
  }

  void send(Frame type, long... numbers) {
    write(FrameLog.encode(type, FrameLog.numbers(numbers), ""));
  }

  void write(String bytes) {
    link.enqueue(bytes);
    receive();
  }

  /** The messages and the subscribers' replies since the last call, in their order. */
  List<String> takeFeed() {
    receive();
    List<String> taken = feed.stream().filter(each -> !each.isEmpty()).toList();
    feed.clear();
    return taken;
  }

  FrameLog receive() {
    group.settle();
    String bytes = link.takeBytes();
    if (!deaf) {
      frames.read(bytes);
      arriving.read(bytes).take(Frame.values()).forEach(this::apply);
    }
    return frames;
  }

  private void apply(FrameLog.Received frame) {
    switch (frame.type()) {
      case PONG -> ageMs = frame.number(1);
      case OUTPUT -> client(frame).output.append(FrameLog.rest(frame.after(1)));
      case CHECKPOINT -> FrameLog.wellFormed(() -> client(frame).checkpoint(frame.after(1)));
      case SUBSCRIBER_CHECKPOINT -> {
        client(frame).messagesFrom = frame.number(1);
        feed.add(spaced(FrameLog.wellFormed(() -> client(frame).checkpoint(frame.after(2)))));
      }
      case CLOSED -> client(frame).closeReason = FrameLog.wellFormed(frame.after(1)::text);
      case MESSAGE -> message(frame);
      case BATCH_END -> {
        batchOffset = frame.number(0);
        clients.stream()
            .filter(each -> each.openedOn == link)
            .forEach(each -> each.messagesFrom = batchOffset);
      }
      default -> {}
    }
  }

  private void message(FrameLog.Received frame) {
    if (missingMessageBytes > 0) {
      missingMessageBytes -= frame.body().length();
      feed.add(feed.removeLast() + frame.body());
      return;
    }
    String text = FrameLog.rest(frame.after(6));
    missingMessageBytes = frame.number(4) + frame.number(5) - text.length();
    feed.add(
        (frame.number(0) == 0 ? "" : "replayed ")
            + (frame.number(1) == 0 ? "" : "not for " + frame.number(1) + ": ")
            + (frame.number(2) == 0 ? "" : "shard ")
            + (frame.number(3) == 0 ? "message " : "dropped ")
            + new StringBuilder(text).insert((int) frame.number(4), ' ').toString().strip());
  }

  private Client client(FrameLog.Received frame) {
    return clients.get((int) frame.number(0) - 1);
  }

  private static String spaced(String bytes) {
    return bytes.replace("\r\n", " ").strip();
  }
}
