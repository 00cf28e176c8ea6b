package io.vigil.core.acl;

import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.base.Quote;
import io.vigil.core.env.Connection;
import io.vigil.core.env.Env;
import io.vigil.core.session.Sessions;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Logs who has run an administrative command or failed to log in, and keeps the latest lines for
 * the console. Each user, machine and command has its own allowance of lines, so that a flood hides
 * nobody else.
 */
public final class AuditLog {
  private static final long WINDOW_MS = 60_000;
  private static final int MOST_CHARACTERS = 128;

  private final Env env;
  private final Topic commands = new Topic(100, 100, 50);
  private final Topic logins = new Topic(5, 20, 10);
  private long lastId;

  /** {@code text} is printable ASCII. */
  public record Line(long id, long wallMs, String text, boolean isLogin) {}

  /**
   * Where a client is.
   *
   * @param relay the host that has reported the address, or null. Anybody can be a relay.
   */
  public record Place(String address, String relay) {
    public static Place of(Connection connection) {
      Connection relay = connection.carrier();
      return new Place(
          Sessions.shownAddress(connection),
          relay == null ? null : Address.hostOf(relay.remoteAddress()));
    }
  }

  AuditLog(Env env) {
    this.env = env;
  }

  /** Logs a command that has run, with the arguments that may be shown. */
  public void command(String user, Place place, int database, String name, List<String> arguments) {
    StringBuilder detail = new StringBuilder("db=" + database + " cmd=" + name);
    arguments.forEach(each -> detail.append(' ').append(shown(each)));
    commands.add(user, place, "cmd=" + name, detail.toString());
  }

  void failedLogin(String user, Place place) {
    logins.add(user, place, "failed login", "failed login");
  }

  /** Oldest first. */
  public List<Line> latest() {
    return Stream.concat(commands.kept.stream(), logins.kept.stream())
        .sorted(Comparator.comparingLong(Line::id))
        .toList();
  }

  /** The same for the console, newest first. */
  public List<JsonObject> toJson() {
    return latest().stream()
        .sorted(Comparator.comparingLong(Line::id).reversed())
        .map(line -> new JsonObject().put("timeMs", line.wallMs).put("text", line.text))
        .toList();
  }

  private static String shown(String text) {
    boolean fits = text.length() <= MOST_CHARACTERS;
    return Quote.ifNeeded(fits ? text : text.substring(0, MOST_CHARACTERS) + "...");
  }

  /** Commands or logins. Anybody can fail to log in, and that must not displace the commands. */
  private final class Topic {
    private final int linesPerSource;
    private final int mostSources;
    private final int mostKept;
    private final Map<String, Long> countsInWindow = new LinkedHashMap<>();
    private final ArrayDeque<Line> kept = new ArrayDeque<>();

    Topic(int linesPerSource, int mostSources, int mostKept) {
      this.linesPerSource = linesPerSource;
      this.mostSources = mostSources;
      this.mostKept = mostKept;
    }

    void add(String user, Place place, String action, String detail) {
      if (countsInWindow.isEmpty()) {
        env.timers().schedule(WINDOW_MS, this::summarize);
      }
      String who = "user=" + shown(user) + " addr=";
      String host = Address.hostOf(place.address);
      String source = who + shown(host) + " " + action;
      if (countsInWindow.size() >= mostSources && !countsInWindow.containsKey(source)) {
        source = who + "* " + action; // Further machines share one allowance.
      }
      if (countsInWindow.merge(source, 1L, Long::sum) <= linesPerSource) {
        String via = place.relay == null || place.relay.equals(host) ? "" : " via=" + place.relay;
        write(who + shown(place.address) + via + " " + detail);
      }
    }

    private void summarize() {
      countsInWindow.forEach(
          (source, count) -> {
            if (count > linesPerSource) {
              write((count - linesPerSource) + " more in the last minute: " + source);
            }
          });
      countsInWindow.clear();
    }

    private void write(String text) {
      env.log().notice("Audit: " + text);
      kept.add(new Line(++lastId, env.clock().wallMs(), text, this == logins));
      if (kept.size() > mostKept) {
        kept.remove();
      }
    }
  }
}
