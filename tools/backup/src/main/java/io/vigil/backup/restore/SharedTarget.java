package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.rawWords;
import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.core.config.EventRules;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.SharedValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Restores users, scripts and settings on a running deployment. */
public final class SharedTarget {
  private final Router router;
  private final Consumer<String> notes;

  /** By what they restore. Users come last, since they may take rights away. */
  private final Map<String, List<byte[]>> commands = new LinkedHashMap<>();

  SharedTarget(Router router, Consumer<String> notes) {
    this.router = router;
    this.notes = notes;
  }

  /** Writes only these values, or with {@code checksOnly} throws if that would be denied. */
  public static void restore(
      Connector connector, SharedValues values, boolean checksOnly, Consumer<String> notes)
      throws IOException {
    try (Router router = new Router(connector, null)) {
      SharedTarget target = new SharedTarget(router, notes);
      router.discover();
      router.retry(() -> target.check(values));
      if (!checksOnly) {
        router.retry(target::write);
      }
    }
  }

  /** Works out the commands, and throws if they would be denied. */
  void check(SharedValues values) throws IOException {
    commands.clear();
    Address address = router.primaries().getFirst().address();
    List<String> unknown = new ArrayList<>();
    for (Map.Entry<String, String> each : values.settings.entrySet()) {
      String present = setting(address, each.getKey());
      if (present == null) {
        unknown.add(each.getKey());
      } else if (!present.equals(each.getValue())) {
        commands.put(
            "the setting " + each.getKey(),
            rawWords("CONFIG", "SET", each.getKey(), each.getValue()));
      }
    }
    values.scripts.forEach(
        (digest, source) ->
            commands.put("the script " + digest, rawWords("SCRIPT", "LOAD", source)));
    Set<String> kept = values.users.isEmpty() ? Set.of() : usersInUse(address);
    for (Map.Entry<String, String> each : values.users.entrySet()) {
      if (kept.contains(each.getKey())) {
        notes.accept("The user " + each.getKey() + " stays as it is, since it is in use.");
      } else {
        String command = "ACL SETUSER " + each.getKey() + " reset " + each.getValue();
        commands.put("the user " + each.getKey(), rawWords(command.split(" ")));
      }
    }
    if (!unknown.isEmpty()) {
      notes.accept("Left out settings that the target lacks: " + String.join(", ", unknown) + ".");
    }
    Set<String> tried = new TreeSet<>();
    for (Map.Entry<String, List<byte[]>> each : commands.entrySet()) {
      String denial =
          tried.add(LargeValue.name(each.getValue()))
              ? router.denial(address, each.getValue())
              : null;
      if (denial != null) {
        throw new Router.Failure(address + " would refuse " + each.getKey() + ": " + denial);
      }
    }
  }

  /** Changing these could lock out this tool, or the replicas. */
  private Set<String> usersInUse(Address address) throws IOException {
    Set<String> names = new TreeSet<>();
    names.add(LargeValue.text(ask(address, words("ACL", "WHOAMI")).bytes()));
    String replication = setting(address, "masteruser");
    if (replication != null) {
      names.add(replication);
    }
    return names;
  }

  /** False also if the target does not let this user ask. */
  boolean hasEventStreams() throws IOException {
    Address address = router.primaries().getFirst().address();
    Reply reply = router.call(address, rawWords("CONFIG", "GET", EventRules.NAME));
    List<Reply> pair = Router.isDenial(reply) ? List.of() : Connector.checked(reply).elements();
    return !pair.isEmpty() && pair.get(1).bytes().length > 0;
  }

  /** Null if the server has no such directive. */
  private String setting(Address address, String name) throws IOException {
    List<Reply> pair = ask(address, rawWords("CONFIG", "GET", name)).elements();
    return pair.isEmpty() ? null : LargeValue.text(pair.get(1).bytes());
  }

  private Reply ask(Address address, List<byte[]> command) throws IOException {
    return Connector.checked(router.call(address, command));
  }

  /** Goes on after a refusal, so that one value does not cost the others, and throws at the end. */
  void write() throws IOException {
    Set<String> refused = new TreeSet<>();
    for (Primary primary : router.primaries()) {
      write(primary.address(), false, refused);
    }
    // Only a self-managed group is certain to replicate them.
    for (Sample node : router.primaries().getFirst().members()) {
      if (!node.info().is("role", "master") && !node.info().has("vigil_group_name")) {
        write(node.address(), true, refused);
      }
    }
    if (!refused.isEmpty()) {
      throw new Router.Failure("the keys are restored, but not " + String.join("; ", refused));
    }
  }

  private void write(Address address, boolean isReplica, Set<String> refused) throws IOException {
    for (Map.Entry<String, List<byte[]>> each : commands.entrySet()) {
      if (router.call(address, each.getValue()) instanceof Reply.Failure failure
          && !(isReplica && failure.code().equals("READONLY"))) {
        Connector.Refusal refusal = new Connector.Refusal(failure.text());
        if (refusal.isPassing()) {
          throw refusal;
        }
        refused.add(each.getKey() + " (" + failure.text() + ")");
      }
    }
  }
}
