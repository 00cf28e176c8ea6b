package io.vigil.core.consensus;

import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.twoSites;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Neither Sentinels nor a cluster: a list of nodes, and answers that a test sets. */
final class FakeManager implements Manager {
  List<Address> peers = List.of(address("b"), address("c"));
  Address ownAddress = address("a");
  boolean selfManaged;
  boolean knowsAllPeers = true;
  boolean needsGroup = true;
  boolean mayDissolve = true;
  boolean needsAnnouncements;
  boolean keepsMembersInView;
  boolean namesThisNode;
  boolean remembersGroup;
  boolean apart;
  boolean witness;
  boolean mayOverrule;
  boolean otherList;
  boolean settled;
  boolean quiet = true;
  boolean stepDue;
  String objectionToForming;
  String objectionToStanding;
  String flags = "";
  String origin = "";
  String site = "";
  String initialSlots = "";
  String strangerId = "";
  String laggardId = "";
  Refusal.Kind refusalKind = Refusal.Kind.ELSEWHERE;

  /** What the node has told its manager, in order. */
  final List<String> events = new ArrayList<>();

  @Override
  public long timeoutMs() {
    return 1_000;
  }

  @Override
  public boolean isWitness() {
    return witness;
  }

  @Override
  public List<Address> peers() {
    return peers;
  }

  @Override
  public boolean knowsAllPeers() {
    return knowsAllPeers;
  }

  @Override
  public String ownName() {
    return address("a").toString();
  }

  @Override
  public boolean needsAnnouncements() {
    return needsAnnouncements;
  }

  @Override
  public Refusal refusal(String reason) {
    return new Refusal(refusalKind, "DOWN " + reason);
  }

  @Override
  public Consumer<Invocation> requestHandler(Consensus node) {
    return in -> in.reply().ok();
  }

  @Override
  public String nodeId() {
    return selfManaged ? ownName() : "";
  }

  @Override
  public String origin() {
    return origin;
  }

  @Override
  public Address ownAddress() {
    return ownAddress;
  }

  @Override
  public boolean needsGroup() {
    return needsGroup;
  }

  @Override
  public Optional<Objection> objectionToForming(boolean requested) {
    return objection(requested ? null : objectionToForming);
  }

  @Override
  public Optional<Objection> objectionToStanding() {
    return objection(objectionToStanding);
  }

  @Override
  public Optional<Objection> objectionTo(Status replica) {
    return objection(replica.id().equals(strangerId) ? "a stranger" : null);
  }

  private static Optional<Objection> objection(String text) {
    return text == null ? Optional.empty() : Optional.of(() -> text);
  }

  @Override
  public boolean remembersGroup() {
    return remembersGroup;
  }

  @Override
  public boolean mayDissolve() {
    return mayDissolve;
  }

  @Override
  public boolean namesThisNode() {
    return namesThisNode;
  }

  @Override
  public boolean keepsMembersInView() {
    return keepsMembersInView;
  }

  @Override
  public String initialSlots() {
    return initialSlots;
  }

  @Override
  public boolean nominatesItself() {
    return selfManaged;
  }

  @Override
  public long heartbeatMs() {
    return selfManaged ? 100 : 0;
  }

  @Override
  public long patienceMs(Status peer) {
    return 1_000;
  }

  @Override
  public String flags() {
    return flags;
  }

  @Override
  public boolean askedBy(Status peer, Session session) {
    if (selfManaged) {
      session.markGroupPeer();
    }
    return !peer.id().equals(strangerId);
  }

  @Override
  public boolean replied(Address from, Status reply) {
    return !reply.id().equals(strangerId);
  }

  @Override
  public boolean keepsUp(String id) {
    return !id.equals(laggardId);
  }

  @Override
  public boolean isApart() {
    return apart;
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  @Override
  public boolean isQuiet() {
    return quiet;
  }

  @Override
  public boolean isStepDue() {
    return stepDue;
  }

  @Override
  public String site() {
    return site;
  }

  @Override
  public String siteOf(Status peer) {
    return selfManaged ? twoSites("east").sites().siteOf(peer.id()) : "";
  }

  @Override
  public boolean mayOverruleOtherSite() {
    return mayOverrule;
  }

  @Override
  public void switchSite(Invocation in, String to, boolean force) {
    in.reply().simple((force ? "force " : "switch to ") + to);
  }

  @Override
  public void askedWhileLoading(Status peer) {
    events.add("asked while loading");
  }

  @Override
  public void step(boolean mayAct) {
    events.add(mayAct ? "step" : "step without acting");
  }

  @Override
  public void stepSkipped() {
    events.add("skip");
  }

  @Override
  public void renewed(Address from, Renewal renewal) {
    events.add(from.host() + " renewed");
  }

  @Override
  public void takeOver() {
    events.add("take over");
  }

  @Override
  public void review() {
    events.add("review");
  }

  @Override
  public void elected() {
    events.add("elected");
  }

  @Override
  public void stop() {
    events.add("stop");
  }

  @Override
  public boolean hasOtherList(Status peer) {
    return otherList;
  }
}
