package io.vigil.core.session;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;

/**
 * The connection of a session that has nobody at its other end: one in which the calls of scripts
 * run, or the commands of a file. Replies stay in it.
 */
public final class NoConnection implements Connection {
  private final OutputBuffer output = new OutputBuffer();

  @Override
  public OutputBuffer output() {
    return output;
  }

  @Override
  public void flush() {}

  @Override
  public void close(String reason) {}

  @Override
  public void closeAfterFlush(String reason) {}

  @Override
  public void pauseReading() {}

  @Override
  public void resumeReading() {}

  /** What Redis shows in its slow log for a call of a script. */
  @Override
  public String remoteAddress() {
    return "?:0";
  }

  @Override
  public String localAddress() {
    return "?:0";
  }

  @Override
  public boolean isUnixSocket() {
    return false;
  }

  @Override
  public int descriptor() {
    return -1;
  }

  @Override
  public void keepAlive(int seconds) {}
}
