package io.vigil.core.persist.store;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.type.DataType;
import java.io.IOException;
import java.util.Arrays;

/**
 * From images of records to the entries of an RDB. Used in jobs, one at a time.
 *
 * <p>A long value comes in pieces. Up to {@link #packedBytes} they are put together, so that the
 * value may be packed; a longer one is written piece by piece as it is.
 */
final class ImageEncoder {
  /** Compressing takes four times the length outside the budget, so this follows the heap size. */
  private final int packedBytes;

  private final RdbWriter writer;
  private final DatabaseSizes sizes;
  private final SnapshotRun.Format format;
  private final byte[] digits = new byte[Numbers.MAX_LONG_CHARS];

  /** Null unless the target takes the values one by one. */
  private final ValueTarget values;

  private final boolean padsLengths;
  private boolean inValue;

  /** Pieces of a value that is being put together, or null. */
  private byte[] whole;

  private int wholeLength;

  /** What takes the items of the big collection under way. */
  private ItemReader items;

  private byte[] itemsKey;

  ImageEncoder(
      RdbWriter writer,
      SnapshotTarget target,
      DatabaseSizes sizes,
      SnapshotRun.Format format,
      long dataLimitBytes) {
    this.values = target instanceof ValueTarget byValue ? byValue : null;
    this.packedBytes = Arithmetic.clamp(dataLimitBytes / 512, 128 << 10, 16 << 20);
    this.padsLengths = target.padsLengths();
    this.writer = writer;
    this.sizes = sizes;
    this.format = format;
  }

  /** Writes all images in {@code images}. */
  void encode(ImageBuffer images) throws IOException {
    while (images.next()) {
      if (images.isContinuation()) {
        continuation(images);
      } else if (images.isIndexRecord()) {
        writer.indexRecord(images.array(), images.valueOffset(), images.pieceLength());
      } else {
        begin(images);
      }
      writer.entryDone();
    }
  }

  /** Ends the file. */
  void finish() throws IOException {
    if (values != null) {
      endValue();
    }
    writer.finish();
  }

  private void endValue() throws IOException {
    writer.flush();
    if (inValue) {
      inValue = false;
      values.endValue();
    }
  }

  private int beginValue(ImageBuffer image, DataType type) throws IOException {
    inValue = true;
    int version = type == null ? RdbFormat.WRITTEN_VERSION : type.losslessRdbVersion(image);
    int rdbType = type == null ? RdbFormat.TYPE_STRING : type.rdbType(image, version);
    values.beginValue(image, rdbType, version);
    return rdbType;
  }

  private int beginEntry(ImageBuffer image, DataType type) throws IOException {
    sizes.select(image.database(), writer);
    RdbEncoder out = writer.entry();
    out.metadata(
        image.deadlineMs() == Database.NO_DEADLINE ? RdbEntry.NONE : image.deadlineMs(),
        format.usage() == SnapshotRun.Usage.IDLE_TIME ? image.idleSeconds() : RdbEntry.NONE,
        format.usage() == SnapshotRun.Usage.FREQUENCY ? image.frequency() : (int) RdbEntry.NONE);
    int rdbType = type == null ? RdbFormat.TYPE_STRING : type.rdbType(image, writer.version());
    out.octet(rdbType);
    out.string(image.array(), image.keyOffset(), image.keyLength());
    return rdbType;
  }

  private void begin(ImageBuffer image) throws IOException {
    if (values != null) {
      endValue();
      if (values.takeImage(image)) {
        return;
      }
    }
    DataType type = format.types().ofCode(image.typeCode());
    int rdbType = values == null ? beginEntry(image, type) : beginValue(image, type);
    RdbEncoder out = writer.entry();
    if (rdbType == RdbFormat.TYPE_STRING) {
      text(image, out);
    } else if (image.hasItems()) {
      itemsKey =
          Arrays.copyOfRange(
              image.array(), image.keyOffset(), image.keyOffset() + image.keyLength());
      out.padsLengths = padsLengths;
      items = new ItemReader(out, type.beginBig(out, rdbType, image), packedBytes);
    } else {
      items = null;
      type.writeSmall(out, rdbType, image);
    }
  }

  private void text(ImageBuffer image, RdbEncoder out) {
    if (image.encoding() == Encoding.INT) {
      out.string(digits, 0, Numbers.writeLong(image.integer(), digits, 0));
    } else if (image.pieceLength() == image.valueLength()) {
      out.string(image.array(), image.valueOffset(), image.pieceLength());
    } else if (format.packs() && image.valueLength() <= packedBytes) {
      whole = new byte[(int) image.valueLength()];
      wholeLength = 0;
      collect(image);
    } else {
      out.length(image.valueLength());
      out.raw(image.array(), image.valueOffset(), image.pieceLength());
    }
  }

  private void note(ValueNote note) throws IOException {
    if (note.isTooLong()) {
      return;
    }
    if (values == null) {
      writer.aux(ValueNote.FIELD, note.text());
    } else {
      endValue();
      values.note(note);
    }
  }

  private void continuation(ImageBuffer image) throws IOException {
    if (image.typeCode() != ValueType.STRING.code()) {
      items.feed(image.array(), image.valueOffset(), image.pieceLength());
      for (byte[] content : items.notes) {
        note(new ValueNote(itemsKey, content));
      }
      items.notes.clear();
      return;
    }
    if (whole == null) {
      writer.entry().raw(image.array(), image.valueOffset(), image.pieceLength());
      return;
    }
    collect(image);
    if (wholeLength == whole.length) {
      writer.entry().string(whole, 0, wholeLength);
      whole = null;
    }
  }

  private void collect(ImageBuffer image) {
    System.arraycopy(image.array(), image.valueOffset(), whole, wholeLength, image.pieceLength());
    wholeLength += image.pieceLength();
  }
}
