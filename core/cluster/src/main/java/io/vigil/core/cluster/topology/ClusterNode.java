package io.vigil.core.cluster.topology;

import io.vigil.core.base.KeySlot;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One node of the cluster, as this node knows it. Times are milliseconds of the monotonic clock.
 * Its slots and its ties to other nodes are changed by the {@link ClusterMap} alone.
 */
public final class ClusterNode {
  /** A time that has not come yet: longer ago than anything. */
  public static final long NEVER = Long.MIN_VALUE / 4;

  public static final int ID_LENGTH = 40;

  final BitSet slots = new BitSet(KeySlot.COUNT);
  final List<ClusterNode> replicas = new ArrayList<>();

  String id;

  /** Names a primary and its replicas together; empty where the node has not told. */
  String shardId = "";

  int flags;
  ClusterNode primary;

  /** The primary that it followed until its promotion, if this node saw that; otherwise null. */
  ClusterNode formerPrimary;

  int slotCount;
  long configEpoch;

  NodeAddress address = NodeAddress.NONE;

  /** With {@link NodeFlag#NO_ADDRESS}: where it was until a different node replied there. */
  NodeAddress lostAddress = NodeAddress.NONE;

  /** In a handshake that the peer began with MEET: the id it must reply with. Otherwise null. */
  String expectedId;

  /** How long this node has been running since the handshake began. */
  long handshakeMs;

  /** When it was last sent a MEET; {@link #NEVER} once it has shown that it knows this node. */
  long meetSentMs = NEVER;

  /** What it wants to be called, for clients; empty for nothing. */
  String hostname = "";

  /** What people call it; empty for nothing. */
  String humanName = "";

  ClientEndpoint clientEndpoint = ClientEndpoint.NONE;

  /** True when it understands what came after 7.0. */
  boolean takesExtensions;

  final long createdMs;
  long pingSentMs = NEVER;
  long pongReceivedMs = NEVER;
  long dataReceivedMs = NEVER;
  private long promotedMs = NEVER;
  long failedMs = NEVER;

  /** When this node last voted for one of its replicas. */
  long votedMs = NEVER;

  private String votedFor = "";

  /** The last epoch in which this node has voted about its slots. Saved in nodes.conf. */
  long votedEpoch;

  /** How far it is in the stream of its shard, as it last said. */
  long offset;

  /** Its last reported position; null unless it is a Vigil node of this node's shard. */
  Position position;

  /** The replicas that may replace it. Saved in nodes.conf. */
  InSyncSet inSync = InSyncSet.NONE;

  /** The marks in the header of its last message. */
  int marks;

  private LinkState linkState = LinkState.NONE;

  /** Primaries that cannot reach it, and when each last said so. */
  private final Map<ClusterNode, Long> reports = new LinkedHashMap<>();

  /** The state of the outbound bus link to a node. */
  public enum LinkState {
    NONE,
    UNVERIFIED,
    VERIFIED
  }

  public ClusterNode(String id, int flags, long nowMs) {
    this.id = id;
    this.flags = flags;
    this.createdMs = nowMs;
  }

  public InSyncSet inSync() {
    return inSync;
  }

  public void inSync(InSyncSet set) {
    inSync = set;
  }

  /** True for what can be an id. */
  public static boolean isId(String text) {
    if (text.length() != ID_LENGTH) {
      return false;
    }
    for (int i = 0; i < ID_LENGTH; i++) {
      char letter = text.charAt(i);
      if (!(letter >= 'a' && letter <= 'z' || letter >= '0' && letter <= '9')) {
        return false;
      }
    }
    return true;
  }

  public boolean is(NodeFlag flag) {
    return flag.in(flags);
  }

  public boolean has(int mark) {
    return (marks & mark) != 0;
  }

  /** True if it is known to have completed a sync, or gives no way to tell. */
  public boolean mayBeSynced() {
    return position == null || position.has(Position.SYNCED);
  }

  public void set(NodeFlag flag, boolean value) {
    flags = value ? flags | flag.bit() : flags & ~flag.bit();
  }

  /** False where clients cannot be redirected to it. */
  public boolean hasAddress() {
    return is(NodeFlag.MYSELF) || !is(NodeFlag.NO_ADDRESS) && !address.host().isEmpty();
  }

  /** True while a link is up on which this very node has replied. */
  public boolean isConnected() {
    return linkState == LinkState.VERIFIED;
  }

  /** True while an outbound link exists, even one that is still connecting. */
  public boolean hasLink() {
    return linkState != LinkState.NONE;
  }

  /** True for another node whose handshake has completed. */
  public boolean isPeer() {
    return !is(NodeFlag.MYSELF) && !is(NodeFlag.HANDSHAKE);
  }

  /** The last known address, as the web console shows it. */
  public String displayAddress() {
    return NodeStatus.address(lastKnownAddress().host(), lastKnownAddress().port());
  }

  public NodeAddress lastKnownAddress() {
    return address.host().isEmpty() && !lostAddress.host().isEmpty() ? lostAddress : address;
  }

  public boolean isPrimary() {
    return is(NodeFlag.PRIMARY);
  }

  public boolean isReplica() {
    return is(NodeFlag.REPLICA);
  }

  /** True when this node or most primaries hold it for gone. */
  public boolean isDoubted() {
    return is(NodeFlag.SUSPECTED) || is(NodeFlag.FAILED);
  }

  /** The primary of its shard: itself, or whom it follows; null for a replica of an unknown one. */
  public ClusterNode shardPrimary() {
    return isPrimary() ? this : primary;
  }

  /** The epoch under which its shard claims its slots. */
  public long shardEpoch() {
    return isReplica() && primary != null ? primary.configEpoch : configEpoch;
  }

  /** Replicas that most primaries can reach. */
  public int workingReplicas() {
    int working = 0;
    for (ClusterNode replica : replicas) {
      working += replica.is(NodeFlag.FAILED) ? 0 : 1;
    }
    return working;
  }

  // ---- accessors

  public BitSet slots() {
    return slots;
  }

  public String id() {
    return id;
  }

  public int flags() {
    return flags;
  }

  public ClusterNode primary() {
    return primary;
  }

  public ClusterNode formerPrimary() {
    return formerPrimary;
  }

  public int slotCount() {
    return slotCount;
  }

  public long createdMs() {
    return createdMs;
  }

  public NodeAddress lostAddress() {
    return lostAddress;
  }

  public long offset() {
    return offset;
  }

  public int marks() {
    return marks;
  }

  public String shardId() {
    return shardId;
  }

  public void shardId(String value) {
    shardId = value;
  }

  public long configEpoch() {
    return configEpoch;
  }

  public void configEpoch(long value) {
    configEpoch = value;
  }

  public NodeAddress address() {
    return address;
  }

  public void address(NodeAddress value) {
    address = value;
  }

  public String expectedId() {
    return expectedId;
  }

  public void expectedId(String value) {
    expectedId = value;
  }

  public long handshakeMs() {
    return handshakeMs;
  }

  public void handshakeMs(long value) {
    handshakeMs = value;
  }

  public long meetSentMs() {
    return meetSentMs;
  }

  public void meetSentMs(long value) {
    meetSentMs = value;
  }

  public String hostname() {
    return hostname;
  }

  public void hostname(String value) {
    hostname = value;
  }

  public String humanName() {
    return humanName;
  }

  public void humanName(String value) {
    humanName = value;
  }

  public ClientEndpoint clientEndpoint() {
    return clientEndpoint;
  }

  public void clientEndpoint(ClientEndpoint value) {
    clientEndpoint = value;
  }

  public boolean takesExtensions() {
    return takesExtensions;
  }

  public void takesExtensions(boolean value) {
    takesExtensions = value;
  }

  public long pingSentMs() {
    return pingSentMs;
  }

  public void pingSentMs(long value) {
    pingSentMs = value;
  }

  public long pongReceivedMs() {
    return pongReceivedMs;
  }

  public void pongReceivedMs(long value) {
    pongReceivedMs = value;
  }

  public long dataReceivedMs() {
    return dataReceivedMs;
  }

  public void dataReceivedMs(long value) {
    dataReceivedMs = value;
  }

  /** When the news came that this replica had become a primary. */
  public long promotedMs() {
    return promotedMs;
  }

  public void promotedMs(long value) {
    promotedMs = value;
  }

  public long failedMs() {
    return failedMs;
  }

  public void failedMs(long value) {
    failedMs = value;
  }

  public long votedMs() {
    return votedMs;
  }

  public long votedEpoch() {
    return votedEpoch;
  }

  public void votedEpoch(long epoch) {
    votedEpoch = Math.max(votedEpoch, epoch);
  }

  /** True while a vote of this node may have elected another owner of its slots. */
  public boolean hasOpenVote() {
    return votedEpoch > configEpoch;
  }

  /** It takes over from {@code former}, and has published no in-sync set yet. */
  public void inherit(ClusterNode former) {
    inSync = former.inSync.inherited(0, former.id);
    votedEpoch(former.votedEpoch);
  }

  /** The id of the replica that last got a vote to replace this node. */
  public String votedFor() {
    return votedFor;
  }

  public void voted(ClusterNode candidate, long nowMs) {
    votedFor = candidate.id();
    votedMs = nowMs;
  }

  public Position position() {
    return position;
  }

  public void position(Position value) {
    position = value;
  }

  public List<ClusterNode> replicas() {
    return Collections.unmodifiableList(replicas);
  }

  public void linkState(LinkState value) {
    linkState = value;
  }

  /** Records the header of its latest message. */
  public void progress(long newOffset, int newMarks) {
    offset = newOffset;
    marks = newMarks;
  }

  public void moveTo(NodeAddress newAddress) {
    address = newAddress;
    lostAddress = NodeAddress.NONE;
    set(NodeFlag.NO_ADDRESS, false);
  }

  /** A different node replies at its address. */
  public void loseAddress() {
    lostAddress = address;
    address = NodeAddress.NONE;
    set(NodeFlag.NO_ADDRESS, true);
  }

  // ---- what others say of it

  /** {@code reporter} cannot reach it; true when that is news. */
  public boolean reported(ClusterNode reporter, long nowMs) {
    return reports.put(reporter, nowMs) == null;
  }

  /** {@code reporter} can reach it, or is gone; true when it had said otherwise. */
  public boolean withdrawn(ClusterNode reporter) {
    return reports.remove(reporter) != null;
  }

  /** The nodes that have said since {@code sinceMs} that they cannot reach it. */
  public Set<ClusterNode> reportersSince(long sinceMs) {
    reports.values().removeIf(saidMs -> saidMs < sinceMs);
    return reports.keySet();
  }

  @Override
  public String toString() {
    return id;
  }
}
