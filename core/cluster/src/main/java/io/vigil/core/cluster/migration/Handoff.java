package io.vigil.core.cluster.migration;

import java.util.List;
import java.util.function.Consumer;

/** The last step of one slot migration, in which ownership passes from source to target. */
public interface Handoff {
  /** Starts a request for the slots that names the target's group. */
  String PREPARED = "PREPARED=";

  // ---- at the source

  /** Extra arguments of ESTABLISH. */
  List<String> establishArguments();

  /** True if the target's request fits this handoff; the group is empty if it named none. */
  boolean accepts(String targetGroup);

  /** Gives up the slots, and runs {@code grant} once the target may be told. */
  void release(SlotMigration migration, String targetGroup, Runnable grant);

  /** The migration's message if the target does not claim the granted slots in time. */
  String unconfirmedMessage();

  // ---- at the target

  boolean isReadyToImport();

  /** Passes the request for the slots to {@code send} once it may be sent. */
  void request(SlotMigration migration, Consumer<String> send);

  /** True if a late grant is void; otherwise a grant stands until the target learns of it. */
  boolean grantExpires();

  void take(SlotMigration migration);
}
