package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.type.ModuleWriter;

/** A value in chunks. A snapshot shares them, and a write copies those that it changes. */
final class SketchStructure extends Structure {
  private static final int OBJECT_BYTES = 88;
  private static final int CHUNKS_PER_MOVE = 4;
  private static final int UNITS_PER_MOVED_CHUNK = BigBytes.CHUNK_BYTES / 64;

  /** A t-digest was queried since its last write. Local to the node: see {@link TDigest}. */
  boolean queried;

  private final SketchValues.Format format;
  private final BigBytes big;
  private long root;
  private long frozenRoot;
  private SketchEncoder frozenEncoder;

  SketchStructure(Contents contents, SketchValues.Format format, long root) {
    super(contents);
    this.format = format;
    this.big = contents.records.big;
    this.root = root;
  }

  void view(SketchBytes target) {
    target.inChunks(records(), root);
  }

  void resize(long length) {
    if (length < big.length(root)) {
      big.truncate(root, length);
    } else {
      root = big.grow(root, length);
    }
  }

  /** The number of chunks, which is what freeing the value costs. */
  @Override
  public long count() {
    return root == 0 ? 0 : big.chunkCount(root);
  }

  @Override
  public long blockBytes() {
    return root == 0 ? 0 : big.blockBytes(root);
  }

  @Override
  public long fixedObjectBytes() {
    return OBJECT_BYTES;
  }

  @Override
  public Structure copyTo(Contents other) {
    return new SketchStructure(other, format, other.records.big.copyFrom(big, root));
  }

  @Override
  public long moveStep(long cursor) {
    long end = Math.min(count(), cursor + CHUNKS_PER_MOVE);
    for (long chunk = cursor; chunk < end; chunk++) {
      if (big.moveChunk(root, (int) chunk)) {
        contents.keyspace.mover().worked(UNITS_PER_MOVED_CHUNK);
      }
    }
    if (end < count()) {
      return end;
    }
    root = big.moveIndex(root);
    return 0;
  }

  @Override
  public long reclaim(long workUnits) {
    thaw();
    if (root == 0) {
      return 0;
    }
    long chunks = count();
    if (chunks > workUnits) {
      big.truncate(root, (chunks - workUnits) * BigBytes.CHUNK_BYTES);
      return workUnits;
    }
    big.free(root);
    root = 0;
    return chunks + 1;
  }

  @Override
  public void dropViews() {}

  @Override
  public void freeze() {
    frozenRoot = big.duplicate(root);
    contents.takeOver(big.blockBytes(frozenRoot));
  }

  @Override
  public long frozenCount() {
    return 1;
  }

  @Override
  public boolean read(ItemStream out) {
    if (frozenEncoder == null) {
      frozenEncoder = format.encoder(new SketchBytes().inChunks(records(), frozenRoot));
    }
    ModuleWriter writer = new ModuleWriter(out);
    if (frozenEncoder.step(writer)) {
      return true;
    }
    frozenEncoder.writeSupplement(writer);
    return false;
  }

  @Override
  public void thaw() {
    if (frozenRoot != 0) {
      contents.takeOver(-big.blockBytes(frozenRoot));
      big.free(frozenRoot);
      frozenRoot = 0;
      frozenEncoder = null;
    }
  }

  @Override
  public void forgetPartEpochs() {}

  @Override
  public void verify() {
    Invariant.check(root != 0 && big.length(root) > 0, "a sketch without a header");
  }
}
