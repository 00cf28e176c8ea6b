package io.vigil.core.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.cluster.bus.BusCodec;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Body;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.cluster.topology.NodesText;
import io.vigil.core.fuzz.FuzzTarget;
import io.vigil.core.node.FuzzNode;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Fuzzes the cluster bus: a node survives any message, and the nodes.conf it then writes is valid.
 *
 * <p>The first byte of an input selects the node's role and the link. The rest is the byte stream,
 * with runs of zeros compressed so that mutations are not spent on the slot bitmaps.
 */
public final class BusTarget implements FuzzTarget {
  private static final int AS_REPLICA = 1;
  private static final int OUTBOUND = 2;

  /** Followed by a count of 16-byte blocks of zeros. */
  private static final byte ZEROS = (byte) 0xf5;

  private static final int BLOCK = 16;

  private static String id(int node) {
    return Character.toString('a' + node).repeat(ClusterNode.ID_LENGTH);
  }

  /** Three primaries and a replica of the second, as seen by node {@code self}. */
  public static String nodesFile(int self) {
    String[] slots = {"0-7" + (self == 0 ? " [7->-" + id(1) + "]" : ""), "8-15", "16-23", ""};
    StringBuilder file = new StringBuilder();
    for (int i = 0; i < slots.length; i++) {
      String role = (i == self ? "myself," : "") + (i < 3 ? "master -" : "slave " + id(1));
      file.append(id(i) + " 127.0.0." + (i + 1) + ":6379@16379,host " + role);
      file.append((" 0 0 " + (i + 1) + " connected " + slots[i]).stripTrailing()).append('\n');
    }
    return file + "vars currentEpoch 4 lastVoteEpoch 0\n";
  }

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (Type type : Type.values()) {
      for (int sender : new int[] {1, 3, 4}) {
        for (int mode : new int[] {0, AS_REPLICA, OUTBOUND | 4}) {
          ByteArrayOutputStream seed = new ByteArrayOutputStream();
          seed.write(mode);
          compress(BusCodec.encode(message(type, sender)), seed);
          seeds.add(seed.toByteArray());
        }
      }
    }
    return seeds;
  }

  private static BusMessage message(Type type, int sender) {
    BitSet slots = BitSet.valueOf(new long[] {0xff00});
    NodeAddress address = new NodeAddress("127.0.0.9", 6379, 0, 16379);
    int suspected = NodeFlag.PRIMARY.bit() | NodeFlag.SUSPECTED.bit();
    Body body =
        switch (type) {
          case PING, PONG, MEET ->
              new BusMessage.Greeting(
                  List.of(
                      new BusMessage.Rumour(id(2), 1, 2, address, suspected),
                      new BusMessage.Rumour(id(5), 0, 2, address, 1)),
                  new BusMessage.Extensions(
                      "host", "name", id(1), List.of(new BusMessage.Forgotten(id(4), 60))));
          case FAIL -> new BusMessage.Failure(id(1));
          case PUBLISH, PUBLISH_SHARD -> new BusMessage.Publication(new byte[] {'c'}, new byte[2]);
          case UPDATE -> new BusMessage.Claim(id(2), 9, slots);
          default -> BusMessage.Plain.PLAIN;
        };
    String primary = sender == 3 ? id(1) : null;
    int flags = (primary == null ? NodeFlag.PRIMARY : NodeFlag.REPLICA).bit();
    return new BusMessage(
        type,
        new BusMessage.Header(
            id(sender), 5, 2, 100, slots, primary, address, flags, false, BusMessage.EXTENDED),
        body);
  }

  private static void compress(byte[] bytes, ByteArrayOutputStream out) {
    for (int at = 0; at < bytes.length; ) {
      int zeros = 0;
      while (at + zeros < bytes.length && bytes[at + zeros] == 0) {
        zeros++;
      }
      if (zeros >= 8 * BLOCK) {
        out.write(ZEROS);
        out.write(zeros / BLOCK);
        at += zeros / BLOCK * BLOCK;
      } else {
        out.write(bytes[at++]);
      }
    }
  }

  private static String expand(byte[] input) {
    StringBuilder bytes = new StringBuilder();
    for (int at = 1; at < input.length; at++) {
      if (input[at] == ZEROS && at + 1 < input.length) {
        bytes.repeat(0, (input[++at] & 0xff) * BLOCK);
      } else {
        bytes.append((char) (input[at] & 0xff));
      }
    }
    return bytes.toString();
  }

  @Override
  public void run(byte[] input) {
    if (input.length < BusCodec.PREFIX_BYTES) {
      return;
    }
    MemoryDisk disk = new MemoryDisk();
    disk.put("nodes.conf", nodesFile((input[0] & AS_REPLICA) == 0 ? 0 : 3).getBytes(ISO_8859_1));
    FuzzNode server = FuzzNode.start("cluster-enabled yes", disk);
    Cluster cluster = server.node().cluster();
    TestClient peer = server.connect(cluster::accept);
    if ((input[0] & OUTBOUND) != 0) {
      cluster.membership.meet(new NodeAddress("127.0.0.9", 6379, 0, 16379));
      server.world().advanceMs(100);
      List<TestClient> links = server.world().outgoing();
      peer = links.get((input[0] >> 2 & 7) % links.size());
      peer.accept();
    }
    peer.sendRaw(expand(input));
    server.world().advanceMs(100);
    server.connect().send("CLUSTER", "SHARDS").send("CLUSTER", "SAVECONFIG");
    server.assertNoUnexpectedFailure();
    String saved = new String(disk.bytes("nodes.conf"), ISO_8859_1);
    try {
      new NodesText(new ClusterMap(), 0, 0, false).read(saved);
    } catch (NodesText.Damaged e) {
      throw new AssertionError("Cannot read back\n" + saved, e);
    }
  }
}
