package io.vigil.core.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.node.Template;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes calls on a server and collects everything that clients can see of each. */
final class Observer {
  /** Subscribes, tracks and watches. The clients before it make the calls. */
  private static final int WATCHER = Server.CLIENTS - 2;

  private static final int INSPECTOR = Server.CLIENTS - 1;
  private static final List<String> COUNTERS =
      List.of("changes", "hits", "misses", "expired", "expired-fields");
  private static final List<String[]> EMPTY_TRANSACTION = Template.split("MULTI; EXEC");
  private static final Pattern TIME = Pattern.compile("@(m?s)([-+]\\d+)");

  private final Server server;
  private final Family family;
  private final List<String> clientIds = new ArrayList<>();
  private final List<Integer> blocked = new ArrayList<>();
  private final Map<String, List<String[]>> inspections = new HashMap<>();
  private long[] counters;
  private long nowMs = Server.START_MS;

  Observer(Server server, Family family) {
    this.server = server;
    this.family = family;
    for (int client = 0; client < WATCHER; client++) {
      clientIds.add(server.call(client, "CLIENT", "ID").substring(1).strip());
    }
    run(WATCHER, "HELLO 3; DEBUG SET-ACTIVE-EXPIRE 0; CLIENT TRACKING ON BCAST; PSUBSCRIBE *");
    run(WATCHER, "CONFIG SET notify-keyspace-events EAn proto-max-bulk-len 1mb");
  }

  void beginEpisode(int protocol) {
    for (int client = 0; client < WATCHER; client++) {
      run(client, "RESET; HELLO " + protocol);
    }
    server.clear();
    forgetSideEffects();
  }

  private void forgetSideEffects() {
    server.call(WATCHER, "PING");
    server.takeEffects();
    counters = server.counters();
  }

  void endEpisode() {
    while (!blocked.isEmpty()) {
      unblockOldest();
    }
  }

  private String unblockOldest() {
    int client = blocked.removeFirst();
    server.call(INSPECTOR, "CLIENT", "UNBLOCK", clientIds.get(client));
    return server.poll(client);
  }

  /** The outcome of a call by aspect, without the aspects that the grammar ignores. */
  Map<String, String> observe(String call) {
    List<String[]> commands = Template.split(withTimes(call));
    Set<String> keys = new TreeSet<>();
    commands.forEach(command -> Stream.of(command).filter(Family::isKey).forEach(keys::add));
    if (!keys.isEmpty()) {
      server.call(WATCHER, Stream.concat(Stream.of("WATCH"), keys.stream()).toArray(String[]::new));
    }
    Map<String, String> seen = new LinkedHashMap<>();
    long[] before = counters;
    String reply = execute(commands);
    seen.put("reply", family.hasRule("unordered", call) ? sorted(reply) : family.masked(reply));
    seen.put("woken", woken());
    long[] after = server.counters();
    counters = after;
    for (int i = 0; i < after.length; i++) {
      seen.put(COUNTERS.get(i), Long.toString(after[i] - before[i]));
    }
    List<String> watched = server.pipeline(WATCHER, EMPTY_TRANSACTION);
    addPushes(watched.getFirst(), seen);
    seen.put("watch", watched.getLast());
    String effects = server.takeEffects();
    if (!family.hasRule("effects", call)) {
      seen.put("effects", family.masked(normalized(effects)));
    }
    boolean changed = after[0] != before[0] || family.hasRule("changes", call);
    if (changed && !call.contains("sleep") && !family.hasRule("data", call)) {
      inspect(keys, seen);
    }
    seen.keySet().removeIf(aspect -> family.hasRule(aspect, call));
    return seen;
  }

  private String withTimes(String call) {
    return call.indexOf('@') < 0
        ? call
        : TIME.matcher(call)
            .replaceAll(
                time ->
                    ""
                        + (nowMs / (time.group(1).equals("s") ? 1000 : 1)
                            + Long.parseLong(time.group(2))));
  }

  private String execute(List<String[]> commands) {
    StringBuilder replies = new StringBuilder();
    for (String[] command : commands) {
      if (command[0].equals("sleep")) {
        nowMs += Long.parseLong(command[1]);
        server.advanceMs(Long.parseLong(command[1]));
        continue;
      }
      if (blocked.size() == WATCHER) {
        replies.append(unblockOldest());
      }
      int client = 0;
      while (blocked.contains(client)) {
        client++;
      }
      String reply = server.call(client, command);
      if (reply.isEmpty()) {
        blocked.add(client);
      }
      replies.append(reply);
    }
    return replies.toString();
  }

  private String woken() {
    StringBuilder replies = new StringBuilder();
    for (Integer client : List.copyOf(blocked)) {
      String reply = server.poll(client);
      if (!reply.isEmpty()) {
        blocked.remove(client);
        replies.append(client).append(reply);
      }
    }
    return replies.toString();
  }

  private static void addPushes(String pushes, Map<String, String> seen) {
    List<String> events = new ArrayList<>();
    Set<String> invalidated = new TreeSet<>();
    for (Reply reply : parse(pushes)) {
      if (reply instanceof Reply.PushReply(List<Reply> parts)) {
        if (parts.size() == 4) {
          events.add(parts.get(2).asText() + " " + parts.get(3).asText());
        } else if (parts.get(1) instanceof Reply.Array(List<Reply> keys)) {
          keys.forEach(key -> invalidated.add(key.asText()));
        } else {
          invalidated.add("all keys");
        }
      }
    }
    seen.put("events", events.toString());
    seen.put("invalidated", invalidated.toString());
  }

  private void inspect(Set<String> keys, Map<String, String> seen) {
    StringBuilder data = new StringBuilder();
    StringBuilder encodings = new StringBuilder();
    for (String key : keys) {
      List<String> replies =
          server.pipeline(INSPECTOR, inspections.computeIfAbsent(key, family::inspections));
      replies.subList(0, replies.size() - 1).forEach(data::append);
      encodings.append(replies.getLast());
    }
    seen.put("data", family.masked(data.toString()));
    seen.put("encoding", encodings.toString());
    // An inspection may have expired a key, which is no effect of the next call.
    forgetSideEffects();
  }

  /** Without what depends on the receiver, and on the case of command names. */
  private static String normalized(String effects) {
    StringBuilder out = new StringBuilder();
    for (Reply effect : parse(effects)) {
      String name = effect.elements().getFirst().asText().toUpperCase(Locale.ROOT);
      if (!name.equals("SELECT") && !name.equals("PING")) {
        out.append(name);
        effect.elements().stream().skip(1).forEach(word -> out.append(' ').append(word.asText()));
        out.append("; ");
      }
    }
    // A note, which Redis lacks, makes a transaction of a single command.
    return effects.contains(ValueNote.PREFIX)
        ? out.toString().replaceAll("MULTI; ([^;]*; )EXEC; ", "$1")
        : out.toString();
  }

  private static String sorted(String reply) {
    return reply.lines().sorted().collect(Collectors.joining(" "));
  }

  static List<Reply> parse(String text) {
    List<Reply> replies = new ArrayList<>();
    try {
      new ReplyReader().read(text.getBytes(ISO_8859_1), 0, text.length(), replies::add);
    } catch (ReplyReader.MalformedReply e) {
      throw new AssertionError(text, e);
    }
    return replies;
  }

  private void run(int client, String line) {
    server.pipeline(client, Template.split(line));
  }
}
