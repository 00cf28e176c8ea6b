package io.vigil.cli;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.HostChoice;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.env.IoError;
import io.vigil.core.resp.Reply;
import io.vigil.transport.SystemErrors;
import io.vigil.transport.TlsClient;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One user's conversation with a server: a connection that is made again when it is gone, what the
 * user has chosen on it (database, transaction, protocol), and the sending and showing of commands.
 *
 * <p>The texts are redis-cli's, since scripts match on them. One thread uses a session; {@link
 * #interrupt()} alone may come from another.
 */
final class CliSession {
  private final CliOptions options;
  private final OutputStream out;
  private final PrintStream err;
  private final ReplyFormat format;
  private final boolean interactive;

  private TlsClient tls;

  /** The list of {@code -h a,b,c}, from which each new connection chooses; otherwise null. */
  private Address hosts;

  private volatile RedisConnection connection;
  private int wantedDatabase;
  private int database;
  private int databaseBeforeMulti;
  private boolean inTransaction;
  private List<CommandDocs> commandDocs = List.of();

  /** Whether this connection and login have been asked for hints. */
  private boolean askedForHints;

  private volatile boolean streaming;
  private volatile boolean interrupted;

  CliSession(CliOptions options, OutputStream out, PrintStream err, boolean interactive) {
    this.options = options;
    this.out = out;
    this.err = err;
    this.format = options.format();
    this.interactive = interactive;
    this.wantedDatabase = options.database;
    this.hosts =
        options.socketPath == null && options.host.contains(",") ? options.address() : null;
  }

  boolean isConnected() {
    return connection != null;
  }

  /**
   * The connection, for the modes that speak to the server by themselves; null if there is none.
   */
  RedisConnection connection() {
    return connection;
  }

  /** What stands before the cursor: address, database if not 0, mark of an open transaction. */
  String prompt() {
    if (connection == null) {
      return "not connected> ";
    }
    StringBuilder prompt = new StringBuilder();
    if (options.socketPath != null) {
      prompt.append("redis ");
    }
    prompt.append(options.address());
    if (database != 0) {
      prompt.append('[').append(database).append(']');
    }
    if (inTransaction) {
      prompt.append("(TX)");
    }
    return prompt.append("> ").toString();
  }

  /**
   * Connects, authenticates, selects the database and the protocol.
   *
   * @param quiet whether a failure to connect goes unreported
   * @return whether all of that worked; after a refused password the connection stays open all the
   *     same
   */
  boolean connect(boolean quiet) {
    disconnect();
    if (hosts != null && !chooseHost(quiet)) {
      return false;
    }
    try {
      connection = open(options.connectTimeoutMs).withoutReadTimeout();
      askedForHints = false;
    } catch (IOException e) {
      if (!quiet) {
        String where =
            options.socketPath != null ? options.socketPath : options.host + ":" + options.port;
        err.println("Could not connect to Redis at " + where + ": " + reason(e));
      }
      return false;
    }
    try {
      return authenticate(connection) && select() && switchProtocol();
    } catch (IOException e) {
      err.println(explained(ioError(e), e));
      disconnect();
      return false;
    }
  }

  private boolean chooseHost(boolean quiet) {
    try {
      Address.Tcp chosen = (Address.Tcp) HostChoice.of(hosts, options.access(Map.of())).reachable();
      options.host = chosen.host();
      options.port = chosen.port();
      return true;
    } catch (IOException e) {
      if (!quiet) {
        err.println("Could not connect to Redis: " + reason(e));
      }
      return false;
    }
  }

  /** Returns {@code message}, and the server's reason if it has closed for lack of a primary. */
  private String explained(String message, IOException failure) {
    if (!(failure instanceof EOFException)) {
      return message;
    }
    try (RedisConnection other = open(OutageQuestion.TIMEOUT_MS)) {
      byte[] password = options.password;
      String why =
          OutageQuestion.ask(
              other,
              password == null ? null : RedisConnection.authentication(options.user, password));
      return why == null ? message : message + "\n" + why;
    } catch (IOException unreachable) {
      return message; // The server is gone, which the message says.
    }
  }

  private RedisConnection open(int timeoutMs) throws IOException {
    if (tls == null) {
      tls = options.tlsClient();
    }
    if (tls == null) {
      return RedisConnection.openWithoutTls(options.address(), timeoutMs);
    }
    if (options.address() instanceof Address.Tcp tcp) {
      return RedisConnection.open(tcp, tls, timeoutMs);
    }
    throw new IOException("TLS is not supported over a Unix socket");
  }

  private boolean authenticate(RedisConnection with) throws IOException {
    if (options.password == null) {
      return true;
    }
    return succeeds(with, "AUTH", RedisConnection.authentication(options.user, options.password));
  }

  private boolean select() throws IOException {
    if (wantedDatabase == database) {
      return true;
    }
    String number = Integer.toString(wantedDatabase);
    boolean selected =
        succeeds(
            connection, "SELECT " + number, List.of(Ascii.bytes("SELECT"), Ascii.bytes(number)));
    if (selected) {
      database = wantedDatabase;
    }
    return selected;
  }

  private boolean switchProtocol() throws IOException {
    if (options.resp3 == CliOptions.Resp3.NO || options.resp2) {
      return true;
    }
    return succeeds(connection, "HELLO 3", List.of(Ascii.bytes("HELLO"), Ascii.bytes("3")))
        || options.resp3 == CliOptions.Resp3.IF_POSSIBLE;
  }

  private boolean succeeds(RedisConnection with, String what, List<byte[]> command)
      throws IOException {
    if (with.call(command) instanceof Reply.Failure failure) {
      err.println(what + " failed: " + failure.utf8());
      return false;
    }
    return true;
  }

  /** Closes the connection if there is one; the next command makes a new one. */
  void disconnect() {
    if (connection != null) {
      try {
        connection.close();
      } catch (IOException e) {
        err.println("Error: " + reason(e));
      }
      connection = null;
      database = 0;
      inTransaction = false;
    }
  }

  /** Points the session at another server, as the shell's {@code connect} does. */
  void connectTo(String host, int port) {
    options.host = host;
    options.port = port;
    options.socketPath = null;
    hosts = host.contains(",") ? options.address() : null;
    connect(false);
  }

  /**
   * Ends a stream of messages (SUBSCRIBE, MONITOR) from another thread.
   *
   * @return false if none was running, so that the caller may do what the signal means otherwise
   */
  boolean interrupt() {
    RedisConnection current = connection;
    if (!streaming || current == null) {
      return false;
    }
    interrupted = true;
    try {
      current.close();
    } catch (IOException e) {
      err.println("Error: " + reason(e));
    }
    return true;
  }

  /**
   * Sends a command and shows its reply, as often as told.
   *
   * @param repeat how often; negative for ever
   * @return false if the connection failed
   */
  boolean issue(List<byte[]> command, long repeat) throws IOException {
    String name = word(command, 0);
    if (name.equals("help") || name.equals("?")) {
      Help.show(this, out, command.subList(1, command.size()));
      return true;
    }
    if (connection == null && !connect(false)) {
      return false;
    }
    CommandTraits traits = CommandTraits.of(command);
    try {
      for (long left = repeat; left != 0; left = left < 0 ? left : left - 1) {
        connection.send(command);
        if (traits.streams()) {
          if (traits == CommandTraits.SUBSCRIPTION && options.output != CliOptions.Output.RAW) {
            print("Reading messages... (press Ctrl-C to quit)\n");
          }
          stream(traits);
        } else {
          Reply reply = readFollowing(command);
          show(traits, reply);
          remember(name, command, reply);
        }
        pause(left);
      }
      return true;
    } catch (IOException e) {
      return failed(e, name);
    }
  }

  private boolean failed(IOException e, String command) throws IOException {
    if (interrupted) {
      interrupted = false;
      streaming = false;
      return connect(false);
    }
    out.flush();
    if (command.equals("shutdown")) {
      disconnect();
      return true;
    }
    err.println(explained("Error: " + reason(e), e));
    disconnect();
    return false;
  }

  /** Shows what comes until an error, an interrupt or the end of the connection. */
  private void stream(CommandTraits traits) throws IOException {
    streaming = true;
    try {
      Reply reply;
      do {
        reply = connection.read();
        show(traits, reply);
      } while (!(reply instanceof Reply.Failure));
    } finally {
      if (!interrupted) {
        streaming = false;
      }
    }
  }

  /** The reply, from where the command belongs if the option {@code -c} says to go there. */
  private Reply readFollowing(List<byte[]> command) throws IOException {
    Reply reply = readReply();
    while (options.followsRedirections) {
      Redirection to = Redirection.of(reply, options.host);
      if (to == null) {
        return reply;
      }
      if (interactive) {
        print(
            "-> Redirected to slot ["
                + to.slot()
                + "] located at "
                + to.host()
                + ":"
                + to.port()
                + "\n");
      }
      connectTo(to.host(), to.port());
      if (connection == null) {
        throw new IOException("the node is unreachable");
      }
      if (to.ask()) {
        connection.call("ASKING");
      }
      connection.send(command);
      reply = readReply();
    }
    return reply;
  }

  private Reply readReply() throws IOException {
    Reply reply = connection.read();
    while (reply instanceof Reply.PushReply push) {
      if (options.showPushes) {
        showPush(push);
      }
      reply = connection.read();
    }
    return reply;
  }

  private void show(CommandTraits traits, Reply reply) throws IOException {
    if (!interactive && options.failOnError && reply instanceof Reply.Failure failure) {
      out.flush();
      throw new CliExit(1, failure.utf8());
    }
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    if (traits == CommandTraits.TEXT) {
      new RawFormat(options.elementDelimiter, options.replyDelimiter).appendBare(shown, reply);
    } else {
      format.append(shown, reply);
    }
    show(shown);
  }

  private void showPush(Reply.PushReply push) throws IOException {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    List<Reply> parts = push.elements();
    if (options.output == CliOptions.Output.STANDARD
        && parts.size() == 2
        && "invalidate".equals(parts.getFirst().utf8())
        && parts.get(1) instanceof Reply.Array keys) {
      ReplyFormat.text(shown, "-> invalidate: ");
      for (int i = 0; i < keys.elements().size(); i++) {
        ReplyFormat.text(shown, (i == 0 ? "'" : ", '") + keys.elements().get(i).utf8() + "'");
      }
      shown.write('\n');
    } else {
      format.append(shown, push);
    }
    show(shown);
  }

  private void show(ByteArrayOutputStream shown) throws IOException {
    shown.writeTo(out);
    out.flush();
  }

  /** Keeps in mind what a command changes for the prompt and for a later connection. */
  private void remember(String name, List<byte[]> command, Reply reply) throws IOException {
    boolean failed = reply instanceof Reply.Failure;
    askedForHints &= !name.equals("auth") && !name.equals("hello");
    switch (name) {
      case "select" -> {
        if (command.size() == 2 && !failed) {
          database = (int) Numbers.leadingLong(word(command, 1));
          wantedDatabase = database;
        }
      }
      case "auth" -> {
        if (command.size() == 2 || command.size() == 3) {
          select();
        }
      }
      case "multi" -> {
        if (command.size() == 1 && !failed) {
          inTransaction = true;
          databaseBeforeMulti = database;
        }
      }
      case "exec" -> {
        if (command.size() == 1 && inTransaction) {
          endTransaction(failed || reply instanceof Reply.Nil);
        }
      }
      case "discard" -> {
        if (command.size() == 1 && !failed) {
          endTransaction(true);
        }
      }
      case "reset" -> {
        if (command.size() == 1 && !failed) {
          inTransaction = false;
          database = 0;
          wantedDatabase = 0;
          options.resp3 = CliOptions.Resp3.NO;
        }
      }
      default -> {}
    }
  }

  private void endTransaction(boolean nothingRan) {
    inTransaction = false;
    if (nothingRan) {
      database = databaseBeforeMulti;
      wantedDatabase = database;
    }
  }

  private void pause(long left) {
    if (options.intervalMs > 0 && left != 1) {
      Timing.SYSTEM.pause(options.intervalMs);
    }
  }

  /**
   * What the server says of its commands, asked until it says something; empty if it cannot be
   * asked or does not say.
   */
  List<CommandDocs> commandDocs() {
    if (commandDocs.isEmpty() && (connection != null || connect(true))) {
      try {
        commandDocs = CommandDocs.of(askForDocs());
      } catch (IOException e) {
        err.println("Error: " + reason(e));
        if (!inTransaction) {
          disconnect();
        }
      }
    }
    return commandDocs;
  }

  /**
   * As {@link #commandDocs}, but never connects, and does not repeat a request that was refused.
   */
  List<CommandDocs> docsForHints() {
    if (connection == null || askedForHints) {
      return commandDocs;
    }
    askedForHints = true;
    return commandDocs();
  }

  /** Asks beside a transaction, which would take the question for one of its commands. */
  private Reply askForDocs() throws IOException {
    if (!inTransaction) {
      return connection.call("COMMAND", "DOCS");
    }
    try (RedisConnection beside = open(options.connectTimeoutMs).withoutReadTimeout()) {
      authenticate(beside);
      return beside.call("COMMAND", "DOCS");
    }
  }

  /** Whether replies are formatted for people. */
  boolean isForPeople() {
    return options.output == CliOptions.Output.STANDARD;
  }

  void print(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  /** A word of a command in lower case, "" if there is none. */
  static String word(List<byte[]> command, int index) {
    if (index >= command.size()) {
      return "";
    }
    return new String(command.get(index), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
  }

  static String reason(IOException e) {
    return e.getMessage() != null ? e.getMessage() : e.getClass().getSimpleName();
  }

  /** redis-cli's text, which gives no reason, unless there is a remedy. */
  static String ioError(IOException e) {
    return SystemErrors.classify(e) == IoError.TLS ? "Error: " + e.getMessage() : "\nI/O error";
  }
}
