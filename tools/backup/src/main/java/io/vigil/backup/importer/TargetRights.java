package io.vigil.backup.importer;

import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.restore.Transfer;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the commands that the target lacks or denies, by queuing them in a transaction that never
 * runs.
 */
record TargetRights(Target target, Findings findings, Report report) {
  private static final List<String> NEEDED =
      List.of(
          "append",
          "client|import-source",
          "client|setname",
          "del",
          "flushall",
          "ft._list",
          "function|flush",
          "mset",
          "pexpireat",
          "ping",
          "restore",
          "restore-parts",
          "select",
          "set");

  /** No transaction takes these, so they are sent with invalid or harmless arguments. */
  private static final List<String> UNQUEUED = List.of("import-run ? ?", "psync ? ?", "replconf");

  /** {@code used} are the commands that the source has run, whose writes a live import replays. */
  void check(Set<String> used, boolean isLive, boolean withUsers) throws IOException {
    Set<String> known = target.commands();
    List<String> unknown = used.stream().filter(each -> !known.contains(each)).sorted().toList();
    if (!unknown.isEmpty()) {
      report.sayOnce(
          "Warning: the source has run commands that the target lacks: " + show(unknown) + ".");
    }
    Set<String> needed = new TreeSet<>(NEEDED);
    if (isLive) {
      target.commands("FILTERBY", "ACLCAT", "write").stream()
          .filter(used::contains)
          .forEach(needed::add);
    }
    if (target.takesBatches()) {
      needed.add("restore-batch");
    }
    if (withUsers) {
      needed.add("acl|setuser");
    }
    require(needed);
    for (String command : UNQUEUED) {
      String[] words = command.split(" ", -1);
      if (arity(words[0]) == 0 || isDenial(target.side.call(target.writer.address, words))) {
        findings.add("the target lacks or denies " + show(List.of(words[0])));
      }
    }
  }

  void check(Definitions definitions) throws IOException {
    require(
        definitions.commands.values().stream()
            .map(each -> each.getFirst().equals("FUNCTION") ? "function|load" : each.getFirst())
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  private void require(Set<String> names) throws IOException {
    List<String> missing = new ArrayList<>();
    try (RedisConnection connection = target.side.connector.open(target.writer.address)) {
      if (connection.call("MULTI") instanceof Reply.Failure failure) {
        report.sayOnce("Warning: cannot check the rights on the target: " + failure.text());
        return;
      }
      // This error aborts the transaction, so that no shard takes its commands for an
      // application's.
      connection.call("SELECT");
      String key = Transfer.unusedKey(slot -> true);
      for (String name : names) {
        List<String> words = new ArrayList<>(List.of(name.split("\\|", -1)));
        int arity = arity(name);
        // One more where that is allowed, so that even FLUSHALL is invalid.
        while (words.size() < (arity < 0 ? 1 - arity : arity)) {
          words.add(key);
        }
        if (arity == 0 || isDenial(connection.call(words.toArray(String[]::new)))) {
          missing.add(name);
        }
      }
    }
    if (!missing.isEmpty()) {
      findings.add("the target lacks or denies " + show(missing) + ". Its user needs ~* +@all");
    }
  }

  /** 0 if the target lacks the command. */
  private int arity(String name) throws IOException {
    List<Reply> info =
        target
            .side
            .require(target.writer.address, "COMMAND", "INFO", name)
            .elements()
            .getFirst()
            .elements();
    return info.isEmpty() ? 0 : Integer.parseInt(info.get(1).asText());
  }

  private static boolean isDenial(Reply reply) {
    return reply.isError("NOPERM");
  }

  private static String show(List<String> names) {
    return String.join(", ", names).replace('|', ' ').toUpperCase(Locale.ROOT);
  }
}
