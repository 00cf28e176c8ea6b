package io.vigil.core.base;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A piece of the search indexes' state, in forms that other servers ignore. Its first byte is its
 * kind; ADR 33 has the layouts.
 *
 * <pre>
 *   RDB              the auxiliary field vigil-index, before the keys
 *   stream and AOF   PING "vigil-index:RECORD", or "vigil-graph:RECORD"
 * </pre>
 */
public final class IndexRecord {
  public static final String FIELD = "vigil-index";

  public static final byte DEFINITION = 'D';
  public static final byte MEMBERS = 'M';
  public static final byte NODES = 'N';
  public static final byte ENTRY_POINT = 'P';

  /** All keys of the saved indexes have arrived. The end of an RDB implies it. */
  public static final byte END = 'E';

  /** The keys that a primary's build has indexed, in order. */
  public static final byte PROGRESS = 'B';

  /** The checksums of a primary's HNSW graph. */
  public static final byte GRAPH_CHECK = 'C';

  /** A part of its links, for the replicas whose checksums differ. */
  public static final byte GRAPH_LINKS = 'G';

  /** Redis's own definitions, whose first byte is the RDB opcode of module data. */
  public static final byte REDIS = (byte) 247;

  /** The module type of such a record that has spelling dictionaries instead. */
  public static final String REDIS_DICTIONARIES = "scdtype00";

  public static final String PREFIX = FIELD + ":";

  /** For the records of a graph. It has the length of {@link #PREFIX}. */
  private static final String GRAPH_PREFIX = "vigil-graph:";

  private IndexRecord() {}

  public static byte[][] command(byte[] record) {
    String prefix = isAboutGraph(record) ? GRAPH_PREFIX : PREFIX;
    byte[] text = Arrays.copyOf(Ascii.bytes(prefix), PREFIX.length() + record.length);
    System.arraycopy(record, 0, text, PREFIX.length(), record.length);
    return new byte[][] {Ascii.bytes("PING"), text};
  }

  public static boolean isCarriedBy(Arguments ping) {
    return ping.count() == 2
        && ping.length(1) > PREFIX.length()
        && ping.byteAt(1, 6) != 's' // Spares each relayed write's record the comparison.
        && hasPrefix(ping.text(1, PREFIX.length()));
  }

  /** False for records about graphs, which only some AOFs have. */
  public static boolean isChange(Arguments ping) {
    return isCarriedBy(ping) && ping.text(1, PREFIX.length()).equals(PREFIX);
  }

  public static boolean hasPrefix(String message) {
    return message.startsWith(PREFIX) || message.startsWith(GRAPH_PREFIX);
  }

  public static boolean isAboutGraph(byte[] record) {
    return record[0] == GRAPH_CHECK || record[0] == GRAPH_LINKS;
  }

  public static byte[] of(Arguments ping) {
    return Arrays.copyOfRange(
        ping.array(1), ping.offset(1) + PREFIX.length(), ping.offset(1) + ping.length(1));
  }

  public static boolean definesIndex(byte[] record) {
    return record.length > Long.BYTES && (record[0] == DEFINITION || record[0] == REDIS);
  }

  /** The memory that a defined index took when it was saved; 0 if the record does not say. */
  public static long indexBytes(byte[] record) {
    return definesIndex(record) && record[0] == DEFINITION
        ? ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN).getLong(1)
        : 0;
  }
}
