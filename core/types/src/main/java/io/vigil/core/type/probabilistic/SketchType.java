package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.type.ModuleType;
import io.vigil.core.type.ModuleWriter;

/** What the five types have in common as data types. Each reads and writes one encoding version. */
public abstract class SketchType extends ModuleType {
  private final SketchValues.Format format;

  SketchType(ValueType type, int version, SketchValues.Format format) {
    super(type, version, version, version);
    this.format = format;
  }

  @Override
  protected final void writeSmall(ModuleWriter out, ImageBuffer value) {
    SketchBytes bytes = SketchValues.small(value.array(), value.valueOffset(), new SketchBytes());
    format.encoder(bytes).writeAll(out);
  }
}
