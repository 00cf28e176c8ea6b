package io.vigil.core.persist.load;

/** Decides what a load does about damaged files. By default the node stops. */
public interface DamageHandler {
  DamageHandler STOPS = new DamageHandler() {};

  /** Called after the damage has been logged; true if the node goes on without these files. */
  default boolean recoversFromDamage() {
    return false;
  }

  /** True at a start, when garbage in writes that were never fsynced is no sign of damage. */
  default boolean mayFollowPowerCut() {
    return false;
  }
}
