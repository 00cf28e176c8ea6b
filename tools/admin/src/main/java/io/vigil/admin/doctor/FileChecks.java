package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Names the shared users and settings that differ from a node's files. */
record FileChecks(Group group, Report report) {
  private static final String DIFFERENCE = "vigil_file_difference";

  /** CONFIG SET is an ordinary way to change a group, so an overridden value is only a note. */
  void run() {
    Map<String, List<String>> overridden = new LinkedHashMap<>();
    for (Member node : group.nodesAndWitnesses()) {
      long ignored = node.info.number("vigil_file_values_ignored");
      long others = node.info.number("vigil_file_differences") - ignored;
      if (ignored > 0) {
        report.warning(
            Check.FILE_IGNORED,
            node,
            "Its files are not in effect for " + names(node, "ignored", ignored) + ".");
      }
      if (others > 0) {
        overridden
            .computeIfAbsent(names(node, "overridden", others), any -> new ArrayList<>())
            .add(node.toString());
      }
    }
    overridden.forEach(
        (names, nodes) ->
            report.note(
                "A command or a majority of the files overrides the files of "
                    + String.join(", ", nodes)
                    + " for "
                    + names
                    + "."));
  }

  private String names(Member node, String cause, long total) {
    Set<String> names = new LinkedHashSet<>();
    long unlisted = total;
    for (int i = 0; node.info.has(DIFFERENCE + i); i++) {
      InfoFields line = node.info.parts(DIFFERENCE + i);
      if (line.is("cause", cause)) {
        names.add(
            line.has("user") ? report.named("user", line.text("user")) : line.text("setting"));
        unlisted--;
      }
    }
    if (unlisted > 0) {
      names.add(unlisted + " values that only the log names");
    }
    return String.join(", ", names);
  }
}
