package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleWriter;
import java.util.List;

/**
 * Cuckoo filters. The RDB fields are sub-filters, buckets, items, deletes, bucket size, iterations
 * and expansion; then for each sub-filter its buckets and slots.
 */
public final class CuckooType extends SketchType {
  static final ValueType TYPE =
      SketchValues.type(10, "MBbloomCF", () -> CuckooType.TYPE, Encoder::new);

  private static final String HEADER_FIELDS = "iiiiiii";

  public CuckooType() {
    super(TYPE, 4, Encoder::new);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(CuckooCommands.all(), CuckooQueryCommands.all());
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
    return new FilterRewriter(commands, "CF.LOADCHUNK") {
      private boolean begun;

      @Override
      protected void beginData(long length) {
        if (!begun) {
          begun = true;
          writeHeader(CuckooHeader.ofFields(fields()).toBytes());
        }
      }
    };
  }

  private static final class Encoder extends SketchEncoder {
    private final CuckooFilter filter = new CuckooFilter(bytes);

    Encoder(SketchBytes bytes) {
      super(bytes);
    }

    @Override
    protected boolean writeGroup(long index, ModuleWriter out) {
      if (index == 0) {
        CuckooHeader header = filter.header();
        out.integer(header.filters());
        out.integer(header.buckets());
        out.integer(header.items());
        out.integer(header.deletes());
        out.integer(header.bucketSize());
        out.integer(header.maxIterations());
        out.integer(header.expansion());
      }
      if (index == filter.filters()) {
        return false;
      }
      out.integer(filter.buckets((int) index));
      FilterChunks.Span slots = filter.slots((int) index);
      string(out, slots.at(), slots.length());
      return true;
    }
  }

  private static final class Builder extends SketchBuilder {
    private CuckooFilter filter;
    private int loaded;

    Builder(Database database) {
      super(database, TYPE, CuckooFilter.HEADER_BYTES);
      expect(HEADER_FIELDS, this::header);
    }

    private void header(long[] fields) throws RdbException {
      CuckooHeader header = CuckooHeader.ofFields(fields);
      check(header.isValid() && header.slots() < SketchBytes.TOO_LARGE, "header");
      CuckooFilter.initialize(bytes, header);
      filter = new CuckooFilter(bytes);
      expect("i", this::subFilter);
    }

    private void subFilter(long[] fields) throws RdbException {
      check(fields[0] == filter.buckets(loaded), "number of buckets");
      expectString(
          filter.slots(loaded).length(),
          length -> {
            if (++loaded < filter.filters()) {
              expect("i", this::subFilter);
            }
          });
    }
  }
}
