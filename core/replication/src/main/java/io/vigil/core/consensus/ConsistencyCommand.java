package io.vigil.core.consensus;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** CONSISTENCY: the decisions that can lose writes, which a node leaves to the operator. */
public final class ConsistencyCommand {
  private static final List<String> HELP =
      List.of(
          "ACCEPT-LOSS",
          "    Make this node the primary and only voter. Writes that it lacks are lost.",
          "    Outside a group and strong mode, go on without the confirmation of the Sentinels",
          "    or the cluster's other primaries. Writes are lost if they have replaced this node.",
          "FORK",
          "    With vigil-group, make copies of a group's nodes a new group with the same data.",
          "REMOVE <voter> [<voter> ...]",
          "    Remove a voter that is gone for good, by its id or name in INFO replication.",
          "    With vigil-group, remove any number of nodes, also running ones.",
          "SWITCH <site> [FORCE]",
          "    Make that vigil-group-site the active one, without a loss. With FORCE, promote",
          "    this node's site after a disaster. Writes that it lacks are lost.",
          "    On a site that still serves, FORCE overrules a promotion of the other one.");

  private final Consensus node;

  private final BooleanSupplier acceptsWithoutVoters;

  /**
   * {@code acceptsWithoutVoters} is ACCEPT-LOSS outside strong mode, and false if it does nothing.
   */
  public ConsistencyCommand(Consensus node, BooleanSupplier acceptsWithoutVoters) {
    this.node = node;
    this.acceptsWithoutVoters = acceptsWithoutVoters;
  }

  public CommandSpec spec() {
    return declare("consistency", -2)
        .routing(Routing.THIS_NODE)
        .summary("Manages the voters of a strongly consistent group.")
        .container(
            change("accept-loss", 2)
                .summary("Forces a promotion without a majority, accepting data loss.")
                .handler(this::acceptLoss),
            change("fork", 2)
                .summary("Makes copies of a group's nodes a new group.")
                .handler(this::fork),
            Help.command(CommandGroup.SERVER, "7.0.0").handler(Help.of(HELP)),
            change("remove", -3)
                .arguments(arg("voter", STRING).multiple())
                .summary("Removes an offline voter, or any nodes of a group.")
                .handler(this::remove),
            change("switch", -3)
                .arguments(arg("site", STRING), flag("force", "FORCE").optional())
                .summary("Makes a group's standby site the active one.")
                .handler(this::switchSite));
  }

  private static CommandSpec.Builder declare(String name, int arity) {
    return command(name).group(CommandGroup.SERVER).since("7.0.0").arity(arity).complexity("O(1)");
  }

  private static CommandSpec.Builder change(String name, int arity) {
    return declare(name, arity)
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NOSCRIPT,
            CommandFlag.STALE,
            CommandFlag.NO_MULTI,
            CommandFlag.NO_ASYNC_LOADING);
  }

  private void requireData() {
    if (node.isWitness()) {
      throw new CommandError("ERR This node is a witness and has no data. Use a data node");
    }
  }

  private void acceptLoss(Invocation in) {
    if (acceptsWithoutVoters.getAsBoolean()) {
      in.reply().ok();
      return;
    }
    requireData();
    if (node.takesPart() && node.manager.mayOverruleOtherSite()) {
      node.manager.switchSite(in, node.manager.site(), true);
      return;
    }
    requireLoss();
    in.reply().ok(); // First, because a promotion disconnects the clients.
    boolean repeated = node.isNewPrimary() && node.view().voters().size() == 1;
    if (!repeated) {
      node.manager.takeOver();
      node.acceptLoss(node.manager.isApart());
    }
  }

  private void requireLoss() {
    if (!node.takesPart()) {
      throw new CommandError(
          "ERR This node is not set to vigil-consistency strong, and waits for no Sentinel or other"
              + " primary");
    }
    if (node.isServing()) {
      throw new CommandError("ERR This primary has a majority, so there is no loss to accept");
    }
    if (node.handshakes().isVoting() && node.log.isSourceResponsive()) {
      throw new CommandError("ERR This replica is connected to its primary. Run the command there");
    }
    if (node.manager.nominatesItself()) {
      requireBestSurvivor();
    }
    if (node.rivals.isRivalRunning() && (!node.view().isActive() || node.forced.overruleView())) {
      throw new CommandError("ERR " + node.rivals.explanation());
    }
  }

  private void switchSite(Invocation in) {
    boolean force = in.count() == 4 && in.is(3, "FORCE");
    if (in.count() > 3 && !force) {
      throw CommandError.SYNTAX;
    }
    node.manager.switchSite(in, in.text(2), force);
  }

  private void fork(Invocation in) {
    requireData();
    if (!node.manager.nominatesItself()) {
      throw new CommandError("ERR This node has no vigil-group");
    }
    Leadership leadership = node.leadership();
    if (leadership == null) {
      requireBestSurvivor();
      if (!node.manager.isApart() && !node.formation.holdsForeignCopy()) {
        throw new CommandError(
            "ERR This node is neither a primary nor a copy with a vigil-group line of its own");
      }
    } else if (!node.isViewFinal()) {
      throw new CommandError(
          "TRYAGAIN This primary does not serve yet, or its voters are changing");
    }
    in.reply().ok();
    node.acceptLoss(true);
  }

  private void requireBestSurvivor() {
    Peers.Peer ahead = node.peers.furthestAhead();
    var leaders = node.peers.members().stream().filter(peer -> peer.status.has(Status.LEADING));
    var survivor =
        new SurvivorVerdict.Snapshot(
            node.status(),
            node.position(),
            leaders.map(peer -> peer.address).findFirst().orElse(null),
            ahead == null ? null : ahead.address,
            node.manager.isApart() && node.manager.ownAddress() == null,
            !node.manager.peers().isEmpty(),
            node.peers.any(node.sharedState::lacks),
            node.peers.anyRefuses());
    SurvivorVerdict verdict = SurvivorVerdict.of(survivor);
    if (verdict != SurvivorVerdict.BEST) {
      throw new CommandError(verdict.error(survivor));
    }
  }

  private void remove(Invocation in) {
    Leadership leadership = node.leadership();
    if (leadership == null || !leadership.isEstablished()) {
      throw new CommandError(
          "ERR Only the elected primary of a strongly consistent group can remove a voter");
    }
    View next =
        node.manager.keepsMembersInView()
            ? withoutMembers(in, leadership)
            : withoutOfflineVoter(in, leadership);
    if (!leadership.isViewCommitted()) {
      throw new CommandError("TRYAGAIN The previous change of voters has not committed yet");
    }
    leadership.changeVoters(next);
    node.log.holdReplyUntilCommit();
    in.reply().ok();
  }

  private List<View.Voter> named(String wanted) {
    List<View.Voter> named =
        node.view().members().stream()
            .filter(each -> each.id().equals(wanted) || each.name().equals(wanted))
            .toList();
    if (named.isEmpty()) {
      throw new CommandError("ERR No such voter. INFO replication lists them");
    }
    return named;
  }

  /** {@link Membership} then takes their votes; a primary among them hands over first. */
  private View withoutMembers(Invocation in, Leadership leadership) {
    List<String> ids = new ArrayList<>();
    for (int i = 2; i < in.count(); i++) {
      named(in.text(i)).forEach(voter -> ids.add(voter.id()));
    }
    View next = node.view().removing(ids);
    View left =
        next.withVoters(next.voters().stream().filter(each -> !next.isRemoved(each.id())).toList());
    if (left.witness() != null && !left.hasRoomForWitness(left.witness().name())) {
      throw new CommandError(
          "ERR A group with a witness needs two data nodes. Add the new data node first, or remove"
              + " the witness too");
    }
    requireMajority(left, leadership);
    return next;
  }

  private View withoutOfflineVoter(Invocation in, Leadership leadership) {
    if (in.count() > 3) {
      throw new CommandError("ERR Remove one voter at a time");
    }
    View.Voter voter =
        named(in.text(2)).stream()
            .filter(each -> !leadership.isOnItsWay(each.id()))
            .findFirst()
            .orElseThrow(
                () ->
                    new CommandError(
                        "ERR That voter is online. Set it to vigil-consistency async, or shut it"
                            + " down first"));
    View next = node.view().without(voter);
    requireMajority(next, leadership);
    return next;
  }

  private static void requireMajority(View remaining, Leadership leadership) {
    if (!remaining.hasMajority(leadership::isOnline)) {
      throw new CommandError("ERR No majority of the remaining voters is online");
    }
  }
}
