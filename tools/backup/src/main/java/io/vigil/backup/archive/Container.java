package io.vigil.backup.archive;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The framing of every object, and its reader. Numbers are big-endian.
 *
 * <pre>
 *   object    "VIGILBK" version:u8 section...
 *   section   length:i32 crc32c:i32 zlib data
 *   the first section holds the object's name, the number of further sections, and a header
 * </pre>
 *
 * {@link EncryptedStore} converts between this and version 2.
 */
public final class Container implements Closeable {
  private static final byte[] MAGIC = "VIGILBK".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;
  private static final int ENCRYPTED_VERSION = 2;
  private static final int SECTION_PREFIX_BYTES = 8;
  private static final int SAMPLES = 3;
  private static final int SAMPLE_BYTES = 32 << 10;

  private final String name;
  private final InputStream in;
  private DataInputStream header;
  private int sectionsLeft;

  private Container(String name, InputStream in) {
    this.name = name;
    this.in = in;
  }

  /** Compresses and checksums one section. */
  public static byte[] section(byte[] data, int length) throws IOException {
    return section(
        data,
        0,
        length,
        isCompressible(data, length) ? Deflater.BEST_SPEED : Deflater.NO_COMPRESSION);
  }

  /**
   * Compressed or encrypted values are the slowest to deflate, and the archive would fall behind.
   */
  private static boolean isCompressible(byte[] data, int length) throws IOException {
    if (length < 2 * SAMPLES * SAMPLE_BYTES) {
      return true;
    }
    for (int i = 0; i < SAMPLES; i++) {
      int from = (length - SAMPLE_BYTES) / (SAMPLES - 1) * i;
      if (section(data, from, SAMPLE_BYTES, Deflater.BEST_SPEED).length < SAMPLE_BYTES / 5 * 4) {
        return true;
      }
    }
    return false;
  }

  private static byte[] section(byte[] data, int from, int length, int level) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream(length / 2 + 64);
    out.write(new byte[SECTION_PREFIX_BYTES]);
    Deflater deflater = new Deflater(level);
    try (DeflaterOutputStream zlib = new DeflaterOutputStream(out, deflater, 16 << 10)) {
      zlib.write(data, from, length);
    } finally {
      deflater.end();
    }
    byte[] section = out.toByteArray();
    ByteBuffer.wrap(section)
        .putInt(section.length - SECTION_PREFIX_BYTES)
        .putInt(checksum(section, SECTION_PREFIX_BYTES));
    return section;
  }

  /** The first bytes of an object. */
  static byte[] signature(boolean encrypted) {
    byte[] signature = Arrays.copyOf(MAGIC, MAGIC.length + 1);
    signature[MAGIC.length] = (byte) (encrypted ? ENCRYPTED_VERSION : VERSION);
    return signature;
  }

  /** Writes a section without compressing it. */
  static void writeFrame(byte[] data, DataOutputStream out) throws IOException {
    out.writeInt(data.length);
    out.writeInt(checksum(data, 0));
    out.write(data);
  }

  /** Reads and verifies a section without decompressing it. */
  static byte[] readFrame(String name, InputStream in) throws IOException {
    return new Container(name, in).readFrame();
  }

  /** A whole object; {@code sections} are results of {@link #section}. */
  public static byte[] object(String name, byte[] header, List<byte[]> sections)
      throws IOException {
    ByteArrayOutputStream first = new ByteArrayOutputStream();
    DataOutputStream fields = new DataOutputStream(first);
    fields.writeUTF(name);
    fields.writeInt(sections.size());
    fields.write(header);
    byte[] head = section(first.toByteArray(), first.size());
    int length = sections.stream().mapToInt(each -> each.length).sum();
    ByteBuffer object = ByteBuffer.allocate(MAGIC.length + 1 + head.length + length);
    object.put(MAGIC).put((byte) VERSION).put(head);
    sections.forEach(object::put);
    return object.array();
  }

  /** Reads as far as the header. Closes {@code in} if that fails. */
  static Container open(String name, InputStream in) throws IOException {
    Container container = new Container(name, in);
    try {
      container.readHeader();
      return container;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private void readHeader() throws IOException {
    if (!Arrays.equals(exactly(MAGIC.length), MAGIC)) {
      throw damage("it does not start like a backup object");
    }
    int version = exactly(1)[0] & 0xff;
    if (version != VERSION) {
      throw new DamagedArchiveException(
          name, "has format version " + version + "; this release reads 1 and 2");
    }
    header = new DataInputStream(new ByteArrayInputStream(readSection()));
    String written = header.readUTF();
    if (!written.equals(name)) {
      throw damage("it has the content of " + written);
    }
    sectionsLeft = header.readInt();
  }

  DataInputStream header() {
    return header;
  }

  /** The next section, verified and decompressed; null after the last. */
  byte[] next() throws IOException {
    if (sectionsLeft > 0) {
      sectionsLeft--;
      return readSection();
    }
    if (in.read() >= 0) {
      throw damage("bytes follow its end");
    }
    return null;
  }

  private byte[] readFrame() throws IOException {
    ByteBuffer prefix = ByteBuffer.wrap(exactly(SECTION_PREFIX_BYTES));
    byte[] stored = exactly(prefix.getInt());
    if (checksum(stored, 0) != prefix.getInt() || stored.length == 0) {
      throw damage("a checksum does not match");
    }
    return stored;
  }

  private byte[] readSection() throws IOException {
    try (InputStream zlib = new InflaterInputStream(new ByteArrayInputStream(readFrame()))) {
      return zlib.readAllBytes();
    }
  }

  private byte[] exactly(int length) throws IOException {
    byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw damage("it ends too early");
    }
    return bytes;
  }

  private DamagedArchiveException damage(String how) {
    return new DamagedArchiveException(name, "is damaged: " + how);
  }

  private static int checksum(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
