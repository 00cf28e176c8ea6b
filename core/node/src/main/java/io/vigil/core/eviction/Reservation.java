package io.vigil.core.eviction;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.session.Session;

/**
 * The room that a shard sets aside for an import. Clients' writes count what is left of it as used,
 * and the import fails rather than evict a key or pass the limit.
 */
final class Reservation implements ImportRoom {
  /** The same keys may take one part in so many more than they did at the source. */
  private static final int SLACK = 16;

  /** An import leaves this part of the limit free, since clients' buffers come and go. */
  private static final int SPARE = 64;

  final Session link;
  private final Eviction eviction;
  private final MemoryUse memory;
  private final long announcedBytes;
  private final boolean drains;
  private long reservedBytes;
  private long importedBytes;
  private boolean applying;

  // At the start of the import.
  private long limitBytes;
  private long backlogRoomBytes;

  /** At the start of the running command. */
  private long dataBytes;

  Reservation(
      Eviction eviction, MemoryUse memory, Session link, long announcedBytes, boolean drains) {
    this.eviction = eviction;
    this.memory = memory;
    this.link = link;
    this.announcedBytes = announcedBytes;
    this.drains = drains;
  }

  /** A full cache could not otherwise take the keys of a shard that leaves. */
  boolean mayEvict() {
    return drains && eviction.evictsAnyKey();
  }

  /** True during a command of the import that has its room already. */
  boolean coversCommand() {
    return applying && !mayEvict();
  }

  /** A limit that has been lowered costs the import its room, and the clients no key. */
  long unusedBytes() {
    long backlogGrowth = backlogRoomBytes - eviction.backlogRoomBytes();
    long lost = Math.max(0, limitBytes - eviction.importLimitBytes());
    return Arithmetic.clamp(reservedBytes - importedBytes - backlogGrowth - lost, 0, reservedBytes);
  }

  @Override
  public String reserve() {
    limitBytes = eviction.importLimitBytes();
    backlogRoomBytes = eviction.backlogRoomBytes();
    long keys = announcedBytes + announcedBytes / SLACK;
    // Small values are longer as commands than in memory.
    long needed = keys + Math.min(backlogRoomBytes, 2 * keys) + spareBytes();
    long free = eviction.roomBytes() - spareBytes() + (mayEvict() ? memory.countedDataBytes() : 0);
    if (announcedBytes > 0 && needed > free) {
      return "The slots need "
          + Numbers.humanBytes(needed)
          + " of memory, and the target has room for "
          + Numbers.humanBytes(Math.max(0, free));
    }
    reservedBytes = announcedBytes == 0 || mayEvict() ? 0 : needed;
    eviction.reserve(this);
    return null;
  }

  private long spareBytes() {
    return limitBytes / SPARE;
  }

  @Override
  public String enter(long commandBytes) {
    if (!mayEvict() && commandBytes > eviction.roomBytes()) {
      return exhausted();
    }
    applying = true;
    dataBytes = memory.countedDataBytes();
    return null;
  }

  @Override
  public String leave() {
    applying = false;
    long addedBytes = memory.countedDataBytes() - dataBytes;
    importedBytes += addedBytes;
    // Half of it, because the write that reached the reserved room may have taken a little.
    boolean full = addedBytes > 0 && eviction.roomBytes() < spareBytes() / 2;
    return full && !mayEvict() ? exhausted() : null;
  }

  private String exhausted() {
    return "The target ran out of memory after " + Numbers.humanBytes(Math.max(0, importedBytes));
  }

  @Override
  public void release() {
    eviction.release(this);
  }
}
