package io.vigil.backup.store;

import java.io.IOException;

/** The destination was reached and has no such object. */
public final class NoSuchObjectException extends IOException {
  private static final long serialVersionUID = 1;

  public NoSuchObjectException(Store store, String name) {
    super(store + "/" + name + " does not exist");
  }
}
