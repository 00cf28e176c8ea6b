package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.resp.Reply;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.session.Session;
import io.vigil.core.shared.ShardEntries;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A whole node with {@code vigil-shards} in a {@link ShardNet}. */
public final class ShardNode {
  public final CommandTester tester;
  final Address address;
  final ShardEntries entries;

  /** Holds its traffic with other whole nodes. */
  boolean cutOff;

  private final ShardNet net;

  ShardNode(ShardNet net, String host, ManualEnv world, MemoryDisk disk, String options) {
    this.net = net;
    address = ShardNet.address(host);
    String defaults =
        "protected-mode no\ndatabases 3\nvigil-shards-cluster-port 7000\n"
            + (options.contains("vigil-group ") ? "" : "vigil-group " + address + "\n")
            + (options.contains("vigil-shards ") ? "" : "vigil-shards a:6379\n");
    tester = new CommandTester(world, defaults + options, disk, 1L << 30, BuiltinTypes.ALL);
    entries = new ShardEntries(tester.node().shared());
  }

  Consensus consensus() {
    return tester.node().replication().consensus();
  }

  String id() {
    return Greeting.idOf(consensus().view().group());
  }

  Shard listed() {
    return new Shard(id(), tester.node().sessions().settings().vigilGroup.get(), false);
  }

  ShardMap map() {
    return ShardMap.parse(entries.note(Shards.MAP));
  }

  /** The entries that are the same on all shards. */
  SortedMap<String, String> copied() {
    SortedMap<String, String> values = PlayedShard.mapOf(entries.snapshot());
    values.keySet().removeIf(name -> !ShardEntries.isCopied(name));
    return values;
  }

  SlotLedger ledger() {
    return SlotLedger.parse(consensus().view().slots());
  }

  public long timesLogged(String text) {
    return logged().stream().filter(line -> line.contains(text)).count();
  }

  List<String> logged() {
    return tester.world().logged();
  }

  // ---- starting points

  public ShardNode elected() {
    net.await(() -> consensus().isViewFinal() && entries.mayPublish());
    return this;
  }

  /** As a first group that has heard of no other shard. */
  public ShardNode alone() {
    net.await(() -> map() != null);
    return this;
  }

  /** As the first group of these shards, with the slots that they lack. */
  public ShardNode leading(PlayedShard... others) {
    List<Shard> shards = new ArrayList<>(List.of(elected().listed()));
    BitSet rest = SlotRanges.parse("0-16383");
    for (PlayedShard other : others) {
      shards.add(other.listed());
      rest.andNot(other.owned);
    }
    entries.note(Shards.MAP, new ShardMap(5, 0, true, shards).encode());
    return owning(SlotRanges.text(rest));
  }

  /** As the second shard, with the slots that the first group lacks. */
  public ShardNode following(PlayedShard first) {
    ShardMap map = new ShardMap(5, 0, true, List.of(first.listed(), elected().listed()));
    entries.note(Shards.MAP, map.encode());
    return owning(SlotRanges.text(SlotRanges.minus(SlotRanges.parse("0-16383"), first.owned)));
  }

  /** Writes a confirmed ledger. */
  public ShardNode owning(String slots, SlotLedger.Transfer... transfers) {
    consensus()
        .changeSlots(new SlotLedger("0.0", SlotRanges.parse(slots), List.of(transfers)).encode());
    net.run(50);
    return this;
  }

  /** Makes the group no member, as a refusal by the first group does. */
  public void refused() {
    entries.note(Standing.WAITING, "the operator");
    net.run(200);
  }

  // ---- connections

  /** Bypasses this node's router, as the lane of another router does. */
  public TestClient lane() {
    return connect(Session::markGroupPeer);
  }

  public TestClient clusterClient() {
    return connect(session -> session.clusterClient(true));
  }

  TestClient nodeLink() {
    return connect(Session::markProvedNode);
  }

  private TestClient connect(Consumer<Session> mark) {
    TestClient client = tester.connect();
    tester
        .node()
        .sessions()
        .forEach(
            session -> {
              if (session.connection() == client) {
                mark.accept(session);
              }
            });
    return client;
  }

  /** Sends inline commands, and returns the replies that have come, with spaces between lines. */
  public String call(TestClient client, String... commands) {
    Stream.of(commands).forEach(command -> client.sendRaw(command + "\r\n"));
    net.run(0);
    return client.takeText().replace("\r\n", " ").strip();
  }

  /** The same on a new lane. */
  public String call(String... commands) {
    return call(lane(), commands);
  }

  /** Sends a message of {@link Orders}; null if the reply has yet to come. */
  Reply receive(String message) {
    return ask(nodeLink(), "REPLCONF", "SHARD", message);
  }

  private Reply ask(TestClient client, String... command) {
    client.send(command);
    net.run(0);
    Reply reply = client.next();
    client.hangUp();
    return reply;
  }

  public String info(String field) {
    return InfoFields.parse(ask(lane(), "INFO", "replication").asText()).text(field);
  }

  String status(String field) {
    return InfoFields.parse(ask(lane(), "SHARDS", "STATUS").asText()).text(field);
  }

  /** The slots that it serves. */
  String served() {
    return info("vigil_shard_ranges");
  }

  String waitingFor() {
    return info("vigil_shard_waiting_for");
  }

  /** The entry of SHARDS STATUS for one shard. */
  String shard(int index) {
    return status("shard" + index);
  }

  /** Returns the error for a proxy or for another group's node, or nothing if it may forward. */
  String objectionToRelay(boolean isNode, String shardId) {
    String greeting = new Greeting("secret", 0, isNode, Frame.REVISION, shardId).encode();
    TestClient link = isNode ? nodeLink() : tester.connect();
    String reply = link.raw("AUTH", Greeting.USER, greeting);
    link.hangUp();
    return reply.startsWith("-") ? reply : "";
  }

  /** What it tells the routers that watch it. */
  NodeReport.Sharding announced() {
    return NodeReport.of(ask(tester.connect(), "AUTH", Greeting.USER, NodeReport.REQUEST))
        .sharding();
  }

  public long storedKeys() {
    return tester.node().keyspace().database(0).size();
  }
}
