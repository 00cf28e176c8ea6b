package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleWriter;
import java.util.List;

/** Count-min sketches. The RDB fields are width, depth, total and the counters. */
public final class CountMinType extends SketchType {
  static final ValueType TYPE =
      SketchValues.type(11, "CMSk-TYPE", () -> CountMinType.TYPE, Encoder::new);

  public CountMinType() {
    super(TYPE, 0, Encoder::new);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(CountMinCommands.all());
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new Builder(database);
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
      expectString(dimensions.counterBytes(), length -> {});
    }
  }
}
