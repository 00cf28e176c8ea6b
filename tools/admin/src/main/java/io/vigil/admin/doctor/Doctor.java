package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Access;
import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Insider;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.base.JsonObject;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports what would break or lose data in a failover. It sends only commands that read. */
public final class Doctor {
  private final Discovery found;
  private final Insider insider;
  private final Report report;

  private Doctor(Discovery found, Insider insider) {
    this.insider = insider;
    this.report = new Report(insider != null);
    this.found = found;
  }

  /**
   * Examines the deployment that the server, Sentinel or cluster node at {@code given} belongs to.
   */
  public static Report examine(Address given, Access access) throws IOException {
    try (Discovery found = new Discovery(access)) {
      Address seed = found.exploreAny(given);
      Doctor doctor = new Doctor(found, access.insider());
      new CertificateChecks(access, doctor.report).run(found.members());
      List<Group> groups = doctor.groups(found.at(seed));
      doctor.run(found.at(seed), groups);
      doctor.noteClients(groups);
      return doctor.report;
    }
  }

  private void noteClients(List<Group> groups) {
    ClientChecks.abandonedWrites(found.members().stream().map(Member::info).toList())
        .forEach(report::note);
    // One primary lists the clients of all nodes and shards, but would wait for one that is down.
    if (report.exitCode() < 2 && !groups.isEmpty() && groups.getFirst().primary().isSelfManaged()) {
      ClientChecks.notes(groups.getFirst().primary().askText("CLIENT", "LIST"))
          .forEach(report::note);
    }
  }

  /** As {@link #examine}, for an overview of the members. */
  public static Status status(Address given, Access access) throws IOException {
    try (Discovery found = new Discovery(access)) {
      Address seed = found.exploreAny(given);
      Doctor doctor = new Doctor(found, null);
      List<Group> groups = doctor.groups(found.at(seed));
      return new Status(found, groups, doctor.run(found.at(seed), groups));
    }
  }

  /** Both {@link #status} and {@link #examine}, for the web console. */
  public static JsonObject console(Address seed, Access access) throws IOException {
    try (Discovery found = new Discovery(access)) {
      found.explore(seed);
      Doctor doctor = new Doctor(found, access.insider());
      List<Group> groups = doctor.groups(found.at(seed));
      Status status = new Status(found, groups, doctor.run(found.at(seed), groups));
      new CertificateChecks(access, doctor.report).run(found.members());
      return doctor.report.consoleJson().put("overview", status.toJson());
    }
  }

  private Report run(Member seed, List<Group> groups) {
    for (Group group : groups) {
      if (!group.watches().isEmpty()) {
        new SentinelChecks(found, group, report).run();
      }
      new ReplicationChecks(found, group, report).run();
      new DurabilityChecks(group, report).run();
      new AccessChecks(group, report).run();
      DifferenceChecks.within(group, report);
      new HealthChecks(group, report).run();
      DataChecks.run(group, report);
      report.guarantee(group, Guarantee.of(group));
    }
    report.sites.forEach(
        each -> report.note("Sites of " + each.group() + ": " + each.summary() + "."));
    new ShardChecks(found, report).run();
    if (!seed.clusterView.isEmpty()) {
      DifferenceChecks.acrossShards(groups, report);
    }
    new ZoneChecks(groups, report).run();
    ClockChecks.run(found.members(), report);
    for (Member member :
        found.members().stream()
            .sorted(Comparator.comparing(Member::role).thenComparing(Member::toString))
            .toList()) {
      report.examined(member);
      DurabilityChecks.lostFiles(member, report);
      if (!member.isReachable()) {
        report.add(
            member == seed,
            Check.UNREACHABLE,
            member,
            "Cannot reach "
                + (found.isWitness(member) ? "the witness" : "this address")
                + ": "
                + member.failure
                + ".");
      }
      member.gaps.forEach(gap -> report.unchecked(groups.isEmpty(), member, gap));
    }
    return report;
  }

  private List<Group> groups(Member seed) {
    if (!seed.clusterView.isEmpty()) {
      return new ClusterChecks(found, report).run();
    }
    SelfManagedChecks selfManaged = new SelfManagedChecks(found, report);
    if (!selfManaged.nodes().isEmpty()) {
      return selfManaged.run();
    }
    if (!found.watches().isEmpty()) {
      return found.watches().stream()
          .collect(Collectors.groupingBy(Watch::name, TreeMap::new, Collectors.toList()))
          .values()
          .stream()
          .map(this::monitored)
          .toList();
    }
    if (seed.isSentinel() && seed.gaps.isEmpty()) {
      report.critical(Check.NO_SENTINELS, seed, "This Sentinel monitors no group.");
    }
    return seed.isDataNode() && !seed.isClustered() ? List.of(unmonitored(seed)) : List.of();
  }

  /** The primary is the one named in the highest epoch, and then by the most Sentinels. */
  private Group monitored(List<Watch> watches) {
    Watch newest =
        watches.stream()
            .max(
                Comparator.comparingLong((Watch each) -> each.primary().number("config-epoch"))
                    .thenComparingLong(
                        each ->
                            watches.stream()
                                .filter(
                                    other -> found.at(other.primary()) == found.at(each.primary()))
                                .count()))
            .orElseThrow();
    Member primary = found.at(newest.primary());
    Stream<Member> listed =
        watches.stream().flatMap(each -> each.replicas().stream()).map(found::at);
    return new Group(
        newest.name(),
        primary,
        Stream.concat(listed, replicasOf(primary))
            .filter(each -> each != primary)
            .distinct()
            .toList(),
        watches);
  }

  private Group unmonitored(Member seed) {
    Member primary = found.primaryOf(seed);
    boolean hidden =
        found.dataNodes().stream()
                .allMatch(
                    each -> each.gaps.stream().anyMatch(gap -> gap.command().equals("SUBSCRIBE")))
            || found.dataNodes().stream()
                .flatMap(each -> each.hellos.keySet().stream())
                .anyMatch(each -> !found.at(each).gaps.isEmpty());
    if (insider == null ? !hidden : !insider.view.monitored()) {
      report.critical(
          Check.NO_SENTINELS,
          primary,
          "No reachable Sentinel monitors this primary, so nothing would promote a replica.");
    }
    Stream<Member> listed = primary.replicas().stream().map(found::at);
    return new Group(
        primary.toString(),
        primary,
        Stream.concat(listed, replicasOf(primary)).distinct().toList(),
        List.of());
  }

  private Stream<Member> replicasOf(Member primary) {
    return found.dataNodes().stream()
        .filter(each -> each.isReplica() && found.at(each.source()) == primary);
  }
}
