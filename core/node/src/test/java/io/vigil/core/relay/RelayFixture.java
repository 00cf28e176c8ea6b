package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.config.Settings;
import io.vigil.core.link.Dialer;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** One relay, whose process and primary the test plays. Channels are numbered from 1. */
abstract class RelayFixture implements Relay.Site, MemoryBudget.Usage {
  static final int KIB = 1024;
  static final int MIB = 1024 * KIB;
  static final int TICK_MS = 250;
  static final String GET = "GET k";
  static final String INCR = "INCR k";
  static final String UNKNOWN_OUTCOME = "the outcome of its command is unknown";
  static final ConnectionState PLAIN = state(0);

  final ManualEnv world = new ManualEnv();
  final Sessions sessions = new Sessions(new Settings(world), world, world, world);
  final Relay relay = new Relay(world.env(null), sessions, this, "secret");
  private final List<TestSocket> clients = new ArrayList<>();
  private FrameLog frames;
  private long otherBytes;

  // What the process tells the relay.
  Address primary = new Address("127.0.0.1", 7000);
  long timeoutMs = 5_000;
  boolean primaryBusy;
  boolean silent;
  boolean node;
  boolean awaitsWelcome;

  // What the next welcome says.
  long epoch = 1;
  long generation;
  long lossEpoch;
  boolean hasReplies;

  TestClient link;
  Greeting greeting;
  long largestDemand;
  int localCommands;

  @BeforeEach
  void startRelay() {
    sessions.budget().bind(this);
    sessions.runner(relay);
    relay.review();
    welcome();
  }

  @AfterEach
  void nothingOutlivesTheClientsAndTheRelay() {
    clients.forEach(TestSocket::hangUp);
    relay.stop();
    relay.review();
    advanceMs(11_000); // A refused client lingers for at most so long.
    assertThat(world.pendingTimers()).isZero();
    assertThat(world.outgoing()).allMatch(TestClient::isClosed);
    assertThat(sessions.budget().chargedBytes()).isZero();
  }

  static ConnectionState state(int flags, String... subscriptions) {
    return FrameLog.state(flags, subscriptions);
  }

  static String inDoubt(String reason) {
    return "-" + InDoubt.error(reason);
  }

  static int length(String... commands) {
    return TestSocket.encode(commands).length();
  }

  /** A SET whose encoding has exactly this size. */
  static String set(int bytes) {
    int overhead = length("SET k " + "x".repeat(bytes - 30)) - (bytes - 30);
    return "SET k " + "x".repeat(bytes - overhead);
  }

  static String[] times(int count, String command) {
    return Collections.nCopies(count, command).toArray(String[]::new);
  }

  static Channel channel(TestSocket client) {
    return (Channel) client.session().attachment();
  }

  TestSocket connect() {
    clients.add(
        new TestSocket(
            sessions, "127.0.0.1:" + (40_000 + clients.size()), "127.0.0.1:6379", this::settle));
    return clients.getLast();
  }

  /** An idle client, which its first command has left in this state. */
  TestSocket connect(ConnectionState state) {
    TestSocket client = connect().send(GET);
    if (state.subscriptions() == null) {
      checkpoint(client, length(GET), 0, state, "");
    } else {
      subscriberCheckpoint(client, 0, state, "");
      endBatch(0);
    }
    frames().takeTypes();
    return client;
  }

  private void settle() {
    for (int quiet = 0; quiet < 2; quiet++) {
      world.runTurns();
      for (TestSocket client : clients) {
        quiet = client.transfer() ? -1 : quiet;
      }
    }
  }

  void advanceMs(long ms) {
    world.advanceMs(ms);
    settle();
  }

  void leaveSlack(long bytes) {
    otherBytes += sessions.budget().slackBytes() - bytes;
  }

  void leaveFree(long bytes) {
    otherBytes += sessions.budget().freeBytes() - bytes;
  }

  // ---- the primary

  void acceptLink() {
    link = world.outgoing().getLast();
    link.accept();
    greeting = Greeting.parse(link.next().elements().getLast().asText());
    frames = new FrameLog();
  }

  void welcome() {
    acceptLink();
    ByteQueue fields = new ByteQueue();
    new Welcome(epoch, generation, hasReplies, new TreeMap<>(), 0, lossEpoch, "", "")
        .encode(fields);
    send(Frame.WELCOME, fields, "");
    frames().takeOnly(Frame.RESUMED);
  }

  void giveErrors() {
    sessions.settings().vigilGroupOutageErrors.adjust(true);
  }

  void losePrimary() {
    primary = null;
    relay.review();
    settle();
  }

  void failOver() {
    primary = new Address("127.0.0.1", 7000 + (int) ++epoch);
    relay.review();
    welcome();
  }

  void reconnect() {
    link.hangUp();
    advanceMs(5);
    welcome();
  }

  FrameLog frames() {
    for (String bytes = link.takeText(); !bytes.isEmpty(); bytes = link.takeText()) {
      frames.read(bytes);
      settle();
    }
    return frames;
  }

  String takeInput() {
    return frames().take(Frame.INPUT).stream()
        .map(each -> FrameLog.rest(each.after(5)))
        .collect(Collectors.joining());
  }

  Opening takeOpening() {
    return FrameLog.wellFormed(
        () -> Opening.decode(frames().takeOnly(Frame.OPEN).after(1), Long.MAX_VALUE));
  }

  /** Fields that are left out are 0, or for the window of a pong unlimited. */
  void send(Frame type, long... numbers) {
    long[] all =
        switch (type) {
          case PONG -> new long[] {0, 0, 0, 0, 0, 0, 1L << 40};
          case CREDIT -> new long[3];
          case WAITING -> new long[2];
          default -> numbers;
        };
    System.arraycopy(numbers, 0, all, 0, numbers.length);
    send(type, FrameLog.numbers(all), "");
  }

  void send(Frame type, ByteQueue fields, String payload) {
    link.sendRaw(FrameLog.encode(type, fields, payload));
    settle();
  }

  void output(TestSocket client, String bytes) {
    send(Frame.OUTPUT, FrameLog.numbers(channel(client).number()), bytes);
  }

  /** Answers all that the relay has taken from the client. */
  void answer(TestSocket client, String output) {
    checkpoint(client, channel(client).input().end(), 0, null, output);
  }

  void checkpoint(
      TestSocket client, long done, long transactionBytes, ConnectionState state, String output) {
    send(
        Frame.CHECKPOINT,
        FrameLog.numbers(channel(client).number(), done, transactionBytes)
            .bytes(state == null ? null : state.encode(null)),
        output);
  }

  void subscriberCheckpoint(TestSocket client, long offset, ConnectionState state, String output) {
    Channel channel = channel(client);
    send(
        Frame.SUBSCRIBER_CHECKPOINT,
        FrameLog.numbers(channel.number(), offset, channel.input().end(), 0)
            .bytes(state == null ? null : state.encode(channel.state())),
        output);
  }

  void endBatch(long offset) {
    send(Frame.BATCH_END, offset, 0, 0, 0);
  }

  // ---- the process

  @Override
  public Route route(Session session, Arguments command) {
    return switch (command.text(0)) {
      case "INFO" -> Route.LOCAL;
      case "STRLEN" -> Route.LOCAL_READ;
      case "PING" -> Route.PROBE;
      case "TIME" -> Route.EITHER;
      case "SLOWLOG" -> relay.welcome() != null ? Route.DIAGNOSTIC : Route.LOCAL;
      case "GET" -> Route.READ;
      case "MIGRATE" -> Route.UNREPEATABLE;
      default -> Route.WRITE;
    };
  }

  @Override
  public Routing.Kind kindOf(Arguments command) {
    return Routing.Kind.KEYED;
  }

  @Override
  public void runLocally(Session session, Arguments command) {
    localCommands++;
    session.reply().simple("local");
  }

  @Override
  public Address primary() {
    return primary;
  }

  @Override
  public Dialer dialer() {
    return new Dialer(world.env(null), null, false);
  }

  @Override
  public long timeoutMs() {
    return timeoutMs;
  }

  @Override
  public boolean isPrimaryBusy() {
    return primaryBusy;
  }

  @Override
  public boolean isNetworkSilent() {
    return silent;
  }

  @Override
  public boolean isNode() {
    return node;
  }

  @Override
  public boolean awaitsWelcome() {
    return awaitsWelcome;
  }

  @Override
  public String problem() {
    return "no majority";
  }

  @Override
  public Identity identity(String user) {
    return Identity.ANYTHING;
  }

  @Override
  public long dataLimitBytes() {
    return 64 * MIB;
  }

  @Override
  public long pageBytes() {
    return 0;
  }

  @Override
  public long serverBufferBytes() {
    return otherBytes;
  }

  @Override
  public void growFor(long bytes) {
    largestDemand = Math.max(largestDemand, bytes);
  }
}
