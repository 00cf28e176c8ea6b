package io.vigil.core.session;

import io.vigil.core.env.Log;

/** Describes a client in the log. */
public final class LoggedClient {
  private LoggedClient() {}

  /** Its CLIENT LIST line, without name and user if the log hides user data. */
  public static String of(Log log, Session session, long nowMs) {
    String line = ClientLine.of(session, nowMs);
    return log.hidesUserData() ? line.replaceAll(" (name|user)=\\S*", " $1=" + Log.REDACTED) : line;
  }
}
