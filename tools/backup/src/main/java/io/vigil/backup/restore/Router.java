package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Monitor;
import io.vigil.admin.discovery.Primary;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.ImportState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Sends commands to the primaries of their slots, also while slots move and primaries change. */
final class Router implements AutoCloseable {
  private static final long PATIENCE_MS = 30_000;
  private static final long RETRY_MS = 100;
  private static final int LEAST_ATTEMPTS = 5;

  /** How often the nodes are polled while a reply is late, and how many times. */
  private static final long WATCH_MS = 500;

  private static final int MOST_WATCHES = 240;

  /** Besides those of {@link Connector.Refusal}. A snapshot may hold memory for a while. */
  private static final Set<String> PASSING = Set.of("NOREPLICAS", "UNBLOCKED", "OOM");

  private static final List<byte[]> WATCH = words("WATCH", "vigil-restore");

  /** {@code subject} describes it in an error. */
  record Command(int slot, List<byte[]> words, Object subject) {}

  interface Task {
    void run() throws IOException;
  }

  /** A failure that another attempt will not fix. */
  static final class Failure extends IOException {
    private static final long serialVersionUID = 1L;

    Failure(String message) {
      super(message);
    }
  }

  private interface Exchange<T> {
    T over(Links links) throws IOException;
  }

  private final Connector connector;
  private final Monitor monitor;
  private Links links = new Links();
  private List<Primary> primaries = List.of();
  private boolean fenced;

  /** Gives the state under which to use a closed primary's data, or null. */
  private volatile Function<Primary, ImportState> admission = primary -> null;

  /** The connections between two discoveries. An abandoned exchange cannot open new ones. */
  private final class Links {
    private final Map<Address, RedisConnection> open = new ConcurrentHashMap<>();
    private volatile boolean closed;

    RedisConnection to(Address address) throws IOException {
      if (!open.containsKey(address)) {
        open.put(address, connector.open(address));
        admit(address, open.get(address));
      }
      if (closed) {
        close();
        throw new IOException("the connection to " + address + " was given up");
      }
      return open.get(address);
    }

    /** Closing a TLS socket waits for a write that is blocked. */
    void close() {
      closed = true;
      open.values().forEach(each -> Thread.startVirtualThread(() -> Connector.closeQuietly(each)));
    }
  }

  Router(Connector connector, String groupName) {
    this.connector = connector;
    monitor = new Monitor(connector, groupName, System::currentTimeMillis);
  }

  /** Looks for the primaries anew. */
  List<Primary> discover() throws IOException {
    links.close();
    links = new Links();
    try {
      primaries = monitor.awaitPrimaries(PATIENCE_MS);
    } catch (IOException e) {
      throw new Failure(e.getMessage());
    }
    return primaries;
  }

  /** Applies to all later commands, except those that run {@link #alone}. */
  void admitAs(Function<Primary, ImportState> state) {
    admission = state;
    links.close();
    links = new Links();
  }

  /** A primary that is not closed refuses this, and so gets no part of a closed restore. */
  private void admit(Address address, RedisConnection connection) throws IOException {
    for (Primary primary : primaries) {
      ImportState state = primary.address().equals(address) ? admission.apply(primary) : null;
      if (state != null) {
        checked(connection.call("CLIENT", "SETNAME", state.clientName()));
        checked(connection.call("CLIENT", "IMPORT-SOURCE", "ON"));
      }
    }
  }

  /** As of the last discovery. */
  List<Primary> primaries() {
    return primaries;
  }

  /**
   * A frozen primary of a self-managed group forwards what it was sent when it wakes, which could
   * be a FLUSHALL long after the restore. A failover breaks a WATCH, so from now on each batch is a
   * transaction, if the user may run those.
   */
  void fence() throws IOException {
    Primary first = primaries.getFirst();
    fenced =
        first.sample().info().has("vigil_group_name")
            && !isSharded()
            && alone(first.address(), List.of(WATCH, words("MULTI"), words("EXEC"))).stream()
                .noneMatch(Router::isDenial);
  }

  /** A transaction over several slots would fail, or keep a lone shard from growing. */
  private boolean isSharded() {
    return primaries.stream().anyMatch(Primary::routes);
  }

  /** Whether an error says that a command is forbidden or unknown. */
  static boolean isDenial(Reply reply) {
    return reply instanceof Reply.Failure failure
        && (failure.text().contains("NOPERM") || Phrase.UNKNOWN.isIn(failure.text()));
  }

  Reply call(Address address, List<byte[]> command) throws IOException {
    return watched(now -> now.to(address).call(command));
  }

  /** Pipelines commands, and returns their replies. */
  List<Reply> call(Address address, int database, List<List<byte[]>> commands) throws IOException {
    return watched(
        now -> {
          checked(now.to(address).call(select(database)));
          now.to(address).sendAll(commands);
          return read(now.to(address), commands.size());
        });
  }

  InfoFields info(Address address, String section) throws IOException {
    return InfoFields.parse(checked(call(address, words("INFO", section))).utf8());
  }

  /** Runs commands on a connection of their own, up to the first error. Returns the replies. */
  List<Reply> alone(Address address, List<List<byte[]>> commands) throws IOException {
    return watched(
        now -> {
          List<Reply> replies = new ArrayList<>();
          try (RedisConnection connection = connector.open(address)) {
            for (List<byte[]> command : commands) {
              replies.add(connection.call(command));
              if (replies.getLast() instanceof Reply.Failure) {
                break;
              }
            }
          }
          return replies;
        });
  }

  /** Why a node would deny a command, or null. It is queued in a transaction that never runs. */
  String denial(Address address, List<byte[]> command) throws IOException {
    Reply reply = alone(address, List.of(words("MULTI"), command)).getLast();
    return isDenial(reply) ? ((Reply.Failure) reply).text() : null;
  }

  /** Runs a task that may be repeated, again after each failure that may pass. */
  void retry(Task task) throws IOException {
    long deadlineMs = Long.MAX_VALUE;
    for (int attempt = 1; ; attempt++) {
      try {
        task.run();
        return;
      } catch (IOException e) {
        deadlineMs = Math.min(deadlineMs, System.currentTimeMillis() + PATIENCE_MS);
        if (!isPassing(e)
            || (attempt >= LEAST_ATTEMPTS && System.currentTimeMillis() > deadlineMs)) {
          throw e instanceof Failure ? e : new Failure(e.getMessage());
        }
      }
      Pause.forMs(RETRY_MS);
      discover();
    }
  }

  private static boolean isPassing(IOException e) {
    return e instanceof Connector.Refusal refusal
        ? refusal.isPassing() || PASSING.contains(refusal.code())
        : !(e instanceof Failure);
  }

  /**
   * Returns once every command has succeeded. If it throws, any of them may have been applied.
   *
   * @param address of the node that gets them all, or null for the owners of their slots
   */
  void send(Address address, int database, List<Command> commands) throws IOException {
    if (fenced) {
      // What a hand-over aborted has not been applied, so its successor can go on from there.
      for (int i = 0; !watched(now -> transaction(now, database, commands)); i++) {
        if (i == LEAST_ATTEMPTS) {
          throw new Connector.Refusal("TRYAGAIN The primary keeps changing");
        }
        Pause.forMs(RETRY_MS);
        discover();
      }
      return;
    }
    Map<Address, List<Command>> shares = new LinkedHashMap<>();
    for (Command command : commands) {
      Address to = address == null ? owner(command.slot) : address;
      shares.computeIfAbsent(to, any -> new ArrayList<>()).add(command);
    }
    watched(now -> pipeline(now, database, shares));
  }

  /** False if a failover came first. */
  private boolean transaction(Links now, int database, List<Command> commands) throws IOException {
    RedisConnection connection = now.to(owner(0));
    connection.sendAll(List.of(select(database), WATCH, words("INFO", "replication")));
    checked(connection.read());
    checked(connection.read());
    if (!InfoFields.parse(checked(connection.read()).utf8()).is("role", "master")) {
      return false;
    }
    List<List<byte[]>> all = new ArrayList<>(List.of(words("MULTI")));
    commands.forEach(each -> all.add(each.words));
    all.add(words("EXEC"));
    connection.sendAll(all);
    List<Reply> replies = read(connection, all.size());
    for (int i = 0; i < commands.size(); i++) {
      require(replies.get(i + 1), commands.get(i));
    }
    if (replies.getLast() instanceof Reply.Failure failure) {
      throw new Connector.Refusal(failure.text().replaceFirst("^EXECABORT.*? because of: ", ""));
    }
    List<Reply> results = replies.getLast().elements();
    for (int i = 0; i < results.size(); i++) {
      require(results.get(i), commands.get(i));
    }
    return !(replies.getLast() instanceof Reply.Nil);
  }

  private Void pipeline(Links now, int database, Map<Address, List<Command>> shares)
      throws IOException {
    for (Map.Entry<Address, List<Command>> share : shares.entrySet()) {
      // Not pipelined: if it failed, the keys would go to another database.
      checked(now.to(share.getKey()).call(select(database)));
      now.to(share.getKey()).sendAll(share.getValue().stream().map(Command::words).toList());
    }
    List<Reply> replies = new ArrayList<>();
    List<Command> commands = new ArrayList<>();
    for (Map.Entry<Address, List<Command>> share : shares.entrySet()) {
      replies.addAll(read(now.to(share.getKey()), share.getValue().size()));
      commands.addAll(share.getValue());
    }
    for (int i = 0; i < commands.size(); i++) {
      Reply reply = replies.get(i);
      if (reply instanceof Reply.Failure failure && failure.code().equals("ASK")) {
        String text = failure.text();
        Address target = Address.parse(text.substring(text.lastIndexOf(' ') + 1));
        if (target != null) {
          checked(now.to(target).call(select(database)));
          checked(now.to(target).call("ASKING"));
          reply = now.to(target).call(commands.get(i).words);
        }
      }
      require(reply, commands.get(i));
    }
    return null;
  }

  private static List<Reply> read(RedisConnection connection, int count) throws IOException {
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < count) {
      replies.add(connection.read());
    }
    return replies;
  }

  private static void require(Reply reply, Command command) throws IOException {
    if (reply instanceof Reply.Failure failure) {
      throw new Connector.Refusal(failure.text() + " (" + command.subject + ")");
    }
  }

  private static List<byte[]> select(int database) {
    return words("SELECT", Integer.toString(database));
  }

  /** A frozen or unreachable primary does not close its connections, so this leaves it. */
  private <T> T watched(Exchange<T> exchange) throws IOException {
    Links now = links;
    FutureTask<T> task = new FutureTask<>(() -> exchange.over(now));
    Thread.startVirtualThread(task);
    for (int watches = 1; ; watches++) {
      try {
        return task.get(WATCH_MS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException late) {
        // Without a fence, it must wait for the node, which may yet run what it was sent.
        if (isSharded() && watches == MOST_WATCHES) {
          now.close();
          throw new Failure("a primary has stopped replying. Stop it before you restore again");
        }
        if (!isSharded() && (watches == MOST_WATCHES || hasNewPrimary())) {
          now.close();
          throw new IOException("a primary has stopped replying");
        }
      } catch (ExecutionException e) {
        if (e.getCause() instanceof IOException failure) {
          throw failure;
        }
        throw new IllegalStateException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
  }

  private boolean hasNewPrimary() throws IOException {
    List<Address> known = primaries.stream().map(Primary::address).toList();
    return monitor.poll().stream()
        .anyMatch(each -> each.required() && !known.contains(each.address()));
  }

  Address owner(int slot) throws IOException {
    for (Primary primary : primaries) {
      if (primary.slots().get(slot)) {
        return primary.address();
      }
    }
    throw new IOException("no node serves slot " + slot);
  }

  @Override
  public void close() {
    links.close();
    monitor.close();
  }
}
