package io.vigil.core.relay;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.Sha1;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * How a relay opens a link: {@code AUTH "vigil relay" <greeting>}. That needs no rights and grants
 * none. The reply is an error, or a {@link Welcome} once the node serves.
 *
 * @param secret drawn by the relay at its start. Only its hash is ever stored or shown.
 * @param epoch the latest that the relay has been welcomed in
 * @param isNode whether the relay claims to be a node of the group, whose run id is that hash
 * @param revision see {@link Frame#REVISION}
 * @param shardId see {@link Relay.Site#shardId}
 */
public record Greeting(String secret, long epoch, boolean isNode, long revision, String shardId) {
  /** No user can have a name with a space. */
  public static final String USER = "vigil relay";

  private static final String VERSION = "1";
  private static final int FIELDS = 4;
  private static final int PREFIX_DIGITS = 5;

  /** Null for malformed text or another version. */
  public static Greeting parse(String text) {
    String[] fields = text.split(" ", -1);
    if (fields.length < FIELDS || !fields[0].equals(VERSION)) {
      return null;
    }
    long epoch = Numbers.parseLong(fields[2]).orElse(-1);
    long revision = fields.length > FIELDS ? Numbers.parseLong(fields[FIELDS]).orElse(0) : 0;
    String shardId = fields.length > FIELDS + 1 ? fields[FIELDS + 1] : null;
    return epoch < 0
        ? null
        : new Greeting(fields[1], epoch, fields[3].equals("node"), revision, shardId);
  }

  public String encode() {
    String text = VERSION + " " + secret + " " + epoch + (isNode ? " node " : " proxy ") + revision;
    return shardId == null ? text : text + " " + shardId;
  }

  /** The public name of the relay that has {@code secret}. */
  public static String idOf(String secret) {
    byte[] bytes = secret.getBytes(StandardCharsets.ISO_8859_1);
    return HexFormat.of().formatHex(Sha1.of(bytes, 0, bytes.length));
  }

  /** Each relay numbers its clients in a range of its own, so an id holds on every primary. */
  public static long firstClientId(String relayId) {
    return (Long.parseLong(relayId.substring(0, PREFIX_DIGITS), 16) + 1) << Integer.SIZE;
  }

  /** True if both have the same {@link #firstClientId}; {@code other} may be any text. */
  public static boolean shareClientIds(String relayId, String other) {
    return relayId.regionMatches(0, other, 0, PREFIX_DIGITS);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return idOf(secret);
  }
}
