package io.vigil.core.session;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;

/**
 * The connection of a session that has nobody at its other end: one in which the calls of scripts
 * run, or the commands of a file. Replies stay in it.
 */
public class NoConnection implements Connection {
  private final OutputBuffer output = new OutputBuffer();
  private final String remoteAddress;
  private final String localAddress;

  /** With the address that Redis shows in its slow log for a call of a script. */
  public NoConnection() {
    this("?:0", "?:0");
  }

  protected NoConnection(String remoteAddress, String localAddress) {
    this.remoteAddress = remoteAddress;
    this.localAddress = localAddress;
  }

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

  @Override
  public String remoteAddress() {
    return remoteAddress;
  }

  @Override
  public String localAddress() {
    return localAddress;
  }

  @Override
  public boolean isUnixSocket() {
    return remoteAddress.startsWith("/");
  }

  @Override
  public int descriptor() {
    return -1;
  }

  @Override
  public void keepAlive(int seconds) {}
}
