package io.vigil.core.cluster.bus;

import io.vigil.core.cluster.topology.ClientEndpoint;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import java.util.BitSet;
import java.util.List;

/**
 * What one node says to another: who and how it is, which every message begins with, and what the
 * message is about.
 */
public record BusMessage(Type type, Header header, Body body) {
  /** What a message is for; its number on the bus is its place here. */
  public enum Type {
    /** Are you there? */
    PING("ping"),
    /** The answer, or news nobody asked for. */
    PONG("pong"),
    /** A ping from a node that wants to be let in. */
    MEET("meet"),
    /** A node has failed. */
    FAIL("fail"),
    PUBLISH("publish"),
    /** A replica asks for a vote. */
    VOTE_REQUEST("auth-req"),
    /** The vote. */
    VOTE("auth-ack"),
    /** What the receiver claims has gone to another node. */
    UPDATE("update"),
    /** A replica asks its primary to stop writes, as it is to take over. */
    HANDOVER("mfstart"),
    /** Of a module, which nobody here has. */
    MODULE("module"),
    PUBLISH_SHARD("publishshard");

    private final String word;

    Type(String word) {
      this.word = word;
    }

    /** Its name in CLUSTER INFO. */
    public String word() {
      return word;
    }

    /** True for those that carry gossip. */
    public boolean isGreeting() {
      return this == PING || this == PONG || this == MEET;
    }
  }

  /** In {@link Header#marks}: writes are paused for a handover. */
  public static final int PAUSED = 1;

  /** In {@link Header#marks}: vote, although the primary works. */
  public static final int FORCED = 2;

  /** In {@link Header#marks}: extensions may follow the gossip. */
  public static final int EXTENDED = 4;

  /** Vigil only, in MEET: the sender can prove that it has the cluster's password. */
  public static final int CAN_PROVE = 1 << 15;

  /** The same bit in the reply to a MEET: it is to be repeated with that proof. */
  public static final int WANTS_PROOF = CAN_PROVE;

  /** In {@link Header#marks}, of Vigil alone: all extensions are understood. */
  public static final int READS_EXTENSIONS = 1 << 16;

  /** Vigil only, like the marks below: the sender reads positions and can be fenced. */
  public static final int READS_POSITION = 1 << 17;

  /** The sender is a candidate and asks the other replicas of its shard to stop replicating. */
  public static final int FENCING = 1 << 18;

  /** The sender has stopped replicating at the receiver's request. */
  public static final int FENCED = 1 << 19;

  /** The sender is a primary that restarted with less data than a replica holds. */
  public static final int STEPPING_DOWN = 1 << 20;

  /** The sender has {@code vigil-min-replicas-to-answer} set. */
  public static final int WAITS_FOR_REPLICAS = 1 << 21;

  /** The sender is a member of a shard with {@code vigil-consistency strong}. */
  public static final int STRONG = 1 << 22;

  /** The sender is a replica that has begun no manual failover since its start. */
  public static final int NO_HANDOVER = 1 << 23;

  /** The same bit in HANDOVER: the sender gives up if its paused primary takes a new epoch. */
  public static final int YIELDS = NO_HANDOVER;

  /**
   * The same bit in VOTE_REQUEST: the sender has the shard id that its primary last reported. A new
   * replica may not have learned that id yet.
   */
  public static final int KNOWS_SHARD = NO_HANDOVER;

  /** False once a message has shown that the node runs Redis or Valkey. */
  public static boolean mayBeVigil(ClusterNode node) {
    return node.dataReceivedMs() == ClusterNode.NEVER || node.has(READS_POSITION);
  }

  /**
   * Who speaks, and how it is.
   *
   * @param slots those of the speaker, or of its primary
   * @param configEpoch the epoch under which it, or its primary, claims them
   * @param offset how far it is in the stream of its shard
   * @param primary the id of its primary; null of a primary
   * @param address the host is empty unless one is to be used in place of that of the connection
   * @param flags {@link NodeFlag} bits
   * @param failing the cluster is down, as the speaker sees it
   * @param marks {@link #PAUSED}, {@link #FORCED} and the others
   */
  public record Header(
      String sender,
      long currentEpoch,
      long configEpoch,
      long offset,
      BitSet slots,
      String primary,
      NodeAddress address,
      int flags,
      boolean failing,
      int marks) {
    public boolean has(int mark) {
      return (marks & mark) != 0;
    }
  }

  /** What a message is about. */
  public sealed interface Body {}

  /** What the speaker knows of others, and more of itself. */
  public record Greeting(List<Rumour> rumours, Extensions extensions) implements Body {}

  /** The node that has failed. */
  public record Failure(String id) implements Body {}

  public record Publication(byte[] channel, byte[] message) implements Body {}

  /** Which slots a node serves since which epoch. */
  public record Claim(String id, long configEpoch, BitSet slots) implements Body {}

  /** The message says all by its type. */
  public enum Plain implements Body {
    PLAIN
  }

  /**
   * What the speaker knows of another node. Times are seconds of the Unix epoch, 0 for never.
   *
   * @param flags {@link NodeFlag} bits
   */
  public record Rumour(
      String id, long pingSentSeconds, long pongReceivedSeconds, NodeAddress address, int flags) {}

  /**
   * What newer versions say of themselves besides.
   *
   * @param hostname empty for none
   * @param humanName empty for none
   * @param shardId null where it is not told
   * @param forgotten nodes that are not to be let in again for a while
   * @param position the sender's replication position; null unless both are Vigil nodes of a shard
   * @param inSync null unless both are Vigil nodes, and the sender observes in-sync sets
   * @param proof that the sender has the password; empty unless the receiver has asked for it
   */
  public record Extensions(
      String hostname,
      String humanName,
      String shardId,
      List<Forgotten> forgotten,
      Position position,
      ClientEndpoint clientEndpoint,
      InSyncReport inSync,
      String proof) {
    public static final Extensions NONE = new Extensions("", "", null, List.of());

    public Extensions(
        String hostname, String humanName, String shardId, List<Forgotten> forgotten) {
      this(hostname, humanName, shardId, forgotten, null, ClientEndpoint.NONE, null, "");
    }

    public Extensions withProof(String signatures) {
      return new Extensions(
          hostname, humanName, shardId, forgotten, position, clientEndpoint, inSync, signatures);
    }
  }

  /**
   * The sender's own in-sync set, and what it knows of the receiver's.
   *
   * @param confirmed the version of the receiver's set that it has stored, or 0
   * @param votedEpoch the last epoch in which it has voted about the receiver's slots
   */
  public record InSyncReport(InSyncSet own, long confirmed, long votedEpoch) {
    String encode() {
      return confirmed + " " + own.encode() + " " + votedEpoch;
    }

    static InSyncReport parse(String text) {
      String[] words = text.split(" ", -1);
      long voted = words.length < 3 ? 0 : Position.number(words[2]);
      return words.length < 2
          ? null
          : new InSyncReport(InSyncSet.parse(words[1]), Position.number(words[0]), voted);
    }
  }

  /** A node that was told to go, and for how many seconds more it must stay away. */
  public record Forgotten(String id, long seconds) {}
}
