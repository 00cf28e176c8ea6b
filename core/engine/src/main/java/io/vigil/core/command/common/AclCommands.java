package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.BARRIER;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.SENTINEL;
import static io.vigil.core.spec.CommandFlag.SPANS_GROUP;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.AclLog;
import io.vigil.core.acl.User;
import io.vigil.core.base.Ascii;
import io.vigil.core.config.ShownLines;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Node;
import java.io.IOException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

/** ACL: the users of this server and what they may do. */
public final class AclCommands {
  private static final int GENPASS_BITS = 256;
  private static final int GENPASS_MAX_BITS = 4096;
  private static final int LOG_ENTRIES = 10;

  private AclCommands() {}

  /** All commands of this file. */
  public static List<CommandSpec> all() {
    return List.of(ACL);
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command(name)
        .group(CommandGroup.SERVER)
        .since("6.0.0")
        .arity(arity)
        .flags(NOSCRIPT, LOADING, STALE, SENTINEL);
  }

  private static CommandSpec.Builder admin(String name, int arity) {
    return sub(name, arity).flags(ADMIN);
  }

  private static AccessControl access(Invocation in) {
    return in.services().access();
  }

  // ---- users

  private static final CommandSpec SETUSER =
      admin("setuser", -3)
          .routing(Routing.SHARED_STATE)
          .flags(BARRIER)
          .history("6.2.0", "Accepts channel patterns.")
          .history("7.0.0", "Accepts selectors and read or write key patterns.")
          .arguments(arg("username", STRING), arg("rule", STRING).optional().multiple())
          .audit(Audit.masking(ShownLines::ofRule))
          .summary("Creates an ACL user or changes its rules.")
          .complexity("O(N) for N rules given")
          .handler(AclCommands::setUser);

  private static void setUser(Invocation in) {
    in.redactFrom(2);
    String error = access(in).setUser(in.text(2), in.texts(3), in.session());
    if (error != null) {
      throw new CommandError("ERR " + error);
    }
    in.reply().ok();
  }

  private static final CommandSpec DELUSER =
      admin("deluser", -3)
          .routing(Routing.SHARED_STATE)
          .flags(BARRIER)
          .arguments(arg("username", STRING).multiple())
          .audit(Audit.masking(ShownLines::ofRule))
          .summary("Removes users and closes their connections.")
          .complexity("O(1) per user")
          .handler(AclCommands::deleteUsers);

  private static void deleteUsers(Invocation in) {
    in.redactFrom(2);
    List<String> names = in.texts(2);
    if (names.contains("default")) {
      throw new CommandError("ERR The 'default' user cannot be removed");
    }
    in.reply().integer(access(in).deleteUsers(names, in.session()));
  }

  private static final CommandSpec GETUSER =
      admin("getuser", 3)
          .routing(Routing.OWN_SHARD.localIfReadOnly())
          .history("6.2.0", "Returns patterns of channels.")
          .history(
              "7.0.0", "Returns selectors, and keys and channels as the rules that allow them.")
          .arguments(arg("username", STRING))
          .audit(Audit.NEVER)
          .summary("Returns the rules of a user.")
          .complexity("O(N) for a user with N passwords and rules")
          .handler(AclCommands::getUser);

  private static void getUser(Invocation in) {
    in.redactFrom(2);
    User user = access(in).user(in.text(2));
    ReplyWriter reply = in.reply();
    if (user == null) {
      reply.nil();
      return;
    }
    List<AccessControl.Permissions> all = access(in).permissions(user);
    List<String> flags = user.flags(in.redisVersion());
    reply.map(3 + fieldCount(all.get(0)));
    reply.bulk("flags");
    reply.set(flags.size());
    flags.forEach(reply::bulk);
    reply.bulk("passwords");
    reply.array(user.passwords().size());
    user.passwords().forEach(reply::bulk);
    permissions(reply, all.get(0));
    reply.bulk("selectors");
    reply.array(all.size() - 1L);
    for (AccessControl.Permissions each : all.subList(1, all.size())) {
      reply.map(fieldCount(each));
      permissions(reply, each);
    }
  }

  private static void permissions(ReplyWriter reply, AccessControl.Permissions permissions) {
    reply.field("commands", permissions.commands());
    reply.field("keys", permissions.keys());
    reply.field("channels", permissions.channels());
    if (permissions.databases() != null) {
      reply.field("databases", permissions.databases());
    }
  }

  private static long fieldCount(AccessControl.Permissions permissions) {
    return permissions.databases() == null ? 3 : 4;
  }

  private static final CommandSpec LIST =
      admin("list", 2)
          .routing(Routing.OWN_SHARD.localIfReadOnly())
          .audit(Audit.NEVER)
          .summary("Lists all users and their rules in ACL file format.")
          .complexity("O(N) for N users")
          .handler(AclCommands::list);

  private static void list(Invocation in) {
    Collection<User> users = access(in).users();
    in.reply().array(users.size());
    users.forEach(user -> in.reply().bulk(access(in).line(user)));
  }

  private static final CommandSpec USERS =
      admin("users", 2)
          .routing(Routing.OWN_SHARD.localIfReadOnly())
          .audit(Audit.NEVER)
          .summary("Lists all user names.")
          .complexity("O(N) for N users")
          .handler(AclCommands::users);

  private static void users(Invocation in) {
    Collection<User> users = access(in).users();
    in.reply().array(users.size());
    users.forEach(user -> in.reply().bulk(user.name()));
  }

  private static final CommandSpec WHOAMI =
      sub("whoami", 2)
          .routing(Routing.OWN_SHARD)
          .summary("Returns the user that this connection is authenticated as.")
          .complexity("O(1)")
          .handler((Invocation in) -> in.reply().bulk(in.session().identity().name()));

  // ---- what there is to allow, and whether it is

  private static final CommandSpec CAT =
      sub("cat", -2)
          .arguments(arg("categoryname", STRING).optional())
          .summary("Lists the ACL categories, or the commands in one.")
          .complexity("O(1)")
          .handler(AclCommands::categories);

  private static void categories(Invocation in) {
    in.limitSubcommand(3);
    if (in.count() == 2) {
      in.reply().array(AclCategory.values().length);
      for (AclCategory category : AclCategory.values()) {
        in.reply().bulk(category.wireName());
      }
      return;
    }
    AclCategory category = AclCategory.named(in.text(2));
    if (category == null) {
      String name = Ascii.untilNul(in.text(2));
      throw new CommandError(
          "ERR Unknown category '" + name.substring(0, Math.min(name.length(), 128)) + "'");
    }
    List<Command> members =
        in.services().table().all().stream()
            .filter(command -> (command.spec().categories() & category.mask()) != 0)
            .toList();
    in.reply().array(members.size());
    members.forEach(command -> in.reply().bulk(command.fullName()));
  }

  private static final CommandSpec DRYRUN =
      admin("dryrun", -4)
          .routing(Routing.OWN_SHARD.localIfReadOnly())
          .since("7.0.0")
          .arguments(
              arg("username", STRING),
              arg("command", STRING),
              arg("arg", STRING).optional().multiple())
          .audit(Audit.NEVER)
          .summary("Checks whether a user may run a command, without running it.")
          .complexity("O(1)")
          .handler(AclCommands::dryRun);

  private static void dryRun(Invocation in) {
    User user = access(in).user(in.text(2));
    if (user == null) {
      throw new CommandError("ERR User '" + Ascii.untilNul(in.text(2)) + "' not found");
    }
    Command command = in.services().table().find(in.arguments(), 3);
    if (command == null) {
      throw new CommandError("ERR Command '" + Ascii.untilNul(in.text(3)) + "' not found");
    }
    if (!command.acceptsCount(in.count() - 3)) {
      throw CommandError.wrongArity(command.fullName());
    }
    Denial denial = user.check(command, in.arguments(), 3, in.session().database());
    if (denial == null) {
      in.reply().ok();
      return;
    }
    String argument = Ascii.untilNul(in.text(denial.position()));
    String action =
        switch (denial.kind()) {
          case COMMAND -> "run the '" + denial.commandName(command) + "' command";
          case DATABASE ->
              "access database "
                  + (denial.position() == 3 ? "for '" + command.fullName() + "'" : argument);
          case KEY, CHANNEL -> "access the '" + argument + "' " + denial.kind().wireName();
        };
    String subject = in.redisVersion().namesUserInAclErrors() ? "User " + user.name() : "This user";
    in.reply().bulk(subject + " has no permissions to " + action);
  }

  private static final CommandSpec GENPASS =
      sub("genpass", -2)
          .arguments(arg("bits", INTEGER).optional())
          .summary("Generates a secure random password.")
          .complexity("O(1)")
          .handler(AclCommands::generatePassword);

  private static void generatePassword(Invocation in) {
    in.limitSubcommand(3);
    long bits = in.count() == 3 ? in.integer(2) : GENPASS_BITS;
    if (bits <= 0 || bits > GENPASS_MAX_BITS) {
      throw new CommandError(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to "
              + GENPASS_MAX_BITS);
    }
    int digits = Math.toIntExact((bits + 3) / 4);
    byte[] random = new byte[(digits + 1) / 2];
    in.services().env().entropy().fill(random);
    in.reply().bulk(HexFormat.of().formatHex(random).substring(0, digits));
  }

  // ---- the log

  private static final CommandSpec LOG =
      admin("log", -2)
          .routing(Routing.FIRST_GROUP.on(Node.PRIMARY_IF_ANY).localIfReadOnly())
          .flags(SPANS_GROUP)
          .arguments(oneOf("operation", arg("count", INTEGER), flag("reset", "RESET")).optional())
          .audit(Audit.ALWAYS.onlyIf(words -> words.count() > 2 && words.is(2, "RESET")))
          .summary("Lists recent ACL denials and authentication failures.")
          .complexity("O(N) for N entries shown")
          .handler(AclCommands::log);

  private static void log(Invocation in) {
    in.limitSubcommand(3);
    if (in.count() == 3 && in.is(2, "RESET")) {
      access(in).log().clear();
      in.reply().ok();
      return;
    }
    long count = in.count() == 3 ? in.integer(2) : LOG_ENTRIES;
    List<AclLog.Entry> entries = access(in).log().newest(count);
    in.reply().array(entries.size());
    long nowMs = in.services().env().clock().wallMs();
    entries.forEach(entry -> entry(in, entry, nowMs));
  }

  private static void entry(Invocation in, AclLog.Entry entry, long nowMs) {
    ReplyWriter reply = in.reply();
    reply.map(10);
    reply.field("count", entry.count());
    reply.field("reason", entry.reason());
    reply.field("context", entry.context().wireName());
    reply.field("object", entry.object());
    reply.field("username", entry.userName());
    reply.bulk("age-seconds");
    in.replyDouble((nowMs - entry.atMs()) / 1000.0);
    reply.field("client-info", entry.client());
    reply.field("entry-id", entry.id());
    reply.field("timestamp-created", entry.createdMs());
    reply.field("timestamp-last-updated", entry.atMs());
  }

  // ---- the file

  private static void requireFile(Invocation in) {
    if (!access(in).hasFile()) {
      throw new CommandError(
          "ERR This Redis instance is not configured to use an ACL file. You may want to specify"
              + " users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you"
              + " have a Redis configuration file set) in order to store users in the Redis"
              + " configuration.");
    }
  }

  private static final CommandSpec LOAD =
      admin("load", 2)
          .flags(BARRIER)
          .summary("Reloads all users from the ACL file.")
          .complexity("O(N) for N users")
          .handler(AclCommands::load);

  private static void load(Invocation in) {
    requireFile(in);
    String errors = access(in).loadFile(in.session());
    if (errors != null) {
      throw new CommandError("ERR " + errors);
    }
    in.reply().ok();
  }

  private static final CommandSpec SAVE =
      admin("save", 2)
          .summary("Saves all users to the ACL file.")
          .complexity("O(N) for N users")
          .handler(AclCommands::save);

  private static void save(Invocation in) {
    requireFile(in);
    try {
      access(in).saveFile();
    } catch (IOException e) {
      in.services().log().warning("Writing ACL file for ACL SAVE: " + e.getMessage());
      throw new CommandError(
          "ERR There was an error trying to save the ACLs. Please check the server logs for more"
              + " information");
    }
    in.reply().ok();
  }

  private static final CommandSpec HELP =
      Help.command(CommandGroup.SERVER, "6.0.0")
          .flags(SENTINEL)
          .handler(
              Help.of(
                  List.of(
                      "CAT [<category>]",
                      "    Without an argument, list the ACL categories.",
                      "    With one, list the commands in that category.",
                      "DELUSER <username> [<username> ...]",
                      "    Remove the users and close their connections.",
                      "DRYRUN <username> <command> [<arg> ...]",
                      "    Check a command against the user's permissions. The command does not"
                          + " run.",
                      "GETUSER <username>",
                      "    Show the user's flags, password hashes, permissions and selectors.",
                      "GENPASS [<bits>]",
                      "    Create a random password, in hexadecimal.",
                      "    Its strength is <bits>, 256 by default.",
                      "LIST",
                      "    Describe each user as a line of an ACL file.",
                      "LOAD",
                      "    Replace all users with those in the ACL file.",
                      "LOG [<count> | RESET]",
                      "    List recent denied commands and failed logins, or clear that list.",
                      "SAVE",
                      "    Write all users to the ACL file.",
                      "SETUSER <username> <attribute> [<attribute> ...]",
                      "    Apply the rules to the user, which is created if necessary.",
                      "USERS",
                      "    Show the name of every user.",
                      "WHOAMI",
                      "    Show which user this connection is authenticated as.")));

  public static final CommandSpec ACL =
      command("acl")
          .routing(Routing.THIS_NODE)
          .group(CommandGroup.SERVER)
          .since("6.0.0")
          .arity(-2)
          .flags(SENTINEL)
          .summary("Manages users and permissions.")
          .complexity("That of the subcommand")
          .container(
              CAT, DELUSER, DRYRUN, GENPASS, GETUSER, HELP, LIST, LOAD, LOG, SAVE, SETUSER, USERS,
              WHOAMI);
}
