package io.vigil.cli.cluster;

import java.io.IOException;

/** A node did not do what it was told; the message is its answer, or says why there is none. */
final class Refusal extends IOException {
  private static final long serialVersionUID = 1L;

  /** What the user is still to be told; null if he has been. */
  private final String text;

  Refusal(Node node, String answer) {
    this(node, answer, false);
  }

  /**
   * @param answer null if the reason is another one than an answer
   * @param isShown whether the user has been told already
   */
  Refusal(Node node, String answer, boolean isShown) {
    super(answer);
    this.text = isShown ? null : "Node " + node + " replied with error:\n" + answer + "\n";
  }

  /** The connection to the node has failed. */
  Refusal(Node node, IOException cause) {
    super("Node " + node + " did not answer: " + cause.getMessage(), cause);
    this.text = getMessage() + "\n";
  }

  /** Tells the user, unless that has been done. */
  void show(Report report) throws IOException {
    if (text != null) {
      report.error(text);
    }
  }
}
