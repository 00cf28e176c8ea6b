package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import java.util.BitSet;

/** What this node's shard may serve, by its own ledger. Only a serving primary's answers count. */
public interface LocalSlots {

  /** The request {@code PART ranges command...} runs a whole-keyspace command over those slots. */
  String PART = "vigil slots";

  /** Before the ranges of a flush: it deletes those slots' keys, and leaves all others. */
  String ONLY = "only ";

  /** The request {@code SCRIPT source} caches a script as EVAL would. */
  String SCRIPT = "vigil script";

  /** The text of the refusal with which a router has a shard count one of its own errors. */
  String CROSS_SLOT = "CROSSSLOT refused by the router";

  static boolean isPart(Arguments request) {
    return request.length(0) == PART.length()
        && request.count() > 2
        && request.is(0, "VIGIL SLOTS");
  }

  static boolean isScript(Arguments request) {
    return request.length(0) == SCRIPT.length()
        && request.count() == 2
        && request.is(0, "VIGIL SCRIPT");
  }

  /** Hears of changes between commands. */
  @FunctionalInterface
  interface Listener {
    /** Slots were gained, lost, held or released; {@code lost} may be empty. */
    void changed(BitSet lost);
  }

  /** The database that is spread. */
  int database();

  /** The slots that it serves. The caller must not change or keep the set. */
  BitSet owned();

  default boolean owns(int slot) {
    return owned().get(slot);
  }

  /** The slots that must not change now: those in the last step of a move, in either direction. */
  BitSet held();

  default boolean isHeld(int slot) {
    return held().get(slot);
  }

  /** True if it serves the other databases. */
  boolean isFirst();

  /** The error for a command on its data while the group is no member; otherwise null. */
  String objection();

  /** See {@link ShardMap#spread}. */
  boolean isSpread();

  /** The first group, while alone, has run a command that would fail once it is spread. */
  void sawCrossSlot(String command);

  void listen(Listener listener);
}
