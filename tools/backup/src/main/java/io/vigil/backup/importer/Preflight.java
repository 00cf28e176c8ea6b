package io.vigil.backup.importer;

import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Units;
import io.vigil.backup.restore.Losses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The check with which each attempt begins, and all that {@code --check} does. */
final class Preflight {
  private final Importer.Request request;
  private final Target target;
  private final Report report;
  private final TargetRights targetRights;
  final Findings findings = new Findings();

  /** Whether the cut-over will close the source. */
  boolean fences;

  /** Of the source; none for files. */
  List<Primary> primaries = List.of();

  Preflight(Importer.Request request, Target target, Report report) {
    this.request = request;
    this.target = target;
    this.report = report;
    targetRights = new TargetRights(target, findings, report);
  }

  /** For files. */
  void checkTarget() throws IOException {
    checkTarget(Set.of());
    sayNotCopied("users, ");
  }

  private void checkTarget(Set<String> usedCommands) throws IOException {
    findings.check(() -> target.requireEmpty(!request.checksOnly()));
    findings.check(() -> targetRights.check(usedCommands, request.isLive(), request.withUsers()));
  }

  /** Checks all that needs no snapshot or scan. Throws if even that would harm the source. */
  void checkServers(Side side, SourceChecks checks, Fence fence) throws IOException {
    primaries = checks.awaitLayout(!request.checksOnly());
    if (!findings.check(() -> checks.requireHeadroom(primaries, request.scans()))) {
      checkTarget(Set.of());
      findings.requireNone();
    }
    findings.check(() -> checks.check(primaries, findings));
    checkFence(checks, fence);
    Set<String> used = new TreeSet<>();
    for (Primary primary : primaries) {
      boolean watches = request.scans() || !fences || primary.sample().isBeforeRedis7();
      used.addAll(
          new SourceRights(side, primary, findings, report).check(request.scans(), watches));
    }
    checkTarget(used);
    SettingDifferences.report(
        side, primaries.stream().map(Primary::address).toList(), target.side, report);
    Users users = new Users(side, target, report);
    if (request.withUsers()) {
      findings.check(() -> users.check(findings));
    } else if (request.checksOnly()) {
      users.reportNamesakes();
    }
    sayNotCopied(request.withUsers() ? "" : "users" + users.names() + ", ");
  }

  private void checkFence(SourceChecks checks, Fence fence) throws IOException {
    List<String> obstacles = new ArrayList<>();
    if (!request.writersStopped()) {
      obstacles.addAll(
          fence.denials(target.isClosed() ? target.state.fence() : WriteLimits.NO_TAG, findings));
      obstacles.addAll(checks.fenceLeaks(primaries));
    }
    fences = !request.writersStopped() && obstacles.isEmpty();
    String reasons = obstacles.stream().map(each -> "\n  " + each).collect(Collectors.joining());
    if (fences) {
      report.sayOnce("The cut-over will close these nodes to writes: " + fence.nodeNames() + ".");
      if (primaries.stream().anyMatch(each -> each.sample().isBeforeRedis7())) {
        report.sayOnce(
            "Warning: before Redis 7.0, a script could still write to them. None has run so far.");
      }
    } else if (request.writersStopped() || request.scans()) {
      report.sayOnce("The cut-over will close no node, so you must stop the writers." + reasons);
    } else {
      findings.add(
          "CONFIG SET cannot stop the source's writes:"
              + reasons
              + "\n"
              + "Pass --writers-stopped, and stop them yourself before the cut-over. If it refuses"
              + " PSYNC too, stop them now and pass --scan");
    }
  }

  private void sayNotCopied(String users) {
    report.sayOnce(
        "Not copied: "
            + users
            + "settings, cached scripts, subscriptions, the streams' IDMP state and XCFGSET"
            + " settings, and the keys' LRU and LFU data.");
  }

  /** Reads the source into {@code images}, and checks that the target can hold them. */
  Inventory checkData(Source source, Images images) throws IOException {
    report.begin("Reading the source", 0);
    if (request.checksOnly()) {
      source.preview(images);
    } else {
      source.read(images);
    }
    report.begin("Checking the data", images.size());
    Inventory inventory = new Inventory(source, images, report);
    report.say(
        "Found %s, in %s of RDB data."
            .formatted(Units.count(inventory.keys, "key"), Units.size(images.size())));
    target.check(inventory, findings);
    targetRights.check(inventory.definitions);
    findings.check(() -> target.requireNoLastCopy(images, inventory.keys));
    Losses losses = new Losses(request.allowed(), report::sayOnce);
    if (primaries.isEmpty()) {
      inventory
          .coverage
          .gap()
          .flatMap(gap -> losses.objection(Losses.Kind.MISSING_SHARDS, gap))
          .ifPresent(findings::add);
    }
    for (String omission : inventory.omissions) {
      losses.objection(Losses.Kind.OMISSIONS, omission).ifPresent(findings::add);
    }
    return inventory;
  }
}
