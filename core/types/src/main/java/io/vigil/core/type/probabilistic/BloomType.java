package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Bloom filters. The RDB fields are items, sub-filters, options and expansion; then for each
 * sub-filter capacity, error, hashes, bits per item, bits, power, bitmap and items.
 */
public final class BloomType extends SketchType {
  static final ValueType TYPE =
      SketchValues.type(9, "MBbloom--", () -> BloomType.TYPE, Encoder::new);

  private static final String HEADER_FIELDS = "iiii";
  private static final String LAYER_FIELDS = "ididii";

  public BloomType() {
    super(TYPE, 4, Encoder::new);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(BloomCommands.all(), BloomInspectionCommands.all());
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new Builder(database);
  }

  @Override
  public Rewrite rewrite() {
    return Rewrite.COMMANDS;
  }

  @Override
  public ValueVisitor rewriter(CommandWriter commands) {
    return new Rewriter(commands);
  }

  private static final class Encoder extends SketchEncoder {
    private final BloomHeader header;
    private long at = BloomFilter.HEADER_BYTES;

    Encoder(SketchBytes bytes) {
      super(bytes);
      header = new BloomFilter(bytes).header();
    }

    @Override
    protected boolean writeGroup(long index, ModuleWriter out) {
      List<BloomLayer> layers = header.layers();
      if (index == 0) {
        out.integer(header.items());
        out.integer(layers.size());
        out.integer(header.options());
        out.integer(header.expansion());
      } else {
        out.integer(layers.get((int) index - 1).items());
      }
      if (index == layers.size()) {
        return false;
      }
      BloomLayer layer = layers.get((int) index);
      out.integer(layer.capacity());
      out.real(layer.error());
      out.integer(layer.hashes());
      out.real(layer.bitsPerItem());
      out.integer(layer.bits());
      out.integer(layer.power());
      string(out, at + BloomFilter.LAYER_BYTES, layer.bitmapBytes());
      at += BloomFilter.size(layer);
      return true;
    }
  }

  private static final class Builder extends SketchBuilder {
    private final BloomFilter filter = new BloomFilter(bytes);
    private long layersLeft;

    Builder(Database database) {
      super(database, TYPE, BloomFilter.HEADER_BYTES);
      expect(HEADER_FIELDS, this::header);
    }

    private void header(long[] fields) throws RdbException {
      check(BloomHeader.isValid(fields[0], fields[1], fields[2], fields[3]), "header");
      filter.initialize(fields[0], fields[2], fields[3]);
      layersLeft = fields[1];
      expect(LAYER_FIELDS, this::beginLayer);
    }

    private void beginLayer(long[] fields) throws RdbException {
      long at = append(BloomFilter.LAYER_BYTES);
      expectString(
          ANY_LENGTH,
          length ->
              expect("i", items -> endLayer(at, BloomLayer.ofFields(fields, length, items[0]))));
    }

    private void endLayer(long at, BloomLayer layer) throws RdbException {
      check(layer.isValid(), "sub-filter");
      append(at + BloomFilter.size(layer) - bytes.length());
      filter.link(at, layer);
      if (--layersLeft > 0) {
        expect(LAYER_FIELDS, this::beginLayer);
      } else {
        check(filter.header().isConsistent(), "number of items");
      }
    }
  }

  /** The header chunk describes every sub-filter, so the data of all but the last is held. */
  private static final class Rewriter extends FilterRewriter {
    private final List<Long> bitmapBytes = new ArrayList<>();

    Rewriter(CommandWriter out) {
      super(out, "BF.LOADCHUNK");
    }

    @Override
    protected void beginData(long length) {
      bitmapBytes.add(length);
      long[] fields = fields();
      if (bitmapBytes.size() < fields[1]) {
        return;
      }
      List<BloomLayer> layers = new ArrayList<>();
      long itemsLeft = fields[0];
      int at = HEADER_FIELDS.length();
      for (long size : bitmapBytes) {
        int end = at + LAYER_FIELDS.length();
        long items =
            end < fields.length ? fields[end] : itemsLeft; // The last count is yet to come.
        layers.add(BloomLayer.ofFields(Arrays.copyOfRange(fields, at, end), size, items));
        itemsLeft -= items;
        at = end + 1;
      }
      writeHeader(new BloomHeader(fields[0], fields[2], fields[3], layers).toBytes());
    }
  }
}
