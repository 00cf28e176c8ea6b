package io.vigil.core.migrate;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;
import static io.vigil.core.spec.KeySpec.keyword;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.EffectSink;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.link.Credentials;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.session.ClientPause;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * MIGRATE: moves keys to another server. Redis blocks everything meanwhile; here writes wait, so
 * that a key cannot change between its copy and its deletion, and reads go on.
 */
public final class MigrateCommand {
  private static final CommandError KEY_NOT_EMPTY =
      new CommandError(
          "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string");
  private static final long DEFAULT_TIMEOUT_MS = 1000;

  final Env env;
  final ReplyGate gate;
  final Keyspace keyspace;
  final EffectSink effects;
  final SaveState saveState;
  final Persistence persistence;
  final ClientPause pause;
  final MigrateLinks links;

  /** The command that restores a key: in a cluster one that a slot on its way takes. */
  final String restore;

  /** How often the node has become a primary, or the replica of another node than before. */
  int roleChanges;

  /**
   * @param clustered keys move between nodes of a cluster, to one that imports their slot
   * @param encrypted whether connections are to be made over TLS
   */
  public MigrateCommand(
      Env env,
      ReplyGate gate,
      Keyspace keyspace,
      EffectSink effects,
      Persistence persistence,
      ClientPause pause,
      BooleanSupplier encrypted,
      boolean clustered) {
    this.env = env;
    this.gate = gate;
    this.keyspace = keyspace;
    this.effects = effects;
    this.saveState = persistence.state();
    this.persistence = persistence;
    this.pause = pause;
    this.links = new MigrateLinks(env, encrypted);
    this.restore = clustered ? "RESTORE-ASKING" : "RESTORE";
  }

  /** Connections kept to other servers: INFO's {@code migrate_cached_sockets}. */
  public int keptConnections() {
    return links.count();
  }

  /** Keys on their way stay here as well: they may be those of another primary by now. */
  public void roleChanged() {
    roleChanges++;
  }

  /** The command. */
  public CommandSpec spec() {
    return declaration().handler(this::migrate);
  }

  /** Without a handler, as a proxy needs it. */
  public static CommandSpec.Builder declaration() {
    ArgumentSpec authentication =
        oneOf(
                "authentication",
                arg("password", STRING).token("AUTH").since("4.0.7").optional(),
                block("username_password", arg("username", STRING), arg("password", STRING))
                    .token("AUTH2")
                    .since("6.0.0")
                    .optional())
            .optional();
    return command("migrate")
        .routing(Routing.ONE_SLOT.withEffect(Effect.UNRECORDED))
        .group(CommandGroup.GENERIC)
        .since("2.6.0")
        .arity(-6)
        .flags(WRITE)
        .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
        .keys(
            key(3).rw().access().delete(),
            keyword("KEYS", -2).range(-1, 1, 0).rw().access().delete().incomplete())
        .keyFinder(MigrateCommand::findKeys)
        .history("3.0.0", "Accepts the options COPY and REPLACE.")
        .history("3.0.6", "Accepts the option KEYS.")
        .history("4.0.7", "Accepts the option AUTH.")
        .history("6.0.0", "Accepts the option AUTH2.")
        .arguments(
            arg("host", STRING),
            arg("port", INTEGER),
            oneOf("key_or_empty_string", keyArg("key"), flag("empty_string", "")),
            arg("destination-db", INTEGER),
            arg("timeout", INTEGER),
            flag("copy", "COPY").since("3.0.0").optional(),
            flag("replace", "REPLACE").since("3.0.0").optional(),
            authentication,
            keyArg("key").keySpec(1).token("KEYS").since("3.0.6").optional().multiple())
        .tips("nondeterministic_output")
        .summary("Moves keys to another server.")
        .complexity(
            "The cost of DUMP and DEL on the source and RESTORE on the target for each"
                + " key, plus the transfer");
  }

  /** What was asked for. */
  record Request(
      Address target,
      long database,
      long timeoutMs,
      boolean copy,
      boolean replace,
      Credentials credentials,
      int sourceDatabase,
      List<byte[]> keys) {}

  private void migrate(DataInvocation in) {
    boolean copy = false;
    boolean replace = false;
    String user = null;
    String password = null;
    int firstKey = 3;
    int keyCount = 1;
    int i = 6;
    while (i < in.count()) {
      int more = in.count() - 1 - i;
      if (in.is(i, "COPY")) {
        copy = true;
      } else if (in.is(i, "REPLACE")) {
        replace = true;
      } else if (in.is(i, "AUTH") && more >= 1) {
        in.redact(++i);
        password = in.text(i);
      } else if (in.is(i, "AUTH2") && more >= 2) {
        in.redact(++i);
        user = in.text(i);
        in.redact(++i);
        password = in.text(i);
      } else if (in.is(i, "KEYS")) {
        if (in.arguments().length(3) != 0) {
          throw KEY_NOT_EMPTY;
        }
        firstKey = i + 1;
        keyCount = more;
        break;
      } else {
        throw CommandError.SYNTAX;
      }
      i++;
    }
    long timeoutMs = in.integer(5);
    long database = in.integer(4);
    List<byte[]> keys = presentKeys(in, firstKey, keyCount);
    if (keys.isEmpty()) {
      in.reply().simple("NOKEY");
      return;
    }
    if (!in.mayBlock()) {
      throw new CommandError(
          "ERR MIGRATE cannot run inside a transaction or a script: it is asynchronous");
    }
    Request request =
        new Request(
            new Address(in.text(1), port(in.text(2))),
            database,
            timeoutMs <= 0 ? DEFAULT_TIMEOUT_MS : timeoutMs,
            copy,
            replace,
            new Credentials(user, password),
            in.databaseIndex(),
            keys);
    new Migration(this, request, in.defer(), in.budget()).start();
  }

  private static List<byte[]> presentKeys(DataInvocation in, int first, int count) {
    List<byte[]> keys = new ArrayList<>();
    for (int i = first; i < first + count; i++) {
      long record = in.database().lookupRead(in.arguments(), i);
      if (record != 0) {
        in.useBuffer(in.database().usage().memoryUsageBytes(record));
        keys.add(in.arguments().copy(i));
      }
    }
    return keys;
  }

  /** As a number as far as it is one; what is none fails to connect. */
  private static int port(String text) {
    return Arithmetic.clamp(Numbers.longOr(text, 0), 0, 65535);
  }

  /** The key in its place, or those behind KEYS, which passwords before it may look like. */
  private static boolean findKeys(Arguments words, int base, KeyPositions result) {
    int flags = KeyFlag.RW.mask() | KeyFlag.ACCESS.mask() | KeyFlag.DELETE.mask();
    for (int i = base + 6; i < words.count(); i++) {
      if (words.is(i, "AUTH")) {
        i++;
      } else if (words.is(i, "AUTH2")) {
        i += 2;
      } else if (words.is(i, "KEYS")) {
        for (int key = i + 1; key < words.count() && words.length(base + 3) == 0; key++) {
          result.add(key, flags);
        }
        return result.count() > 0;
      }
    }
    result.add(base + 3, flags);
    return true;
  }
}
