package io.vigil.core.rdb;

import io.vigil.core.base.Crc64;
import io.vigil.core.base.IndexRecord;
import java.io.IOException;
import java.util.Map;

/**
 * Writes an RDB into a sink: {@link #begin}, then for each database {@link #database} and its
 * entries, then {@link #finish}. Owned by one job at a time; a snapshot hands it from job to job.
 */
public final class RdbWriter {
  private static final int FLUSH_BYTES = 64 * 1024;

  private final ByteSink sink;
  private final RdbEncoder encoder;
  private final boolean checksums;
  private final int version;
  private long checksum;
  private long writtenBytes;

  /**
   * @param packs see {@link RdbEncoder}
   * @param checksums whether the file ends in its checksum ({@code rdbchecksum}); 0 stands there
   *     otherwise
   * @param version must have all the types that are written
   */
  public RdbWriter(ByteSink sink, boolean packs, boolean checksums, int version) {
    this.version = version;
    this.sink = sink;
    this.encoder = new RdbEncoder(packs);
    this.checksums = checksums;
  }

  /** Writes the signature and the facts about the file, in the order of {@code facts}. */
  public void begin(Map<String, String> facts) throws IOException {
    encoder.signature(version);
    for (Map.Entry<String, String> fact : facts.entrySet()) {
      aux(fact.getKey(), fact.getValue());
    }
    flush();
  }

  public void aux(String name, String value) throws IOException {
    encoder.octet(RdbFormat.AUX);
    encoder.string(name);
    encoder.string(value);
    flushIfFull();
  }

  public int version() {
    return version;
  }

  /** A library of functions; they stand before the first database. */
  public void library(byte[] source) throws IOException {
    encoder.octet(RdbFormat.FUNCTION2);
    encoder.string(source, 0, source.length);
    flushIfFull();
  }

  /** An {@link IndexRecord}; they stand before the first database. */
  public void indexRecord(byte[] array, int offset, int length) throws IOException {
    encoder.octet(RdbFormat.AUX);
    encoder.string(IndexRecord.FIELD);
    encoder.string(array, offset, length);
    flushIfFull();
  }

  /** The entries that follow belong to database {@code index}. */
  public void database(int index, long keys, long keysWithDeadline) throws IOException {
    encoder.selectDatabase(index);
    encoder.octet(RdbFormat.RESIZEDB);
    encoder.length(keys);
    encoder.length(keysWithDeadline);
    flushIfFull();
  }

  /** The encoder to which an entry is written, metadata first; {@link #entryDone} ends it. */
  public RdbEncoder entry() {
    return encoder;
  }

  public void entryDone() throws IOException {
    flushIfFull();
  }

  /** Writes the end mark and the checksum. */
  public void finish() throws IOException {
    encoder.octet(RdbFormat.EOF);
    flush();
    encoder.littleEndian(checksum, 8);
    sink.write(encoder.array(), 0, encoder.size());
    writtenBytes += encoder.size();
    encoder.clear();
  }

  /** Bytes handed to the sink. */
  public long writtenBytes() {
    return writtenBytes;
  }

  private void flushIfFull() throws IOException {
    if (encoder.size() >= FLUSH_BYTES) {
      flush();
    }
  }

  /** Hands what has been encoded to the sink. */
  public void flush() throws IOException {
    if (checksums) {
      checksum = Crc64.update(checksum, encoder.array(), 0, encoder.size());
    }
    sink.write(encoder.array(), 0, encoder.size());
    writtenBytes += encoder.size();
    encoder.clear();
  }
}
