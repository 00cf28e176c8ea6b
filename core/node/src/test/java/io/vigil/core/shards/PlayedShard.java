package io.vigil.core.shards;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.node.TestClient;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.resp.Reply;
import io.vigil.core.router.Shard;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The scripted primary of another shard. It reports what its fields say, obeys {@link Orders}, and
 * plays its end of a move, unless a test has given a verb another reply.
 */
public final class PlayedShard {
  static final String SILENCE = "";

  /** Replies in RESP that replace the usual handling, by a message's first word. */
  final Map<String, String> replies = new TreeMap<>();

  final Address address;
  final SortedMap<String, String> voterKeys = new TreeMap<>();
  final long[] slotBytes = new long[KeySlot.COUNT];
  public int clusterPort = 7000;
  String id;
  List<Address> nodes;
  BitSet owned;
  BitSet stored = new BitSet();
  List<SlotLedger.Transfer> transfers = List.of();
  CopiedState state = new CopiedState();
  SiteReport sites = new SiteReport("", false, 0, "");
  String site = "";
  String map = "";
  String move = "";
  String largest = "";
  long epoch = 1;
  long version = 1;
  long limitBytes = 1L << 30;
  long keys;
  boolean settled = true;
  boolean fit = true;
  boolean evicts;
  boolean hasLine = true;
  boolean hasSizes = true;

  /** Unless it is empty, an export fails: any, or only one with {@link #failedSlot}. */
  String failure = "";

  int failedSlot = -1;
  Runnable afterMove = () -> {};

  private final ShardNet net;
  private final List<TestClient> links = new ArrayList<>();
  private final Map<TestClient, String> watchers = new LinkedHashMap<>();
  private final List<Message> messages = new ArrayList<>();
  private BitSet moving;

  private record Message(long atMs, String text, TestClient link) {}

  PlayedShard(ShardNet net, String host, String slots) {
    this.net = net;
    address = ShardNet.address(host);
    nodes = List.of(address);
    id = Greeting.idOf(host);
    owned = SlotRanges.parse(slots);
  }

  static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  Shard listed() {
    return new Shard(id, nodes, false);
  }

  String slots() {
    return SlotRanges.text(owned);
  }

  public void own(String slots) {
    owned = SlotRanges.parse(slots);
    version++;
  }

  /** Calls the first group, as an empty shard with its {@link #map} and {@link #state}. */
  String join(ShardNode first) {
    String copy = state.values().isEmpty() ? "-" : new String(state.whole(), ISO_8859_1);
    return first
        .receive(
            String.join(
                " ", "JOIN", id, "0 empty", Joining.text(nodes), map.isEmpty() ? "-" : map, copy))
        .asText();
  }

  /** Gives an order as the first group. */
  ShardReport order(ShardNode shard, String verb, String rest) {
    Reply reply = shard.receive(verb + " " + id + " " + epoch + " " + rest);
    try {
      return ShardReport.decode(reply.bytes());
    } catch (Malformed wrong) {
      throw new AssertionError(reply.asText(), wrong);
    }
  }

  /** Adds a replica, which only reports to routers. */
  public PlayedShard replica(String host) {
    PlayedShard replica = net.play(host, slots());
    replica.id = id;
    replica.epoch = 0;
    nodes = Stream.concat(Stream.of(replica.address), nodes.stream()).toList();
    return replica;
  }

  /** A move between a whole node and this shard, which stays undecided. */
  public SlotLedger.Transfer undecided(boolean incoming, String slots) {
    replies.put("OUTCOME", bulk("pending"));
    return new SlotLedger.Transfer("move", incoming, id, id, SlotRanges.parse(slots));
  }

  /** As the first group, it orders these slots for itself, and leaves them in their final pause. */
  public void holdSlotsOf(ShardNode source, String slots) {
    replies.put("PAUSED", SILENCE);
    forget();
    order(source, "MOVE", id + " " + slots);
    net.await(() -> !received("PAUSED").isEmpty());
  }

  /** Ends that move, which fails unless the slots are taken. */
  public void endHold(boolean takes) {
    if (takes) {
      linkOf("PAUSED").arrives(moveStep("PREPARED=" + id));
    } else {
      linkOf("PAUSED").hangUp();
    }
    net.run(20);
  }

  public void stop() {
    net.played.remove(address);
    links.forEach(TestClient::hangUp);
  }

  public void restart() {
    net.played.put(address, this);
  }

  // ---- what it has received

  private Stream<Message> matching(String verb) {
    return messages.stream().filter(each -> each.text.startsWith(verb));
  }

  List<String> received(String verb) {
    return matching(verb).map(Message::text).toList();
  }

  /** The times between consecutive messages that contain the text. */
  List<Long> gapsMs(String text) {
    List<Message> all = messages.stream().filter(each -> each.text.contains(text)).toList();
    return IntStream.range(1, all.size())
        .mapToObj(i -> all.get(i).atMs - all.get(i - 1).atMs)
        .toList();
  }

  /** The link of the last such message. */
  TestClient linkOf(String verb) {
    return matching(verb).toList().getLast().link;
  }

  long watchers() {
    return watchers.keySet().stream().filter(link -> !link.isClosed()).count();
  }

  void forget() {
    messages.clear();
  }

  // ---- the protocols

  void accept(TestClient link) {
    links.add(link);
    link.stopReading(); // Its first request is left for serve().
    link.accept();
    link.startReading();
  }

  /** True if anything has arrived. */
  boolean serve() {
    boolean any = false;
    links.removeIf(TestClient::isClosed);
    for (TestClient link : List.copyOf(links)) {
      boolean arrived = link.output().sendableBytes() > 0;
      for (Reply request; arrived && (request = link.next()) != null; any = true) {
        String reply = answer(link, request.elements().stream().map(Reply::asText).toList());
        if (!reply.isEmpty()) {
          link.arrives(reply);
        }
      }
    }
    if (any) {
      net.played.values().forEach(PlayedShard::announce);
    }
    return any;
  }

  void announce() {
    String report = nodeReport();
    for (Map.Entry<TestClient, String> watcher : watchers.entrySet()) {
      if (!report.equals(watcher.setValue(report))) {
        watcher.getKey().arrives(report);
      }
    }
  }

  /** See {@link io.vigil.core.relay.NodeReport}. */
  private String nodeReport() {
    String head = bulk(id) + ":" + epoch + "\r\n*0\r\n";
    String sharding =
        "*5\r\n" + bulk(slots()) + ":" + clusterPort + "\r\n" + bulk(map) + ":1\r\n*0\r\n";
    return hasLine ? "*5\r\n" + head + ":0\r\n" + sharding : "*3\r\n" + head;
  }

  private String answer(TestClient link, List<String> command) {
    String name = command.getFirst();
    if (watchers.containsKey(link) || command.getLast().equals(NodeReport.REQUEST)) {
      watchers.put(link, nodeReport());
      return nodeReport();
    }
    if (name.equals("AUTH")) {
      return command.contains(Greeting.USER) ? SILENCE : "-ERR no login is needed\r\n";
    }
    boolean wrapped = name.equals("REPLCONF") || name.equals("CLUSTER");
    String message = wrapped ? command.getLast() : String.join(" ", command);
    messages.add(new Message(net.nowMs, message, link));
    String[] words = message.split(" ", message.startsWith("COPY") ? 4 : -1);
    return replies.containsKey(words[0]) ? replies.get(words[0]) : usualReply(words);
  }

  private String usualReply(String[] words) {
    return switch (words[0]) {
      case "POLL", "COPY", "GRANT", "MOVE", "RETURN" -> {
        obey(words);
        byte[] report = report(words[3].equals(Orders.SIZES)).encode();
        yield bulk(new String(report, ISO_8859_1));
      }
      case "JOIN" -> bulk("OK");
      case "TOTALS" -> bulk("");
      case "OUTCOME" -> bulk("unknown");
      case "SITE" -> bulk(id + " " + site + " " + map);
      case "CAN-SWITCH" -> bulk("SUCCEEDED OK");
      case "SWITCH", "FORCED" -> "+OK\r\n";
      case "ESTABLISH" -> {
        moving =
            SlotLedger.parse(String.join(",", List.of(words).subList(6, words.length - 2))).owned();
        yield "+OK\r\n";
      }
      case "SNAPSHOT-EOF" -> moveStep("REQUEST-PAUSE");
      case "REQUEST-PAUSE" -> moveStep("PAUSED");
      case "PAUSED" -> moveStep("PREPARED=" + id);
      case "FAILOVER-GRANTED" -> {
        owned.or(moving);
        version++;
        yield SILENCE;
      }
      default -> words[0].startsWith("PREPARED=") ? release() : SILENCE;
    };
  }

  static CopiedState stateOf(Map<String, String> values) {
    SnapshotMap<String> all = SnapshotMap.empty();
    for (Map.Entry<String, String> each : values.entrySet()) {
      all = all.with(each.getKey(), each.getValue());
    }
    return new CopiedState().next(0, 0, all);
  }

  static SortedMap<String, String> mapOf(SnapshotMap<String> values) {
    SortedMap<String, String> map = new TreeMap<>();
    values.forEach("", map::put);
    return map;
  }

  private void obey(String[] order) {
    if (order[0].equals("COPY")) {
      try {
        SnapshotMap<String> values = state.valuesAfter(Latin1.bytes(order[3]));
        state = values == null ? state : state.next(0, 0, values);
      } catch (Malformed wrong) {
        throw new AssertionError(wrong);
      }
    } else if (order[0].equals("GRANT")) {
      assertThat(order[3]).as("the version for which a grant is valid").isEqualTo("" + version);
      own(order[4]);
      settled = true;
    } else if (order[0].equals("MOVE")) {
      assertThat(move).as("the move that runs when the next is ordered").isEmpty();
      if (failure.isEmpty() || (failedSlot >= 0 && !SlotRanges.parse(order[4]).get(failedSlot))) {
        give(order[3], order[4]);
      }
    }
  }

  /** A whole node gets the slots without keys, and a scripted one with their sizes. */
  void give(String targetId, String slots) {
    moving = SlotRanges.parse(slots);
    for (PlayedShard target : net.played.values()) {
      if (target.id.equals(targetId)) {
        moving.stream().forEach(slot -> target.slotBytes[slot] = slotBytes[slot]);
        target.owned.or(moving);
        target.version++;
        release();
        return;
      }
    }
    ShardNode target =
        net.nodes.values().stream().filter(node -> node.id().equals(targetId)).findFirst().get();
    TestClient link = target.nodeLink();
    link.send("REPLCONF", "SHARD", establish(slots, "bytes=0")).pump();
    assertThat(link.takeText()).isEqualTo("+OK\r\n");
    move = slots;
    links.add(link);
    link.arrives(moveStep("ACK") + moveStep("SNAPSHOT-EOF"));
  }

  /** The first message of a move from this shard; see {@link MoveFacts}. */
  String establish(String slots, String facts) {
    return "ESTABLISH SOURCE "
        + id
        + " NAME "
        + Greeting.idOf(slots)
        + " SLOTSRANGE "
        + slots.replaceAll("[-,]", " ")
        + " FACTS "
        + facts;
  }

  private String release() {
    owned.andNot(moving);
    version++;
    move = "";
    afterMove.run();
    return moveStep("FAILOVER-GRANTED");
  }

  static String moveStep(String word) {
    return TestClient.encode("CLUSTER", "SYNCSLOTS", word);
  }

  long usedBytes() {
    long[] sum = {0};
    SlotRanges.forEach(
        owned,
        (first, last) -> {
          for (int slot = first; slot <= last; slot++) {
            sum[0] += slotBytes[slot];
          }
        });
    return sum[0];
  }

  ShardReport report(boolean withSizes) {
    var load = new ShardHost.Load(limitBytes, usedBytes(), 0, keys, 0, evicts);
    var ledger = new SlotLedger("0.0", owned, transfers);
    SizeReport sizes =
        withSizes && hasSizes
            ? new SizeReport(owned.stream().mapToLong(slot -> slotBytes[slot]).toArray(), largest)
            : null;
    String digest = state.digest();
    return new ShardReport(
        id,
        nodes,
        version,
        ledger,
        settled,
        fit,
        digest,
        map,
        move,
        failure,
        load,
        voterKeys,
        stored,
        failedSlot,
        sizes,
        epoch,
        sites);
  }
}
