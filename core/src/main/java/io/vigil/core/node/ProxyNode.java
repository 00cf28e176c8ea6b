package io.vigil.core.node;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.ConnectionCommands;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.execution.Conditions;
import io.vigil.core.execution.Guards;
import io.vigil.core.proxy.Proxy;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.List;

/** Wires a proxy. It runs no command, and has their declarations only to recognize reads. */
public final class ProxyNode {
  private ProxyNode() {}

  public static Proxy create(Env env, Settings settings, List<Address> nodes) {
    CommandTable table = new CommandTable(new Guards(new Conditions() {}, (in, spec) -> null));
    table.addAll(ConnectionCommands.all());
    table.addAll(DataCommands.all(BuiltinTypes.ALL));
    return new Proxy(env, settings, nodes, table);
  }
}
