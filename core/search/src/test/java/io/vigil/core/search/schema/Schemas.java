package io.vigil.core.search.schema;

import io.vigil.core.base.Arguments;

/** Schemas for tests. */
public final class Schemas {
  private Schemas() {}

  /** Parses the arguments that follow {@code FT.CREATE idx}, separated by spaces. */
  public static Schema of(String definition) {
    return SchemaParser.create(Arguments.of(("FT.CREATE idx " + definition).split(" "))).schema();
  }
}
