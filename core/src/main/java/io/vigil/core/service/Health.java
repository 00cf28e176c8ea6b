package io.vigil.core.service;

/**
 * Whether a node can do its work.
 *
 * @param role {@code primary}, {@code replica} or {@code sentinel}
 * @param problem why it cannot, or null
 */
public record Health(String role, String problem) {
  public boolean isWell() {
    return problem == null;
  }
}
