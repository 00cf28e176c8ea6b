package io.vigil.backup.restore;

import io.vigil.backup.archive.Checkpoint;
import io.vigil.core.base.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One shard's stream around the restore time, and where it is cut. */
final class Shard {
  /** A key arrives or is deleted, in the command or transaction that begins at {@code offset}. */
  record Move(ByteString key, long offset, long ms) {}

  final String history;

  /** By offset: when the stream had arrived that far. */
  final NavigableMap<Long, Long> marks = new TreeMap<>();

  final List<Checkpoint> checkpoints = new ArrayList<>();
  final List<Move> imports = new ArrayList<>();
  final List<Move> deletions = new ArrayList<>();

  /** Where commands of an atomic slot migration begin. */
  final List<Long> migrationSteps = new ArrayList<>();

  /** False if the archive stopped following it shortly before the restore time. */
  boolean live = true;

  /** The stream is replayed up to this offset. */
  long cut;

  /** The slots whose keys are taken from it. */
  BitSet slots = new BitSet();

  Shard(String history) {
    this.history = history;
  }

  /** See {@link Checkpoint#spreadDatabase}. */
  int spreadDatabase() {
    return checkpoints.stream().mapToInt(Checkpoint::spreadDatabase).max().orElse(-1);
  }
}
