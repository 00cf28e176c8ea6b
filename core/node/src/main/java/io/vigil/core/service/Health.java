package io.vigil.core.service;

/**
 * Whether a node can do its work.
 *
 * @param role {@code primary}, {@code replica} or {@code sentinel}
 * @param problem why it cannot, or null
 * @param writeProblem why it would refuse a write, or null
 */
public record Health(String role, String problem, String writeProblem) {
  /** For a node without data. */
  public Health(String role, String problem) {
    this(role, problem, problem);
  }
}
