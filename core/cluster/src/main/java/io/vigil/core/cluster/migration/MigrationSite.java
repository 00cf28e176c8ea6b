package io.vigil.core.cluster.migration;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Where slots move: a cluster's node, or a group that is a shard. Ids name the one or the other.
 */
public interface MigrationSite {
  /** The receiver of slots; {@code heardMs} supplies when it was last heard by other means. */
  record Target(String id, Address address, LongSupplier heardMs) {}

  Env env();

  Settings settings();

  SlotData server();

  String selfId();

  boolean isPrimary();

  /** False while ownership must not change, as in the middle of a script. */
  boolean isFree();

  /** Whom this node takes for the slot's owner, or null. */
  String ownerId(int slot);

  /** For how long a node may be silent before the others give it up. */
  long timeoutMs();

  Dialer dialer();

  Credentials credentials();

  /** The command that carries these words as the first on a link. */
  String[] request(List<String> words);

  /** Passes on the last words of ESTABLISH, now or later, unless the move has ended by then. */
  default void establishArguments(
      SlotMigration move, Handoff handoff, Consumer<List<String>> then) {
    then.accept(handoff.establishArguments());
  }

  /** False while an announced import must wait for its first key. */
  default boolean mayImport() {
    return true;
  }

  /** Stops the writes to at least {@link SlotMoves#held}, for {@code forMs} at most. */
  void hold(long forMs);

  /** No export needs that any more. */
  void release();

  /** The slots whose keys may be left over, which the caller may change. */
  BitSet unserved();

  /**
   * False if the keys of such a slot are needed, although its {@link MigrationPolicy} is silent.
   */
  default boolean isForeign(int slot) {
    return true;
  }

  /** Stores {@link #unserved}, unless a new primary derives it. Passes the error or null. */
  default void saveUnserved(Consumer<String> then) {
    then.accept(null);
  }

  default void unservedChanged() {}

  /** For replicas that have no ledger to go by. */
  default void tellReplicas(List<String> words) {}

  default long nowMs() {
    return env().clock().monotonicMs();
  }

  default void schedule(long delayMs, Runnable action) {
    env().timers().schedule(delayMs, action);
  }
}
