package io.vigil.core.type.array;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.ValueConverter;
import java.util.List;

/** Arrays. Decoded as the insert index, then each index followed by its element. */
public final class ArrayType implements DataType {
  /** Elements with their indices, and where one was inserted last: of Redis 8.8. */
  static final int TYPE_ARRAY = 28;

  @Override
  public ValueType valueType() {
    return ArrayValues.TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        ArrayCommands.all(),
        InsertionCommands.all(),
        ArrayRangeCommands.all(),
        ArraySearchCommand.all());
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(TYPE_ARRAY);
  }

  @Override
  public int minRdbVersion() {
    return 14;
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    return TYPE_ARRAY;
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    ArrayValues.tellSmall(value.array(), value.valueOffset(), new ArrayElement(out));
  }

  @Override
  public ItemWriter beginBig(RdbEncoder out, int rdbType, ImageBuffer value) {
    out.length(value.valueLength());
    return new ArrayElement(out);
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return new ArrayReader(input);
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new ArrayBuilder(database);
  }

  @Override
  public Rewrite rewrite() {
    return Rewrite.EXACT;
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return new ValueVisitor() {
      private long next;
      private long index;

      @Override
      public void part(Part part) {
        next = ((ArrayReader.InsertIndex) part).next();
      }

      @Override
      public void integer(long nextIndex) {
        index = nextIndex;
      }

      @Override
      public void element(byte[] array, int offset, int length) {
        ReplyWriter arguments = out.beginElement(2, "ARMSET");
        arguments.bulk(Long.toUnsignedString(index));
        arguments.bulk(array, offset, length);
        out.endElement(CommandWriter.BATCH_ELEMENTS / 2);
      }

      @Override
      public void end() {
        if (next != 0) {
          out.command(1, "ARSEEK").bulk(Long.toUnsignedString(next));
        }
      }
    };
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return new ValueVisitor() {
      @Override
      public void part(Part part) {
        out.integer(((ArrayReader.InsertIndex) part).next());
      }

      @Override
      public void integer(long index) {
        out.integer(index);
      }

      @Override
      public void element(byte[] array, int offset, int length) {
        out.element(array, offset, length);
      }
    };
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    ArrayElement elements = new ArrayElement(out);
    return new ValueConverter(out, TYPE_ARRAY) {
      @Override
      public void part(Part part) {
        ArrayValues.tellNext(((ArrayReader.InsertIndex) part).next(), elements);
      }

      @Override
      public void integer(long index) {
        elements.length(index);
      }

      @Override
      public void element(byte[] array, int offset, int length) {
        elements.string(array, offset, length);
        count++;
      }
    };
  }
}
