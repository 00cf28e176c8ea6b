package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.env.Clock;
import io.vigil.core.spec.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the Sentinels have lately told this data node about its group. */
public final class SentinelHints implements Manager {
  /** Sentinels repeat their hint with every INFO, at least once a second while it matters. */
  private static final long CURRENT_MS = 3_000;

  private static final long KEPT_MS = 30_000;
  private static final int MAX_SENTINELS = 64;

  /**
   * One Sentinel's view.
   *
   * @param self its address for this node
   * @param primary whether it takes this node for the primary
   * @param formed whether it has seen the group in strong mode
   * @param majority how many Sentinels it takes to authorize a failover
   */
  record Hint(
      Address self,
      List<Address> peers,
      boolean primary,
      boolean formed,
      long majority,
      long atMs) {}

  private final Clock clock;
  private final Supplier<String> origin;
  private final Supplier<Address> announced;
  private final LinkedHashMap<String, Hint> hints = new LinkedHashMap<>();

  /** {@code announced} supplies this node's own idea of its address, or null. */
  public SentinelHints(Clock clock, Supplier<String> origin, Supplier<Address> announced) {
    this.clock = clock;
    this.origin = origin;
    this.announced = announced;
  }

  void add(String sentinel, Hint hint) {
    hints.values().removeIf(old -> hint.atMs() - old.atMs() > KEPT_MS);
    hints.put(sentinel, hint);
    if (hints.size() > MAX_SENTINELS) {
      Sequences.removeFirst(hints.entrySet());
    }
  }

  private List<Hint> current() {
    return hints.values().stream()
        .filter(hint -> clock.monotonicMs() - hint.atMs() < CURRENT_MS)
        .toList();
  }

  @Override
  public List<Address> peers() {
    return hints.values().stream().flatMap(hint -> hint.peers().stream()).distinct().toList();
  }

  @Override
  public boolean knowsAllPeers() {
    return false;
  }

  @Override
  public String ownName() {
    Address address = ownAddress();
    return address == null ? "" : address.toString();
  }

  @Override
  public boolean needsAnnouncements() {
    return true;
  }

  @Override
  public Refusal refusal(String reason) {
    return Refusal.error("MASTERDOWN " + reason);
  }

  @Override
  public Consumer<Invocation> requestHandler(Consensus node) {
    return new SentinelRequests(node, this);
  }

  @Override
  public String nodeId() {
    return "";
  }

  @Override
  public String origin() {
    return origin.get();
  }

  @Override
  public Address ownAddress() {
    return hints.isEmpty() ? announced.get() : Sequences.first(hints.entrySet()).getValue().self();
  }

  @Override
  public boolean remembersGroup() {
    return current().stream().anyMatch(Hint::formed);
  }

  @Override
  public Optional<Objection> objectionToForming(boolean requested) {
    return requested || namesThisNode()
        ? Optional.empty()
        : Optional.of(() -> "waiting for a majority of Vigil Sentinels to form the group");
  }

  @Override
  public boolean mayDissolve() {
    return true;
  }

  @Override
  public boolean namesThisNode() {
    List<Hint> naming = current().stream().filter(Hint::primary).toList();
    return !naming.isEmpty() && naming.stream().allMatch(hint -> naming.size() >= hint.majority());
  }
}
