package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;
import static io.vigil.sim.TwoSites.EAST;
import static io.vigil.sim.TwoSites.WEST;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The east is cut off or destroyed, perhaps during a planned switch, and the west is forced to take
 * over.
 *
 * <ul>
 *   <li>The data are a prefix of the east's writes, followed by all of the west's.
 *   <li>That prefix is as long as FORCE reports, and as the best copy in the west.
 *   <li>The east stops as soon as one link heals in one direction, and saves what it gives up.
 * </ul>
 */
final class SiteDisaster {
  private static final Pattern AGE = Pattern.compile("\\(([\\d.]+) s ago\\)");

  /** The reply is rounded, and a restart shifts a node's wall clock. */
  private static final long TOLERANCE_MS = 160;

  private static final String GIVEN_UP = "given up";

  private final TwoSites sites;
  private final Scenario scenario;
  private final Durability level;
  private final Rng rng;
  private final SiteFaults faults;
  private final List<SimMachine> east;
  private final List<SimMachine> west;

  /** When each write of the east was acknowledged. Write n sets a key and appends n to a list. */
  private final List<Long> writtenMs = new ArrayList<>();

  private long reportedMs;

  SiteDisaster(TwoSites sites, Durability level, SiteWorld.Counts counts) {
    this.sites = sites;
    this.level = level;
    scenario = sites.scenario();
    rng = scenario.rng("disaster");
    faults = new SiteFaults(sites, counts);
    east = sites.in(EAST);
    west = sites.in(WEST);
    scenario.onLog(
        (_, line) -> {
          Matcher age = AGE.matcher(line);
          if (line.startsWith("The site west is active") && age.find()) {
            reportedMs =
                scenario.nowMs() - (long) (1000 * Double.parseDouble(age.group(1))) - TOLERANCE_MS;
          }
        });
  }

  void run() {
    SimMachine old = sites.primary();
    write(old);
    scenario.run(200);
    String refusal = faults.oneOf(west).call("CONSISTENCY", "SWITCH", WEST, "FORCE");
    Violation.check(refusal.contains("hears a primary"), "FORCE beside a primary: " + refusal);
    boolean switches = rng.nextInt(3) == 0;
    if (switches) {
      old.connect().send("CONSISTENCY", "SWITCH", WEST);
      faults.awaitStep(10);
      scenario.network.reject(sites.link());
    } else {
      loseLinkByDegrees(old);
    }
    boolean destroyed = rng.nextInt(2) == 0;
    if (destroyed) {
      east.forEach(SimMachine::powerOff);
    }
    scenario.run(700);
    List<String> expected = promote();
    healOneLink(expected);
    sites.repair();
    sites.awaitEqualData();
    Violation.check(sites.awaitSettled().equals(WEST), "The old site is active again");
    if (!switches && (!destroyed || level == Durability.ALWAYS)) {
      east.forEach(SiteDisaster::requireSaved);
    }
    if (rng.nextInt(4) == 0) {
      sites.switchTo(EAST, false);
    }
    Violation.check(list().equals(expected), "Writes of the new site are lost");
  }

  private void write(SimMachine primary) {
    for (int left = 1 + rng.nextInt(4); left > 0; left--) {
      SiteWorld.writeLocally(
          scenario,
          primary,
          "EVAL",
          "redis.call('SET', ARGV[1], 1) return redis.call('RPUSH', 'log', ARGV[1])",
          "0",
          Integer.toString(writtenMs.size()));
      writtenMs.add(scenario.nowMs());
      scenario.run(rng.nextInt(60));
    }
  }

  /** Leaves the standbys with logs of different lengths. */
  private void loseLinkByDegrees(SimMachine primary) {
    for (SimMachine node : west) {
      write(primary);
      scenario.network.reject(Scenario.ways(List.of(node), east));
    }
    write(primary);
    SiteWorld.writeLocally(scenario, primary, "SET", GIVEN_UP, "1");
    scenario.run(50);
  }

  /** Returns the list that the west starts with. */
  private List<String> promote() {
    long[] copies =
        west.stream().mapToLong(each -> each.node().keyspace().size() - 1).sorted().toArray();
    boolean disturbed = rng.nextInt(3) > 0;
    force();
    if (disturbed) {
      if (rng.nextInt(4) == 0) {
        force();
      }
      SimMachine actor = faults.awaitStep(6);
      long faultMs =
          faults.hit(
              west.contains(actor) && rng.nextInt(2) == 0 ? actor : faults.oneOf(west),
              level == Durability.ALWAYS || west.size() > 1);
      scenario.run(faultMs + 50);
    }
    for (int tries = 0; !scenario.runUntil(1_000, this::westServes); tries++) {
      Violation.check(tries < (disturbed ? 20 : 2), "FORCE does not promote the west");
      force();
    }
    List<String> kept = list();
    for (int i = 0; i < kept.size(); i++) {
      Violation.check(kept.get(i).equals(Integer.toString(i)), "No prefix of the old log: " + kept);
    }
    Violation.check(
        kept.size() >= copies[disturbed ? copies.length / 2 : copies.length - 1],
        "A better copy is lost");
    Violation.check(
        kept.size() == writtenMs.size() || writtenMs.get(kept.size()) >= reportedMs,
        "FORCE reports data that it lacks");
    Violation.check(
        kept.size() == writtenMs.size()
            || west.stream().anyMatch(each -> consensus(each).view().loss().epoch() > 0),
        "The loss is not recorded");
    return new ArrayList<>(kept);
  }

  private void force() {
    faults.oneOf(west).connect().send("CONSISTENCY", "SWITCH", WEST, "FORCE");
  }

  private boolean westServes() {
    return sites.primary() != null && west.contains(sites.primary());
  }

  private void healOneLink(List<String> expected) {
    append(expected);
    east.stream().filter(each -> !each.isAlive()).forEach(SimMachine::start);
    scenario.run(rng.nextInt(2) * rng.nextInt(1_000));
    String one = faults.oneOf(east).id();
    String other = faults.oneOf(west).id();
    scenario.network.admit(
        rng.nextInt(2) == 0 ? new SimNetwork.Way(one, other) : new SimNetwork.Way(other, one));
    long epoch = west.getFirst().node().group().epoch();
    scenario.runUntil(
        1_200,
        () ->
            east.stream()
                .allMatch(
                    each ->
                        each.node().group().epoch() >= epoch
                            || each.node().group().waitingFor().contains("by force")));
    scenario.run(rng.nextInt(300));
    for (SimMachine node : east) {
      Violation.check(!consensus(node).isServing(), node + " overrules the operator");
    }
    append(expected);
  }

  private void append(List<String> expected) {
    expected.add("west" + expected.size());
    String reply = faults.oneOf(west).call("RPUSH", "log", expected.getLast());
    Violation.check(
        reply.equals(Integer.toString(expected.size())), "The new site replies " + reply);
  }

  private List<String> list() {
    var reply = faults.oneOf(west).reply("LRANGE", "log", "0", "-1");
    Violation.check(reply instanceof Reply.Array, "The new site replies " + reply);
    return reply.elements().stream().map(SimClient::text).toList();
  }

  private static void requireSaved(SimMachine node) {
    boolean saved =
        node.disk().paths().stream()
            .filter(path -> path.contains("vigil-tail"))
            .anyMatch(
                path ->
                    new String(node.disk().contentOf(path), StandardCharsets.ISO_8859_1)
                        .contains(GIVEN_UP));
    Violation.check(saved, node + " has not saved the writes that it gave up");
  }
}
