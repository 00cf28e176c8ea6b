package io.vigil.sim;

import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Contact;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Clones of a self-managed group's nodes, and strangers at their addresses. None may join it. */
final class Outsiders {
  static final String JOINED = "An outsider has joined the group";
  static final String DIALED = "A clone with a list of its own has dialed the original";

  private static final long CHECK_EVERY_MS = 10;
  private static final String BASE = "protected-mode no\ndatabases " + PrivateKeys.DATABASES + "\n";

  private final SelfManagedGroup group;
  private final Scenario scenario;
  private final List<SimMachine> running = new ArrayList<>();

  /** The clones that have a list of their own. */
  private final List<SimMachine> staging = new ArrayList<>();

  /** By the member whose address each has. */
  private final Map<SimMachine, SimMachine> strangers = new LinkedHashMap<>();

  private boolean checking;

  Outsiders(SelfManagedGroup group) {
    this.group = group;
    this.scenario = group.scenario;
  }

  /** Starts a copy of that machine, with its configuration file, at a new address. */
  void cloneMachine(SimMachine member) {
    start(scenario.outsider().restore(member.disk()), member.config());
  }

  /** Copies all disks for a second group, and starts some or all of the copies. */
  void cloneDisks() {
    List<SimMachine> clones =
        group.shuffled(group.servers()).stream()
            .map(member -> scenario.outsider().restore(member.disk()))
            .toList();
    String list =
        clones.stream()
            .map(each -> each.address() + ":" + each.port())
            .collect(Collectors.joining(" "));
    for (SimMachine clone : clones.subList(group.rng.nextInt(3), clones.size())) {
      staging.add(clone);
      start(clone, BASE + "vigil-group " + list + "\n");
    }
  }

  /** Gives a stopped member's address to a node of another name, which may be a group by itself. */
  void replace(SimMachine member) {
    String own = "vigil-group " + member.address() + ":" + member.port() + "\n";
    String config = group.rng.nextInt(2) == 0 ? BASE + own : member.config();
    SimMachine stranger = scenario.outsider().moveTo(member.address());
    strangers.put(member, stranger);
    hideFromClients(stranger);
    start(stranger, config + "vigil-group-name staging\n");
  }

  /** Call after the network has healed. */
  void hideFromClients() {
    strangers.values().forEach(this::hideFromClients);
  }

  /** Clients trust whatever serves at an address that they were given. */
  private void hideFromClients(SimMachine stranger) {
    List<String> clients = new ArrayList<>(List.of(Scenario.CLIENT));
    scenario.machines().stream()
        .filter(SimMachine::isProxy)
        .forEach(each -> clients.add(each.id()));
    SimNetwork.ways(stranger.id(), clients, true, true).forEach(scenario.network::cut);
  }

  /** Returns that member's address to it, if a stranger has it. */
  void vacate(SimMachine member) {
    SimMachine stranger = strangers.remove(member);
    if (stranger != null) {
      running.remove(stranger.kill());
      member.moveTo(member.address());
    }
  }

  void stop() {
    List.copyOf(strangers.keySet()).forEach(this::vacate);
    running.forEach(SimMachine::kill);
    running.clear();
    staging.clear();
  }

  private void start(SimMachine outsider, String config) {
    running.add(outsider.config(config).start());
    if (!checking) {
      checking = true;
      scenario.after(CHECK_EVERY_MS, this::check);
    }
  }

  private void check() {
    for (SimMachine outsider : running) {
      if (outsider.isAlive() && new Controls(consensus(outsider)).isRunning()) {
        check(outsider);
      }
    }
    checking = !running.isEmpty();
    if (checking) {
      scenario.after(CHECK_EVERY_MS, this::check);
    }
  }

  private void check(SimMachine outsider) {
    if (staging.contains(outsider)) {
      for (Contact contact : new Controls(consensus(outsider)).contacts()) {
        Violation.check(!isMember(contact.address().host()), DIALED + ": " + outsider);
      }
      return;
    }
    // Two strangers may form a group of their own.
    Violation.check(
        !outsider.node().replica().isConnected()
            || strangers.containsValue(scenario.machineAt(outsider.node().role().primary().host())),
        JOINED + ": " + outsider);
    View own = consensus(outsider).view();
    for (SimMachine member : group.servers()) {
      boolean shares = own.isActive() && own.group().equals(consensus(member).view().group());
      Violation.check(
          !shares
              || (!strangers.containsValue(outsider) && consensus(outsider).leadership() == null),
          JOINED + ": " + outsider);
    }
  }

  private boolean isMember(String host) {
    return group.servers().contains(scenario.machineAt(host));
  }

  private static Consensus consensus(SimMachine node) {
    return StrongDeployment.consensus(node);
  }
}
