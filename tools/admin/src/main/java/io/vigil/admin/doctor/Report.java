package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Gap;
import io.vigil.admin.discovery.Member;
import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The doctor's findings, as text or JSON. */
public final class Report {
  private static final List<String> STATUSES = List.of("ok", "warning", "critical");
  private static final List<String> VERDICTS =
      List.of(
          "No problems found.",
          "Found warnings, but nothing that is known to prevent a failover.",
          "A failover would fail.");

  /**
   * @param level the exit code that it causes
   * @param meaning null unless the code could be mistaken for an outage
   */
  private record Finding(int level, Check check, String message, String meaning) {}

  private final List<Member> members = new ArrayList<>();
  private final Map<Finding, Set<String>> findings = new LinkedHashMap<>();
  private final Map<String, List<String>> guarantees = new LinkedHashMap<>();
  private final Set<String> notes = new LinkedHashSet<>();

  private final Map<String, Set<String>> consoleGaps = new LinkedHashMap<>();
  private final boolean forConsole;

  /** Null without {@code vigil-shards}. */
  ShardTable shards;

  /** One for each group or shard that has a standby site. */
  final List<Sites> sites = new ArrayList<>();

  /** Null unless the deployment is a group with one. */
  Address witness;

  Report(boolean forConsole) {
    this.forConsole = forConsole;
  }

  boolean isForConsole() {
    return forConsole;
  }

  /** The console may have no password, so it does not name users or libraries. */
  String named(String kind, String name) {
    return forConsole ? "a " + kind : kind + " " + name;
  }

  String gapText(Gap gap) {
    return (forConsole ? gap.redacted() : gap).toString();
  }

  /** The console's reader cannot choose its login, so there a gap is no finding. */
  void unchecked(boolean critical, Member member, Gap gap) {
    if (forConsole) {
      consoleGaps
          .computeIfAbsent(gapText(gap), any -> new LinkedHashSet<>())
          .add(member.toString());
    } else {
      add(critical, Check.UNCHECKED, member, gapText(gap));
    }
  }

  void examined(Member member) {
    members.add(member);
  }

  /** Equal findings about several subjects are shown once. */
  void add(boolean critical, Check check, Object subject, String message) {
    add(new Finding(critical ? 2 : 1, check, message, null), subject);
  }

  private void add(Finding finding, Object subject) {
    findings.computeIfAbsent(finding, any -> new LinkedHashSet<>()).add(subject.toString());
  }

  /** Removes what that check has found about the subject, in favour of a better finding. */
  void withdraw(Check check, String subject) {
    findings.forEach(
        (finding, subjects) -> {
          if (finding.check == check) {
            subjects.remove(subject);
          }
        });
    findings.values().removeIf(Set::isEmpty);
  }

  void warning(Check check, Object subject, String message) {
    add(false, check, subject, message);
  }

  void critical(Check check, Object subject, String message) {
    add(true, check, subject, message);
  }

  void critical(Check check, Object subject, String message, String meaning) {
    add(new Finding(2, check, message, meaning), subject);
  }

  /** A limit of the examination that the user cannot remove. */
  void note(String text) {
    notes.add(text);
  }

  void guarantee(Group group, String text) {
    guarantees.computeIfAbsent(text, any -> new ArrayList<>()).add(group.name());
  }

  /** 0 without findings, 1 with warnings, 2 if a failover would fail. */
  public int exitCode() {
    return findings.keySet().stream().mapToInt(Finding::level).max().orElse(0);
  }

  /** True if the critical findings are only about the doctor's own access. */
  boolean isBlind() {
    return exitCode() == 2
        && findings.keySet().stream()
            .filter(each -> each.level == 2)
            .allMatch(each -> each.check == Check.UNCHECKED || each.check == Check.UNREACHABLE);
  }

  /** The matching findings, each as its subjects and message. */
  List<String> messages(BiPredicate<Check, Boolean> checkAndCritical) {
    return worstFirst().stream()
        .filter(each -> checkAndCritical.test(each.check, each.level == 2))
        .map(each -> String.join(", ", findings.get(each)) + ": " + each.message)
        .toList();
  }

  private List<Finding> worstFirst() {
    return findings.keySet().stream().sorted(Comparator.comparingInt(each -> -each.level)).toList();
  }

  public String text() {
    List<String> lines = new ArrayList<>();
    members.forEach(
        each ->
            lines.add(
                String.format(
                    "%-12s %-22s %-14s %s", each.shownRole(), each, each.version(), each.zone())));
    for (Finding finding : worstFirst()) {
      lines.add("");
      lines.add(
          STATUSES.get(finding.level).toUpperCase(Locale.ROOT)
              + " "
              + finding.check.code()
              + ": "
              + String.join(", ", findings.get(finding)));
      lines.add("  " + finding.message);
      lines.add("  Remedy: " + finding.check.remedy);
      if (finding.meaning != null) {
        lines.add("  Meaning: " + finding.meaning);
      }
    }
    lines.add("");
    notes.forEach(note -> lines.add("Note: " + note));
    lines.add(
        isBlind()
            ? "Nothing could be examined, so this says nothing about a failover."
            : VERDICTS.get(exitCode()));
    String condition = exitCode() == 2 ? ", once the critical findings are fixed:" : ":";
    guarantees.forEach(
        (text, groups) -> {
          lines.add("");
          lines.add("Guarantee for " + String.join(", ", groups) + condition);
          Stream.of(text.split("(?<=\\.) ", -1)).forEach(sentence -> lines.add("  " + sentence));
        });
    return printable(lines);
  }

  /** Names come from the servers and must not control the terminal. */
  static String printable(List<String> lines) {
    return lines.stream()
        .map(line -> line.replaceAll("\\p{Cc}", "?").stripTrailing() + "\n")
        .collect(Collectors.joining());
  }

  public String json() {
    return new JsonObject()
        .put("status", STATUSES.get(exitCode()))
        .put("nodes", members.stream().map(Report::json).toList())
        .put("findings", worstFirst().stream().map(this::json).toList())
        .put("notes", notes)
        .put(
            "guarantees",
            guarantees.entrySet().stream()
                .map(
                    each ->
                        new JsonObject().put("groups", each.getValue()).put("text", each.getKey()))
                .toList())
        .toString();
  }

  /** The findings and each node's details, for the web console. */
  JsonObject consoleJson() {
    return new JsonObject()
        .put("status", STATUSES.get(exitCode()))
        .put("findings", worstFirst().stream().map(this::json).toList())
        .put("shards", shards == null ? null : shards.json())
        .put(
            "unchecked",
            consoleGaps.entrySet().stream()
                .map(
                    each ->
                        new JsonObject()
                            .put("subjects", each.getValue())
                            .put("message", each.getKey()))
                .toList())
        .put(
            "nodes",
            members.stream()
                .filter(Member::isKnown)
                .map(
                    each ->
                        NodeStatus.details(NodeStatus.describe(json(each), each.info), each.info))
                .toList());
  }

  boolean isStandby(Member node) {
    return sites.stream().anyMatch(each -> each.isStandby(node));
  }

  /** Empty if it has none. */
  String siteOf(Member node) {
    return sites.stream()
        .map(each -> each.siteOf(node))
        .filter(site -> !site.isEmpty())
        .findAny()
        .orElse(node.site());
  }

  static JsonObject json(Member member) {
    return new JsonObject()
        .put("address", member.toString())
        .put("role", member.role())
        .put("version", member.version())
        .put("zone", member.zone().isEmpty() ? null : member.zone());
  }

  private JsonObject json(Finding finding) {
    return new JsonObject()
        .put("severity", STATUSES.get(finding.level))
        .put("code", finding.check.code())
        .put("subjects", findings.get(finding))
        .put("message", finding.message)
        .put("meaning", finding.meaning)
        .put("remedy", finding.check.remedy);
  }
}
