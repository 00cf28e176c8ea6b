package io.vigil.core.env;

import java.io.IOException;

/**
 * The kind of a system or connection error. Decisions use this, since the system words its errors
 * in the user's language.
 */
public enum IoError {
  /** The peer's machine replied that nothing listens on the port. */
  REFUSED,
  TIMED_OUT,
  /** There is no route to the peer. */
  UNREACHABLE,
  UNKNOWN_HOST,
  /** The peer accepted the connection, but TLS failed or its handshake did not finish. */
  TLS,
  ADDRESS_IN_USE,
  /** This machine does not have the address. */
  ADDRESS_UNAVAILABLE,
  /** This machine lacks the address family, such as IPv6. */
  UNSUPPORTED,
  /** The file, or a directory on its path, does not exist. */
  NOT_FOUND,
  OTHER;

  /** The kind of an exception that an interface of this package has thrown. */
  public static IoError of(IOException error) {
    return error instanceof Classified classified ? classified.kind : OTHER;
  }

  public IOException exception(String message) {
    return exception(message, null);
  }

  public IOException exception(String message, Throwable cause) {
    return new Classified(this, message, cause);
  }

  private static final class Classified extends IOException {
    private static final long serialVersionUID = 1L;

    private final IoError kind;

    Classified(IoError kind, String message, Throwable cause) {
      super(message, cause);
      this.kind = kind;
    }
  }
}
