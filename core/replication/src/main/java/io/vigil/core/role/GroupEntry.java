package io.vigil.core.role;

/** Whether a node of a self-managed group still follows the primary that its group will succeed. */
public interface GroupEntry {
  GroupEntry NONE = new GroupEntry() {};

  /** True with {@code vigil-group}. */
  default boolean hasGroup() {
    return this != NONE;
  }

  /** While it does, that primary and its Sentinels decide on this node's role. */
  default boolean followsOutsider() {
    return false;
  }

  /** Why the group could not form if this node were promoted now; null if it could. */
  default String objectionToPromotion() {
    return null;
  }
}
