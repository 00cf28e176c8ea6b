package io.vigil.server;

import io.vigil.core.env.Log.Level;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Sends messages to the local syslog daemon in the format of syslog(3). */
final class Syslog {
  private static final String SOCKET = "/dev/log";
  private static final int USER = 1;
  private static final int LOCAL0 = 16;
  private static final int DEBUG_SEVERITY = 7;
  private static final int MAX_MESSAGE_LENGTH = 8000;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.US);

  private final Supervision.Notifier datagrams;
  private final String tag;
  private final int facility;

  /** {@code facility} is {@code user} or {@code local0} to {@code local7}. */
  Syslog(Supervision.Notifier datagrams, String ident, String facility) {
    this.datagrams = datagrams;
    this.tag = ident + "[" + ProcessHandle.current().pid() + "]: ";
    this.facility =
        facility.equals("user") ? USER : LOCAL0 + Integer.parseInt(facility.replace("local", ""));
  }

  void send(Level level, String message) throws IOException {
    int priority = facility * 8 + DEBUG_SEVERITY - level.ordinal();
    String time = TIME.format(ZonedDateTime.now(ZoneId.systemDefault()));
    String text = tag + message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    datagrams.send(SOCKET, "<" + priority + ">" + time + " " + LogFormat.unicode(text));
  }
}
