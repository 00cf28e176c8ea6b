package io.vigil.core.relay;

import io.vigil.core.base.Address;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node sends a proxy that has asked with {@code AUTH "vigil relay" watch}: at once, whenever
 * it begins or ceases to lead, and whenever the proxy sends anything.
 *
 * @param group a hash of the group's id; empty until the group has formed
 * @param epoch the one that this node leads, or 0
 * @param nodes the group's addresses; empty if only authenticated clients may know them
 * @param busy true for the repetitions during a slow command
 * @param sharding null without {@code vigil-shards}, and in those repetitions
 * @param lossEpoch see {@link Welcome#lossEpoch}; 0 in those repetitions
 * @param promised the epoch that a node with {@code vigil-group-site} has promised; {@link
 *     #NO_SITE} for other nodes, and in those repetitions
 * @param needsLogin true if a new client must authenticate; false in those repetitions, and in
 *     release 0.9.0
 */
public record NodeReport(
    String group,
    long epoch,
    List<Address> nodes,
    boolean busy,
    Sharding sharding,
    long lossEpoch,
    long promised,
    boolean needsLogin) {
  public static final String REQUEST = "watch";
  public static final long NO_SITE = -1;

  /**
   * What the node of a shard adds.
   *
   * @param slots its shard's, as {@link io.vigil.core.base.SlotRanges#text}
   * @param clusterPort 0 for none
   * @param map the shard map; empty if it has none, has sent it before, or keeps addresses private
   * @param first false if its group is not the first
   * @param promotions the epoch of each shard's latest forced promotion, by its id
   * @param splitsMset {@code vigil-shards-split-mset}; true up to release 0.9.0, which always did
   */
  public record Sharding(
      String slots,
      int clusterPort,
      String map,
      boolean first,
      Map<String, Long> promotions,
      boolean splitsMset) {
    private static Sharding of(Reply reply) {
      return reply instanceof Reply.Array(List<Reply> fields)
              && fields.size() >= 5
              && fields.get(0) instanceof Reply.Bulk slots
              && fields.get(1) instanceof Reply.Int port
              && fields.get(2) instanceof Reply.Bulk map
          ? new Sharding(
              slots.text(),
              (int) port.value(),
              map.text(),
              !fields.get(3).equals(new Reply.Int(0)),
              promotionsIn(fields),
              fields.size() <= 5 || !fields.get(5).equals(new Reply.Int(0)))
          : null;
    }

    private static Map<String, Long> promotionsIn(List<Reply> fields) {
      Map<String, Long> epochs = new TreeMap<>();
      if (fields.get(4) instanceof Reply.Array(List<Reply> pairs)) {
        for (int at = 0; at + 1 < pairs.size(); at += 2) {
          if (pairs.get(at) instanceof Reply.Bulk id
              && pairs.get(at + 1) instanceof Reply.Int epoch) {
            epochs.put(id.text(), epoch.value());
          }
        }
      }
      return epochs;
    }
  }

  public boolean leads() {
    return epoch > 0;
  }

  /** An epoch of the node's generation, whether or not it leads. */
  public long knownEpoch() {
    return Math.max(epoch, lossEpoch);
  }

  /** Without what it says of the shards and their slots. */
  public NodeReport withoutClaims() {
    Sharding rest =
        sharding == null
            ? null
            : new Sharding(
                "",
                sharding.clusterPort,
                "",
                sharding.first,
                sharding.promotions,
                sharding.splitsMset);
    return new NodeReport(group, epoch, nodes, busy, rest, lossEpoch, promised, needsLogin);
  }

  public void write(ReplyWriter out) {
    boolean hasEpochs = lossEpoch > 0 || promised != NO_SITE || needsLogin;
    out.array(needsLogin ? 8 : hasEpochs ? 7 : sharding == null ? 3 : 5);
    out.bulk(group);
    out.integer(epoch);
    out.array(nodes.size());
    nodes.forEach(node -> out.bulk(node.joined()));
    if (sharding != null) {
      out.integer(0);
      out.array(6);
      out.bulk(sharding.slots);
      out.integer(sharding.clusterPort);
      out.bulk(sharding.map);
      out.integer(sharding.first ? 1 : 0);
      out.array(2 * sharding.promotions.size());
      sharding.promotions.forEach(
          (id, forced) -> {
            out.bulk(id);
            out.integer(forced);
          });
      out.integer(sharding.splitsMset ? 1 : 0);
    } else if (hasEpochs) {
      out.integer(0);
      out.emptyArray();
    }
    if (hasEpochs) {
      out.integer(lossEpoch);
      out.integer(promised);
    }
    if (needsLogin) {
      out.integer(1);
    }
  }

  /** This report with a fourth element, which makes it {@link #busy}. */
  public byte[] encodeAsBusy() {
    StringBuilder text = new StringBuilder("*4\r\n" + bulk(group) + ":" + epoch + "\r\n");
    text.append('*').append(nodes.size()).append("\r\n");
    nodes.forEach(node -> text.append(bulk(node.joined())));
    return Ascii.bytes(text + ":1\r\n");
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /** Null for any other reply. Further elements are left for later versions. */
  public static NodeReport of(Reply reply) {
    if (!(reply instanceof Reply.Array(List<Reply> fields)
        && fields.size() >= 3
        && fields.get(0) instanceof Reply.Bulk group
        && fields.get(1) instanceof Reply.Int epoch
        && fields.get(2) instanceof Reply.Array listed)) {
      return null;
    }
    List<Address> nodes = new ArrayList<>();
    for (Reply each : listed.elements()) {
      Address node = each instanceof Reply.Bulk text ? Address.parse(text.text()) : null;
      if (node == null) {
        return null;
      }
      nodes.add(node);
    }
    boolean busy =
        fields.size() > 3 && fields.get(3) instanceof Reply.Int flag && flag.value() == 1;
    Sharding sharding = fields.size() > 4 ? Sharding.of(fields.get(4)) : null;
    long lossEpoch =
        fields.size() > 5 && fields.get(5) instanceof Reply.Int loss ? loss.value() : 0;
    long promised =
        fields.size() > 6 && fields.get(6) instanceof Reply.Int promise ? promise.value() : NO_SITE;
    boolean needsLogin = fields.size() > 7 && fields.get(7).equals(new Reply.Int(1));
    return new NodeReport(
        group.text(), epoch.value(), nodes, busy, sharding, lossEpoch, promised, needsLogin);
  }
}
