package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Glob;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How an outage must treat a client whose framework exits or spoils a job on an error reply,
 * although it outlives a wait or a closed connection. Celery and RQ announce only redis-py, whose
 * other users may catch MASTERDOWN, so the table tells them by their keys as well.
 */
public enum Worker {
  /** Any other client. */
  NONE,

  /** It is closed instead of getting MASTERDOWN, or INDOUBT for a blocking command. */
  RECONNECTS,

  /** It waits through the outage, and never gets an error. No request of a user waits for it. */
  WAITS,

  /** It waits through the outage, as its library does while Redis is down. */
  LISTENS;

  private static final int MAX_COMMANDS = 32;
  private static final int MAX_ARGUMENTS = 8;

  /** BullMQ's script that retries a job names the stalled set as its eleventh key. */
  private static final int MAX_SCRIPT_ARGUMENTS = 14;

  private static final int MAX_NAME_BYTES = 256;

  private static final List<String> LONG_COMMANDS = List.of("B*POP*", "XREAD*");

  private static final String PYTHON = "redis-py* valkey-py*";

  /** Before version 5, redis-py announces no name. */
  private static final String ANY_PYTHON = PYTHON + " unnamed";

  /** Celery's queue names have this before their priority. */
  private static final String PRIORITY = "*\u0006\u0016*";

  /** Globs for the library's name, and for a command's name followed by one of its arguments. */
  private record Row(Worker worker, List<String> libraries, List<String> commands) {
    Row(Worker worker, String libraries, String commands) {
      this(worker, List.of(libraries.split(" ")), List.of(commands.split(", ")));
    }
  }

  /** The first row that matches decides. */
  private static final List<Row> TABLE =
      List.of(
          // Celery's worker
          new Row(WAITS, ANY_PYTHON, "BRPOP " + PRIORITY + ", *SUBSCRIBE *celery.pidbox"),
          new Row(WAITS, ANY_PYTHON, "Z* *unacked_index, * *unacked_mutex, WATCH unacked"),
          new Row(WAITS, ANY_PYTHON, "SETEX *celery-task-meta-*"),
          new Row(WAITS, ANY_PYTHON, "PUBLISH *celeryev/worker*, *SUBSCRIBE *celeryev/worker*"),
          // RQ's worker, its scheduler, and the process that runs its job
          new Row(WAITS, ANY_PYTHON, "B* rq:queue:*, HSET rq:worker:*, EXPIRE rq:worker:*"),
          new Row(WAITS, ANY_PYTHON, "* rq:scheduler-lock:*, ZRANGEBYSCORE rq:scheduled:*"),
          new Row(NONE, ANY_PYTHON, "SADD rq:queues"), // An application enqueues a job.
          new Row(
              WAITS, ANY_PYTHON, "ZADD rq:wip:*, HSET last_heartbeat, WATCH rq:job:*:dependents"),
          new Row(WAITS, ANY_PYTHON, "PERSIST rq:job:*"),
          // BullMQ's worker, which runs a job again if the script that completes it gets an error
          new Row(WAITS, "ioredis* iovalkey* unnamed", "EVAL* *:stalled"),
          // What both a worker and an application may send
          new Row(RECONNECTS, ANY_PYTHON, "* rq:*, S* *_kombu.binding.*, LLEN " + PRIORITY),
          new Row(
              RECONNECTS,
              ANY_PYTHON,
              "* *celery.pidbox*, PUBLISH *celeryev/*, GET *celery-task-meta-*"),
          new Row(RECONNECTS, PYTHON, "B*POP* *, BLMOVE* *, XREAD* BLOCK"),
          // Spring's stream listener
          new Row(LISTENS, "Lettuce*", "XREAD* BLOCK"));

  /** Looks at the client's subscriptions, its open transaction and its unanswered commands. */
  public static Worker of(ConnectionState state, ByteQueue input) {
    if (input.isEmpty() && state.subscriptions() == null) {
      return NONE;
    }
    List<List<String>> commands = new ArrayList<>();
    Outline.parse(
        input,
        input.start(),
        (command, end) -> {
          if (commands.size() < MAX_COMMANDS) {
            commands.add(phrases(command));
          }
        });
    commands.add(
        Stream.of(SubscriptionLog.CHANNEL, SubscriptionLog.PATTERN)
            .flatMap(kind -> SubscriptionLog.names(state.subscriptions(), kind).stream())
            .limit(MAX_COMMANDS)
            .map(name -> "SUBSCRIBE " + name)
            .toList());
    String library = state.libraryName() == null ? "unnamed" : state.libraryName().toString();
    return of(library, commands.stream().flatMap(List::stream).toList());
  }

  /** Pairs the command's name with each argument that the table looks at. */
  private static List<String> phrases(Arguments command) {
    String name = command.text(0, MAX_NAME_BYTES);
    return IntStream.range(1, Math.min(command.count(), tellingArguments(name)))
        .mapToObj(i -> name + " " + command.text(i, MAX_NAME_BYTES))
        .toList();
  }

  /** Most commands are known by their key, HSET also by its field, and never by a value. */
  private static int tellingArguments(String name) {
    if (Glob.matchesIgnoringCase("EVAL*", name)) {
      return MAX_SCRIPT_ARGUMENTS;
    }
    return matches(LONG_COMMANDS, name) ? MAX_ARGUMENTS : name.equalsIgnoreCase("HSET") ? 3 : 2;
  }

  private static Worker of(String library, List<String> commands) {
    for (Row row : TABLE) {
      if (matches(row.libraries, library)
          && commands.stream().anyMatch(command -> matches(row.commands, command))) {
        return row.worker;
      }
    }
    return NONE;
  }

  private static boolean matches(List<String> globs, String text) {
    return globs.stream().anyMatch(glob -> Glob.matchesIgnoringCase(glob, text));
  }
}
