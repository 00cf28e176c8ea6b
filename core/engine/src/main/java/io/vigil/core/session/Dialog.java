package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.RequestParser;

/** What a client says goes to somebody who talks with it, and is no command: the debugger. */
public interface Dialog {
  /** The client has said something; the words are views that die with the burst. */
  void said(Arguments words);

  /** A request is being skipped for lack of memory; see {@link RequestParser#outline}. */
  default void tooLarge(Arguments outline) {}

  /** The client is gone. */
  void left();
}
