package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleWriter;
import java.util.List;

/**
 * Count-min sketches. The RDB fields are width, depth, total and the counters. Since Redis 8.12,
 * the size of a counter precedes the counters.
 */
public final class CountMinType extends SketchType {
  static final ValueType TYPE =
      SketchValues.type(11, "CMSk-TYPE", () -> CountMinType.TYPE, Encoder::new);

  private static final int CELL_SIZE_SINCE = 1;
  private static final int CELL_SIZE_FIELD = 3;

  public CountMinType() {
    super(TYPE, 0, CELL_SIZE_SINCE, Encoder::new);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(CountMinCommands.all());
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new Builder(database);
  }

  /** Gives a sketch the same fingerprint in both versions. */
  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    ValueVisitor fields = super.fingerprinter(out);
    return new ValueVisitor() {
      private int integers;

      @Override
      public void part(Part part) throws RdbException {
        boolean isHeader = part instanceof ModuleValue.Header;
        integers = isHeader ? 0 : integers;
        fields.part(isHeader ? new ModuleValue.Header(ModuleId.of(TYPE.redisName(), 0)) : part);
      }

      @Override
      public void integer(long value) throws RdbException {
        if (integers++ != CELL_SIZE_FIELD) {
          fields.integer(value);
        }
      }

      @Override
      public void element(byte[] array, int offset, int length) throws RdbException {
        fields.element(array, offset, length);
      }
    };
  }

  private static final class Encoder extends SketchEncoder {
    Encoder(SketchBytes bytes) {
      super(bytes);
    }

    @Override
    protected boolean writeGroup(long index, ModuleWriter out) {
      if (index > 0) {
        return false;
      }
      CountMinSketch sketch = new CountMinSketch(bytes);
      CountMinSketch.Dimensions dimensions = sketch.dimensions();
      out.integer(dimensions.width());
      out.integer(dimensions.depth());
      out.integer(sketch.total());
      string(out, CountMinSketch.HEADER_BYTES, dimensions.counterBytes());
      return true;
    }
  }

  private static final class Builder extends SketchBuilder {
    Builder(Database database) {
      super(database, TYPE, CountMinSketch.HEADER_BYTES);
      expect("iii", this::header);
    }

    private void header(long[] fields) throws RdbException {
      check(fields[0] > 0 && fields[1] > 0, "width or depth");
      CountMinSketch.Dimensions dimensions = new CountMinSketch.Dimensions(fields[0], fields[1]);
      CountMinSketch counters = new CountMinSketch(bytes);
      counters.initialize(dimensions);
      counters.setTotal(fields[2]);
      if (version() < CELL_SIZE_SINCE) {
        expectString(dimensions.counterBytes(), length -> {});
      } else {
        expect("i", size -> cells(dimensions, size[0]));
      }
    }

    private void cells(CountMinSketch.Dimensions dimensions, long size) throws RdbException {
      if (size != Integer.BYTES) {
        throw RdbInput.unknownEncoding(
            0, "unsupported CELL_SIZE " + size + " of a count-min sketch");
      }
      expectString(dimensions.counterBytes(), length -> {});
    }
  }
}
