package io.vigil.core.cluster.bus;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.NumericAddress;
import io.vigil.core.cluster.bus.BusMessage.Body;
import io.vigil.core.cluster.bus.BusMessage.Claim;
import io.vigil.core.cluster.bus.BusMessage.Extensions;
import io.vigil.core.cluster.bus.BusMessage.Failure;
import io.vigil.core.cluster.bus.BusMessage.Forgotten;
import io.vigil.core.cluster.bus.BusMessage.Greeting;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.InSyncReport;
import io.vigil.core.cluster.bus.BusMessage.Plain;
import io.vigil.core.cluster.bus.BusMessage.Publication;
import io.vigil.core.cluster.bus.BusMessage.Rumour;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.topology.ClientEndpoint;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodesText;
import io.vigil.core.propagation.Position;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Messages of the cluster bus as bytes, version 1 of its protocol: that of Redis 3 and all that
 * came after, by {@code cluster.h} of Redis 7.0. Numbers are big-endian, texts end with a zero byte
 * or fill their field.
 *
 * <pre>
 *      0  "RCmb"  length:4  version:2  port:2  type:2  count:2
 *     16  currentEpoch:8  configEpoch:8  offset:8  sender:40
 *     80  slots:2048 (a bit each, the lowest first)  primary:40  host:46
 *   2214  extensions:2  -:30  otherPort:2  busPort:2  flags:2  state:1  marks:3
 *   2256  ping, pong, meet:  count times {id:40 ping:4 pong:4 host:46 port:2 busPort:2 flags:2 otherPort:2 -:2}
 *                            extensions times {length:4 type:2 -:2 data, to a multiple of 8}
 *         fail:  id:40       publish:  channel length:4  message length:4  channel  message
 *         update:  configEpoch:8  id:40  slots:2048
 * </pre>
 */
public final class BusCodec {
  /** Bytes of what every message begins with. */
  static final int HEADER_BYTES = 2256;

  /** So many bytes tell how long a message is. */
  public static final int PREFIX_BYTES = 8;

  private static final int SIGNATURE = 'R' << 24 | 'C' << 16 | 'm' << 8 | 'b';
  private static final int VERSION = 1;
  private static final int SLOT_BYTES = KeySlot.COUNT / 8;
  private static final int HOST_BYTES = 46;
  private static final int RUMOUR_BYTES = 104;
  private static final int EXTENSION_HEAD_BYTES = 8;

  private static final int MOST_NAME_LENGTH = 255;

  private static final int COUNT_AT = 14;
  private static final int EXTENSIONS_AT = 2214;
  private static final int MARKS_AT = 2253;

  private static final int HOSTNAME = 0;
  private static final int HUMAN_NAME = 1;
  private static final int FORGOTTEN = 2;
  private static final int SHARD_ID = 3;

  // Valkey's. Redis 8 uses type 4 for its internal secret, which must not be taken for an address.
  private static final int CLIENT_IPV4 = 4;
  private static final int CLIENT_IPV6 = 5;
  private static final int CLIENT_PORT = 6;
  private static final int CLIENT_TLS_PORT = 7;
  private static final int ZONE = 8;

  /** Vigil's own, far from the numbers that Redis and Valkey assign. */
  private static final int POSITION = 0x5601;

  private static final int IN_SYNC = 0x5610;

  private static final int PROOF = 0x5602;

  private BusCodec() {}

  // ---- to bytes

  public static byte[] encode(BusMessage message) {
    Header header = message.header();
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + bodyBytes(message.body()));
    out.putInt(SIGNATURE).putInt(out.capacity()).putShort((short) VERSION);
    out.putShort((short) header.address().port());
    out.putShort((short) message.type().ordinal()).putShort((short) 0);
    out.putLong(header.currentEpoch()).putLong(header.configEpoch()).putLong(header.offset());
    putText(out, header.sender(), ClusterNode.ID_LENGTH);
    putSlots(out, header.slots());
    putText(out, header.primary() == null ? "" : header.primary(), ClusterNode.ID_LENGTH);
    putText(out, header.address().host(), HOST_BYTES);
    out.position(EXTENSIONS_AT + 32);
    out.putShort((short) header.address().otherPort());
    out.putShort((short) header.address().busPort());
    out.putShort((short) header.flags());
    out.put((byte) (header.failing() ? 1 : 0)).put((byte) header.marks());
    out.put((byte) (header.marks() >> 8)).put((byte) (header.marks() >> 16));
    putBody(out, message.body());
    return out.array();
  }

  private static int bodyBytes(Body body) {
    return switch (body) {
      case Greeting greeting ->
          greeting.rumours().size() * RUMOUR_BYTES + extensionBytes(greeting.extensions());
      case Failure unused -> ClusterNode.ID_LENGTH;
      case Publication publication ->
          2 * Integer.BYTES + publication.channel().length + publication.message().length;
      case Claim unused -> Long.BYTES + ClusterNode.ID_LENGTH + SLOT_BYTES;
      case Plain unused -> 0;
    };
  }

  private static void putBody(ByteBuffer out, Body body) {
    switch (body) {
      case Greeting greeting -> {
        out.putShort(COUNT_AT, (short) greeting.rumours().size());
        greeting.rumours().forEach(rumour -> putRumour(out, rumour));
        putExtensions(out, greeting.extensions());
      }
      case Failure failure -> putText(out, failure.id(), ClusterNode.ID_LENGTH);
      case Publication publication -> {
        out.putInt(publication.channel().length).putInt(publication.message().length);
        out.put(publication.channel()).put(publication.message());
      }
      case Claim claim -> {
        out.putLong(claim.configEpoch());
        putText(out, claim.id(), ClusterNode.ID_LENGTH);
        putSlots(out, claim.slots());
      }
      case Plain unused -> {}
    }
  }

  private static void putRumour(ByteBuffer out, Rumour rumour) {
    NodeAddress address = rumour.address();
    putText(out, rumour.id(), ClusterNode.ID_LENGTH);
    out.putInt((int) rumour.pingSentSeconds()).putInt((int) rumour.pongReceivedSeconds());
    putText(out, address.host(), HOST_BYTES);
    out.putShort((short) address.port()).putShort((short) address.busPort());
    out.putShort((short) rumour.flags()).putShort((short) address.otherPort()).putShort((short) 0);
  }

  /** The text in {@code length} bytes, the rest of them zero. */
  private static void putText(ByteBuffer out, String text, int length) {
    int end = out.position() + length;
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    out.put(bytes, 0, Math.min(bytes.length, length));
    out.position(end);
  }

  private static void putSlots(ByteBuffer out, BitSet slots) {
    int end = out.position() + SLOT_BYTES;
    out.put(slots.toByteArray());
    out.position(end);
  }

  private static int extensionBytes(Extensions extensions) {
    int bytes = textExtensionBytes(extensions.hostname());
    bytes += textExtensionBytes(extensions.humanName());
    ClientEndpoint client = extensions.clientEndpoint();
    bytes += textExtensionBytes(client.ipv4()) + textExtensionBytes(client.ipv6());
    bytes += textExtensionBytes(portBytes(client.port()));
    bytes += textExtensionBytes(portBytes(client.tlsPort()));
    bytes += textExtensionBytes(client.zone());
    bytes += textExtensionBytes(positionText(extensions));
    bytes += textExtensionBytes(inSyncText(extensions));
    bytes += textExtensionBytes(extensions.proof());
    bytes += extensions.shardId() == null ? 0 : EXTENSION_HEAD_BYTES + ClusterNode.ID_LENGTH;
    int forgotten = EXTENSION_HEAD_BYTES + ClusterNode.ID_LENGTH + Long.BYTES;
    return bytes + forgotten * extensions.forgotten().size();
  }

  /** Two big-endian bytes, or none for port 0. */
  private static String portBytes(int port) {
    return port == 0 ? "" : new String(new char[] {(char) (port >> 8), (char) (port & 0xff)});
  }

  private static String positionText(Extensions extensions) {
    return extensions.position() == null ? "" : extensions.position().encode();
  }

  private static String inSyncText(Extensions extensions) {
    return extensions.inSync() == null ? "" : extensions.inSync().encode();
  }

  private static int textExtensionBytes(String text) {
    return text.isEmpty() ? 0 : EXTENSION_HEAD_BYTES + paddedBytes(text);
  }

  /** With its zero byte, to a multiple of eight. */
  private static int paddedBytes(String text) {
    return text.length() + Long.BYTES & -Long.BYTES;
  }

  private static void putExtensions(ByteBuffer out, Extensions extensions) {
    int count = 0;
    count += putTextExtension(out, HOSTNAME, extensions.hostname());
    count += putTextExtension(out, HUMAN_NAME, extensions.humanName());
    ClientEndpoint client = extensions.clientEndpoint();
    count += putTextExtension(out, CLIENT_IPV4, client.ipv4());
    count += putTextExtension(out, CLIENT_IPV6, client.ipv6());
    count += putTextExtension(out, CLIENT_PORT, portBytes(client.port()));
    count += putTextExtension(out, CLIENT_TLS_PORT, portBytes(client.tlsPort()));
    count += putTextExtension(out, ZONE, client.zone());
    for (Forgotten forgotten : extensions.forgotten()) {
      putExtensionHead(out, FORGOTTEN, ClusterNode.ID_LENGTH + Long.BYTES);
      putText(out, forgotten.id(), ClusterNode.ID_LENGTH);
      out.putLong(forgotten.seconds());
      count++;
    }
    if (extensions.shardId() != null) {
      putExtensionHead(out, SHARD_ID, ClusterNode.ID_LENGTH);
      putText(out, extensions.shardId(), ClusterNode.ID_LENGTH);
      count++;
    }
    count += putTextExtension(out, POSITION, positionText(extensions));
    count += putTextExtension(out, IN_SYNC, inSyncText(extensions));
    count += putTextExtension(out, PROOF, extensions.proof());
    out.putShort(EXTENSIONS_AT, (short) count);
  }

  private static int putTextExtension(ByteBuffer out, int type, String text) {
    if (text.isEmpty()) {
      return 0;
    }
    putExtensionHead(out, type, paddedBytes(text));
    putText(out, text, paddedBytes(text));
    return 1;
  }

  private static void putExtensionHead(ByteBuffer out, int type, int dataBytes) {
    out.putInt(EXTENSION_HEAD_BYTES + dataBytes).putShort((short) type).putShort((short) 0);
  }

  // ---- from bytes

  /**
   * The length of the message whose first {@link #PREFIX_BYTES} bytes these are, in bytes.
   *
   * @throws MalformedMessage when no message begins so: nothing after it can be understood
   */
  static long lengthOf(byte[] array, int offset) throws MalformedMessage {
    ByteBuffer in = ByteBuffer.wrap(array, offset, PREFIX_BYTES);
    long length = in.getInt() == SIGNATURE ? in.getInt() & 0xffff_ffffL : 0;
    if (length < HEADER_BYTES) {
      throw new MalformedMessage("Bad message length or signature received from Cluster bus.");
    }
    return length;
  }

  /**
   * Reads one whole message; null when it is of a version or type that is unknown here.
   *
   * @throws MalformedMessage when its parts do not fit its length
   */
  static BusMessage decode(byte[] array, int offset, int length) throws MalformedMessage {
    ByteBuffer in = ByteBuffer.wrap(array, offset, length).slice();
    int typeNumber = in.getShort(12) & 0xffff;
    if (in.getShort(8) != VERSION || typeNumber >= Type.values().length) {
      return null;
    }
    Type type = Type.values()[typeNumber];
    Header header = header(in);
    in.position(HEADER_BYTES);
    Body body =
        switch (type) {
          case PING, PONG, MEET -> greeting(in, type);
          case FAIL -> new Failure(text(take(in, type, ClusterNode.ID_LENGTH), in));
          case PUBLISH, PUBLISH_SHARD -> publication(in, type);
          case UPDATE -> claim(in, type);
          case VOTE_REQUEST, VOTE, HANDOVER -> Plain.PLAIN;
          case MODULE -> skipped(in);
        };
    if (in.hasRemaining()) {
      throw wrongLength(in, type);
    }
    return new BusMessage(type, header, body);
  }

  private static Header header(ByteBuffer in) {
    in.position(16);
    long currentEpoch = in.getLong();
    long configEpoch = in.getLong();
    long offset = in.getLong();
    String sender = text(ClusterNode.ID_LENGTH, in);
    BitSet slots = slots(in);
    String primary = text(ClusterNode.ID_LENGTH, in);
    String host = name(HOST_BYTES, in);
    int flagsAt = EXTENSIONS_AT + 36;
    NodeAddress address =
        new NodeAddress(host, port(in, 10), port(in, flagsAt - 4), port(in, flagsAt - 2));
    return new Header(
        sender,
        currentEpoch,
        configEpoch,
        offset,
        slots,
        primary.isEmpty() ? null : primary,
        address,
        in.getShort(flagsAt) & 0xffff,
        in.get(MARKS_AT - 1) != 0,
        in.get(MARKS_AT) & 0xff
            | (in.get(MARKS_AT + 1) & 0xff) << 8
            | (in.get(MARKS_AT + 2) & 0xff) << 16);
  }

  private static int port(ByteBuffer in, int at) {
    return in.getShort(at) & 0xffff;
  }

  /** {@code length}, if so many bytes are left. */
  private static int take(ByteBuffer in, Type type, long length) throws MalformedMessage {
    if (length < 0 || length > in.remaining()) {
      throw wrongLength(in, type);
    }
    return (int) length;
  }

  private static MalformedMessage wrongLength(ByteBuffer in, Type type) {
    return new MalformedMessage(
        "Received invalid " + type.word() + " packet of length " + in.capacity());
  }

  /** The next {@code length} bytes as a text, up to the first zero byte. */
  private static String text(int length, ByteBuffer in) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    int end = 0;
    while (end < length && bytes[end] != 0) {
      end++;
    }
    return new String(bytes, 0, end, StandardCharsets.ISO_8859_1);
  }

  /**
   * A host or a name, as {@link #text}. One that would not be a word in the lines of the file of
   * the configuration counts as none.
   */
  private static String name(int length, ByteBuffer in) {
    String name = text(length, in);
    boolean fits = name.length() <= MOST_NAME_LENGTH && NodesText.isWord(name);
    return fits ? name : "";
  }

  private static BitSet slots(ByteBuffer in) {
    byte[] bits = new byte[SLOT_BYTES];
    in.get(bits);
    return BitSet.valueOf(bits);
  }

  private static Greeting greeting(ByteBuffer in, Type type) throws MalformedMessage {
    int count = in.getShort(COUNT_AT) & 0xffff;
    take(in, type, (long) count * RUMOUR_BYTES);
    List<Rumour> rumours = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      rumours.add(rumour(in));
    }
    boolean extended = (in.get(MARKS_AT) & BusMessage.EXTENDED) != 0;
    return new Greeting(rumours, extended ? extensions(in, type) : Extensions.NONE);
  }

  private static Rumour rumour(ByteBuffer in) {
    String id = text(ClusterNode.ID_LENGTH, in);
    long pingSent = in.getInt() & 0xffff_ffffL;
    long pongReceived = in.getInt() & 0xffff_ffffL;
    String host = name(HOST_BYTES, in);
    int port = in.getShort() & 0xffff;
    int busPort = in.getShort() & 0xffff;
    int flags = in.getShort() & 0xffff;
    int otherPort = in.getShort() & 0xffff;
    in.getShort();
    NodeAddress address = new NodeAddress(host, port, otherPort, busPort);
    return new Rumour(id, pingSent, pongReceived, address, flags);
  }

  private static Extensions extensions(ByteBuffer in, Type type) throws MalformedMessage {
    String hostname = "";
    String humanName = "";
    String ipv4 = "";
    String ipv6 = "";
    String zone = "";
    String proof = "";
    int port = 0;
    int tlsPort = 0;
    String shardId = null;
    Position position = null;
    InSyncReport inSync = null;
    List<Forgotten> forgotten = new ArrayList<>();
    int count = in.getShort(EXTENSIONS_AT) & 0xffff;
    for (int i = 0; i < count; i++) {
      take(in, type, EXTENSION_HEAD_BYTES);
      long length = in.getInt() & 0xffff_ffffL;
      int kind = in.getShort() & 0xffff;
      in.getShort();
      int data = take(in, type, length - EXTENSION_HEAD_BYTES);
      if (length % Long.BYTES != 0) {
        throw new MalformedMessage(
            "Received a " + type.word() + " packet without proper padding (" + length + " bytes)");
      }
      int end = in.position() + data;
      switch (kind) {
        case HOSTNAME -> hostname = name(data, in);
        case HUMAN_NAME -> humanName = name(data, in);
        case CLIENT_IPV4 -> ipv4 = ipAddress(data, in);
        case CLIENT_IPV6 -> ipv6 = ipAddress(data, in);
        case CLIENT_PORT -> port = data == 0 ? 0 : port(in, in.position());
        case CLIENT_TLS_PORT -> tlsPort = data == 0 ? 0 : port(in, in.position());
        case ZONE -> zone = name(data, in);
        case FORGOTTEN -> forgotten.add(forgotten(in, type, data));
        case SHARD_ID -> shardId = text(data, in);
        case POSITION -> position = Position.parse(text(data, in));
        case IN_SYNC -> inSync = InSyncReport.parse(text(data, in));
        case PROOF -> proof = text(data, in);
        default -> {} // Of a version still newer.
      }
      in.position(end);
    }
    return new Extensions(
        hostname,
        humanName,
        shardId,
        forgotten,
        position,
        new ClientEndpoint(ipv4, ipv6, port, tlsPort, zone),
        inSync,
        proof);
  }

  private static String ipAddress(int length, ByteBuffer in) {
    String text = name(length, in);
    return NumericAddress.isValid(text) ? text : "";
  }

  private static Forgotten forgotten(ByteBuffer in, Type type, int data) throws MalformedMessage {
    if (data < ClusterNode.ID_LENGTH + Long.BYTES) {
      throw wrongLength(in, type);
    }
    return new Forgotten(text(ClusterNode.ID_LENGTH, in), in.getLong());
  }

  private static Publication publication(ByteBuffer in, Type type) throws MalformedMessage {
    take(in, type, 2 * Integer.BYTES);
    long channelBytes = in.getInt() & 0xffff_ffffL;
    long messageBytes = in.getInt() & 0xffff_ffffL;
    take(in, type, channelBytes + messageBytes);
    byte[] channel = new byte[(int) channelBytes];
    byte[] message = new byte[(int) messageBytes];
    in.get(channel).get(message);
    return new Publication(channel, message);
  }

  private static Claim claim(ByteBuffer in, Type type) throws MalformedMessage {
    take(in, type, Long.BYTES + ClusterNode.ID_LENGTH + SLOT_BYTES);
    long configEpoch = in.getLong();
    return new Claim(text(ClusterNode.ID_LENGTH, in), configEpoch, slots(in));
  }

  private static Body skipped(ByteBuffer in) {
    in.position(in.limit());
    return Plain.PLAIN;
  }
}
