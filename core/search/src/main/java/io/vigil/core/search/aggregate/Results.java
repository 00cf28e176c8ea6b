package io.vigil.core.search.aggregate;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;

/** The rows that leave a pipeline, already in the client's protocol. */
public final class Results extends Stage {
  private final Columns columns;
  private final OutputBuffer buffer = new OutputBuffer();
  private final ReplyWriter writer = new ReplyWriter(buffer);
  private final Longs rowEnds;
  private long chargedBytes;
  private long total;
  private int sent;

  Results(Columns columns, Meter meter, int protocol) {
    this.columns = columns;
    this.meter = meter;
    rowEnds = new Longs(meter);
    writer.protocol(protocol);
  }

  @Override
  boolean accept(Object[] row) {
    List<Object> pairs = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      if (row[i] != null) {
        pairs.add(columns.name(i));
        pairs.add(row[i]);
      }
    }
    if (row[columns.size()] instanceof List<?> all) {
      for (int i = 0; i < all.size(); i += 2) {
        if (columns.find((String) all.get(i)) < 0) {
          pairs.addAll(all.subList(i, i + 2));
        }
      }
    }
    meter.work(row.length + Values.cost(pairs));
    if (protocol() == 3) {
      writer.map(2);
      writer.simple("extra_attributes");
    }
    writer.map(pairs.size() / 2);
    pairs.forEach(this::encode);
    if (protocol() == 3) {
      writer.simple("values");
      writer.emptyArray();
    }
    rowEnds.add(buffer.writtenBytes());
    if (buffer.heldBytes() > chargedBytes) {
      meter.memory(buffer.heldBytes() - chargedBytes);
      chargedBytes = buffer.heldBytes();
    }
    return true;
  }

  private void encode(Object value) {
    switch (value) {
      case String string -> writer.bulk(string);
      case Double number -> {
        meter.work(number == Math.rint(number) ? 1 : 8);
        writer.bulk(Values.text(number.doubleValue()));
      }
      case List<?> list -> {
        writer.array(list.size());
        list.forEach(this::encode);
      }
      case null, default -> writer.nil();
    }
  }

  /** How many rows there were before the last LIMIT, as far as they were read. */
  void total(long rows) {
    total = rows;
  }

  int protocol() {
    return writer.protocol();
  }

  public int remaining() {
    return rowEnds.size() - sent;
  }

  public long heldBytes() {
    return buffer.heldBytes() + rowEnds.bytes();
  }

  /** The size of the next rows in a reply. */
  public long replyBytes(int maxRows) {
    int rows = Math.min(maxRows, remaining());
    return rows == 0 ? 0 : rowEnds.get(sent + rows - 1) - buffer.consumedBytes();
  }

  /** Writes a whole reply with the next rows, and forgets them. */
  public void write(ReplyWriter out, int maxRows) {
    int rows = Math.min(maxRows, remaining());
    long shownTotal = rows == 0 && sent > 0 ? 0 : total;
    writeHead(out, shownTotal, rows);
    for (long left = replyBytes(rows); left > 0; ) {
      int length = (int) Math.min(left, buffer.headLength());
      out.raw(buffer.headArray(), buffer.headOffset(), length);
      buffer.consume(length);
      left -= length;
    }
    sent += rows;
    writeTail(out, shownTotal);
  }

  /** What precedes the rows of FT.SEARCH and FT.AGGREGATE. */
  public static void writeHead(ReplyWriter out, long total, long elements) {
    if (out.protocol() == 2) {
      out.array(1L + elements);
      out.integer(total);
    } else {
      out.map(5);
      out.simple("attributes");
      out.emptyArray();
      out.simple("format");
      out.simple("STRING");
      out.simple("results");
      out.array(elements);
    }
  }

  public static void writeTail(ReplyWriter out, long total) {
    if (out.protocol() == 3) {
      out.simple("total_results");
      out.integer(total);
      out.simple("warning");
      out.emptyArray();
    }
  }
}
