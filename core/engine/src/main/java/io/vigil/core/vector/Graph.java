package io.vigil.core.vector;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.env.Kernels;
import io.vigil.core.memory.Allocator;
import io.vigil.core.structure.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Vectors in a hierarchical navigable small world graph (HNSW; Malkov and Yashunin), in paged
 * memory. Nodes are numbered from 0 without gaps. The same operations give the same graph on every
 * machine, also across saving and loading. Labels belong to the owner and influence nothing.
 */
public final class Graph {
  public static final int MAX_LEVEL = 16;

  /** A larger M counts as this one: the work of a removal grows with its square. */
  private static final int MAX_M = 128;

  /** What a change may spend on searching, and half as much on linking. */
  private static final long WORK_NANOS = 20_000_000;

  private final Allocator allocator;
  private final Vectors vectors;
  private Layers layers;
  private final int efConstruction;
  private final Visited visited = new Visited();

  /** Another server's links while they arrive, with this graph's labels; else null. */
  private Layers incoming;

  /** Links that are no longer used, until they have been freed. */
  private final List<Rows> discarded = new ArrayList<>(0);

  /** A field's graph. With an {@code m} of 0 it has no links, and searches are exact. */
  public Graph(
      Allocator allocator,
      Kernels kernels,
      int dimension,
      Encoding type,
      Metric metric,
      int m,
      int efConstruction) {
    this(
        allocator,
        new Vectors(allocator, kernels, dimension, metric, type),
        new Layers(allocator, m == 0 ? 0 : Arithmetic.clamp(m, 2, MAX_M)),
        efConstruction);
  }

  /**
   * A graph by cosine, whose owner normalizes and encodes the vectors and passes them as probes.
   */
  public Graph(Allocator allocator, Kernels kernels, int dimension, Encoding encoding, int m) {
    this(
        allocator,
        new Vectors(allocator, kernels, dimension, Metric.COSINE, encoding),
        new Layers(allocator, Arithmetic.clamp(m, 2, MAX_M)),
        0);
  }

  private Graph(Allocator allocator, Vectors vectors, Layers layers, int efConstruction) {
    this.allocator = allocator;
    this.vectors = vectors;
    this.layers = layers;
    this.efConstruction = efConstruction;
  }

  public int count() {
    return layers.count();
  }

  public int label(int node) {
    return layers.label(node);
  }

  public int topLevel() {
    return layers.top();
  }

  public int level(int node) {
    return layers.level(node);
  }

  public int[] links(int node, int level) {
    return layers.links(node, level);
  }

  public Probe vector(int node) {
    return vectors.get(node);
  }

  /** True if adding the vector would store the bits that the node has. */
  public boolean holds(int node, byte[] vector) {
    return vectors.holds(node, probe(vector));
  }

  // ---- Changes ----

  /** Adds a node as the last one. {@code keyHash} decides its level and must agree on replicas. */
  public int add(int label, long keyHash, byte[] vector) {
    return add(label, keyHash, probe(vector), efConstruction);
  }

  public int add(int label, long keyHash, Probe vector, int ef) {
    int level = levelOf(keyHash);
    if (count() == 0 || layers.m() == 0) {
      return addUnlinked(label, level, vector);
    }
    Neighbors[] found =
        new Search(vectors, layers, visited, vector, WORK_NANOS / nanosPerDistance())
            .candidates(Math.min(level, layers.top()), Math.max(ef, layers.m()));
    int twin = twinAmong(found[0], vector);
    int node = addUnlinked(label, twin == Layers.NONE ? level : 0, vector);
    if (twin != Layers.NONE) {
      linker(0, 1).attachTwin(node, twin);
      return node;
    }
    for (int i = 0; i < found.length; i++) {
      linker(i, found.length).attach(node, found[i]);
    }
    return node;
  }

  private int twinAmong(Neighbors candidates, Probe vector) {
    for (int i = 0; i < candidates.size(); i++) {
      if (vectors.holds(candidates.node(i), vector)) {
        return candidates.node(i);
      }
    }
    return Layers.NONE;
  }

  /** Each level has one in M of the nodes below it. */
  private int levelOf(long keyHash) {
    long draw = (keyHash + 1) * 0x9e3779b97f4a7c15L >>> 1;
    int level = 0;
    for (long bound = Long.MAX_VALUE; layers.m() > 0 && level < MAX_LEVEL; level++) {
      bound /= layers.m();
      if (draw >= bound) {
        break;
      }
    }
    return level;
  }

  private Linker linker(int level, int levels) {
    return new Linker(
        vectors, layers, visited, level, WORK_NANOS / 2 / levels / nanosPerDistance());
  }

  /** Removes a node and repairs its neighbors' links. The last node takes its number. */
  public void remove(int node) {
    int levels = level(node) + 1;
    for (int level = 0; level < levels; level++) {
      linker(level, levels).detach(node);
    }
    layers.remove(node);
    vectors.remove(node);
    relabel(node);
  }

  // ---- Queries ----

  /** From the components of a field's vector. */
  public Probe probe(byte[] vector) {
    return vectors.encode(vector);
  }

  public float distance(Probe probe, int node) {
    return (float) exactDistance(probe, node);
  }

  /** Searches and links round the distances of FLOAT64 vectors to floats; this does not. */
  public double exactDistance(Probe probe, int node) {
    return vectors.distance(probe, node);
  }

  /**
   * Finds {@code ef} near nodes, or all if fewer are accepted.
   *
   * @param acceptsLabel null to accept every node; it must not search or change this graph
   * @return null if that takes more than {@code maxDistances}
   */
  public Neighbors search(Probe probe, int ef, IntPredicate acceptsLabel, long maxDistances) {
    return searchNodes(
        probe,
        ef,
        acceptsLabel == null ? null : node -> acceptsLabel.test(label(node)),
        maxDistances,
        Long.MAX_VALUE);
  }

  /**
   * As {@link #search}, for an owner that keeps its data by node number. It returns what it has
   * found once it has followed the links of {@code maxExpansions} nodes.
   */
  public Neighbors searchNodes(
      Probe probe, int ef, IntPredicate acceptsNode, long maxDistances, long maxExpansions) {
    return count() == 0 || ef <= 0
        ? new Neighbors(new long[0])
        : new Search(vectors, layers, visited, probe, maxDistances)
            .nearest(ef, acceptsNode, maxExpansions);
  }

  /** How many distances have been computed. */
  public long distances() {
    return vectors.distances();
  }

  /** A cautious estimate for work limits, the same on every machine. */
  public int nanosPerDistance() {
    return vectors.nanosPerDistance();
  }

  // ---- Saving and loading ----

  /** The graph as it was when it was frozen. */
  public static final class View {
    private final Layers layers;
    private final Vectors vectors;

    private View(Layers layers, Vectors vectors) {
      this.layers = layers;
      this.vectors = vectors;
    }

    public int count() {
      return layers.count();
    }

    public int label(int node) {
      return layers.label(node);
    }

    /** -1 if the graph is empty. */
    public int entry() {
      return layers.entry();
    }

    public int level(int node) {
      return layers.level(node);
    }

    public int[] links(int node, int level) {
      return layers.links(node, level);
    }

    /**
     * For {@link Graph#addSaved}: the level in a byte, then for each level the links to earlier
     * nodes as a 16-bit count and 32-bit numbers, big-endian. Symmetry implies the other links.
     */
    public byte[] links(int node) {
      int top = level(node);
      ByteBuffer out = ByteBuffer.allocate(1 + (top + 1) * (2 + 4 * layers.capacity(0)));
      out.put((byte) top);
      for (int level = 0; level <= top; level++) {
        int[] links = links(node, level);
        int earlier = -Arrays.binarySearch(links, node) - 1;
        out.putChar((char) earlier);
        for (int i = 0; i < earlier; i++) {
          out.putInt(links[i]);
        }
      }
      return Arrays.copyOf(out.array(), out.position());
    }

    /** Only after {@link Graph#freezeWithVectors}. */
    public Probe vector(int node) {
      return vectors.get(node);
    }

    /** Only after {@link Graph#freezeWithVectors}. Earlier nodes cannot be read afterwards. */
    public void releaseBefore(int node) {
      layers.rows().get(0).releaseBefore(node);
      vectors.rows().forEach(rows -> rows.releaseBefore(node));
    }
  }

  /** The graph with its vectors, until the next change. */
  public View current() {
    return new View(layers, vectors);
  }

  /** Keeps the present links and labels readable until {@link #thaw}; one view at a time. */
  public View freeze() {
    return new View(layers.derive(allocator, Rows::freeze), null);
  }

  public View freezeWithVectors() {
    return new View(
        layers.derive(allocator, Rows::freeze), vectors.derive(allocator, Rows::freeze));
  }

  public void thaw() {
    rows().forEach(Rows::thaw);
  }

  /** Bytes that only the view still needs. */
  public long viewBytes() {
    long bytes = 0;
    for (Rows rows : rows()) {
      bytes += rows.viewBytes();
    }
    return bytes;
  }

  /** Appends a saved node with a zero vector. Returns -1, and adds nothing, for bad links. */
  public int addSaved(int label, byte[] links) {
    ByteBuffer in = ByteBuffer.wrap(links);
    int top = in.hasRemaining() ? in.get() : -1;
    if (top < 0 || top > MAX_LEVEL) {
      return -1;
    }
    vectors.addZero();
    int node = layers.add(label, top);
    boolean valid = true;
    for (int level = 0; valid && level <= top; level++) {
      valid = in.remaining() >= Character.BYTES;
      for (int left = valid ? in.getChar() : 0; valid && left > 0; left--) {
        valid = in.remaining() >= Integer.BYTES && linkSaved(in.getInt(), level);
      }
    }
    if (!valid || in.hasRemaining()) {
      remove(node);
      return -1;
    }
    return node;
  }

  /** Appends a node for {@link #linkImported}. */
  public int addUnlinked(int label, int level, Probe vector) {
    vectors.addZero();
    vectors.set(count(), vector);
    int node = layers.add(label, level);
    relabel(node);
    return node;
  }

  /** Links the last node to an earlier one on one of its levels. False if that is impossible. */
  boolean linkSaved(int earlier, int level) {
    int node = count() - 1;
    boolean possible =
        earlier >= 0
            && earlier < node
            && (level == 0 || level(earlier) >= level)
            && layers.hasRoom(node, level)
            && layers.hasRoom(earlier, level)
            && !layers.areLinked(node, earlier, level);
    if (possible) {
      layers.link(node, earlier, level);
    }
    return possible;
  }

  /**
   * As {@link #linkSaved}, for a graph that allowed more links than this one. A link that does not
   * fit is dropped, unless one of its ends has no other.
   */
  public void linkImported(int earlier, int level) {
    int node = count() - 1;
    if (!linkSaved(earlier, level)
        && Math.min(layers.degree(node, level), layers.degree(earlier, level)) == 0) {
      linker(level, 1).makeRoom(layers.hasRoom(node, level) ? earlier : node);
      linkSaved(earlier, level);
    }
  }

  /** False if the saved entry is not that of the loaded nodes. */
  public boolean finishSaved(int entry) {
    return entry == layers.entry();
  }

  /** Gives a loaded node its vector. The links stay as they are. */
  public void setVector(int node, byte[] vector) {
    vectors.set(node, probe(vector));
  }

  // ---- Copying the links to a graph of the same vectors, while both change ----

  /** Covers the links, but not the vectors or labels. */
  public long checksum() {
    return layers.checksum();
  }

  /** A term of a checksum. Servers of different releases compare these. */
  public static long hash(long value, int salt) {
    long hash = (value + (salt + 1) * 0x9e3779b97f4a7c15L) * 0xbf58476d1ce4e5b9L;
    hash = (hash ^ hash >>> 31) * 0x94d049bb133111ebL;
    return hash ^ hash >>> 29;
  }

  /** From now on, sets the bit of each number whose node or links change. Null ends that. */
  public void trackChanges(BitSet nodes) {
    layers.changed = nodes;
  }

  /** By level. */
  public int[][] links(int node) {
    return layers.links(node);
  }

  public long linkBytes() {
    return layers.rows().stream().mapToLong(Rows::bytes).sum();
  }

  /** Exchanges the numbers of two nodes. */
  public void swap(int one, int other) {
    layers.swap(one, other);
    vectors.swap(one, other);
    relabel(one);
    relabel(other);
  }

  private void relabel(int node) {
    if (incoming != null && node < Math.min(count(), incoming.count())) {
      incoming.setLabel(node, label(node));
    }
  }

  public boolean isReceiving() {
    return incoming != null;
  }

  /** The present links stay in use until {@link #adopt}. */
  public void beginReceiving() {
    stopReceiving();
    incoming = new Layers(allocator, layers.m());
  }

  /**
   * Takes the links of the next node, or of an earlier one again. False if they cannot be right.
   */
  public boolean receive(int node, int[][] links) {
    boolean fits = node <= incoming.count() && links.length > 0 && links.length <= MAX_LEVEL + 1;
    for (int level = 0; fits && level < links.length; level++) {
      fits = links[level].length <= layers.capacity(level);
    }
    if (fits) {
      incoming.put(node < incoming.count() ? node : incoming.add(label(node), 0), links);
    }
    return fits;
  }

  /** Replaces the links with the received ones, unless those have another checksum. */
  public boolean adopt(long checksum) {
    incoming.truncate(count());
    incoming.findEntry();
    boolean isWhole = incoming.count() == count() && incoming.checksum() == checksum;
    if (isWhole) {
      Layers old = layers;
      layers = incoming;
      incoming = old;
    }
    stopReceiving();
    return isWhole;
  }

  public void stopReceiving() {
    if (incoming != null) {
      discarded.addAll(incoming.rows());
      incoming = null;
    }
  }

  /** Frees some of the links that are no longer used. A view may still hold their blocks. */
  public void freeDiscarded(long blocks) {
    discarded.forEach(rows -> rows.reclaim(blocks));
    discarded.removeIf(rows -> rows.bytes() + rows.viewBytes() == 0);
  }

  // ---- Memory ----

  private List<Rows> rows() {
    List<Rows> rows = new ArrayList<>(vectors.rows());
    rows.addAll(layers.rows());
    rows.addAll(incoming == null ? List.of() : incoming.rows());
    rows.addAll(discarded);
    return rows;
  }

  public long bytes() {
    long bytes = 0;
    for (Rows rows : rows()) {
      bytes += rows.bytes();
    }
    return bytes;
  }

  public Graph copyTo(Allocator other) {
    return new Graph(
        other,
        vectors.derive(other, rows -> rows.copyTo(other)),
        layers.derive(other, rows -> rows.copyTo(other)),
        efConstruction);
  }

  /** Moves a few blocks for the allocator; returns the next cursor, below 2^32, or 0 at the end. */
  public long moveStep(long cursor) {
    int next = 0;
    for (Rows rows : rows()) {
      next = Math.max(next, rows.moveStep((int) cursor));
    }
    return next;
  }

  /** Frees up to {@code units} blocks of a graph that is no longer used, and returns how many. */
  public long reclaim(long units) {
    long used = 0;
    for (Rows rows : rows()) {
      used += rows.reclaim(units - used);
    }
    return used;
  }

  public void verify() {
    layers.verify();
    vectors.rows().forEach(rows -> Invariant.check(rows.count() == count(), "vectors miscounted"));
  }
}
