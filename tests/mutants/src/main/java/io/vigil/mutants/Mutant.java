package io.vigil.mutants;

import org.pitest.mutationtest.engine.MutationDetails;

/**
 * One small bug.
 *
 * @param site the instruction that it changes
 * @param differsOn the outcomes of {@link Probes} with which the change has an effect
 */
record Mutant(MutationDetails details, Kind kind, long site, int differsOn, String description) {
  enum Kind {
    DROPPED_OPERAND,
    FORCED_CONDITION,
    SHIFTED_BOUNDARY,
    DELETED_CALL
  }

  String className() {
    return details.getClassName().asJavaName();
  }

  /** The top-level class, as in {@code io/vigil/core/role/HandOver}. */
  String source() {
    return details.getClassName().asInternalName().replaceFirst("\\$.*", "");
  }

  int line() {
    return details.getLineNumber();
  }

  boolean affects(TestTrace test) {
    return (test.outcomesAt(site) & differsOn) != 0;
  }

  @Override
  public String toString() {
    return source().replace("io/vigil/core/", "")
        + ".java:"
        + line()
        + "\t"
        + kind
        + "\t"
        + description;
  }
}
