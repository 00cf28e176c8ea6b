package io.vigil.core.type.vectorset;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.ValueType;
import java.util.List;

/** The vector sets of one database. Each is a {@link VectorSet}, however small. */
final class VectorSetValues extends CollectionValues {
  static final ValueType TYPE =
      ValueType.collection(15, "vectorset", null, 1, VectorSetValues::new);

  private VectorSetValues(Database database) {
    super(database, TYPE);
  }

  private static VectorSetValues of(DataInvocation call) {
    return (VectorSetValues) call.database().collections(TYPE);
  }

  /** The set at the command's key, or null. */
  static VectorSet forReading(DataInvocation call) {
    return of(call).set(call.require(call.database().lookupRead(call.arguments(), 1), TYPE));
  }

  static VectorSet forWriting(DataInvocation call) {
    return of(call).set(call.require(call.database().lookupWrite(call.arguments(), 1), TYPE));
  }

  /** Creates an empty set at the command's key, which does not exist. */
  static VectorSet create(DataInvocation call, Shape shape) {
    Database database = call.database();
    VectorSet set = new VectorSet(database.contents(), shape, Projection.newMatrix(shape));
    byte[] key = call.arguments().copy(1);
    of(call)
        .link(
            database.store().replace(0, key, 0, key.length, of(call).external(Encoding.RAW)), set);
    return set;
  }

  static void deleteEmpty(DataInvocation call) {
    of(call).deleteEmpty(call.database().lookupWrite(call.arguments(), 1));
  }

  private VectorSet set(long record) {
    return record == 0 ? null : (VectorSet) structure(record);
  }

  @Override
  public void tell(long record, ItemSink out) {
    VectorSetWriter writer = set(record).writer();
    for (boolean more = true; more; ) {
      more = writer.writeNext(out);
    }
  }

  /** Covers the links too, since answers depend on them. */
  @Override
  protected void digest(long record, Digest digest) {
    VectorSet set = set(record);
    Shape shape = set.shape;
    digest.mix(shape.encodingName() + " " + shape.dimension() + " " + shape.m());
    if (shape.isReduced()) {
      digest.mix(set.elements.item(set.elements.matrix()));
    }
    for (int node = 0; node < set.count(); node++) {
      digest.mix(set.elements.name(node));
      digest.mix(set.elements.item(set.elements.attributes(node)));
      digest.mix(item.integer(Float.floatToIntBits(set.elements.norm(node))));
      for (byte[] part : List.of(set.graph.vector(node).bytes(), set.graph.current().links(node))) {
        digest.mix(item.text(part, 0, part.length));
      }
    }
  }

  /** Leaves out the graph and the order, which each server builds in its own way. */
  @Override
  protected void digestContent(long record, Digest digest) {
    VectorSet set = set(record);
    digest.mix(set.shape.toString());
    if (set.shape.isReduced()) {
      digest.mix(set.elements.item(set.elements.matrix()));
    }
    for (int node = 0; node < set.count(); node++) {
      byte[] vector = set.graph.vector(node).bytes();
      digest.combine(
          digest
              .nested()
              .mix(set.elements.name(node))
              .mix(item.text(vector, 0, vector.length))
              .mix(item.integer(Float.floatToIntBits(set.elements.norm(node))))
              .mix(set.elements.item(set.elements.attributes(node))));
    }
  }
}
