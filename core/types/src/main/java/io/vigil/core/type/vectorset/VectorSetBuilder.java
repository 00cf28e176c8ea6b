package io.vigil.core.type.vectorset;

import io.vigil.core.base.Rng;
import io.vigil.core.base.Sequences;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.structure.SortedPairs;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.vector.Graph;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads what {@link VectorSetWriter} or Redis wrote. A link is made when its second end arrives, so
 * the graph is well formed whatever the input, and needs no second pass.
 */
final class VectorSetBuilder extends ModuleBuilder {
  private static final int MAX_LINKS = 4 * Shape.MAX_M;
  private static final int MAX_INTEGERS = 3 + (Graph.MAX_LEVEL + 1) * (3 + MAX_LINKS);

  @FunctionalInterface
  private interface Step {
    void run() throws RdbException;
  }

  // The next step runs when it has its strings, and then its integers.
  private Step step = this::header;
  private int wantedStrings;
  private LongBuffer integers = LongBuffer.allocate(4);
  private final List<byte[]> strings = new ArrayList<>();
  private byte[] text;

  private VectorSet set;
  private long size;
  private boolean hasAttributes;

  /** The first so many nodes have their number plus one as id, as all do that Vigil wrote. */
  private int numbered;

  private final SortedPairs otherIds;

  /** A hash of each link is added at one end and subtracted at the other. */
  private long imbalance;

  VectorSetBuilder(Database database) {
    super(database, VectorSetValues.TYPE);
    otherIds = new SortedPairs(database.records().allocator, Long.BYTES);
  }

  private static void require(boolean condition) throws RdbException {
    if (!condition) {
      throw RdbException.corrupt("Invalid vector set");
    }
  }

  private static int within(long value, int least, int most) throws RdbException {
    require(least <= value && value <= most);
    return (int) value;
  }

  private void expect(int stringCount, int integerCount, Step next) {
    wantedStrings = stringCount;
    integers = LongBuffer.allocate(integerCount);
    step = next;
  }

  private void advance() throws RdbException {
    if (wantedStrings == 0 && !integers.hasRemaining()) {
      integers.flip();
      step.run();
    }
  }

  private long take() throws RdbException {
    require(integers.hasRemaining());
    return integers.get();
  }

  @Override
  public void integer(long value) throws RdbException {
    require(wantedStrings == 0 && integers.hasRemaining());
    integers.put(value);
    advance();
  }

  @Override
  public void real(double value) throws RdbException {
    require(false);
  }

  @Override
  protected void string(byte[] array, int offset, int length, long position, long total)
      throws RdbException {
    if (position == 0) {
      require(wantedStrings > 0 && total <= Integer.MAX_VALUE / 4);
      reserve(2 * total);
      text = new byte[(int) total];
    }
    System.arraycopy(array, offset, text, (int) position, length);
    if (position + length == total) {
      strings.add(text);
      wantedStrings--;
      advance();
    }
  }

  /** Also notices when links, which may take far more memory than their fields, have used it up. */
  private void reserve(long bytes) throws RdbException {
    if (!database.keyspace().canLoad(bytes)) {
      throw new RdbException(RdbException.Kind.NO_ROOM, 0, "not enough memory for a vector set");
    }
  }

  private void header() throws RdbException {
    int dimension = within(take(), 1, Shape.MAX_DIMENSION);
    size = within(take(), 0, Integer.MAX_VALUE);
    long config = take();
    var encoding = VectorSetWriter.QUANTIZATIONS.get(within(config & 0xff, 0, 2));
    int m = config >> 8 == 0 ? Shape.DEFAULT_M : within(config >> 8, Shape.MIN_M, Shape.MAX_M);
    int flags = within(take(), 0, VectorSetWriter.HAS_MATRIX | VectorSetWriter.HAS_ATTRIBUTES);
    hasAttributes = (flags & VectorSetWriter.HAS_ATTRIBUTES) != 0;
    if ((flags & VectorSetWriter.HAS_MATRIX) == 0) {
      create(new Shape(dimension, 0, encoding, m), new byte[0]);
    } else {
      expect(
          0,
          1,
          () -> matrix(new Shape(dimension, within(take(), 1, Shape.MAX_DIMENSION), encoding, m)));
    }
  }

  private void matrix(Shape shape) {
    expect(1, 0, () -> create(shape, strings.get(0)));
  }

  private void create(Shape shape, byte[] matrix) throws RdbException {
    require(matrix.length == shape.matrixBytes());
    set = new VectorSet(database.contents(), shape, matrix);
    nextElement();
  }

  private void nextElement() {
    strings.clear();
    if (set.count() == size) {
      expect(0, 0, null);
    } else {
      expect(
          hasAttributes ? 3 : 2,
          1,
          () -> expect(0, within(take(), 1, MAX_INTEGERS), this::addElement));
    }
  }

  private void addElement() throws RdbException {
    long id = take();
    long levelAndVersion = take();
    int top = within(levelAndVersion & 0xff, 0, Graph.MAX_LEVEL);
    boolean hasLongestLink = within(levelAndVersion >> 24, 0, 1) == 1;
    require(nodeOf(id) == NameIndex.NONE && set.names.find(strings.get(0)) == NameIndex.NONE);
    require(Sequences.last(strings).length == set.shape.componentBytes());
    long floats = integers.get(integers.limit() - 1);
    float norm = Float.intBitsToFloat((int) floats);
    float range = Float.intBitsToFloat((int) (floats >> 32));
    Embedding vector = Embedding.of(set.shape, Sequences.last(strings), norm, range);
    int node = set.load(strings.get(0), vector, hasAttributes ? strings.get(1) : new byte[0], top);
    for (int level = 0; level <= top; level++) {
      int links = within(take(), 0, MAX_LINKS);
      require(take() >= links);
      for (int i = 0; i < links; i++) {
        link(id, take(), level);
      }
      if (hasLongestLink) {
        take();
      }
    }
    require(integers.remaining() == 1);
    if (node == numbered && id == node + 1L) {
      numbered++;
    } else {
      otherIds.add(id, node);
    }
    nextElement();
  }

  private void link(long id, long otherId, int level) throws RdbException {
    int other = nodeOf(otherId);
    if (other == NameIndex.NONE) {
      imbalance += hash(id, otherId, level);
    } else {
      imbalance -= hash(otherId, id, level);
      require(level == 0 || set.graph.level(other) >= level);
      set.graph.linkImported(other, level);
    }
  }

  private static long hash(long earlier, long later, int level) {
    return new Rng(new Rng(earlier).nextLong() + 32 * later + level).nextLong();
  }

  private int nodeOf(long id) {
    if (id >= 1 && id <= numbered) {
      return (int) id - 1;
    }
    int[] found = {NameIndex.NONE};
    otherIds.visit(
        id,
        0,
        id,
        (key, node) -> {
          found[0] = node;
          return false;
        });
    return found[0];
  }

  @Override
  public void end() throws RdbException {
    require(step == null && imbalance == 0);
    otherIds.reclaim(Long.MAX_VALUE);
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    attachStructure(set, Encoding.RAW, key, offset, length, deadlineMs);
  }

  @Override
  public void abandon() {
    otherIds.reclaim(Long.MAX_VALUE);
    if (set != null) {
      abandonStructure(set);
    }
  }
}
