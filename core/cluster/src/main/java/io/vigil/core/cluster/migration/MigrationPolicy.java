package io.vigil.core.cluster.migration;

/** The slot migration rules that depend on the shard's consistency mode. */
public interface MigrationPolicy {
  /** The handoff for an export that starts now; {@code standard} unless the mode has its own. */
  Handoff exportHandoff(Handoff standard);

  /** Likewise for an import; {@code sourceGroup} is null unless the source has named one. */
  Handoff importHandoff(String sourceGroup, Handoff standard);

  void importStarted();

  /** False while the ownership of slots is unsettled, so that no key may be deleted. */
  boolean mayDeleteKeys();

  /** True if the keys of {@code slot} must be kept, whatever the slot map says. */
  boolean needsKeysOf(int slot);

  /** True if the slot map decides which keys are kept, in addition to {@link #needsKeysOf}. */
  boolean trustsSlotMap();
}
