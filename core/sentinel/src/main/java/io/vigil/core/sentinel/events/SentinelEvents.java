package io.vigil.core.sentinel.events;

import io.vigil.core.env.Log;
import io.vigil.core.env.Log.Level;

/**
 * Everything that happens, told three ways: a log line, a published message whose channel is the
 * event's name, and, for warnings, the notification script of the group.
 */
public final class SentinelEvents {
  /** Publishes to the clients that subscribed to this Sentinel. */
  @FunctionalInterface
  public interface Publisher {
    void publish(String channel, String message);
  }

  /** The instance that an event is about. */
  public interface Subject {
    String describe();

    /** Adds the event to the failover timeline of its group. */
    void record(String event, String text);

    /** Null if its group has none. */
    String notificationScript();
  }

  private final Log log;
  private final Publisher publisher;
  private final ScriptRunner scripts;

  public SentinelEvents(Log log, Publisher publisher, ScriptRunner scripts) {
    this.log = log;
    this.publisher = publisher;
    this.scripts = scripts;
  }

  public void warning(String event, Subject about, String rest) {
    tell(Level.WARNING, event, about, about.describe() + rest);
  }

  public void notice(String event, Subject about, String rest) {
    tell(Level.NOTICE, event, about, about.describe() + rest);
  }

  public void verbose(String event, Subject about, String rest) {
    tell(Level.VERBOSE, event, about, about.describe() + rest);
  }

  public void debug(String event, Subject about, String rest) {
    tell(Level.DEBUG, event, about, about.describe() + " " + rest);
  }

  /**
   * An event whose text does not start with an instance; {@code about} may be null and decides the
   * script only.
   */
  public void plain(Level level, String event, Subject about, String text) {
    tell(level, event, about, text);
  }

  private void tell(Level level, String event, Subject about, String text) {
    if (about != null) {
      about.record(event, text);
    }
    if (log.isEnabled(level)) {
      log.log(level, event + " " + text);
    }
    if (level != Level.DEBUG) {
      publisher.publish(event, text);
    }
    if (level == Level.WARNING && about != null) {
      String script = about.notificationScript();
      if (script != null) {
        scripts.schedule(script, event, text);
      }
    }
  }
}
