package io.vigil.core.type.hash;

import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.Fingerprint;

/** Hashes the fields that have not expired, each with its value and expiry time. */
final class HashFingerprinter implements ValueVisitor {
  private final Fingerprint out;
  private boolean expired;
  private boolean afterField;

  HashFingerprinter(Fingerprint out) {
    this.out = out;
  }

  @Override
  public void integer(long expiryMs) {
    expired = out.isExpired(expiryMs);
    if (!expired) {
      out.integer(expiryMs);
    }
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    if (!expired) {
      out.element(array, offset, length);
    }
    if (afterField) {
      out.endMember();
      expired = false;
    }
    afterField = !afterField;
  }
}
