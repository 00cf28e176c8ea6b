package io.vigil.sim;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.ClusterView;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network.ListenAddress;
import io.vigil.core.node.Node;
import io.vigil.core.resp.Reply;
import io.vigil.sim.ClusterAdmin.Move;
import io.vigil.sim.ClusterAdmin.Order;
import io.vigil.sim.SimNetwork.Way;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A whole cluster in one thread: three primaries with one or two replicas each, clients and an
 * operator, on machines of their own, under the faults of a {@link ClusterFaults}.
 *
 * <pre>
 *   | made as redis-cli does | 30 s of faults, writes go on | healed: must agree in 40 s | mended, checked |
 * </pre>
 *
 * <p>What must hold is said by {@link ClusterWatcher} and {@link ClusterLedger} while it runs, and
 * by {@link #disagreement} in the end. A node that is killed keeps its disk: the append-only file
 * holds what was acknowledged, and {@code nodes.conf} what the node has promised.
 */
final class ClusterWorld {
  static final int PORT = 6379;
  private static final int BUS_PORT = PORT + 10_000;
  private static final long MS = 1_000_000;
  private static final long NODE_TIMEOUT_MS = 2_000;

  /** The timeout, the half of it after which a node is asked, and some ticks. */
  private static final long PARTED_LIMIT_MS = NODE_TIMEOUT_MS + 1_500;

  private static final long FORM_MS = 20_000;
  static final long FAULTS_MS = 30_000;
  private static final long SETTLE_MS = 10_000;
  private static final long HEAL_MS = 30_000;
  private static final long MEND_MS = 20_000;
  private static final long LOOK_MS = 100;
  private static final int LOOKS_PER_COMPARISON = 150;
  private static final int CLIENTS = 3;
  private static final int PRIMARIES = 3;
  private static final String OUTSIDE = "10.0.2.1";

  private final long seed;
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace = new Trace();
  private final SimNetwork network;
  private final Rng faultRng;
  private final ClusterTotals totals = new ClusterTotals();
  private final ClusterWatcher watcher = new ClusterWatcher(totals);
  private final ClusterLedger ledger = new ClusterLedger(totals, this::nowMs, PARTED_LIMIT_MS);
  private final List<String> machines = new ArrayList<>();
  private final Map<String, SimDisk> disks = new LinkedHashMap<>();
  private final Map<String, SimProcess> processes = new LinkedHashMap<>();
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Set<Integer> openSlots = new LinkedHashSet<>();
  private final List<ClusterClient> clients = new ArrayList<>();
  private final ClusterFaults plan;
  private final boolean loud;

  private ClusterAdmin admin;
  private String configuration;

  /** Who is to die as it votes, and then to hear only the other of two candidates; or null. */
  private String splitVoter;

  private List<String> candidates = List.of();
  private long lives;
  private long looks;

  ClusterWorld(long seed, boolean loud) {
    this(seed, loud, new ClusterFaults(Rng.stream(seed, "plan"), FAULTS_MS));
  }

  ClusterWorld(long seed, boolean loud, ClusterFaults plan) {
    this.seed = seed;
    this.loud = loud;
    this.plan = plan;
    this.network = new SimNetwork(scheduler, Rng.stream(seed, "network"), trace);
    this.faultRng = Rng.stream(seed, "faults");
  }

  /** Runs the seed to its end. */
  Outcome<ClusterTotals> run() {
    String violation =
        Violation.foundBy(
            () -> {
              form();
              planFaults();
              scheduler.runUntil(scheduler.nowNanos() + FAULTS_MS * MS);
              heal();
              mend();
              check();
            });
    disks.values().forEach(disk -> totals.refusedDiskWrites += disk.refusedWrites());
    return new Outcome<>(seed, trace.hash(), scheduler.executed(), totals, violation);
  }

  private long nowMs() {
    return scheduler.nowNanos() / MS;
  }

  /** Goes on until something is so; fails when that takes longer than {@code limitMs}. */
  private long await(String what, long limitMs, java.util.function.Supplier<String> obstacle) {
    long startMs = nowMs();
    while (true) {
      String reason = obstacle.get();
      if (reason == null) {
        return nowMs() - startMs;
      }
      if (nowMs() - startMs > limitMs) {
        throw new Violation("%s not after %d ms: %s".formatted(what, limitMs, reason));
      }
      scheduler.runUntil(scheduler.nowNanos() + LOOK_MS * MS);
    }
  }

  // ---- how it is made

  private void form() throws IOException {
    Rng chance = Rng.stream(seed, "configuration");
    configuration =
        """
        port 6379
        protected-mode no
        save ""
        appendonly yes
        repl-timeout 5
        repl-ping-replica-period 1
        repl-diskless-sync-delay 0
        cluster-enabled yes
        cluster-node-timeout %d
        cluster-allow-replica-migration %s
        cluster-require-full-coverage %s
        """
            .formatted(
                NODE_TIMEOUT_MS,
                chance.nextInt(3) == 0 ? "no" : "yes",
                chance.nextInt(2) == 0 ? "no" : "yes");
    List<Integer> following = new ArrayList<>();
    for (int i = 0; i < PRIMARIES; i++) {
      int replicas = 1 + chance.nextInt(2);
      following.addAll(java.util.Collections.nCopies(replicas, i));
    }
    for (int i = 0; i < PRIMARIES + following.size(); i++) {
      machines.add("10.0.0." + (i + 1));
      disks.put(machines.get(i), new SimDisk());
      startNode(machines.get(i));
    }
    admin = new ClusterAdmin(newLife(OUTSIDE).env());
    scheduler.runUntil(200 * MS);
    order("the slots are given", slotOrders());
    await("all have met", FORM_MS, () -> everybodyKnowsAll() ? null : "some are unknown");
    List<Order> roles = new ArrayList<>();
    for (int i = 0; i < following.size(); i++) {
      String primary = views().get(machines.get(following.get(i))).id();
      roles.add(new Order(machines.get(PRIMARIES + i), "CLUSTER", "REPLICATE", primary));
    }
    order("the roles are given", roles);
    await("the new cluster agrees", FORM_MS, this::disagreement);
    startClients();
    look();
  }

  private List<Order> slotOrders() {
    List<Order> orders = new ArrayList<>();
    for (int i = 0; i < PRIMARIES; i++) {
      String first = Integer.toString(i * KeySlot.COUNT / PRIMARIES);
      String last = Integer.toString((i + 1) * KeySlot.COUNT / PRIMARIES - 1);
      orders.add(new Order(machines.get(i), "CLUSTER", "ADDSLOTSRANGE", first, last));
    }
    for (int i = 0; i < machines.size(); i++) {
      String epoch = Integer.toString(i + 1);
      orders.add(new Order(machines.get(i), "CLUSTER", "SET-CONFIG-EPOCH", epoch));
    }
    for (String machine : machines.subList(1, machines.size())) {
      orders.add(new Order(machines.getFirst(), "CLUSTER", "MEET", machine, "6379"));
    }
    return orders;
  }

  private void order(String what, List<Order> orders) {
    Boolean[] done = new Boolean[1];
    admin.sendAll(orders, all -> done[0] = all);
    await(what, FORM_MS, () -> done[0] == null ? "no answer" : null);
    if (!done[0]) {
      throw new Violation(what + ": an order was refused");
    }
  }

  private boolean everybodyKnowsAll() {
    return views().values().stream().allMatch(view -> view.members().size() == machines.size());
  }

  private void startClients() {
    for (int i = 0; i < CLIENTS; i++) {
      Rng rng = Rng.stream(seed, "client " + i);
      ClusterClient client =
          new ClusterClient(newLife(OUTSIDE).env(), "c" + i + ":", machines, rng, ledger, totals);
      client.start();
      clients.add(client);
    }
  }

  private SimProcess newLife(String machine) {
    SimDisk disk = disks.computeIfAbsent(machine, any -> new SimDisk());
    Rng rng = Rng.stream(seed, machine + "/" + lives++);
    SimProcess process =
        new SimProcess(
            machine,
            scheduler,
            network,
            disk,
            trace,
            rng,
            new GroupTotals(),
            (_, message) -> log(machine, message));
    processes.put(machine, process);
    return process;
  }

  private void log(String machine, String message) {
    if (loud) {
      System.out.printf("%9.3f %-8s %s%n", scheduler.nowNanos() / 1e9, machine, message);
    }
    watcher.line(machine, message);
  }

  private void startNode(String machine) throws IOException {
    disks.get(machine).install("node.conf", configuration.getBytes(StandardCharsets.ISO_8859_1));
    Env env = newLife(machine).env();
    ConfigRegistry registry = new ConfigRegistry(new Settings(env.host()));
    try {
      new ConfigLoader(registry, env.disk(), env.host(), env.log(), false)
          .load("/node.conf", null, "");
      Node node = new Node(env, registry);
      node.cluster().open();
      nodes.put(machine, node);
    } catch (ConfigError wrong) {
      throw new Violation(machine + " does not start", wrong);
    }
    Node node = nodes.get(machine);
    env.network().listen(new ListenAddress(machine, PORT, 511, null, 0), node.sessions()::accept);
    env.network()
        .listen(new ListenAddress(machine, BUS_PORT, 511, null, 0), node.cluster()::accept);
    node.start(() -> {});
  }

  // ---- what is looked at while it runs

  /** What each living node holds for true. */
  private Map<String, ClusterView> views() {
    Map<String, ClusterView> views = new LinkedHashMap<>();
    nodes.forEach(
        (machine, node) -> {
          if (processes.get(machine).isAlive()) {
            views.put(machine, ClusterView.of(node.cluster()));
          }
        });
    return views;
  }

  private void look() {
    Map<String, ClusterView> views = views();
    watcher.look(views);
    ledger.look(views, nodes);
    if (++looks % LOOKS_PER_COMPARISON == 0) {
      Map<String, Node> living = new LinkedHashMap<>(nodes);
      living.keySet().retainAll(views.keySet());
      StreamCheck.check(living);
    }
    scheduler.after(LOOK_MS * MS, this::look);
  }

  // ---- faults

  private void takenOver(String machine) {
    ClusterView view = views().get(machine);
    if (view != null && view.self().primary() == null) {
      ledger.takenOver(nodes.get(machine), view.self().slots());
    }
  }

  private void planFaults() {
    for (ClusterFaults.Fault fault : plan.faults()) {
      scheduler.after(fault.atMs() * MS, () -> strike(fault));
    }
    watcher.onVote(this::voted);
    watcher.onMigration(this::migrated);
    watcher.onTakeover(
        machine -> scheduler.after(0, () -> takenOver(machine))); // once the command has ended
  }

  private void strike(ClusterFaults.Fault fault) {
    totals.faults++;
    trace.add(fault.kind().ordinal());
    if (loud) {
      System.out.printf("%9.3f -------- %s%n", scheduler.nowNanos() / 1e9, fault);
    }
    String any = machines.get((int) (fault.pick() % machines.size()));
    String primary = pick(fault.pick(), true);
    String replica = pick(fault.pick(), false);
    long durationMs = fault.durationMs();
    switch (fault.kind()) {
      case KILL_PRIMARY -> kill(primary, durationMs);
      case SPLIT_VOTE -> {
        splitVote(primary);
        kill(primary, durationMs + 8_000);
      }
      case KILL_ANY -> kill(any, durationMs);
      case PART_PRIMARY -> part(primary, durationMs + NODE_TIMEOUT_MS);
      case CUT_OFF -> network.cut(SimNetwork.ways(any, everyMachine(), true, true), durationMs);
      case CUT_ONE_WAY -> {
        boolean outgoing = faultRng.nextInt(2) == 0;
        network.cut(SimNetwork.ways(any, everyMachine(), outgoing, !outgoing), durationMs);
      }
      case SPLIT -> split(durationMs);
      case STALL -> processes.get(any).stall(durationMs);
      case SLOW -> slow(any, faultRng.nextInt(2) == 0, 10 + faultRng.nextLong(600), durationMs);
      case CLOCK_JUMP -> {
        long byMicros = (faultRng.nextLong(240) - 120) * 1_000_000;
        processes.get(any).jumpWallClock(byMicros);
      }
      case BAR_CONFIGURATION -> bar(any, durationMs);
      case FORGET_PROMOTION -> {
        bar(replica, durationMs + 1_000);
        failOver(replica, faultRng.nextInt(2) == 0 ? "FORCE" : "TAKEOVER");
        scheduler.after((200 + faultRng.nextLong(2_000)) * MS, () -> kill(replica, durationMs));
      }
      case POWER_CUT ->
          machines.forEach(machine -> kill(machine, faultRng.nextLong(durationMs + 1)));
      case TAKEOVERS -> {
        for (String machine : machines) {
          scheduler.after(faultRng.nextLong(300) * MS, () -> failOver(machine, "TAKEOVER"));
        }
      }
      case HANDOVER -> failOver(replica);
      case FORCED_FAILOVER -> failOver(replica, "FORCE");
      case TAKEOVER -> failOver(replica, "TAKEOVER");
      case MOVE_SLOT, DIE_IN_MOVE, HANDOVER_IN_MOVE -> moveSlot(fault);
      case MIGRATE -> migrateSlots(fault, primary, false);
      case DIE_IN_MIGRATION -> migrateSlots(fault, primary, true);
    }
  }

  /** A living primary with slots, or a living replica; any node where there is none. */
  private String pick(long pick, boolean primary) {
    List<String> fit = new ArrayList<>();
    views()
        .forEach(
            (machine, view) -> {
              ClusterView.Member self = view.self();
              if (primary ? !self.slots().isEmpty() : self.primary() != null) {
                fit.add(machine);
              }
            });
    List<String> choice = fit.isEmpty() ? machines : fit;
    return choice.get((int) (pick % choice.size()));
  }

  private void kill(String machine, long downMs) {
    SimProcess process = processes.get(machine);
    if (process.isAlive()) {
      totals.kills++;
      process.kill();
      scheduler.after(downMs * MS, () -> restart(machine));
    }
  }

  private void restart(String machine) {
    if (processes.get(machine).isAlive()) {
      return;
    }
    try {
      startNode(machine);
    } catch (IOException failed) {
      throw new Violation(machine + " does not start again", failed);
    }
  }

  private void voted(String machine, String candidateId) {
    if (machine.equals(splitVoter)) {
      splitVoter = null;
      boolean first = idOf(candidates.getFirst()).equals(candidateId);
      String other = first ? candidates.getLast() : candidates.getFirst();
      // Nobody else may remind it of the epoch.
      network.cut(SimNetwork.ways(machine, without(machine, other), true, true), 1_500);
      long downMs = 5 + faultRng.nextLong(50);
      scheduler.after(500_000 + faultRng.nextLong(MS), () -> kill(machine, downMs));
    } else if (plan.killsVoters() && faultRng.nextInt(2) == 0) {
      long downMs = 5 + faultRng.nextLong(200);
      scheduler.after(faultRng.nextLong(2 * MS), () -> kill(machine, downMs));
    }
  }

  /** One replica hears of one voter only, so that it stands in the epoch in which another does. */
  private void splitVote(String primary) {
    String id = idOf(primary);
    List<String> replicas = new ArrayList<>();
    List<String> voters = new ArrayList<>();
    views()
        .forEach(
            (machine, view) -> {
              ClusterView.Member self = view.self();
              if (id.equals(self.primary())) {
                replicas.add(machine);
              } else if (!self.slots().isEmpty() && !machine.equals(primary)) {
                voters.add(machine);
              }
            });
    if (replicas.size() == 2 && !voters.isEmpty()) {
      candidates = replicas;
      splitVoter = voters.get(faultRng.nextInt(voters.size()));
      String lonely = replicas.getFirst();
      network.cut(SimNetwork.ways(lonely, without(lonely, splitVoter), true, true), 6_000);
    }
  }

  private List<String> without(String one, String other) {
    return machines.stream().filter(any -> !any.equals(one) && !any.equals(other)).toList();
  }

  /** The primary loses its cluster, but not the clients. */
  private void part(String machine, long durationMs) {
    network.cut(SimNetwork.ways(machine, machines, true, true), durationMs);
    ledger.parted(machine);
    scheduler.after(durationMs * MS, () -> ledger.joined(machine));
  }

  private void split(long durationMs) {
    List<String> one = new ArrayList<>();
    List<String> other = new ArrayList<>();
    machines.forEach(machine -> (faultRng.nextInt(2) == 0 ? one : other).add(machine));
    one.forEach(machine -> network.cut(SimNetwork.ways(machine, other, true, true), durationMs));
  }

  private List<String> everyMachine() {
    List<String> all = new ArrayList<>(machines);
    all.add(OUTSIDE);
    return all;
  }

  private void slow(String machine, boolean outgoing, long byMs, long durationMs) {
    List<Way> ways = SimNetwork.ways(machine, everyMachine(), outgoing, !outgoing);
    network.slow(ways, byMs * MS, durationMs);
  }

  private void bar(String machine, long durationMs) {
    SimDisk disk = disks.get(machine);
    disk.bar("nodes.conf");
    scheduler.after(durationMs * MS, () -> disk.bar(null));
  }

  /** An operator looks first whether the replica has its primary's data. */
  private void failOver(String replica, String... how) {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "FAILOVER"));
    words.addAll(List.of(how));
    admin.send(
        replica,
        reply -> {
          if (reply instanceof Reply.Array role
              && role.elements().size() == 5
              && role.elements().get(3) instanceof Reply.Bulk state
              && state.text().equals("connected")) {
            admin.send(replica, _ -> {}, words.toArray(String[]::new));
          }
        },
        "ROLE");
  }

  private void moveSlot(ClusterFaults.Fault fault) {
    int slot = ClusterClient.slotOf((int) (fault.pick() % ClusterClient.TAGS));
    String source = null;
    List<String> targets = new ArrayList<>();
    for (Map.Entry<String, ClusterView> entry : views().entrySet()) {
      BitSet slots = entry.getValue().self().slots();
      if (slots.get(slot)) {
        source = entry.getKey();
      } else if (!slots.isEmpty()) {
        targets.add(entry.getKey());
      }
    }
    if (source == null || targets.isEmpty() || !openSlots.add(slot)) {
      return;
    }
    String target = targets.get((int) (fault.pick() / 7 % targets.size()));
    ledger.moves(slot);
    if (fault.kind() == ClusterFaults.Kind.HANDOVER_IN_MOVE) {
      String side = idOf(faultRng.nextInt(2) == 0 ? source : target);
      admin.beginMove(move(slot, source, target), () -> handOver(side));
      return;
    }
    admin.move(
        move(slot, source, target),
        done -> {
          totals.movedSlots += done ? 1 : 0;
          totals.brokenMoves += done ? 0 : 1;
          if (done) {
            openSlots.remove(slot);
            ledger.moved(slot);
          }
        });
    if (fault.kind() == ClusterFaults.Kind.DIE_IN_MOVE) {
      String victim = faultRng.nextInt(2) == 0 ? source : target;
      scheduler.after(faultRng.nextLong(60 * MS), () -> kill(victim, fault.durationMs()));
    }
  }

  private void handOver(String primaryId) {
    views().entrySet().stream()
        .filter(entry -> primaryId.equals(entry.getValue().self().primary()))
        .findFirst()
        .ifPresent(entry -> failOver(entry.getKey()));
  }

  /** Half of the slots of a primary go to another one. */
  private void migrateSlots(ClusterFaults.Fault fault, String source, boolean dies) {
    List<String> targets = new ArrayList<>(primaries());
    targets.remove(source);
    BitSet slots = views().containsKey(source) ? views().get(source).self().slots() : new BitSet();
    if (targets.isEmpty() || slots.cardinality() < 2) {
      return;
    }
    String target = targets.get((int) (fault.pick() / 7 % targets.size()));
    List<String> words = new ArrayList<>(List.of("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"));
    int[] left = {slots.cardinality() / 2};
    SlotRanges.forEach(
        slots,
        (first, last) -> {
          int taken = Math.min(left[0], last - first + 1);
          left[0] -= taken;
          if (taken > 0) {
            words.add(Integer.toString(first));
            words.add(Integer.toString(first + taken - 1));
          }
        });
    words.addAll(List.of("NODE", idOf(target)));
    admin.send(source, _ -> {}, words.toArray(String[]::new));
    if (dies) {
      String victim = faultRng.nextInt(2) == 0 ? source : target;
      long afterNanos = faultRng.nextLong(15 * MS);
      if (faultRng.nextInt(2) == 0) {
        scheduler.after(afterNanos, () -> kill(victim, fault.durationMs()));
      } else {
        List<Way> ways = SimNetwork.ways(source, List.of(target), true, true);
        scheduler.after(afterNanos, () -> network.cut(ways, fault.durationMs()));
      }
    }
  }

  /** A node has taken slots, as its log says, or has failed to. */
  private void migrated(String machine, String ranges, boolean success) {
    if (views().get(machine).self().primary() != null) {
      return; // A replica tells what it has heard.
    }
    if (!success) {
      totals.brokenMigrations++;
      return;
    }
    BitSet slots = new BitSet(KeySlot.COUNT);
    for (String range : ranges.split(" ")) {
      String[] ends = range.split("-");
      slots.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
    }
    totals.migratedSlots += slots.cardinality();
    ledger.migrated(nodes.get(machine), slots);
  }

  private Move move(int slot, String source, String target) {
    return new Move(slot, source, idOf(source), target, idOf(target));
  }

  private String idOf(String machine) {
    return ClusterView.of(nodes.get(machine).cluster()).id();
  }

  // ---- the end

  private void heal() {
    network.heal();
    ledger.healed();
    disks.values().forEach(disk -> disk.bar(null));
    watcher.onVote((machine, candidate) -> {});
    machines.forEach(this::restart);
    scheduler.runUntil(scheduler.nowNanos() + SETTLE_MS * MS);
    if (plan.isGentle()) {
      openSlots.forEach(this::checkReachable);
    }
    openSlots.forEach(this::close);
    totals.longestHealingMs =
        SETTLE_MS + await("healed, the cluster agrees", HEAL_MS, this::disagreement);
    clients.forEach(ClusterClient::stop);
  }

  /** The owner redirects to the primary that has the moved keys, and that one takes ASKING. */
  private void checkReachable(int slot) {
    String owner = ownerOf(slot);
    for (String machine : primaries()) {
      if (!machine.equals(owner)
          && nodes.get(machine).keyspace().database(0).slotKeys().count(slot) > 0) {
        requireMark(owner, "[" + slot + "->-" + idOf(machine) + "]");
        requireMark(machine, "[" + slot + "-<-" + idOf(owner) + "]");
      }
    }
  }

  private void requireMark(String machine, String mark) {
    Reply[] lines = new Reply[1];
    admin.send(machine, reply -> lines[0] = reply, "CLUSTER", "NODES");
    await("CLUSTER NODES is answered", MEND_MS, () -> lines[0] == null ? "no answer" : null);
    if (!lines[0].asText().contains(mark)) {
      throw new Violation("Keys are hidden: " + machine + " lacks " + mark);
    }
  }

  /** A slot whose move was broken off stays open. */
  private void close(int slot) {
    for (String machine : primaries()) {
      order(
          "slot " + slot + " is closed",
          List.of(new Order(machine, "CLUSTER", "SETSLOT", Integer.toString(slot), "STABLE")));
    }
  }

  private List<String> primaries() {
    List<String> primaries = new ArrayList<>();
    views()
        .forEach(
            (machine, view) -> {
              if (view.self().primary() == null) {
                primaries.add(machine);
              }
            });
    return primaries;
  }

  /** Brings keys of slots whose move was broken off to who serves them, as --cluster fix does. */
  private void mend() {
    for (int slot : List.copyOf(openSlots)) {
      String owner = ownerOf(slot);
      for (String machine : primaries()) {
        if (!machine.equals(owner)
            && nodes.get(machine).keyspace().database(0).slotKeys().count(slot) > 0) {
          bringHome(move(slot, machine, owner));
        }
      }
    }
    await("mended, the cluster agrees", MEND_MS, this::disagreement);
    await("keys are where they belong", MEND_MS, this::strayKeys);
  }

  /** Which node has keys that another shard serves; null for none. */
  private String strayKeys() {
    Map<String, ClusterView> views = views();
    Map<String, BitSet> served = new LinkedHashMap<>();
    views.values().forEach(view -> served.put(view.id(), view.self().slots()));
    for (Map.Entry<String, ClusterView> entry : views.entrySet()) {
      ClusterView.Member self = entry.getValue().self();
      BitSet own = served.get(self.primary() == null ? self.id() : self.primary());
      for (int tag = 0; tag < ClusterClient.TAGS; tag++) {
        int slot = ClusterClient.slotOf(tag);
        long keys = nodes.get(entry.getKey()).keyspace().database(0).slotKeys().count(slot);
        if (keys > 0 && !own.get(slot)) {
          return entry.getKey() + " has " + keys + " keys of slot " + slot;
        }
      }
    }
    return null;
  }

  private String ownerOf(int slot) {
    for (Map.Entry<String, ClusterView> entry : views().entrySet()) {
      if (entry.getValue().self().slots().get(slot)) {
        return entry.getKey();
      }
    }
    throw new Violation("nobody serves slot " + slot);
  }

  private void bringHome(Move move) {
    String slot = Integer.toString(move.slot());
    String machine = move.source();
    order(
        "stray keys may leave",
        List.of(new Order(machine, "CLUSTER", "SETSLOT", slot, "IMPORTING", move.targetId())));
    Boolean[] done = new Boolean[1];
    admin.moveKeys(move, all -> done[0] = all);
    await("stray keys are moved", MEND_MS, () -> done[0] == null ? "no answer" : null);
    if (!done[0]) {
      throw new Violation("stray keys of slot " + slot + " cannot leave " + machine);
    }
    order(
        "slot " + slot + " is closed",
        List.of(new Order(machine, "CLUSTER", "SETSLOT", slot, "STABLE")));
  }

  /**
   * Why the nodes do not agree, or replicas are not where their primary is; null when all is well.
   */
  private String disagreement() {
    Map<String, ClusterView> views = views();
    Map<String, ClusterView.Member> selves = new LinkedHashMap<>();
    Map<String, String> machinesById = new LinkedHashMap<>();
    views.forEach(
        (machine, view) -> {
          selves.put(view.id(), view.self());
          machinesById.put(view.id(), machine);
        });
    BitSet served = new BitSet(KeySlot.COUNT);
    for (Map.Entry<String, ClusterView> entry : views.entrySet()) {
      ClusterView view = entry.getValue();
      if (!view.ok()) {
        return entry.getKey() + " says that the cluster is down";
      }
      if (view.self().slots().intersects(served)) {
        return entry.getKey() + " claims a slot of another";
      }
      served.or(view.self().slots());
      String difference = difference(view, selves);
      if (difference != null) {
        return entry.getKey() + " " + difference;
      }
    }
    if (served.cardinality() != KeySlot.COUNT) {
      return "slot " + served.nextClearBit(0) + " is served by nobody";
    }
    return laggingReplica(selves, machinesById);
  }

  private static String difference(ClusterView view, Map<String, ClusterView.Member> selves) {
    if (view.members().size() != selves.size()) {
      return "knows %d nodes of %d".formatted(view.members().size(), selves.size());
    }
    for (ClusterView.Member member : view.members()) {
      ClusterView.Member self = selves.get(member.id());
      boolean same =
          self != null
              && !member.failed()
              && java.util.Objects.equals(member.primary(), self.primary())
              && member.slots().equals(self.slots())
              && (self.primary() != null || member.epoch() == self.epoch());
      if (!same) {
        return "is wrong about " + member.id();
      }
    }
    return null;
  }

  private String laggingReplica(
      Map<String, ClusterView.Member> selves, Map<String, String> machinesById) {
    for (ClusterView.Member self : selves.values()) {
      if (self.primary() == null) {
        continue;
      }
      if (selves.get(self.primary()).primary() != null) {
        return machinesById.get(self.id()) + " follows a replica";
      }
      Node replica = nodes.get(machinesById.get(self.id()));
      Node primary = nodes.get(machinesById.get(self.primary()));
      boolean linked = replica.stream().id().equals(primary.stream().id());
      long behind = primary.stream().offset() - replica.stream().offset();
      if (!linked || behind > 1_000) {
        return machinesById.get(self.id()) + " does not have the data of its primary";
      }
    }
    return null;
  }

  private void check() {
    ledger.check(views(), nodes, plan.isGentle());
    for (Map.Entry<String, ClusterView> entry : views().entrySet()) {
      String primary = entry.getValue().self().primary();
      Node node = nodes.get(entry.getKey());
      node.keyspace().verify();
      for (Map.Entry<String, ClusterView> other : views().entrySet()) {
        boolean follows = other.getValue().id().equals(primary);
        Node leader = nodes.get(other.getKey());
        if (follows
            && node.stream().offset() == leader.stream().offset()
            && !Arrays.equals(node.keyspace().digest(), leader.keyspace().digest())) {
          throw new Violation(entry.getKey() + " has other data than its primary");
        }
      }
    }
    if (totals.acknowledgedWrites < 500) {
      throw new Violation("only " + totals.acknowledgedWrites + " writes were acknowledged");
    }
  }
}
