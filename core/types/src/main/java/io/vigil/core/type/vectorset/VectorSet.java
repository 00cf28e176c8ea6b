package io.vigil.core.type.vectorset;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Xxh3;
import io.vigil.core.env.Kernels;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.vector.Graph;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Named vectors. An element has the same node number in the graph, the elements and the names. */
final class VectorSet extends Structure {
  static final int OBJECT_BYTES = 1024;

  private static final int UNITS_PER_MOVE = 32;

  final Shape shape;
  final Graph graph;
  final Elements elements;
  final NameIndex names;

  /** The scans under way, which must learn of every change. */
  final List<ExactScan> scans = new ArrayList<>();

  /** Null unless a snapshot has yet to read the set. */
  private VectorSetWriter frozen;

  private long frozenCount;
  private long snapshotBytes;

  VectorSet(Contents contents, Shape shape, byte[] matrix) {
    super(contents);
    this.shape = shape;
    graph =
        new Graph(records().allocator, kernels(), shape.dimension(), shape.encoding(), shape.m());
    elements = new Elements(records(), matrix);
    names = new NameIndex(records().allocator, elements);
  }

  private VectorSet(Contents contents, VectorSet original) {
    super(contents);
    shape = original.shape;
    graph = original.graph.copyTo(records().allocator);
    Elements source = original.elements;
    elements = new Elements(records(), source.item(source.matrix()).bytes());
    for (int node = 0; node < graph.count(); node++) {
      elements.add(
          source.name(node).bytes(),
          source.item(source.attributes(node)).bytes(),
          source.norm(node));
    }
    names = new NameIndex(records().allocator, elements, original.names);
  }

  Kernels kernels() {
    return contents.keyspace.settings().kernels;
  }

  @Override
  public long count() {
    return graph.count();
  }

  Embedding embedding(int node) {
    return new Embedding(shape, graph.vector(node), elements.norm(node));
  }

  /** Adds or replaces an element, and returns true if it is new. Null keeps the attributes. */
  boolean put(byte[] name, Embedding vector, byte[] attributes, int ef) {
    preserves();
    int old = names.find(name);
    boolean isNew = old == NameIndex.NONE;
    byte[] text =
        attributes != null
            ? attributes
            : elements.item(isNew ? Elements.EMPTY : elements.attributes(old)).bytes();
    if (!isNew && Arrays.equals(graph.vector(old).bytes(), vector.probe().bytes())) {
      elements.setNorm(old, vector.norm());
      setAttributes(old, text);
      return false;
    }
    if (!isNew) {
      remove(old);
    }
    elements.add(name, text, vector.norm());
    names.add(name);
    changed(graph.add(0, Xxh3.hash(name, 0, name.length), vector.probe(), ef));
    return isNew;
  }

  /** Adds a saved element, whose links follow. */
  int load(byte[] name, Embedding vector, byte[] attributes, int level) {
    elements.add(name, attributes, vector.norm());
    names.add(name);
    return graph.addUnlinked(0, level, vector.probe());
  }

  void remove(int node) {
    preserves();
    names.remove(node);
    elements.remove(node);
    graph.remove(node);
    changed(node);
    changed(graph.count());
  }

  void setAttributes(int node, byte[] attributes) {
    preserves();
    elements.setAttributes(node, attributes);
    changed(node);
  }

  private void changed(int node) {
    scans.forEach(scan -> scan.forget(node));
    if (frozen != null) {
      chargeSnapshot();
    }
  }

  // ---- Snapshots ----

  /** Writes the set as it is, provided that it does not change meanwhile. */
  VectorSetWriter writer() {
    return new VectorSetWriter(shape, graph.current(), elements);
  }

  @Override
  public void freeze() {
    frozenCount = count();
    frozen = new VectorSetWriter(shape, graph.freezeWithVectors(), elements.freeze());
  }

  @Override
  public long frozenCount() {
    return frozenCount;
  }

  @Override
  public boolean read(ItemStream out) {
    boolean more = frozen.writeNext(out);
    frozen.releaseWritten();
    chargeSnapshot();
    return more;
  }

  @Override
  public void thaw() {
    if (frozen != null) {
      frozen = null;
      graph.thaw();
      elements.thaw();
      chargeSnapshot();
    }
  }

  private void chargeSnapshot() {
    long bytes = graph.viewBytes() + elements.viewBytes();
    contents.takeOver(bytes - snapshotBytes);
    snapshotBytes = bytes;
  }

  /** Blocks are copied on write, and carry no epochs. */
  @Override
  public void forgetPartEpochs() {}

  // ---- Memory ----

  @Override
  public long blockBytes() {
    return graph.bytes() + elements.bytes() + names.rows.bytes();
  }

  @Override
  public long fixedObjectBytes() {
    return OBJECT_BYTES;
  }

  @Override
  public long reportedObjectBytes() {
    return OBJECT_BYTES;
  }

  @Override
  public Structure copyTo(Contents other) {
    return new VectorSet(other, this);
  }

  /** The cursor is the graph's while it is positive, and then the negated step of the elements. */
  @Override
  public long moveStep(long cursor) {
    contents.keyspace.mover().worked(UNITS_PER_MOVE);
    if (cursor >= 0) {
      long next = graph.moveStep(cursor);
      return next == 0 ? -1 : next;
    }
    int step = (int) ~cursor;
    names.rows.moveStep(step);
    return elements.moveStep(step) ? cursor - 1 : 0;
  }

  @Override
  public long reclaim(long workUnits) {
    thaw();
    long share = workUnits / 3 + 1;
    return graph.reclaim(share) + elements.reclaim(share) + names.rows.reclaim(share);
  }

  /** No page is cached. */
  @Override
  public void dropViews() {}

  @Override
  public void verify() {
    graph.verify();
    names.verify();
    Invariant.check(names.rows.count() == count(), "names miscounted");
  }
}
