package io.vigil.core.node;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.forwarding.HomeShard;
import io.vigil.core.link.Dialer;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.role.ConsensusLog;
import io.vigil.core.router.Directory;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.Router;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.shards.OwnSlots;
import io.vigil.core.shards.Shards;
import io.vigil.core.shards.ShardsLine;
import io.vigil.core.shards.guard.SavedWrites;
import io.vigil.core.shared.ShardEntries;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.function.UnaryOperator;

/** A node with {@code vigil-shards}: a group's node, whose group is one shard of several. */
final class ShardsMode extends GroupMode {
  private static final long ADMISSION_MS = 5_000;

  final OwnSlots slots;
  final Directory directory;
  private GuardWiring guard;
  private Shards shards;
  private Router router;

  ShardsMode(Node node) {
    super(node);
    Settings settings = node.settings;
    slots = new OwnSlots(settings.vigilShardsDatabase.getInt());
    Dialer anonymous =
        new Dialer(node.env, settings.bindSourceAddr.orNull(), settings.tlsReplication.get());
    List<Address> seeds = ShardsLine.of(settings).seeds();
    directory = new Directory(anonymous, seeds);
    directory.expectFirstGroupAt(seeds);
  }

  @Override
  void create(DataSet data, String secret) {
    guard = new GuardWiring(node, directory, () -> group.self());
    super.create(data, secret);
    guard.serve(slots);
  }

  @Override
  CommandRunner runner() {
    return guard.requests;
  }

  @Override
  void install(CommandRunner runner, Runnable afterRelease) {
    Runnable collect = router::collect;
    super.install(
        router.before(runner),
        afterRelease == null
            ? collect
            : () -> {
              afterRelease.run();
              collect.run();
            });
  }

  @Override
  void bind(ConsensusLog log) {
    router =
        new Router(
            node.env,
            node.sessions,
            node.services.table(),
            directory,
            new HomeShard(forwarding, slots),
            slots.database());
    directory.onChange(router::refresh);
    super.bind(log);
    shards =
        new Shards(
            node.settings,
            new Shards.Parts(
                node.env,
                node.replication,
                log,
                group,
                new ShardEntries(node.shared),
                new ShardData(node, slots),
                directory,
                peers,
                slots,
                forwarding::announce,
                forwarding::restrictRelays,
                router::membership,
                node.observed::rewriter));
    forwarding.readLocallyIf(shards::areSlotsCurrent);
    node.replication.primary.tail().rewriteWith(this::tailRewriter);
    node.replication.service.bindMembership(shards::problem);
    node.observed.info.section("replication", out -> shards.writeInfo(out::field));
  }

  private UnaryOperator<byte[]> tailRewriter() {
    String ledger = node.replication.consensus().view().slots();
    if (ledger.isEmpty()) {
      return UnaryOperator.identity();
    }
    SavedWrites writes =
        new SavedWrites(
            node.services.table(),
            slots.database(),
            node.keyspace.databaseCount(),
            SlotLedger.parse(ledger),
            slots.isFirst());
    return writes::rewrite;
  }

  @Override
  List<CommandSpec> adapt(List<CommandSpec> specs) {
    return shards.adapt(
        guard.adapt(super.adapt(specs)), node.observed.config, new LoadedScripts(node.scripting));
  }

  @Override
  boolean isPassedOn(Invocation in) {
    return super.isPassedOn(in)
        || guard.requests.isFurtherPart(in.session(), in.command(), slots.isFirst());
  }

  @Override
  public boolean isSpread(int database) {
    return slots.isSpread() && database == slots.database();
  }

  /** A group that is not admitted may wait for the operator, and its service manager must not. */
  @Override
  public boolean awaitsOthers(long sinceLoadMs) {
    return super.awaitsOthers(sinceLoadMs)
        || (shards.outsideForMs() >= ADMISSION_MS
            && node.replication.service.nodeProblem() == null);
  }

  @Override
  public List<KnownShard> shards() {
    return directory.shards();
  }

  @Override
  public void open() {
    super.open();
    router.startWhileLoading();
    shards.open();
  }

  @Override
  public void start() {
    super.start();
    router.start();
    shards.start();
  }

  @Override
  public void drainClients(long timeoutMs, Runnable done) {
    forwarding.drain(router::drainable, timeoutMs, done);
  }
}
