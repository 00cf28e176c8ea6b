package io.vigil.core.keyspace;

import org.junit.jupiter.api.Nested;

/** What holds of a keyspace holds of one that keeps its keys by hash slot, too. */
class KeyspaceBySlotTest {
  @Nested
  class Strings extends KeyspaceModelTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  class Collections extends CollectionModelTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  class Snapshots extends SnapshotCursorTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  class Expiry extends ExpiryTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  class Eviction extends EvictorTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  class Memory extends MemoryLimitTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }
}
