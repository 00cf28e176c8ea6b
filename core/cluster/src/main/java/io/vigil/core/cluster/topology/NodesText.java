package io.vigil.core.cluster.topology;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.base.SplitArguments;
import io.vigil.core.propagation.InSyncSet;
import java.util.BitSet;
import java.util.List;
import java.util.StringJoiner;

/**
 * The cluster as text, a line per node: what CLUSTER NODES answers and what {@code nodes.conf}
 * holds, as Redis writes both.
 *
 * <pre>
 *   id host:port@bus[,hostname] flags primary|- pinged answered epoch connected|disconnected slots...
 *   vars currentEpoch 6 lastVoteEpoch 5
 * </pre>
 *
 * <p>Slots are numbers and ranges; this node's line also has {@code [slot->-id]} for those whose
 * keys leave, and {@code [slot-<-id]} for those whose keys come. In the file further names follow
 * the hostname: {@code ,shard-id=...}; and slots may follow the epochs whose keys are yet to be
 * deleted here, as others serve them: {@code leftovers 12-15,20-20}. A replica may add {@code
 * fences id:epoch,...}, {@code inSync-id set}, {@code voted-id epoch} and {@code formerGroup id}.
 * Redis skips variables that it lacks.
 */
public final class NodesText {
  private static final String SHARD_ID = "shard-id=";
  private static final String HUMAN_NAME = "nodename=";
  private static final String TCP_PORT = "tcp-port=";
  private static final String TLS_PORT = "tls-port=";
  private static final String LEFTOVERS = "leftovers";
  private static final String FENCES = "fences";
  private static final String IN_SYNC = "inSync-";
  private static final String VOTED = "voted-";
  private static final String FORMER_GROUP = "formerGroup";

  private final ClusterMap map;
  private final long nowMs;
  private final boolean tlsCluster;

  /** Wall time minus monotonic time: nodes are shown times of the Unix epoch. */
  private final long toWallMs;

  /**
   * @param nowMs monotonic
   * @param wallMs the same moment on the wall clock
   */
  public NodesText(ClusterMap map, long nowMs, long wallMs, boolean tlsCluster) {
    this.tlsCluster = tlsCluster;
    this.map = map;
    this.nowMs = nowMs;
    this.toWallMs = wallMs - nowMs;
  }

  // ---- writing

  /** Every node's line, for a client. */
  public String forClient(ClientRoute route) {
    StringBuilder text = new StringBuilder();
    for (ClusterNode node : map.nodes()) {
      text.append(line(node, route)).append('\n');
    }
    return text.toString();
  }

  /** What the file holds: nodes whose id is known, and the epochs. */
  public String forFile() {
    StringBuilder text = new StringBuilder();
    for (ClusterNode node : map.nodes()) {
      if (!node.is(NodeFlag.HANDSHAKE)) {
        // A lost address is saved as an ordinary one: the node may be back there after a restart.
        NodeAddress address = node.lastKnownAddress();
        int flags = address.host().isEmpty() ? node.flags : node.flags & ~NodeFlag.NO_ADDRESS.bit();
        write(
            text,
            node,
            endpoint(address.host(), address.port(), address.busPort()) + extras(node),
            flags);
        text.append('\n');
      }
    }
    return text.append("vars currentEpoch ")
        .append(Long.toUnsignedString(map.currentEpoch))
        .append(" lastVoteEpoch ")
        .append(Long.toUnsignedString(map.lastVoteEpoch))
        .append(leftovers())
        .append(fences())
        .append(inSyncSets())
        .append(map.formerGroup.isEmpty() ? "" : " " + FORMER_GROUP + " " + map.formerGroup)
        .append('\n')
        .toString();
  }

  private String leftovers() {
    StringBuilder text = new StringBuilder();
    SlotRanges.forEach(
        map.unserved,
        (first, last) -> text.append(text.isEmpty() ? "" : ",").append(first + "-" + last));
    return text.isEmpty() ? "" : " " + LEFTOVERS + " " + text;
  }

  private String inSyncSets() {
    StringBuilder text = new StringBuilder();
    for (ClusterNode node : map.nodes()) {
      if (node.slotCount > 0 && !node.inSync.isAsynchronous()) {
        text.append(" " + IN_SYNC + node.id + " " + node.inSync.encode());
      }
      if (node.slotCount > 0 && node.hasOpenVote()) {
        text.append(" " + VOTED + node.id + " " + Long.toUnsignedString(node.votedEpoch));
      }
    }
    return text.toString();
  }

  private String fences() {
    StringJoiner text = new StringJoiner(",", " " + FENCES + " ", "").setEmptyValue("");
    map.fences.forEach((id, epoch) -> text.add(id + ":" + Long.toUnsignedString(epoch)));
    return text.toString();
  }

  /** A node's line, for a client. */
  public String line(ClusterNode node, ClientRoute route) {
    StringBuilder text = new StringBuilder();
    String hostname = node.hostname.isEmpty() ? "" : "," + node.hostname;
    write(
        text,
        node,
        endpoint(route.host(node), route.port(node), node.address.busPort()) + hostname,
        node.flags);
    return text.toString();
  }

  /** True for a name that can stand in a line of the file and be read again. */
  public static boolean isWord(String name) {
    return name.chars().allMatch(c -> c > ' ' && c != 0x7f && ",\"'\\".indexOf(c) < 0);
  }

  private String extras(ClusterNode node) {
    String shard = node.shardId.isEmpty() ? "" : "," + SHARD_ID + node.shardId;
    boolean named = !node.humanName.isEmpty() && isWord(node.humanName);
    String name = named ? "," + HUMAN_NAME + node.humanName : "";
    int otherPort = node.lastKnownAddress().otherPort();
    String port = otherPort == 0 ? "" : "," + (tlsCluster ? TCP_PORT : TLS_PORT) + otherPort;
    String extras = node.hostname + name + port + node.clientEndpoint.fields() + shard;
    return extras.isEmpty() ? "" : "," + extras;
  }

  private static String endpoint(String host, int port, int busPort) {
    return host + ":" + port + "@" + busPort;
  }

  private void write(StringBuilder text, ClusterNode node, String endpoint, int flags) {
    text.append(node.id).append(' ').append(endpoint).append(' ').append(NodeFlag.text(flags));
    text.append(' ').append(node.primary == null ? "-" : node.primary.id);
    text.append(' ')
        .append(wallMs(node.pingSentMs))
        .append(' ')
        .append(wallMs(node.pongReceivedMs));
    text.append(' ').append(Long.toUnsignedString(node.shardEpoch()));
    boolean connected = node.hasLink() || node.is(NodeFlag.MYSELF);
    text.append(connected ? " connected" : " disconnected");
    writeSlots(text, node.slots);
    if (node.is(NodeFlag.MYSELF)) {
      writeOpenSlots(text);
    }
  }

  private long wallMs(long timeMs) {
    return timeMs == ClusterNode.NEVER ? 0 : timeMs + toWallMs;
  }

  private static void writeSlots(StringBuilder text, BitSet slots) {
    SlotRanges.forEach(
        slots,
        (first, last) -> text.append(' ').append(first == last ? first : first + "-" + last));
  }

  private void writeOpenSlots(StringBuilder text) {
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      if (map.migratingTo(slot) != null) {
        text.append(" [").append(slot).append("->-").append(map.migratingTo(slot)).append(']');
      } else if (map.importingFrom(slot) != null) {
        text.append(" [").append(slot).append("-<-").append(map.importingFrom(slot)).append(']');
      }
    }
  }

  // ---- reading

  /** The text of a file is none that can be understood; the message says where. */
  public static final class Damaged extends Exception {
    private static final long serialVersionUID = 1;

    Damaged(String text) {
      super(text);
    }
  }

  /** Fills the map, which must be empty, from a file. */
  public void read(String text) throws Damaged {
    String[] lines = text.split("\n");
    for (int i = 0; i < lines.length; i++) {
      try {
        readLine(lines[i]);
      } catch (Damaged damaged) {
        throw new Damaged("line " + (i + 1) + ": " + damaged.getMessage());
      }
    }
    if (map.myself() == null) {
      throw new Damaged("no node is flagged as 'myself'");
    }
    map.currentEpoch = map.greatestEpoch();
  }

  private void readLine(String line) throws Damaged {
    List<String> words = SplitArguments.of(line);
    if (words == null) {
      throw new Damaged("unbalanced quotes: " + line);
    }
    if (words.isEmpty()) {
      return;
    }
    if (words.get(0).equalsIgnoreCase("vars")) {
      readVariables(words);
    } else {
      readNode(words);
    }
  }

  private void readVariables(List<String> words) throws Damaged {
    if (words.size() % 2 == 0) {
      throw new Damaged("a variable without a value");
    }
    for (int i = 1; i < words.size(); i += 2) {
      String value = words.get(i + 1);
      if (words.get(i).equalsIgnoreCase("currentEpoch")) {
        map.currentEpoch = epoch(value);
      } else if (words.get(i).equalsIgnoreCase("lastVoteEpoch")) {
        map.lastVoteEpoch = epoch(value);
      } else if (words.get(i).equals(LEFTOVERS)) {
        readLeftovers(value);
      } else if (words.get(i).equals(FENCES)) {
        readFences(value);
      } else if (words.get(i).equals(FORMER_GROUP)) {
        map.formerGroup = id(value);
      } else if (words.get(i).startsWith(IN_SYNC)) {
        ClusterNode primary = map.find(words.get(i).substring(IN_SYNC.length()));
        if (primary != null) {
          primary.inSync = InSyncSet.parse(value);
        }
      } else if (words.get(i).startsWith(VOTED)) {
        ClusterNode primary = map.find(words.get(i).substring(VOTED.length()));
        if (primary != null) {
          primary.votedEpoch = epoch(value);
        }
      }
    }
  }

  private void readFences(String fences) throws Damaged {
    for (String fence : fences.split(",", -1)) {
      String[] fields = fence.split(":", -1);
      if (fields.length != 2) {
        throw new Damaged("not a fence: " + fence);
      }
      map.fences.put(id(fields[0]), epoch(fields[1]));
    }
  }

  private static String id(String word) throws Damaged {
    if (!ClusterNode.isId(word)) {
      throw new Damaged("not a node id: " + word);
    }
    return word;
  }

  private void readLeftovers(String ranges) throws Damaged {
    for (String range : ranges.split(",")) {
      String[] ends = range.split("-", -1);
      if (ends.length != 2 || slot(ends[0], range) > slot(ends[1], range)) {
        throw new Damaged("not a range of slots: " + range);
      }
      map.unserved.set(slot(ends[0], range), slot(ends[1], range) + 1);
    }
  }

  private static long epoch(String word) throws Damaged {
    try {
      return Long.parseUnsignedLong(word);
    } catch (NumberFormatException e) {
      throw new Damaged("not an epoch: " + word);
    }
  }

  private void readNode(List<String> words) throws Damaged {
    if (words.size() < 8) {
      throw new Damaged("a line of " + words.size() + " words");
    }
    ClusterNode node = named(words.get(0));
    readAddress(node, words.get(1));
    int flags = NodeFlag.parse(words.get(2));
    if (flags < 0) {
      throw new Damaged("unknown flag in " + words.get(2));
    }
    node.flags |= flags;
    if (node.is(NodeFlag.MYSELF)) {
      if (map.myself() != null && map.myself() != node) {
        throw new Damaged("two nodes are flagged as 'myself'");
      }
      map.myself(node);
    }
    if (words.get(3).equals(node.id)) {
      throw new Damaged("a node that follows itself");
    }
    if (!words.get(3).equals("-")) {
      map.follow(node, named(words.get(3)));
    }
    node.pingSentMs = words.get(4).equals("0") ? ClusterNode.NEVER : nowMs;
    node.pongReceivedMs = words.get(5).equals("0") ? ClusterNode.NEVER : nowMs;
    node.failedMs = node.is(NodeFlag.FAILED) ? nowMs : ClusterNode.NEVER;
    node.configEpoch = node.primary == null ? epoch(words.get(6)) : 0;
    for (String word : words.subList(8, words.size())) {
      readSlots(node, word);
    }
  }

  private ClusterNode named(String id) throws Damaged {
    ClusterNode node = map.find(id(id));
    if (node == null) {
      node = new ClusterNode(id, 0, nowMs);
      map.add(node);
    }
    return node;
  }

  private void readAddress(ClusterNode node, String word) throws Damaged {
    String[] parts = word.split(",", -1);
    int colon = parts[0].lastIndexOf(':');
    if (colon < 0) {
      throw new Damaged("not an address: " + word);
    }
    String ports = parts[0].substring(colon + 1);
    int at = ports.indexOf('@');
    int port = number(at < 0 ? ports : ports.substring(0, at), Address.MAX_PORT, word);
    // Versions before 4.0 have no port of the bus there.
    int busPort =
        at < 0
            ? port + NodeAddress.BUS_OFFSET
            : number(ports.substring(at + 1), Address.MAX_PORT, word);
    node.address = new NodeAddress(parts[0].substring(0, colon), port, 0, busPort);
    node.clientEndpoint = ClientEndpoint.parse(parts);
    node.hostname = parts.length > 1 ? parts[1] : "";
    for (int i = 2; i < parts.length; i++) {
      if (parts[i].startsWith(SHARD_ID)) {
        node.shardId = parts[i].substring(SHARD_ID.length());
      } else if (parts[i].startsWith(HUMAN_NAME)) {
        node.humanName = parts[i].substring(HUMAN_NAME.length());
      } else if (parts[i].startsWith(TCP_PORT) || parts[i].startsWith(TLS_PORT)) {
        // Redis saves the plain port first even in a TLS cluster.
        int named = number(parts[i].substring(TLS_PORT.length()), Address.MAX_PORT, word);
        String host = node.address.host();
        node.address =
            named != 0 && parts[i].startsWith(TLS_PORT) == tlsCluster
                ? new NodeAddress(host, named, port, busPort)
                : new NodeAddress(host, port, named, busPort);
      }
    }
  }

  private void readSlots(ClusterNode node, String word) throws Damaged {
    if (word.startsWith("[")) {
      readOpenSlot(word);
      return;
    }
    int dash = word.indexOf('-');
    int first = slot(dash < 0 ? word : word.substring(0, dash), word);
    int last = dash < 0 ? first : slot(word.substring(dash + 1), word);
    if (last < first) {
      throw new Damaged("not a range of slots: " + word);
    }
    for (int slot = first; slot <= last; slot++) {
      if (map.owner(slot) == null) {
        map.assign(slot, node);
      }
    }
  }

  private void readOpenSlot(String word) throws Damaged {
    int dash = word.indexOf('-');
    int end = word.indexOf(']');
    if (dash < 0 || end < dash + 3) {
      throw new Damaged("not a slot: " + word);
    }
    int slot = slot(word.substring(1, dash), word);
    ClusterNode other = named(word.substring(dash + 3, end));
    if (word.charAt(dash + 1) == '>') {
      map.migratingTo(slot, other);
    } else {
      map.importingFrom(slot, other);
    }
  }

  private static int slot(String digits, String word) throws Damaged {
    return number(digits, KeySlot.COUNT - 1, word);
  }

  /** A number of {@code word}, from 0 to {@code most}. */
  static int number(String digits, int most, String word) throws Damaged {
    long number = Numbers.parseLong(digits).orElse(-1);
    if (number < 0 || number > most) {
      throw new Damaged("'" + digits + "' is not a number from 0 to " + most + ": " + word);
    }
    return (int) number;
  }
}
