package io.vigil.backup.store;

import java.io.IOException;

/** The destination was reached and said no, as to the deletion of a locked object. */
public final class RefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  public RefusedException(String message, Throwable cause) {
    super(message, cause);
  }
}
