package io.vigil.core.cluster.strong;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.migration.Handoff;
import io.vigil.core.cluster.migration.MigrationPolicy;
import io.vigil.core.cluster.migration.SlotMoves;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.env.Env;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import io.vigil.core.spec.CommandError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Moves slots between the ledgers of two strong shards by two-phase commit. Each step commits in
 * its shard's log before the other shard hears of it, so any later primary can finish the transfer.
 *
 * <pre>
 * 1. target: incoming, after the last key
 * 2. source: outgoing, slots no longer owned        the decision
 * 3. target: slots owned, incoming removed          or only removed, if the source knows nothing
 * 4. source: outgoing removed
 * </pre>
 */
public final class SlotTransfers implements MigrationPolicy {
  private static final long MAX_INQUIRY_MS = 12_000;

  private final Env env;
  private final LedgerKeeper shard;
  private final Map<String, Inquiry> inquiries = new LinkedHashMap<>();

  public SlotTransfers(Env env, LedgerKeeper shard) {
    this.env = env;
    this.shard = shard;
  }

  @Override
  public Handoff exportHandoff(Handoff standard) {
    return shard.isActive() ? new LedgerHandoff(shard, this, null) : standard;
  }

  @Override
  public Handoff importHandoff(String sourceGroup, Handoff standard) {
    return sourceGroup != null ? new LedgerHandoff(shard, this, sourceGroup) : standard;
  }

  @Override
  public void importStarted() {
    shard.slotsChanged();
  }

  @Override
  public boolean mayDeleteKeys() {
    return !shard.isActive() || shard.isFinal();
  }

  /** True unless the log has settled that this shard needs no key of {@code slot}. */
  @Override
  public boolean needsKeysOf(int slot) {
    return shard.isActive()
        && (shard.ledger().owned().get(slot) || shard.ledger().moving(true).get(slot));
  }

  @Override
  public boolean trustsSlotMap() {
    return !shard.isActive();
  }

  /** Call while the view is final: lets the migrations go on that wait for it. */
  public void committed(SlotMoves moves) {
    for (Handoff handoff : moves.handoffs()) {
      if (handoff instanceof LedgerHandoff logged) {
        logged.committed();
      }
    }
  }

  public void accept(String name) {
    SlotLedger.Transfer transfer = shard.ledger().find(name);
    if (transfer != null) {
      shard.record(shard.ledger().withOwned(transfer.slots(), true).without(transfer));
    }
  }

  /** Answers the other shard. The reply waits for a commit, so a deposed primary sends none. */
  public String outcome(String group, String name, boolean running) {
    Consensus consensus = shard.consensus();
    boolean dissolved = !consensus.view().isActive() && shard.isPrimary();
    if (!shard.groupId().equals(group) || !(consensus.isServing() || dissolved)) {
      throw new CommandError("ERR This node is not the serving primary of that shard");
    }
    shard.log().holdReplyUntilCommit();
    boolean inAllSites = dissolved || consensus.leadership().otherSiteHoldsView();
    return TransferOutcome.of(shard.ledger().find(name), running, inAllSites).wireName;
  }

  /** Asks about the committed transfers whose migration link is gone. */
  public void resolve(Predicate<String> running) {
    List<SlotLedger.Transfer> open =
        shard.consensus().isServing() ? shard.ledger().transfers() : List.of();
    for (Inquiry inquiry : List.copyOf(inquiries.values())) {
      if (!open.contains(inquiry.transfer)) {
        inquiries.remove(inquiry.transfer.name()).close();
      }
    }
    for (SlotLedger.Transfer transfer : open) {
      if (shard.isFinal() && !running.test(transfer.name())) {
        inquiries.computeIfAbsent(transfer.name(), name -> new Inquiry(transfer)).ask();
      }
    }
  }

  private final class Inquiry implements RespLink.Events {
    private final SlotLedger.Transfer transfer;
    private RespLink link;
    private long askedMs = ClusterNode.NEVER;
    private int attempts;

    /** For dialing, login and reply together. It grows, or an overloaded shard never meets it. */
    private long timeoutMs = LinkPolicy.SLOT_OUTCOME.silenceMs();

    Inquiry(SlotLedger.Transfer transfer) {
      this.transfer = transfer;
    }

    void ask() {
      LinkPolicy policy = LinkPolicy.SLOT_OUTCOME;
      if (env.clock().monotonicMs() - askedMs < (link == null ? policy.redialMs() : timeoutMs)) {
        return;
      }
      if (link != null) {
        timeoutMs = Math.min(MAX_INQUIRY_MS, 2 * timeoutMs);
      }
      close();
      askedMs = env.clock().monotonicMs();
      Address node = shard.whomToAsk(transfer, attempts++);
      if (node != null) {
        link = shard.log().connect(node, policy, this);
      }
    }

    @Override
    public void opened() {

      link.send(
          this::answered, shard.request(List.of("OUTCOME", transfer.group(), transfer.name())));
    }

    private void answered(Reply reply) {
      close();
      if (!(reply instanceof Reply.Bulk answer)) {
        env.log().verbose("No outcome of the slot migration " + transfer.name() + " yet: " + reply);
      } else if (shard.isFinal()
          && !shard.log().isBusy()
          && shard.ledger().find(transfer.name()) != null) {
        switch (TransferOutcome.parse(answer.text()).stepFor(transfer)) {
          case WAIT -> {}
          case FORGET -> shard.record(shard.ledger().without(transfer));
          case TAKE_SLOTS -> {
            env.log().notice("Completing the interrupted slot migration " + transfer.name() + ".");
            accept(transfer.name());
          }
        }
      }
    }

    @Override
    public void closed(String reason) {
      link = null;
    }

    void close() {
      if (link != null) {
        link.close();
        link = null;
      }
    }
  }
}
