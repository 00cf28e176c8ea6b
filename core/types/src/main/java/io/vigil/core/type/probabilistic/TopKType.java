package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleWriter;
import java.util.List;

/**
 * Top-K sketches. The RDB fields are k, width, depth, decay, buckets, heap, and then k names, each
 * terminated by a zero byte.
 */
public final class TopKType extends SketchType {
  static final ValueType TYPE =
      SketchValues.type(12, "TopK-TYPE", () -> TopKType.TYPE, Encoder::new);

  public TopKType() {
    super(TYPE, 0, Encoder::new);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(TopKCommands.all());
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new Builder(database);
  }

  private static final class Encoder extends SketchEncoder {
    private final TopK topK = new TopK(bytes);

    Encoder(SketchBytes bytes) {
      super(bytes);
    }

    @Override
    protected boolean writeGroup(long index, ModuleWriter out) {
      TopK.Shape shape = topK.shape;
      if (index == 0) {
        out.integer(shape.k());
        out.integer(shape.width());
        out.integer(shape.depth());
        out.real(shape.decay());
        string(out, TopK.HEADER_BYTES, shape.bucketBytes());
      } else if (index == 1) {
        string(out, TopK.HEADER_BYTES + shape.bucketBytes(), shape.k() * TopK.ENTRY_BYTES);
      } else if (index - 2 < shape.k()) {
        TopK.Entry entry = topK.entry(index - 2);
        terminatedString(out, entry.position(), entry.length());
      }
      return index - 2 < shape.k();
    }
  }

  private static final class Builder extends SketchBuilder {
    private TopK topK;
    private long names;

    Builder(Database database) {
      super(database, TYPE, TopK.HEADER_BYTES);
      expect("iiid", this::header);
    }

    private void header(long[] fields) throws RdbException {
      for (int i = 0; i < 3; i++) {
        check(fields[i] > 0 && fields[i] <= TopK.MAX_DIMENSION, "k, width or depth");
      }
      double decay = Double.longBitsToDouble(fields[3]);
      check(decay > 0 && decay <= 1, "decay");
      TopK.Shape shape = new TopK.Shape(fields[0], fields[1], fields[2], decay);
      TopK.initialize(bytes, shape);
      topK = new TopK(bytes);
      expectString(
          shape.bucketBytes(), length -> expectString(shape.k() * TopK.ENTRY_BYTES, this::heap));
    }

    private void heap(long length) throws RdbException {
      append(topK.shape.size() - bytes.length());
      expectString(ANY_LENGTH, this::name);
    }

    private void name(long length) throws RdbException {
      long end = bytes.length() - 1;
      check(length > 0 && length <= Integer.MAX_VALUE && bytes.getByte(end) == 0, "item");
      sketch.resize(end);
      topK.setName(names, end - (length - 1), (int) length - 1);
      if (++names < topK.shape.k()) {
        expectString(ANY_LENGTH, this::name);
      }
    }
  }
}
