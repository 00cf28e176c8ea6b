package io.vigil.core.keyspace;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** What holds of a keyspace holds of one that keeps its keys by hash slot, too. */
class KeyspaceBySlotTest {
  @Nested
  @Tag("extended")
  class Strings extends KeyspaceModelTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  @Tag("extended")
  class Collections extends CollectionModelTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  @Tag("extended")
  class Snapshots extends SnapshotCursorTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }

  @Nested
  @Tag("extended")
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
  @Tag("extended")
  class Memory extends MemoryLimitTest {
    @Override
    boolean bySlot() {
      return true;
    }
  }
}
