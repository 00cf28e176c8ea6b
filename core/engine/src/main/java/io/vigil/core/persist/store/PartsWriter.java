package io.vigil.core.persist.store;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Sequences;
import io.vigil.core.rdb.ByteSink;
import io.vigil.core.rdb.RdbEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Writes one large value as the commands for {@link RestorePartsCommand}: a SET for each part of an
 * RDB file that holds it, the RESTORE-PARTS, and a DEL for each part. The key must not exist.
 */
public final class PartsWriter implements ByteSink {
  /** Receives the commands in order. */
  public interface Sink {
    void accept(List<byte[]> command) throws IOException;
  }

  private final int partBytes;
  private final IntFunction<byte[]> names;
  private final List<byte[]> setOptions;
  private final Sink sink;
  private final RdbEncoder part = new RdbEncoder(false);
  private final List<byte[]> stored = new ArrayList<>();

  /**
   * @param names gives the temporary key for each index, in the slot of the value's key
   * @param setOptions follow the value in each SET
   */
  public PartsWriter(
      int rdbVersion,
      int rdbType,
      int partBytes,
      IntFunction<byte[]> names,
      List<byte[]> setOptions,
      Sink sink) {
    this.partBytes = partBytes;
    this.names = names;
    this.setOptions = setOptions;
    this.sink = sink;
    part.signature(rdbVersion);
    part.octet(rdbType);
    part.string("");
  }

  /** Takes the next bytes of the serialized value, which begins after its type. */
  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    for (int at = offset, end = offset + length; at < end; ) {
      int size = Math.min(end - at, partBytes - part.size());
      part.raw(source, at, size);
      at += size;
      if (part.size() == partBytes) {
        store();
      }
    }
  }

  public int heldBytes() {
    return part.size();
  }

  private void store() throws IOException {
    stored.add(names.apply(stored.size()));
    List<byte[]> set =
        new ArrayList<>(
            List.of(
                Ascii.bytes("SET"),
                Sequences.last(stored),
                Arrays.copyOf(part.array(), part.size())));
    set.addAll(setOptions);
    part.clear();
    sink.accept(set);
  }

  /** Creates the key, without a TTL, and deletes the parts. */
  public void finish(byte[] key) throws IOException {
    part.endWithoutChecksum();
    store();
    List<byte[]> join = new ArrayList<>(List.of(Ascii.bytes("RESTORE-PARTS"), key));
    join.addAll(stored);
    sink.accept(join);
    for (byte[] name : stored) {
      sink.accept(List.of(Ascii.bytes("DEL"), name));
    }
  }
}
