package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.type.ModuleType;
import io.vigil.core.type.ModuleWriter;

/** What the five types have in common as data types. Each writes one encoding version. */
public abstract class SketchType extends ModuleType {
  private final SketchValues.Format format;

  SketchType(ValueType type, int version, SketchValues.Format format) {
    this(type, version, version, format);
  }

  /** Also reads the versions up to {@code newest}. */
  SketchType(ValueType type, int version, int newest, SketchValues.Format format) {
    super(type, version, newest, version);
    this.format = format;
  }

  @Override
  protected final void writeSmall(ModuleWriter out, ImageBuffer value) {
    SketchBytes bytes = SketchValues.small(value.array(), value.valueOffset(), new SketchBytes());
    format.encoder(bytes).writeAll(out);
  }
}
