package io.vigil.core.persist.backup;

import io.vigil.core.persist.aof.Seal;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.persist.store.SnapshotTarget;
import java.io.IOException;

/** Writes a snapshot to a file and computes its checksum on the way. */
record DigestingTarget(FileTarget file, Seal.Digest digest) implements SnapshotTarget {
  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    file.write(source, offset, length);
    digest.update(source, offset, length);
  }

  @Override
  public void finish() throws IOException {
    file.finish();
  }

  @Override
  public void abandon() {
    file.abandon();
  }
}
