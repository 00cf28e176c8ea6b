package io.vigil.core.shards;

import io.vigil.core.base.SnapshotMap;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.session.Session;
import java.util.List;

/** The node's data, as far as shards need them. */
public interface ShardHost extends SlotData {
  /**
   * What a shard holds and may hold.
   *
   * @param wholeBytes of the databases that are not spread
   * @param keys of the spread database
   * @param commands since its primary's start
   */
  record Load(
      long limitBytes, long usedBytes, long wholeBytes, long keys, long commands, boolean evicts) {}

  Load load();

  /** Each call keeps them current; call it regularly, and not for each slot. */
  SlotSizes slotSizes();

  /** A slot's share of the key tables, which {@link #measure} leaves out. */
  long tableBytes(int slot);

  /**
   * @param bytes what the slots take at their source; 0 if it does not say
   * @param drains true if the source is leaving
   */
  ImportRoom importRoom(Session link, long bytes, boolean drains);

  /** The keys of the databases that are not spread. */
  long wholeKeys();

  /** How many CROSSSLOT errors this node has counted. */
  long crossSlotErrors();

  /** True if the spread database has search indexes. */
  boolean hasIndexes();

  /** True without a key in any database. */
  boolean isEmpty();

  /** The sources of the function libraries, by name. */
  SnapshotMap<byte[]> libraries();

  /** Removes and adds these sources here and on the replicas; returns why it cannot, or null. */
  String changeLibraries(List<byte[]> removed, List<byte[]> added);
}
