package io.vigil.core.shards;

import io.vigil.core.base.SlotRanges;
import io.vigil.core.router.LocalSlots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The conclusions from the ledger that the command path reads. */
public final class OwnSlots implements LocalSlots {
  /** The names of such commands that the shared state has yet to record. */
  final Set<String> crossSlot = new TreeSet<>();

  private final int database;
  private final List<Listener> listeners = new ArrayList<>();
  private BitSet owned = new BitSet();
  private BitSet held = new BitSet();
  private boolean first;
  private boolean spread;
  private String objection;

  public OwnSlots(int database) {
    this.database = database;
  }

  /** Call between commands, with sets that will not change. */
  public void update(BitSet nowOwned, BitSet nowHeld, boolean nowFirst, boolean nowSpread) {
    if (nowOwned.equals(owned)
        && nowHeld.equals(held)
        && nowFirst == first
        && nowSpread == spread) {
      return;
    }
    BitSet lost = SlotRanges.minus(owned, nowOwned);
    owned = nowOwned;
    held = nowHeld;
    first = nowFirst;
    spread = nowSpread;
    listeners.forEach(listener -> listener.changed(lost));
  }

  /** Call between commands. */
  void object(String error) {
    if (!Objects.equals(error, objection)) {
      objection = error;
      listeners.forEach(listener -> listener.changed(new BitSet()));
    }
  }

  @Override
  public String objection() {
    return objection;
  }

  @Override
  public int database() {
    return database;
  }

  @Override
  public BitSet owned() {
    return owned;
  }

  @Override
  public BitSet held() {
    return held;
  }

  @Override
  public boolean isFirst() {
    return first;
  }

  @Override
  public boolean isSpread() {
    return spread;
  }

  @Override
  public void sawCrossSlot(String command) {
    crossSlot.add(command);
  }

  @Override
  public void listen(Listener listener) {
    listeners.add(listener);
  }
}
