package io.vigil.core.node;

import io.vigil.core.command.common.AclCommands;
import io.vigil.core.command.common.AuditedCommands;
import io.vigil.core.command.common.ClientCommands;
import io.vigil.core.command.common.ConfigCommands;
import io.vigil.core.command.common.ConnectionCommands;
import io.vigil.core.command.common.HotkeyCommands;
import io.vigil.core.command.common.IntrospectionCommands;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.LatencyCommands;
import io.vigil.core.command.common.LogCommands;
import io.vigil.core.command.common.ModuleCommands;
import io.vigil.core.command.common.PubSubCommands;
import io.vigil.core.command.common.ShutdownCommand;
import io.vigil.core.command.common.StatusCommands;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.NoteCarrier;
import io.vigil.core.command.data.generic.MemoryCommands;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.persist.aof.RewriteCommand;
import io.vigil.core.persist.backup.BackupCommands;
import io.vigil.core.persist.load.DataReload;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.persist.store.RestoreBatchCommand;
import io.vigil.core.persist.store.RestorePartsCommand;
import io.vigil.core.persist.store.SaveCommands;
import io.vigil.core.role.ReplicationCommands;
import io.vigil.core.search.SearchConfigCommand;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/** The contents of a server's command table. */
final class NodeCommands {
  private NodeCommands() {}

  static List<CommandSpec> of(Node node) {
    DataReload reload = new DataReload(node.env, node.persistence, node.loading, node.loader);
    List<CommandSpec> specs = new ArrayList<>();
    specs.addAll(AclCommands.all());
    specs.addAll(ClientCommands.all());
    specs.addAll(ConnectionCommands.all());
    specs.addAll(IntrospectionCommands.all());
    specs.addAll(PubSubCommands.all());
    specs.add(ShutdownCommand.SHUTDOWN);
    specs.addAll(DataCommands.all(node.persistence.types()));
    specs.addAll(new MemoryCommands(node.memory::facts).all());
    specs.addAll(DebugCommands.all(new NodeLevers(node, reload, node.mode.busLevers())));
    StatusCommands status = new StatusCommands(node.observed);
    specs.add(status.info());
    specs.addAll(new LogCommands(node.observed).all());
    HotkeyCommands hotkeys =
        new HotkeyCommands(node.env, node.statistics.meters(), node.mode.slots());
    specs.add(hotkeys.hotkeys());
    node.observed.info.section("hotkeys", hotkeys::writeInfo);
    specs.add(new ConfigCommands(node.observed, node.loading::isActive).config());
    specs.add(new LatencyCommands(node.observed).latency());
    specs.add(new ModuleCommands(node.env.log()).module());
    specs.addAll(new SaveCommands(node.persistence).all());
    specs.add(new RewriteCommand(node.aof).spec());
    specs.add(new BackupCommands(node.backup).backup());
    specs.addAll(new DumpCommands(node.persistence).all());
    specs.add(RestorePartsCommand.spec(node.persistence.types()));
    specs.add(NoteCarrier.RESTORE_NOTE);
    specs.add(RestoreBatchCommand.spec(node.persistence.types()));
    specs.addAll(new ReplicationCommands(node.replication).all(node.services.table().verbs));
    specs.add(node.migrate.spec());
    specs.addAll(node.mode.clusterCommands().all());
    specs.addAll(node.scripting.commands(node.functions));
    specs.addAll(node.search.commands());
    specs.add(new SearchConfigCommand(node.observed.config).spec());
    return node.mode.adapt(specs).stream()
        .map(node.search::adapt)
        .map(NoteCarrier::adapt)
        .map(node.core.users()::adapt)
        .map(new AuditedCommands(in -> node.mode.isPassedOn(in) || runsOnCopy(node, in))::adapt)
        .toList();
  }

  /** True in a script under SCRIPT DEBUG YES. */
  private static boolean runsOnCopy(Node node, Invocation in) {
    return in instanceof DataInvocation call && call.keyspace() != node.keyspace;
  }
}
