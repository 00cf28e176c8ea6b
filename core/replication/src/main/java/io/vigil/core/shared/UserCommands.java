package io.vigil.core.shared;

import static io.vigil.core.shared.SharedCommands.wrap;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.role.Replication;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reports the commands that change users to {@link SharedUsers}. Scripts send one change to every
 * node, so a replica that has it from its primary already replies as if it had not.
 */
record UserCommands(SharedUsers users, AccessControl access, Replication node) {
  List<CommandSpec> adapt(List<CommandSpec> commands) {
    return commands.stream().map(spec -> adapt(spec.name(), spec)).toList();
  }

  private CommandSpec adapt(String name, CommandSpec spec) {
    return switch (name) {
      case "acl", "config" -> spec.withSubcommands(each -> adapt(name + "|" + each.name(), each));
      case "acl|setuser" -> wrap(spec, this::setUser);
      case "acl|deluser" -> wrap(spec, this::deleteUsers);
      case "acl|load" -> wrap(spec, this::load);
      case "acl|save" -> wrap(spec, this::save);
      case "config|set" -> wrap(spec, this::configure);
      case "ping" -> wrap(spec, this::ping);
      default -> spec;
    };
  }

  private void change(Invocation in, List<String> names, Runnable command) {
    String issuer = in.session().identity().name();
    Map<String, UserParts> before = new TreeMap<>();
    names.forEach(name -> before.put(name, users.user(name)));
    command.run();
    before.forEach((name, user) -> users.changed(name, user, issuer, false));
    publish();
  }

  private void publish() {
    if (users.step()) {
      node.gate.wrote();
    }
  }

  private void setUser(Invocation in, Runnable plain) {
    String name = in.text(2);
    boolean mayRepeat = node.role.isReplica() && users.isShared(name);
    change(in, List.of(name), mayRepeat ? () -> setUserAgain(in, name) : plain);
  }

  private void setUserAgain(Invocation in, String name) {
    in.redactFrom(2);
    String error = access.setUser(name, access.withoutRepeats(name, in.texts(3)), in.session());
    if (error != null) {
      throw new CommandError("ERR " + error);
    }
    in.reply().ok();
  }

  private void deleteUsers(Invocation in, Runnable plain) {
    List<String> names = in.texts(2);
    boolean mayRepeat = node.role.isReplica() && !names.contains(SharedUsers.DEFAULT);
    change(in, names, mayRepeat ? () -> deleteUsersAgain(in, names) : plain);
  }

  private void deleteUsersAgain(Invocation in, List<String> names) {
    in.redactFrom(2);
    int deleted = 0;
    for (String name : names) {
      boolean byPrimary = users.deletedByPrimary.remove(name);
      deleted += access.deleteUsers(List.of(name), in.session()) > 0 || byPrimary ? 1 : 0;
    }
    in.reply().integer(deleted);
  }

  private void load(Invocation in, Runnable plain) {
    String issuer = in.session().identity().name();
    Map<String, UserParts> before = users.all(access.portable()::rulesOf);
    plain.run();
    Map<String, UserParts> after = users.all(access.portable()::rulesOf);
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    names.forEach(name -> users.changed(name, before.get(name), issuer, true));
    publish();
    users.fileLoaded(after);
  }

  private void save(Invocation in, Runnable plain) {
    plain.run();
    users.filesWritten();
  }

  private void configure(Invocation in, Runnable plain) {
    boolean setsPassword = false;
    for (int i = 2; i + 1 < in.count(); i += 2) {
      setsPassword |= in.is(i, "REQUIREPASS");
    }
    if (!setsPassword) {
      plain.run();
      return;
    }
    change(
        in,
        List.of(SharedUsers.DEFAULT),
        () -> {
          plain.run();
          // The directive may have had this value already, while the password moved on.
          if (users.isShared(SharedUsers.DEFAULT)) {
            access.applyRequiredPassword();
          }
        });
  }

  private void ping(Invocation in, Runnable plain) {
    boolean trusted = in.origin() == Origin.PRIMARY_LINK || in.origin() == Origin.LOADING;
    SharedRecord record =
        trusted && SharedRecord.isChange(in.arguments()) ? SharedRecord.parse(in.text(1)) : null;
    if (record == null || !Kind.USER_CHANGE.includes(record.name())) {
      plain.run();
      return;
    }
    in.redact(1);
    if (in.origin() == Origin.PRIMARY_LINK) {
      users.received(record);
    }
    in.forcePropagation();
    in.reply().ok();
  }
}
