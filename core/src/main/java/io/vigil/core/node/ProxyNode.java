package io.vigil.core.node;

import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.AclCommands;
import io.vigil.core.command.common.ClientCommands;
import io.vigil.core.command.common.ConnectionCommands;
import io.vigil.core.command.common.IntrospectionCommands;
import io.vigil.core.command.common.PubSubCommands;
import io.vigil.core.command.data.generic.MemoryCommands;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.execution.Conditions;
import io.vigil.core.execution.Guards;
import io.vigil.core.migrate.MigrateCommand;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.persist.store.RestorePartsCommand;
import io.vigil.core.proxy.Proxy;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.List;
import java.util.stream.Stream;

/** Wires a proxy. It runs no command, and has their declarations only to route them. */
public final class ProxyNode {
  private ProxyNode() {}

  public static Proxy create(Env env, Settings settings, List<Address> nodes) {
    return new Proxy(env, settings, nodes, table(), ProxyNode::routedCommands);
  }

  private static CommandTable table() {
    CommandTable table = new CommandTable(new Guards(new Conditions() {}, (in, spec) -> null));
    table.addAll(ConnectionCommands.all());
    table.addAll(DataCommands.all(BuiltinTypes.ALL));
    return table;
  }

  /** All that a router must know. It sends the other commands to the first group. */
  static CommandTable routedCommands() {
    CommandTable table = table();
    table.addAll(ClientCommands.all());
    table.addAll(PubSubCommands.all());
    table.addAll(AclCommands.all());
    table.add(RestorePartsCommand.spec(BuiltinTypes.ALL));
    table.addAll(IntrospectionCommands.all());
    table.addAll(new MemoryCommands(null).all());
    table.addAll(new DumpCommands(null).all());
    // The declarations of the others need a node's subsystems.
    KeySpec scriptKeys = key(2).keynum(0, 1, 1).rw();
    for (String name : List.of("eval", "evalsha", "fcall")) {
      table.add(stub(command(name).arity(-3).flags(MAY_REPLICATE).keys(scriptKeys)));
      table.add(stub(command(name + "_ro").arity(-3).flags(READONLY).keys(scriptKeys)));
    }
    table.add(
        stub(
            command("migrate")
                .arity(-6)
                .flags(WRITE)
                .keys(key(3).rw())
                .keyFinder(MigrateCommand::findKeys)));
    table.add(stub(command("wait").arity(3)));
    table.add(stub(command("waitaof").arity(4)));
    table.add(container("script", "load", "flush", "kill", "debug"));
    table.add(container("function", "load", "delete", "flush", "restore", "kill"));
    table.add(container("config", "set"));
    return table;
  }

  private static CommandSpec container(String name, String... subcommands) {
    return command(name)
        .arity(-2)
        .container(
            Stream.of(subcommands)
                .map(each -> stub(command(each).arity(each.equals("debug") ? 3 : -2)))
                .toArray(CommandSpec[]::new));
  }

  private static CommandSpec stub(CommandSpec.Builder spec) {
    return spec.handler(
        context -> {
          throw new IllegalStateException("a proxy runs no command");
        });
  }
}
