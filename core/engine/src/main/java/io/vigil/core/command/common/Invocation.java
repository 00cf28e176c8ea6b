package io.vigil.core.command.common;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.Origin;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One command of one client, as its handler sees it: words, reply, client and services. Words are
 * views that die with the command. Errors of the user are thrown as {@link CommandError}, before
 * anything was written.
 */
public class Invocation extends CommandContext {
  /** The {@link Session#failure} after a bug, which may have interrupted a change. */
  public static final String UNEXPECTED_FAILURE = "unexpected failure";

  /** How the error begins that sends a client to another node, whose host and port follow. */
  public static final String REDIRECTION = "REDIRECT ";

  private static final int LAST_REDACTED = Long.SIZE - 1;

  private final Services services;
  private Session session;
  private ReplyWriter reply;
  private long redacted;
  private long errorsBefore;
  private long writtenBefore;

  public Invocation(Services services) {
    this.services = services;
  }

  /** Starts a command of {@code client}. */
  public void begin(Session client, Arguments words, Origin origin) {
    begin(words, origin);
    redacted = 0;
    if (session != client) {
      session = client;
    }
    ReplyWriter writer = client.reply();
    if (reply != writer) {
      reply = writer;
    }
  }

  public final Services services() {
    return services;
  }

  public final Session session() {
    return session;
  }

  /** The client that sent this command, or whose script calls it. */
  public Session client() {
    return session;
  }

  @Override
  public final RedisVersion redisVersion() {
    return services.sessions().settings().redisVersion();
  }

  /** Replies with a double as that version spells it. */
  public final void replyDouble(double value) {
    reply.doubleValue(value, redisVersion());
  }

  /** Where the reply goes. */
  public final ReplyWriter reply() {
    return reply;
  }

  /** True if the client has to authenticate before this command may run. */
  public final boolean mustLogIn() {
    return services().access().demandsLogin(session, command(), arguments());
  }

  /** The reply comes later: blocks the client until {@link Deferred#complete}. */
  public final Deferred defer() {
    return Deferred.of(session);
  }

  /** Takes the session's reply writer anew, after CLIENT REPLY. */
  public final void rereadReply() {
    reply = session.reply();
  }

  /**
   * Hides the word at {@code index} from MONITOR and the slow log: it is a secret. From the 64th on
   * all are hidden once one is.
   */
  public final void redact(int index) {
    redacted |= 1L << Math.min(index, LAST_REDACTED);
  }

  /** True when the word at {@code index} must not be shown. */
  public final boolean isRedacted(int index) {
    return (redacted & 1L << Math.min(index, LAST_REDACTED)) != 0;
  }

  /**
   * True when the client may run this command and, besides, use any key at all as {@code keyFlags}
   * (a set of {@link io.vigil.core.spec.KeyFlag} masks) say: for commands that build the names of
   * keys.
   */
  public final boolean mayUseEveryKey(int keyFlags) {
    return mayUseEveryKey(session.database(), "", keyFlags);
  }

  /** The same for the keys of a database that start with a prefix. */
  public final boolean mayUseEveryKey(int database, String prefix, int keyFlags) {
    return origin().mustObey()
        || session.identity().mayUseEveryKey(command(), arguments(), database, prefix, keyFlags);
  }

  /** As {@link #mayUseEveryKey}, for one key. */
  public final boolean mayUseKey(byte[] key, int keyFlags) {
    return origin().mustObey()
        || session.identity().mayUseKey(command(), arguments(), session.database(), key, keyFlags);
  }

  /**
   * True when the command that has just run answered with an error; asked once, since commands that
   * ran inside of EXEC must not count for EXEC itself.
   */
  public final boolean takeFailure() {
    boolean failed = reply.errors() > errorsBefore;
    errorsBefore = reply.errors();
    return failed;
  }

  /** Bytes of reply that the command wrote since this was last asked, as {@link #takeFailure}. */
  public final long takeReplyBytes() {
    long before = writtenBefore;
    writtenBefore = reply.output().writtenBytes();
    return writtenBefore - before;
  }

  protected final boolean hasReplied() {
    return reply.output().writtenBytes() != writtenBefore;
  }

  /** Number of words, the command's name included. */
  public final int count() {
    return arguments().count();
  }

  /** True when a word equals {@code upperCase} in any case. */
  public final boolean is(int index, String upperCase) {
    return arguments().is(index, upperCase);
  }

  /** A word as text, one character per byte. */
  public final String text(int index) {
    return arguments().text(index);
  }

  /** True when a word is a number of 64 bits. */
  public final boolean isInteger(int index) {
    Arguments words = arguments();
    return Numbers.isLong(words.array(index), words.offset(index), words.length(index));
  }

  /** A word as a number, or the error {@code value is not an integer or out of range}. */
  public final long integer(int index) {
    return integer(index, CommandError.NOT_INTEGER);
  }

  /** A word as a number of 32 bits, or the error of 64-bit numbers, or that of the range. */
  public final int integer32(int index) {
    long value = integer(index);
    if (value != (int) value) {
      throw new CommandError(
          "ERR value is out of range, value must between -2147483648 and 2147483647");
    }
    return (int) value;
  }

  /** A word as a number, or {@code otherwise}. */
  public final long integer(int index, CommandError otherwise) {
    Arguments words = arguments();
    byte[] array = words.array(index);
    int offset = words.offset(index);
    int length = words.length(index);
    long value = Numbers.parseLong(array, offset, length, Long.MIN_VALUE);
    if (value == Long.MIN_VALUE && !Numbers.isLong(array, offset, length)) {
      throw otherwise;
    }
    return value;
  }

  /**
   * The command is propagated although it changed nothing here; no effect where there is no stream.
   */
  public void forcePropagation() {}

  /** As {@link #forcePropagation}, but not to the AOF. */
  public void propagateToReplicas() {}

  /**
   * True when the command may make its client wait: not inside a transaction, a script, or on a
   * link.
   */
  public final boolean mayBlock() {
    return origin() == Origin.CLIENT && !session.inTransaction();
  }

  /** Fails with {@code error} where this node is one of a cluster. */
  public final void refuseInCluster(String error) {
    if (services.role().isClustered()) {
      throw new CommandError(error);
    }
  }

  /** Wall time in milliseconds, constant within a command, a transaction and a script. */
  public final long nowMs() {
    return services.clock().wallMs();
  }

  /** The error of a subcommand called with words it does not take. */
  public final CommandError subcommandSyntax() {
    String container = text(0).toUpperCase(java.util.Locale.ROOT);
    return new CommandError(
        "ERR unknown subcommand or wrong number of arguments for '"
            + (count() > 1 ? text(1) : "")
            + "'. Try "
            + container
            + " HELP.");
  }

  public final void limitSubcommand(int maxCount) {
    if (count() > maxCount) {
      throw subcommandSyntax();
    }
  }

  // ---- what the dispatcher asks

  @Override
  protected void looksUp(Command found) {
    session.lastCommand(found);
  }

  @Override
  protected void startsRunning() {
    errorsBefore = reply.errors();
    writtenBefore = reply.output().writtenBytes();
  }

  @Override
  protected void replyError(String text) {
    if (origin().mustObey()) {
      // It ran elsewhere, or earlier, and does not here: from now on the data may differ.
      services.sessions().counters().unexpectedErrorReplies++;
      services
          .log()
          .warning(
              switch (origin()) {
                    case LOADING ->
                        "== CRITICAL == This server is sending an error to its AOF-loading-client:"
                            + " '-";
                    case SLOT_SOURCE -> "A command of a slot import failed: '-";
                    default -> "== CRITICAL == This replica is sending an error to its master: '-";
                  }
                  + services.log().userData(text)
                  + "' after processing the command '"
                  + text(0)
                  + "'");
    }
    reply.error(text);
    if (session.isPrimary() && !session.hasFailed() && !maySkip(text)) {
      // The reason is shown in INFO and /health, so it leaves out the arguments.
      String name = text(0).replaceAll("[^\\w.-]", "?");
      session.fail(
          command() == null
              ? "unknown command " + name
              : command().fullName() + " failed with " + text.split(" ", 2)[0]);
    }
  }

  /** True if replication may continue although this command of the primary failed. */
  private boolean maySkip(String error) {
    if (command() == null || error.startsWith("OOM ") || error.equals(CommandError.SYNTAX.text())) {
      return false;
    }
    return !spec().has(CommandFlag.WRITE) && spec().group() == CommandGroup.CLUSTER;
  }

  @Override
  public boolean inTransaction() {
    return session.inTransaction();
  }

  @Override
  protected void enqueue() {
    session.enqueue(command(), arguments());
    reply.simple("QUEUED");
  }

  @Override
  protected void failTransaction() {
    session.failTransaction();
  }

  @Override
  protected void abortTransaction(String text) {
    session.endTransaction();
    reply.error(text);
    // Monitors saw MULTI and none of what was queued; they are told that it is over.
    if (!services.monitors().isEmpty()) {
      services.monitors().feed(this, session.database(), services.clock().wallMicros());
    }
  }

  @Override
  protected long withQueuedFlags(long flags) {
    return session.inTransaction() ? session.transaction().joinFlags(flags) : flags;
  }

  @Override
  protected void postpone() {
    session.input().postpone(arguments());
  }

  @Override
  protected void delay() {
    session.input().delay(arguments());
  }

  @Override
  protected void awaitData() {
    session.input().awaitData(arguments());
  }

  @Override
  protected void runAfterInput() {
    session.input().runAfterInput();
  }

  @Override
  protected void hold() {
    session.input().hold(arguments());
  }

  @Override
  protected void drop(String reason) {
    if (reason != null) {
      services
          .log()
          .warning(
              "Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host:"
                  + " commands to Redis. This is likely due to an attacker attempting to use Cross"
                  + " Protocol Scripting to compromise your Redis instance. Connection aborted.");
      session.close(reason);
    }
  }

  /**
   * Handles a bug. If no data can have changed, only the client is closed. A replication link is
   * closed in any case, and its receiver asks for all data again.
   */
  @Override
  protected void handlerFailed(Throwable failure) {
    stopIfHalfDone(failure);
    services.sessions().counters().unexpectedFailures++;
    services.log().warning(describe(failure) + "; closing the client");
    session.fail(UNEXPECTED_FAILURE);
  }

  /** Stops the node if {@code failure} may have left changes that its replicas and AOF lack. */
  public final void stopIfHalfDone(Throwable failure) {
    if (!origin().isLink() && (mayHaveChanged() || origin().mustObey())) {
      throw Invariant.broken(describe(failure));
    }
  }

  /** False only if neither this command nor its transaction or script can have changed data. */
  protected boolean mayHaveChanged() {
    return false;
  }

  protected final String describe(Throwable failure) {
    StringBuilder text = new StringBuilder("Unexpected failure of '");
    text.append(command().fullName()).append("': ").append(services.log().describe(failure));
    for (StackTraceElement frame : failure.getStackTrace()) {
      text.append("\n    at ").append(frame);
    }
    return text.toString();
  }

  public final void redactFrom(int first) {
    IntStream.range(first, count()).forEach(this::redact);
  }

  public final List<String> texts(int first) {
    return IntStream.range(first, count()).mapToObj(this::text).toList();
  }
}
