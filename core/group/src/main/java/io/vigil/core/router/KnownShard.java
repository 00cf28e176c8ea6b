package io.vigil.core.router;

import io.vigil.core.base.Address;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a {@link Directory} has heard of one shard. The object lasts as long as the shard. */
public final class KnownShard {
  final Map<Address, Integer> clusterPorts = new LinkedHashMap<>();
  PrimaryFinder finder;
  Shard listed;
  BitSet slots = new BitSet();
  String slotsText = "";

  /** Orders the claims: a later one wins while the report of the former owner is on its way. */
  long claimedAt;

  /** Its {@code vigil-shards-split-mset}. A proxy has no settings, so all routers use this. */
  boolean splitsMset;

  KnownShard(Shard listed) {
    this.listed = listed;
  }

  /** Empty for the first group until there is a map. */
  public String id() {
    return listed.id();
  }

  /** The id that its primary has reported, or else {@link #id}. */
  public String reportedId() {
    return finder.group() == null ? id() : finder.group();
  }

  public List<Address> nodes() {
    return listed.nodes();
  }

  public String name() {
    return listed.name();
  }

  public boolean ownsSlots() {
    return !slots.isEmpty();
  }

  public boolean isLeaving() {
    return listed.leaving();
  }

  /** False if its addresses must not be dialed; see {@link Shard#located}. */
  public boolean isLocated() {
    return listed.located();
  }

  /** Null while no node is known to lead. */
  public Address primary() {
    return finder.usablePrimary();
  }

  /** The shard is known to have reached that epoch. */
  public void observe(long epoch) {
    finder.observe(id(), epoch);
  }

  /** The nodes that still lead although a forced promotion has replaced them. */
  public List<Address> overruledPrimaries() {
    return finder.overruledPrimaries();
  }

  public boolean isPrimaryBusy() {
    return finder.isPrimaryBusy();
  }

  /** See {@link io.vigil.core.relay.Outcome#isSilence}. */
  public boolean isNetworkSilent() {
    return finder.isNetworkSilent();
  }

  /** True if none of its nodes replies. */
  public boolean isUnheard() {
    return finder.isUnheard();
  }

  /** Why there is no primary; {@code asker} is "proxy" or "node". */
  public String problem(String asker) {
    return finder.problem(asker);
  }

  public boolean isReachable(Address node) {
    return finder.hears(node);
  }

  /** 0 if that node has none, or has never replied. */
  public int clusterPort(Address node) {
    return clusterPorts.getOrDefault(node, 0);
  }
}
