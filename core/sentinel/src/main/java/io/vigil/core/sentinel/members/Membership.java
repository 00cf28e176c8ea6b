package io.vigil.core.sentinel.members;

import io.vigil.core.base.Invariant;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.sentinel.config.StateFields;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Maintains a group's {@link MemberList}. Hello messages only discover Sentinels: a discovered one
 * becomes a voter, and a replaced one stops being one, when a majority of the voters agrees.
 */
public final class Membership {
  private static final int RETRY_MS = 1_000;

  private final LocalSentinel sentinel;
  private final MonitoredPrimary group;
  final MemberContacts contacts;

  /** Null until another Sentinel is known. */
  private MemberAgreement state;

  /** The last state that reached the disk; the only one that others may see. */
  private MemberAgreement durable;

  /** Known Sentinels that do not take part: those of Redis and Valkey. */
  private final Set<String> stock = new TreeSet<>();

  /** Known Sentinels that a majority removed from the list. */
  private final Set<String> retired = new TreeSet<>();

  /** Voters that the operator dropped, as by SENTINEL RESET, and that were not heard since. */
  private final Set<String> dismissed = new TreeSet<>();

  private final Map<String, String> standIns = new TreeMap<>();
  private long dismissedMs;
  private long nextBallotMs = Long.MIN_VALUE;
  private boolean saving;

  public Membership(MonitoredPrimary group) {
    this.sentinel = group.sentinel();
    this.group = group;
    this.contacts = new MemberContacts(group);
  }

  public void start() {
    dismissedMs = sentinel.nowMs();
    if (state == null && !group.sentinels().isEmpty()) {
      change(firstState());
    }
    prune();
  }

  private MemberAgreement firstState() {
    long wallMs = sentinel.env().clock().wallMs();
    return MemberAgreement.on(MemberList.first(wallMs, sentinel.myId(), knownIds()));
  }

  private Set<String> knownIds() {
    Set<String> ids = new TreeSet<>(group.sentinelIds());
    ids.add(sentinel.myId());
    return ids;
  }

  // ---- majorities

  public List<String> voters() {
    return state == null
        ? List.copyOf(knownIds())
        : state.list().voters().stream().filter(id -> !dismissed.contains(id)).toList();
  }

  private boolean isMajority(Predicate<String> counts) {
    List<String> voters = voters();
    return voters.stream().filter(counts).count() > voters.size() / 2;
  }

  /** True if the list lets these Sentinels elect a leader. It binds no group with stock ones. */
  public boolean authorizes(Predicate<String> supports) {
    // During a replacement the list has both ids of one Sentinel, which still counts once.
    List<String> voters =
        voters().stream().map(id -> standIns.getOrDefault(id, id)).distinct().toList();
    long votes = voters.stream().filter(supports).count();
    return !stock.isEmpty() || voters.isEmpty() || votes > voters.size() / 2;
  }

  /** True if a majority of the list voted for this Sentinel, a candidate in {@code epoch}. */
  public boolean elects(long epoch) {
    String myId = sentinel.myId();
    return authorizes(
        id -> {
          OtherSentinel other = group.findSentinel(id);
          return other == null
              ? id.equals(myId)
              : other.votedEpoch() == epoch && myId.equals(other.votedLeader());
        });
  }

  /** True while a majority confirms this version of the list, and no stock Sentinel is known. */
  boolean allowsForgetting() {
    return state == null
        ? group.sentinels().isEmpty()
        : stock.isEmpty() && isMajority(this::isInSync);
  }

  /** True for a Sentinel that is no voter and whose place another has taken. */
  boolean isReplaced(String id) {
    List<String> voters = voters();
    return !voters.contains(id)
        && (retired.contains(id) || voters.stream().anyMatch(v -> contacts.replaces(v, id)));
  }

  private boolean isInSync(String id) {
    MemberAgreement reported = durableStateOf(id);
    return contacts.isLive(id) && reported != null && reported.list().equals(state.list());
  }

  private MemberAgreement durableStateOf(String id) {
    return id.equals(sentinel.myId()) ? durable : contacts.agreement(id);
  }

  // ---- discovery

  public boolean canSave(String id) {
    return contacts.canSave(id);
  }

  public boolean isStock(String id) {
    return stock.contains(id);
  }

  /**
   * How many Sentinels share one with every electing majority; 0 if any known Sentinel would
   * promote a replica that is not in sync. Replaced Sentinels do not raise it, since they are off
   * the list.
   */
  public long inSyncQuorum() {
    if (group.sentinelIds().stream().anyMatch(id -> isStock(id) || contacts.inSync(id) == null)) {
      return 0;
    }
    int ofKnown = Math.max(1, knownIds().size() + 1 - group.votesNeeded());
    List<String> voters = voters();
    return voters.contains(sentinel.myId()) ? Math.min(ofKnown, (voters.size() + 1) / 2) : ofKnown;
  }

  /** True until a Sentinel has reported a configuration and a set that are as new as this one's. */
  public boolean isOutdated(String id) {
    InSyncSet theirs = contacts.inSync(id);
    return theirs != null
        && group.inSync().binds()
        && (theirs.version() < group.inSync().get().version()
            || Long.compareUnsigned(contacts.configEpoch(id), group.configEpoch()) < 0);
  }

  /** True once a Sentinel has reported that its failover in {@code epoch} has ended. */
  public boolean hasEndedFailover(String id, long epoch) {
    return id != null && Long.compareUnsigned(contacts.idleIn(id), epoch) >= 0;
  }

  void markStock(String id) {
    if (stock.add(id)) {
      sentinel.saveConfiguration();
    }
  }

  public void heardHello(String id) {
    contacts.heard(id);
    dismissed.remove(id);
    standIns.remove(id);
  }

  /**
   * A new id appeared at a known address, usually after a restart with a fresh file. It votes in
   * its predecessor's place in elections, but not on changes of the list.
   */
  public void displaced(String predecessor, String successor) {
    standIns.replaceAll((voter, standIn) -> standIn.equals(predecessor) ? successor : standIn);
    standIns.put(predecessor, successor);
  }

  /** The operator's override: voters that stay silent from now on no longer count. */
  public void reset() {
    dismissed.addAll(voters());
    dismissed.remove(sentinel.myId());
    dismissedMs = sentinel.nowMs();
    standIns.clear();
    prune();
  }

  /** Drops what is recorded about Sentinels that are neither known nor listed. */
  private void prune() {
    Set<String> ids = knownIds();
    List<String> listed = state == null ? List.of() : state.list().voters();
    stock.retainAll(ids);
    retired.retainAll(ids);
    listed.forEach(retired::remove);
    dismissed.retainAll(listed);
    standIns.keySet().retainAll(listed);
    standIns.values().retainAll(ids);
    ids.addAll(listed);
    contacts.track(ids);
  }

  // ---- agreement

  public MemberReport report() {
    boolean canSave = sentinel.saveFailure() == null;
    long idleIn = group.failover().inProgress() ? 0 : sentinel.currentEpoch();
    return new MemberReport(
        sentinel.myId(),
        canSave,
        durable,
        standIns,
        group.configEpoch(),
        group.inSync().get(),
        idleIn);
  }

  public void receive(MemberReport report) {
    if (group.findSentinel(report.sender()) == null) {
      return;
    }
    contacts.reported(report);
    if (stock.remove(report.sender())) {
      sentinel.saveConfiguration();
    }
    if (report.inSync() != null && report.configEpoch() == group.configEpoch()) {
      group.inSync().learn(report.inSync());
    }
    MemberAgreement theirs = report.agreement();
    if (theirs != null) {
      boolean adopts = state == null || yieldsTo(theirs.list());
      change((adopts ? MemberAgreement.on(theirs.list()) : state).receive(theirs));
    } else if (state == null) {
      change(firstState());
    }
    report.standIns().forEach(this::learnStandIn);
    advance();
  }

  private void learnStandIn(String voter, String standIn) {
    Set<String> known = knownIds();
    if (!known.contains(voter) && known.contains(standIn)) {
      standIns.putIfAbsent(voter, standIn);
    }
  }

  /**
   * Of two lists created independently the older wins. Clocks can be wrong, so a voter in a
   * minority never trades its list for one that lacks the voters it cannot reach.
   */
  private boolean yieldsTo(MemberList other) {
    return other.origin().compareTo(state.list().origin()) < 0
        && (!voters().contains(sentinel.myId())
            || other.voters().containsAll(voters())
            || isMajority(contacts::isLive));
  }

  /** Called about once a second. */
  public void tick() {
    prune();
    save();
    advance();
  }

  private void advance() {
    long nowMs = sentinel.nowMs();
    boolean rediscovering = !dismissed.isEmpty() && nowMs - dismissedMs <= MemberContacts.FRESH_MS;
    if (state == null || !state.equals(durable) || rediscovering || sentinel.isTilted()) {
      return;
    }
    List<String> voters = voters();
    if (voters.isEmpty()) {
      // The operator dismissed every voter, so nobody is left to ask.
      change(MemberAgreement.on(state.list().admit(sentinel.myId())));
      return;
    }
    List<MemberAgreement> reports =
        voters.stream().map(this::durableStateOf).filter(Objects::nonNull).toList();
    MemberList wanted =
        state.list().next(dismissed, this::replaces, group.sentinelIds(), this::isInSync);
    Invariant.check(
        wanted == null || Math.abs(wanted.voters().size() - state.list().voters().size()) == 1,
        "a new member list does not differ by one voter");
    MemberAgreement next = state.advance(sentinel.myId(), reports, voters.size() / 2 + 1, wanted);
    boolean pending = wanted != null || state.proposal() != null;
    if (next.equals(state) && pending && nowMs >= nextBallotMs && isMajority(this::isInSync)) {
      next = state.prepare(sentinel.myId());
    }
    change(next);
  }

  private boolean replaces(String spare, String voter) {
    return spare.equals(standIns.get(voter))
        || (!isStock(voter) && contacts.replaces(spare, voter));
  }

  private void change(MemberAgreement next) {
    if (next.equals(state)) {
      return;
    }
    MemberList before = state == null ? null : state.list();
    MemberList list = next.list();
    state = next;
    // A ballot in progress gets time to finish, more after each one that did not.
    int backoffMs = RETRY_MS * (int) Math.min(next.promised().round(), 10);
    nextBallotMs = sentinel.nowMs() + backoffMs + sentinel.rng().nextInt(backoffMs + 1);
    if (!list.equals(before)) {
      if (before != null && list.supersedes(before)) {
        retired.addAll(before.voters()); // prune() keeps those that left
      }
      prune();
      String text = " #version " + list.version() + " voters " + list.voters().size();
      sentinel.events().notice("+members", group, text);
    }
    save();
  }

  private void save() {
    if (saving || Objects.equals(state, durable)) {
      return;
    }
    saving = true;
    MemberAgreement written = state;
    sentinel.saveConfiguration(
        error -> {
          saving = false;
          if (error == null && !group.isReleased()) {
            durable = written;
            group.sentinels().forEach(other -> other.exchange().sendNow());
            save();
            advance();
          }
        });
  }

  // ---- persistence

  public void write(StateFields out) {
    out.putAll("stock", stock);
    if (state != null) {
      state.write(out);
      out.putAll("known", knownIds());
      out.putAll("retired", retired);
      out.putAll("dismissed", dismissed);
      MemberReport.writeStandIns(out, standIns);
    }
  }

  public void read(StateFields in) {
    standIns.putAll(MemberReport.readStandIns(in));
    state = MemberAgreement.read(in);
    durable = state;
    stock.addAll(in.all("stock"));
    retired.addAll(in.all("retired"));
    dismissed.addAll(in.all("dismissed"));
    // Deleting a known-sentinel line from the file dismisses that Sentinel, as it does in Redis.
    dismissed.addAll(in.all("known"));
    dismissed.removeAll(knownIds());
  }
}
