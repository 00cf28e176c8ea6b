package io.vigil.core.relay;

import io.vigil.core.relay.Fields.Malformed;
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
 */
public record Welcome(
    long epoch, long generation, boolean hasReplies, SortedMap<Long, EpochEnd> epochEnds) {

  public void encode(ByteQueue out) {
    out.number(epoch).number(generation).number(hasReplies ? 1 : 0).number(epochEnds.size());
    epochEnds.forEach((ended, end) -> end.encode(out.number(ended)));
  }

  static Welcome decode(Fields in) throws Malformed {
    Welcome welcome = new Welcome(in.number(), in.number(), in.flag(), new TreeMap<>());
    for (long left = in.number(); left > 0; left--) {
      welcome.epochEnds.put(in.number(), EpochEnd.decode(in));
    }
    return welcome;
  }
}
