package io.vigil.core.node;

import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.AclCommands;
import io.vigil.core.command.common.ClientCommands;
import io.vigil.core.command.common.ConfigCommands;
import io.vigil.core.command.common.ConnectionCommands;
import io.vigil.core.command.common.HotkeyCommands;
import io.vigil.core.command.common.IntrospectionCommands;
import io.vigil.core.command.common.LogCommands;
import io.vigil.core.command.common.PubSubCommands;
import io.vigil.core.command.data.NoteCarrier;
import io.vigil.core.command.data.generic.MemoryCommands;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.execution.Conditions;
import io.vigil.core.execution.Guards;
import io.vigil.core.migrate.MigrateCommand;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.persist.store.RestoreBatchCommand;
import io.vigil.core.persist.store.RestorePartsCommand;
import io.vigil.core.proxy.Proxy;
import io.vigil.core.script.Scripting;
import io.vigil.core.search.SearchConfigCommand;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.List;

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
    table.add(stub(MigrateCommand.declaration()));
    // These declarations need a node's subsystems. RoutingTest compares the stubs with them.
    for (String name : List.of("failover", "sentinel", "replicaof", "slaveof", "debug")) {
      table.add(stub(command(name).arity(-1).routing(Routing.THIS_NODE_ONCE)));
    }
    return table;
  }

  /** All that a router must know. It sends the other commands to the first group. */
  public static CommandTable routedCommands() {
    CommandTable table = table();
    table.addAll(ClientCommands.all());
    table.addAll(PubSubCommands.all());
    table.addAll(AclCommands.all());
    table.add(RestorePartsCommand.spec(BuiltinTypes.ALL));
    table.add(RestoreBatchCommand.spec(BuiltinTypes.ALL));
    table.add(NoteCarrier.RESTORE_NOTE);
    table.addAll(IntrospectionCommands.all());
    table.addAll(new MemoryCommands(null).all());
    table.addAll(new DumpCommands(null).all());
    table.addAll(new LogCommands(null).all());
    table.add(new HotkeyCommands(null, null, null).hotkeys());
    table.addAll(Scripting.declarations());
    table.add(new ConfigCommands(null, null).config());
    table.add(new SearchConfigCommand(null).spec());
    table.add(stub(command("wait").arity(3).routing(Routing.of(Routing.Kind.WAIT))));
    table.add(stub(command("waitaof").arity(4).routing(Routing.of(Routing.Kind.WAIT))));
    return table;
  }

  private static CommandSpec stub(CommandSpec.Builder spec) {
    return spec.handler(
        context -> {
          throw new IllegalStateException("a proxy runs no command");
        });
  }
}
