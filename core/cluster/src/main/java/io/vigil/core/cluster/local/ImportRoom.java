package io.vigil.core.cluster.local;

/** The memory for one import of slots. A returned text says why the import must fail. */
public interface ImportRoom {
  /** For a cluster, in which an import evicts keys as any write does. */
  ImportRoom UNRESERVED = new ImportRoom() {};

  /** Before the first key. */
  default String reserve() {
    return null;
  }

  /** Before a command of the source; {@link #leave} must follow unless it is refused. */
  default String enter(long commandBytes) {
    return null;
  }

  default String leave() {
    return null;
  }

  default void release() {}
}
