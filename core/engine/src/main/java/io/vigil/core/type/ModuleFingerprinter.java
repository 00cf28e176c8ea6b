package io.vigil.core.type;

import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.ValueVisitor;

/** Hashes a module value as the sequence of its fields. */
record ModuleFingerprinter(Fingerprint out) implements ValueVisitor {
  @Override
  public void part(Part part) {
    switch (part) {
      case ModuleValue.Header header -> out.integer(header.id());
      case ModuleValue.LongString string -> out.beginString(string.length());
      case ModuleValue.Supplement supplement -> out.element(supplement.data);
      default -> out.part(part);
    }
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    out.element(array, offset, length);
  }

  @Override
  public void integer(long value) {
    out.integer(value);
  }

  @Override
  public void real(double value) {
    out.real(value);
  }
}
