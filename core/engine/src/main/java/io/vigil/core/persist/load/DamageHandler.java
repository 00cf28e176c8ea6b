package io.vigil.core.persist.load;

/** Decides what a load does about damaged files. By default the node stops. */
public interface DamageHandler {
  DamageHandler STOPS = new DamageHandler() {};

  /** Called after the damage has been logged; true if the node goes on without these files. */
  default boolean recoversFromDamage() {
    return false;
  }

  /**
   * True if zeros among writes that were not yet fsynced may be cut off like a torn tail. That
   * takes another record of what was acknowledged, which only a voter has.
   */
  default boolean cutsUnsyncedHoles() {
    return false;
  }
}
