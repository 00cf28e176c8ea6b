package io.vigil.core.type.timeseries;

import io.vigil.core.base.Sequences;
import io.vigil.core.type.ModuleWriter;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes a series in version 9 of the {@code TSDB-TYPE} encoding. */
final class SeriesWriter {
  static final int UNCOMPRESSED = 1;
  private static final int COMPRESSED = 2;

  private SeriesWriter() {}

  static void header(ModuleWriter out, SeriesHeader header) {
    SeriesOptions options = header.options();
    out.string(header.key().array());
    out.integer(options.retention());
    out.integer(options.chunkSize());
    out.integer(options.compressed() ? COMPRESSED : UNCOMPRESSED);
    out.integer(header.lastTimestamp());
    out.real(header.lastValue());
    out.integer(header.sampleCount());
    out.integer(options.policy().ordinal());
    flag(out, header.source() != null);
    if (header.source() != null) {
      out.string(header.source().array());
    }
    out.integer(options.ignoreTime());
    out.real(options.ignoreValue());
    out.integer(options.labels().size());
    for (Label label : options.labels()) {
      out.string(label.name().array());
      out.string(label.value().array());
    }
    out.integer(header.rules().size());
    // Loading reverses the rules, and a replica must have them in its primary's order.
    for (Rule rule : Sequences.reversed(header.rules())) {
      out.string(rule.destination.array());
      out.integer(rule.buckets.duration());
      out.integer(rule.buckets.alignment());
      out.integer(rule.state.aggregator.ordinal() + 1L);
      out.integer(rule.start());
      flag(out, rule.state.hasSamples);
      state(out, rule.state);
    }
    out.integer(header.chunkCount());
  }

  private static void flag(ModuleWriter out, boolean value) {
    out.integer(value ? 1 : 0);
  }

  private static void state(ModuleWriter out, Accumulator state) {
    switch (state.aggregator) {
      case SUM, LAST, COUNT, COUNTNAN, COUNTALL -> out.real(state.value);
      case FIRST -> {
        out.real(state.value);
        flag(out, !state.hasSamples);
      }
      case MIN, MAX, RANGE -> {
        out.real(state.max);
        out.real(state.min);
      }
      case AVG -> {
        out.real(state.value);
        out.real((double) state.count);
        flag(out, state.overflowed);
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        out.real(state.value);
        out.real(state.squares);
        out.integer(state.count);
      }
      case TWA -> {
        out.real(state.value);
        out.integer(state.previousTime);
        out.real(state.previousValue);
        out.integer(state.entry);
        out.integer(state.exit);
        out.integer(state.firstTime);
        out.integer(state.lastTime);
        flag(out, !state.hasPrevious);
        out.integer(state.count);
        flag(out, false); // Rules never run in reverse.
      }
    }
  }

  /** The chunk is empty, or from {@link ChunkStore#loadPadded}. */
  static void chunk(ModuleWriter out, Chunk chunk) {
    if (chunk.compressed) {
      out.integer(chunk.size);
      out.integer(chunk.count);
      out.integer(chunk.bits);
      out.integer(chunk.firstValue);
      out.integer(chunk.first);
      out.integer(chunk.last);
      out.integer(chunk.interval);
      out.integer(chunk.lastValue);
      out.integer(chunk.leading);
      out.integer(chunk.trailing);
    } else {
      out.integer(chunk.first);
      out.integer(chunk.count);
      out.integer(chunk.size);
    }
    out.string(chunk.count == 0 ? new byte[chunk.size] : chunk.data, 0, chunk.size);
  }

  /** Inherited labels, which have no field: each name and value after its 4-byte length. */
  static void supplement(ModuleWriter out, List<Label> labels) {
    if (labels.isEmpty()) {
      return;
    }
    int bytes = 0;
    for (Label label : labels) {
      bytes += 2 * Integer.BYTES + label.name().length() + label.value().length();
    }
    ByteBuffer data = ByteBuffer.allocate(bytes);
    for (Label label : labels) {
      data.putInt(label.name().length()).put(label.name().array());
      data.putInt(label.value().length()).put(label.value().array());
    }
    out.supplement(data.array());
  }
}
