package io.vigil.core.session;

import io.vigil.core.resp.RequestParser;

/** Takes a request that this process has no room for, and forwards it as it arrives. */
public interface RequestStream extends RequestParser.Sink {
  /** How much of the request may wait in this process. */
  int WINDOW_BYTES = 64 * 1024;

  /** Called between reads: sends what it has, and suspends the client while the window is full. */
  void pace();

  /** The request is complete. */
  void end();
}
