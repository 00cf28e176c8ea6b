package io.vigil.core.relay;

import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The primary's first frame. The relay's earlier links are closed by then, and all that they did is
 * committed or lost for good.
 *
 * @param generation changes whenever the group forgets the replies of a relay that has not come
 *     back
 * @param hasReplies whether the group holds any of this relay
 * @param epochEnds those of recent epochs
 * @param ageMs of the link, on the primary's clock
 * @param lossEpoch the last that began without some acknowledged writes; 0 if none did
 * @param group as in {@link NodeReport}
 * @param shardMap for a node that has no data yet; empty for a proxy, or if there is none
 */
public record Welcome(
    long epoch,
    long generation,
    boolean hasReplies,
    SortedMap<Long, EpochEnd> epochEnds,
    long ageMs,
    long lossEpoch,
    String group,
    String shardMap) {

  public void encode(ByteQueue out) {
    out.number(epoch).number(generation).number(hasReplies ? 1 : 0).number(epochEnds.size());
    epochEnds.forEach((ended, end) -> end.encode(out.number(ended)));
    out.number(Frame.REVISION).number(ageMs).number(lossEpoch).text(group).text(shardMap);
  }

  static Welcome decode(Fields in) throws Malformed {
    long epoch = in.number();
    long generation = in.number();
    boolean hasReplies = in.flag();
    SortedMap<Long, EpochEnd> epochEnds = new TreeMap<>();
    for (long left = in.number(); left > 0; left--) {
      epochEnds.put(in.number(), EpochEnd.decode(in));
    }
    if (in.numberOr(0) < Frame.REVISION) {
      throw new Malformed("the primary " + Frame.TOO_OLD);
    }
    return new Welcome(
        epoch, generation, hasReplies, epochEnds, in.number(), in.number(), in.text(), in.text());
  }
}
