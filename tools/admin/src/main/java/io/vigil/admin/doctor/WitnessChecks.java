package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Whether a group with a witness is down to one copy or one site, and whether all nodes name that
 * witness.
 *
 * @param primary null if no node knows of one
 */
record WitnessChecks(String group, List<Member> nodes, Member primary, Report report) {
  private static final String DIRECTIVE = "vigil-group-witness";

  void run() {
    // A witness names itself even if the group has refused it.
    Address witness =
        nodes.stream()
            .min(
                Comparator.comparing((Member each) -> each != primary)
                    .thenComparing(Member::isWitness))
            .orElseThrow()
            .witness();
    report.witness = witness == null ? report.witness : witness;
    copies();
    lineDifference(witness, lines())
        .ifPresent(text -> report.warning(Check.WITNESS_DIFFERS, group, text));
  }

  /** The others repeat what the primary last said, so they count only in its absence. */
  private void copies() {
    for (Member node : primary != null && primary.isKnown() ? List.of(primary) : nodes) {
      if (!node.info.is("vigil_group_single_copy", "1")) {
        continue;
      }
      String leader = node.info.text("vigil_group_primary");
      if (leader.isEmpty()) {
        report.critical(
            Check.ONLY_COPY_MISSING,
            group,
            "It has no primary: " + node.info.text("vigil_group_waiting_for") + ".");
      } else if (needsSeveralCopies(node)) {
        report.critical(
            Check.SINGLE_COPY,
            group,
            "Writes commit with the witness, and have fewer copies. With two sites, they may be"
                + " only in the site of "
                + leader
                + ".",
            "One site. The group serves, but if that site fails, the group waits for it.");
      } else {
        report.critical(
            Check.SINGLE_COPY,
            group,
            "Writes have only one copy, on " + leader + ".",
            "One copy. The group serves, but if that node fails, the group waits for it.");
      }
    }
  }

  /** True if one data node and the witness are no majority of that node's group. */
  static boolean needsSeveralCopies(Member node) {
    return node.info.number("vigil_voters") > 3;
  }

  /** By node, where it can be read. A pattern does not match this directive. */
  private Map<String, String> lines() {
    Map<String, String> lines = new TreeMap<>();
    for (Member node : nodes) {
      if (node.config.has("save")) {
        String line = Replies.fields(node.ask("CONFIG", "GET", DIRECTIVE)).text(DIRECTIVE);
        if (node.isReachable()) {
          lines.put(node.toString(), line);
        }
      }
    }
    return lines;
  }

  /** {@code witness} is null for a group without one, and a line is empty if it is not set. */
  static Optional<String> lineDifference(Address witness, Map<String, String> lines) {
    String actual = witness == null ? "" : witness.toString();
    String wrong =
        lines.entrySet().stream()
            .filter(each -> !each.getValue().equalsIgnoreCase(actual))
            .map(
                each ->
                    (each.getValue().isEmpty() ? "not set" : each.getValue())
                        + " on "
                        + each.getKey())
            .collect(Collectors.joining(", and "));
    String fact = witness == null ? "It has no witness" : "Its witness is " + actual;
    return wrong.isEmpty()
        ? Optional.empty()
        : Optional.of(fact + ", but " + DIRECTIVE + " is " + wrong + ".");
  }
}
