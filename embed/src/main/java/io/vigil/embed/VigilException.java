package io.vigil.embed;

/**
 * Thrown when an operation on a node, group or cluster fails. For an invalid setting, the message
 * names the directive and its value.
 */
public final class VigilException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  VigilException(String message) {
    super(message);
  }

  VigilException(String message, Throwable cause) {
    super(message, cause);
  }
}
