package io.vigil.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringTokenizer;

/** Asks a recursive name server for addresses over UDP (RFC 1035). */
record NameServer(InetSocketAddress address, int timeoutMs) {

  private static final int HEADER_BYTES = 12;
  private static final int MAX_MESSAGE_BYTES = 512;
  private static final int TYPE_A = 1;
  private static final int TYPE_AAAA = 28;
  private static final int CLASS_INTERNET = 1;
  private static final int RECURSION_DESIRED = 0x0100;
  private static final int TRUNCATED = 0x0200;
  private static final int RESPONSE_CODE = 0x000f;
  private static final int NO_SUCH_NAME = 3;
  private static final int NAME_POINTER = 0xc0;
  private static final SecureRandom IDS = new SecureRandom();

  /** The addresses of the first of the names that has any. */
  List<InetAddress> firstKnown(List<String> names) throws IOException {
    List<InetAddress> found = List.of();
    for (int i = 0; i < names.size() && found.isEmpty(); i++) {
      found = ofBothFamilies(names.get(i));
    }
    return found;
  }

  /**
   * Some servers fail or ignore AAAA queries (RFC 4074), so an IPv4 address is enough. Without one,
   * the name may still exist, and a later name must not stand in for it.
   */
  private List<InetAddress> ofBothFamilies(String name) throws IOException {
    List<InetAddress> found = new ArrayList<>(ask(name, TYPE_A));
    try {
      found.addAll(ask(name, TYPE_AAAA));
    } catch (IOException e) {
      if (found.isEmpty()) {
        throw e;
      }
    }
    return found;
  }

  private List<InetAddress> ask(String name, int type) throws IOException {
    byte[] query = query(name, type);
    DatagramPacket reply = new DatagramPacket(new byte[MAX_MESSAGE_BYTES], MAX_MESSAGE_BYTES);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(timeoutMs);
      socket.connect(address);
      socket.send(new DatagramPacket(query, query.length));
      socket.receive(reply);
    }
    return addresses(query, type, Arrays.copyOf(reply.getData(), reply.getLength()));
  }

  private static byte[] query(String name, int type) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    for (int field : new int[] {IDS.nextInt(), RECURSION_DESIRED, 1, 0, 0, 0}) {
      out.writeShort(field);
    }
    for (StringTokenizer labels = new StringTokenizer(name, "."); labels.hasMoreTokens(); ) {
      String label = labels.nextToken();
      out.writeByte(label.length());
      out.writeBytes(label);
    }
    out.writeByte(0);
    out.writeShort(type);
    out.writeShort(CLASS_INTERNET);
    return bytes.toByteArray();
  }

  private static List<InetAddress> addresses(byte[] query, int type, byte[] reply)
      throws IOException {
    if (reply.length < query.length
        || !Arrays.equals(query, 0, 2, reply, 0, 2)
        || !Arrays.equals(query, HEADER_BYTES, query.length, reply, HEADER_BYTES, query.length)) {
      throw new IOException("the name server answered another question");
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(reply));
    int problem = in.readInt() & (TRUNCATED | RESPONSE_CODE);
    if (problem != 0 && problem != NO_SUCH_NAME) {
      throw new IOException("the name server gave no complete answer");
    }
    int answers = in.readInt() & 0xffff;
    in.skipNBytes(query.length - 2L * Integer.BYTES);
    List<InetAddress> found = new ArrayList<>();
    for (int i = 0; i < answers; i++) {
      skipName(in);
      boolean isAddress = in.readUnsignedShort() == type;
      in.skipNBytes(Short.BYTES + Integer.BYTES); // Class and TTL.
      byte[] data = new byte[in.readUnsignedShort()];
      in.readFully(data);
      if (isAddress) {
        found.add(InetAddress.getByAddress(data));
      }
    }
    return found;
  }

  private static void skipName(DataInputStream in) throws IOException {
    for (int length = in.readUnsignedByte(); length != 0; length = in.readUnsignedByte()) {
      if (length >= NAME_POINTER) {
        in.skipNBytes(1);
        return;
      }
      in.skipNBytes(length);
    }
  }
}
