package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Env;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.Replication;
import io.vigil.core.role.Voters;
import io.vigil.core.session.Session;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Tells every node, and through INFO the doctor, that one node's file has changed the password or a
 * user of all. That locks applications out, and may be an accident such as a stale deployment.
 *
 * <pre>
 *   edited:user:NAME or edited:requirepass     "unix-ms node"
 * </pre>
 */
final class EditNotices {
  private static final long KEPT_MS = 24 * 3_600_000L;

  private final SharedState state;
  private final Env env;
  private final Replication node;

  /** The notices that this process has logged, or found in its own data at the start. */
  private Map<String, String> seen;

  EditNotices(SharedState state, Env env, Replication node) {
    this.state = state;
    this.env = env;
    this.node = node;
  }

  String nameOf(Session proposer) {
    String voterId = state.auth == null ? "" : state.auth.logins.voterIdOf(proposer);
    return new Voters(node).names().getOrDefault(voterId, state.keys.addressOf(proposer));
  }

  /** Accepts an edit of the primary's own files. */
  void acceptOwn(SharedRecord edit) {
    String self = state.auth == null ? "" : state.auth.selfName();
    String host = node.settings.replicaAnnounceIp.get();
    if (self.isEmpty()) {
      self =
          new Address(host.isEmpty() ? "primary" : host, node.settings.announcedPort()).toString();
    }
    around(edit, self, () -> state.accept(edit, Source.FILE));
  }

  void around(SharedRecord edit, String origin, Runnable accept) {
    String entry = FileEdits.entryOf(edit);
    String before = state.entries.get(entry);
    boolean wasShared = state.entries.isComplete();
    accept.run();
    if (wasShared
        && Kind.USER.includes(entry)
        && !Objects.equals(before, state.entries.get(entry))) {
      String value = env.clock().wallMs() + " " + origin;
      state.publish(List.of(new SharedRecord(Kind.FILE_EDIT.entry(edit.name()), value)));
    }
  }

  /** Logs the notices that are new. Call after the first load, and then periodically. */
  void review() {
    Map<String, String> current = new TreeMap<>();
    state.entries.names(Kind.FILE_EDIT).forEach(name -> current.put(name, state.entries.get(name)));
    current.forEach(
        (name, value) -> {
          if (seen != null && !value.equals(seen.get(name))) {
            env.log()
                .warning(
                    "The configuration of the node "
                        + originOf(value)
                        + " has changed "
                        + describe(Kind.FILE_EDIT.id(name))
                        + " on all nodes. If that was not intended, correct its file and restart"
                        + " it. Do the same on any other node whose file has the change.");
          }
        });
    seen = current;
  }

  private static String describe(String edit) {
    return Kind.USER.includes(edit) ? "the user '" + Kind.USER.id(edit) + "'" : "the password";
  }

  private static String originOf(String value) {
    return value.substring(value.indexOf(' ') + 1);
  }

  private long ageMs(String name) {
    String time = state.entries.get(name).split(" ", 2)[0];
    return Math.abs(env.clock().wallMs() - Numbers.parseLong(time).orElse(0));
  }

  /** The records that remove old notices. */
  List<SharedRecord> expired() {
    List<SharedRecord> records = new ArrayList<>();
    for (String name : state.entries.names(Kind.FILE_EDIT)) {
      if (ageMs(name) > KEPT_MS) {
        records.add(new SharedRecord(name, null));
      }
    }
    return records;
  }

  /** One line for each node whose file has made such a change. It names no user. */
  void writeInfo(InfoLines out) {
    Map<String, List<String>> byNode = new TreeMap<>();
    for (String name : state.entries.names(Kind.FILE_EDIT)) {
      byNode.computeIfAbsent(originOf(state.entries.get(name)), any -> new ArrayList<>()).add(name);
    }
    int index = 0;
    for (Map.Entry<String, List<String>> each : byNode.entrySet()) {
      List<String> names = each.getValue();
      int password = names.contains(Kind.FILE_EDIT.entry(FileEdits.PASSWORD)) ? 1 : 0;
      long seconds = names.stream().mapToLong(this::ageMs).min().orElse(0) / 1000;
      out.field(
          "vigil_file_edit" + index++,
          "node="
              + each.getKey()
              + ",password="
              + password
              + ",users="
              + (names.size() - password)
              + ",age="
              + seconds);
    }
  }
}
