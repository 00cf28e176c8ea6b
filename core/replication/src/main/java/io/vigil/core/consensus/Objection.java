package io.vigil.core.consensus;

/** A verdict against a step. Each {@link Manager} has kinds of its own. */
public interface Objection {
  /** For output only. It must not read the node, which may have changed since the verdict. */
  String text();
}
