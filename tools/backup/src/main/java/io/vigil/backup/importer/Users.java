package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.restore.SharedTarget;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.SharedValues;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** The source's ACL users. They go to the target by the rules of a restore. */
record Users(Side source, Target target, Report report) {
  /** Their names, in parentheses; empty if the source does not tell them. */
  String names() throws IOException {
    List<String> users = names(source);
    return users.isEmpty() ? "" : " (" + String.join(", ", users) + ")";
  }

  private static List<String> names(Side side) throws IOException {
    return side.call(side.primaries().getFirst().address(), "ACL", "USERS").elements().stream()
        .map(Reply::utf8)
        .toList();
  }

  /** Names the target's users that {@code --with users} would replace. */
  void reportNamesakes() throws IOException {
    Set<String> common = new TreeSet<>(names(source));
    common.retainAll(names(target.side));
    common.remove("default");
    Address primary = target.side.primaries().getFirst().address();
    // Like a restore, it keeps its own user and that of the nodes.
    common.remove(target.side.call(primary, "ACL", "WHOAMI").asText());
    target.side.call(primary, "CONFIG", "GET", "masteruser").elements().stream()
        .skip(1)
        .forEach(user -> common.remove(user.utf8()));
    if (!common.isEmpty()) {
      report.sayOnce(
          "Warning: --with users replaces these users of the target, with their passwords and"
              + " rules: "
              + String.join(", ", common)
              + ".");
    }
  }

  void check(Findings findings) throws IOException {
    SharedValues values = read();
    Set<String> known = new HashSet<>(target.commands());
    known.add("@all");
    for (Reply category : target.side.require(target.writer.address, "ACL", "CAT").elements()) {
      known.add("@" + category.asText());
    }
    values.users.forEach(
        (name, rules) ->
            unknownRules(rules, known)
                .forEach(
                    rule ->
                        findings.add(
                            "the target does not know the rule "
                                + rule
                                + " of the user "
                                + name
                                + ". Remove it, or create the users yourself")));
    restore(values, true);
    report.sayOnce(
        "Users to copy at the cut-over: "
            + (values.users.isEmpty() ? "none" : String.join(", ", values.users.keySet()))
            + ".");
    reportNamesakes();
  }

  /** Reads them anew, since a password may have been revoked during the copy. */
  void copy() throws IOException {
    restore(read(), false);
  }

  private void restore(SharedValues values, boolean checksOnly) throws Refused {
    try {
      SharedTarget.restore(target.side.connector, values, checksOnly, report::sayOnce);
    } catch (IOException e) {
      throw new Refused("cannot copy the users: " + e.getMessage()); // It has retried already.
    }
  }

  static List<String> unknownRules(String rules, Set<String> known) {
    return words(rules).stream()
        .filter(rule -> rule.startsWith("+") || rule.startsWith("-"))
        .filter(
            rule ->
                !known.contains(
                    rule.substring(1).replaceFirst("\\|.*", "").toLowerCase(Locale.ROOT)))
        .toList();
  }

  /**
   * Redis 6 lists rules for commands that 7.0 has removed, even if they were only given as part of
   * a category. 6.0 has no rules for channels, and allows all.
   */
  static String upgraded(String rules, String version) {
    if (!version.startsWith("6.")) {
      return rules;
    }
    return rules
            .replaceAll(" [+-](host:|post)(?= |$)", "")
            .replaceAll("(?<= [+-])stralgo[^ ]*", "lcs")
        + (version.startsWith("6.0.") ? " allchannels" : "");
  }

  /** Nodes may list the same rules in different orders. */
  private static Set<String> words(String rules) {
    return new TreeSet<>(List.of(rules.split("\\)?( \\(?|$)")));
  }

  private SharedValues read() throws IOException {
    SharedValues values = new SharedValues();
    for (Primary primary : source.primaries()) {
      String version = primary.sample().info().text("redis_version");
      if (version.startsWith("5.")) {
        continue; // It has only a password.
      }
      for (Reply line : source.require(primary.address(), "ACL", "LIST").elements()) {
        String[] parts = line.asText().split(" ", 3);
        String rules = upgraded(parts[2], version);
        if (parts[1].equals("default")) {
          // Its old password would lock out the operator and the other nodes.
          report.sayOnce(
              "The default user is not copied. It is: " + rules.replaceAll(" #\\w+", ""));
        } else if (!words(values.users.computeIfAbsent(parts[1], any -> rules))
            .equals(words(rules))) {
          throw new Refused(
              "the user "
                  + parts[1]
                  + " differs between the source's primaries. Make it the same on all");
        }
      }
    }
    return values;
  }
}
