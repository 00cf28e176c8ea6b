package io.vigil.core.type.json;

import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Allocator;
import io.vigil.core.type.ModuleWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A document that does not fit its record: a table of {@link Branch}es, which refer to one another
 * by id.
 *
 * <p>While a snapshot needs the document, the first change to a branch leaves it an image of that
 * branch, which shares the leaves. The snapshot reads images where they exist, and live branches
 * elsewhere.
 */
final class JsonTree extends Structure implements Value.Branches {
  static final int ROOT_ID = 0;

  /** A larger value gets a branch of its own. */
  static final int INLINE_BYTES = 2048;

  private static final long NOTED_BYTES = 1 << 20;
  private static final int LEAVES_PER_STEP = 64;
  private static final long UNITS_PER_BLOCK = 8;

  private Branch[] branches = new Branch[1];
  private int idLimit = ROOT_ID + 1;
  private int[] freeIds;
  private int freeIdCount;
  private long blockBytes;
  private long objectBytes;

  /** False before a record owns the tree and after it has let go. */
  private boolean charged;

  private int generation;
  private Map<Integer, Branch> images;
  private CborField snapshot;

  private JsonTree(Contents contents) {
    super(contents);
  }

  /** A tree with a copy of a packed string, object or array. */
  static JsonTree of(Contents contents, Value root) {
    JsonTree tree = new JsonTree(contents);
    tree.buildRoot(root);
    return tree;
  }

  /** A tree that is about to be loaded, its root last. */
  static JsonTree withoutRoot(Contents contents) {
    return new JsonTree(contents);
  }

  /** Called once a record owns the tree. */
  void linked() {
    charged = true;
  }

  @Override
  public Branch branch(int id) {
    return branches[id];
  }

  Value root() {
    return Value.root(this);
  }

  // ---- Memory

  long allocate(int bytes) {
    addBlockBytes(Allocator.blockBytes(bytes));
    return records().allocator.allocate(bytes);
  }

  void free(long block) {
    addBlockBytes(-records().allocator.capacity(block));
    records().allocator.free(block);
  }

  /** As a RESTORE command, in an AOF base or a slot migration, a document is one long element. */
  private void addBlockBytes(long bytes) {
    long before = blockBytes & -NOTED_BYTES;
    blockBytes += bytes;
    long after = blockBytes & -NOTED_BYTES;
    if (after != before) {
      records().allocator.noteElement(-before);
      records().allocator.noteElement(after);
    }
  }

  /** The block's address after moving it, if the allocator asks for that. */
  long moved(long block) {
    Allocator allocator = records().allocator;
    if (!allocator.shouldMove(block)) {
      return block;
    }
    int bytes = allocator.capacity(block);
    long copy = allocator.allocate(bytes);
    records().pages.copy(block, copy, bytes);
    allocator.free(block);
    contents.keyspace.mover().worked(UNITS_PER_BLOCK + bytes / 64);
    return copy;
  }

  /** Counts Java objects as part of the data. */
  void charge(long bytes) {
    objectBytes += bytes;
    if (charged) {
      chargeObjects(bytes);
    }
  }

  // ---- Building

  /** Appends a packed value to {@code out}: as it is, or as a reference to a new branch. */
  void store(byte[] array, int at, Packer out) {
    int bytes = Packed.end(array, at) - at;
    if (bytes <= INLINE_BYTES) {
      out.put(array, at, bytes);
    } else {
      out.reference(build(array, at, false));
    }
  }

  void buildRoot(Value root) {
    build(root.array, root.at, true);
  }

  /** A new branch with a copy of a packed string, object or array. */
  Branch build(byte[] array, int at, boolean isRoot) {
    Branch branch = begin(Packed.baseTag(array[at]), isRoot);
    extend(branch, array, Packed.content(array, at), Packed.end(array, at));
    finish(branch);
    return branch;
  }

  /** Starts a branch. Calls of {@link #extend} and then {@link #finish} follow. */
  Branch begin(int tag, boolean isRoot) {
    return register(new Branch(this, isRoot ? ROOT_ID : newId(), tag, 0));
  }

  /** Appends a string's bytes or packed entries. */
  void extend(Branch branch, byte[] array, int from, int to) {
    if (branch.tag == Packed.STRING) {
      branch.append(array, from, to);
    } else {
      fill(branch, array, from, to);
    }
  }

  /** Returns false if the branch is an indexed object with two members of one name. */
  boolean finish(Branch branch) {
    branch.trim();
    return branch.tag != Packed.OBJECT || reindex(branch, 0);
  }

  private void fill(Branch branch, byte[] array, int from, int to) {
    Packer leaf = new Packer(Budget.unlimited(), Branch.LEAF_BYTES);
    int entries = 0;
    int at = from;
    while (at < to) {
      int before = leaf.size;
      for (int i = branch.tag == Packed.OBJECT ? 2 : 1; i > 0; i--) {
        store(array, at, leaf);
        at = Packed.end(array, at);
      }
      if (entries == Branch.LEAF_ENTRIES || entries > 0 && leaf.size > Branch.LEAF_BYTES - 2) {
        branch.addLeaf(branch.leafCount(), leaf.array, 0, before, entries);
        leaf.size -= before;
        System.arraycopy(leaf.array, before, leaf.array, 0, leaf.size);
        entries = 0;
      }
      entries++;
    }
    if (entries > 0) {
      branch.addLeaf(branch.leafCount(), leaf.array, 0, leaf.size, entries);
    }
  }

  /** Rebuilds an object's index with room for {@code spare} more members; false on a duplicate. */
  boolean reindex(Branch object, int spare) {
    dropIndex(object);
    if (object.length() <= MemberIndex.UNINDEXED_MEMBERS) {
      return true;
    }
    object.index = new MemberIndex(this, (object.length() + spare) / 3 * 4);
    return object.index.addAll(valueOf(object));
  }

  private void dropIndex(Branch branch) {
    if (branch.index != null) {
      branch.index.free();
      branch.index = null;
    }
  }

  Value valueOf(Branch branch) {
    return Value.root(this, Packer.small().reference(branch).array, 0);
  }

  private int newId() {
    return freeIdCount > 0 ? freeIds[--freeIdCount] : idLimit++;
  }

  private void setTableSize(int size) {
    charge((long) Long.BYTES * (size - branches.length));
    branches = Arrays.copyOf(branches, size);
  }

  private Branch register(Branch branch) {
    if (branch.id >= branches.length) {
      setTableSize(branch.id + branch.id / 2 + 1);
    }
    branches[branch.id] = branch;
    branch.generation = generation;
    charge(branch.objectBytes());
    return branch;
  }

  // ---- Changing

  /** Must precede every change to a branch. */
  Branch writable(Branch branch) {
    if (preserves() && branch.generation != generation) {
      branch.generation = generation;
      Branch image = branch.image();
      for (int leaf = 0; leaf < image.leafCount(); leaf++) {
        records().allocator.share(image.block(leaf));
        contents.takeOver(records().allocator.capacity(image.block(leaf)));
      }
      images.put(branch.id, image);
    }
    return branch;
  }

  /** Frees the branches that a run of packed values refers to. */
  void releaseAll(byte[] array, int from, int to) {
    if (idLimit - freeIdCount == 1) {
      return;
    }
    int at = Packed.nextReference(array, from, to);
    while (at < to) {
      remove(writable(branches[Packed.referenceId(array, at)]));
      at = Packed.nextReference(array, Packed.end(array, at), to);
    }
  }

  private void remove(Branch branch) {
    for (int leaf = 0; leaf < branch.leafCount() && branch.tag != Packed.STRING; leaf++) {
      releaseAll(branch.array(leaf), branch.start(leaf), branch.end(leaf));
    }
    branch.removeLeaves(0, branch.leafCount());
    dropIndex(branch);
    charge(-branch.objectBytes());
    branches[branch.id] = null;
    if (freeIds == null || freeIdCount == freeIds.length) {
      freeIds = Arrays.copyOf(freeIds == null ? new int[0] : freeIds, branches.length);
    }
    freeIds[freeIdCount++] = branch.id;
  }

  // ---- Snapshots

  @Override
  public void freeze() {
    generation++;
    images = new LinkedHashMap<>();
  }

  @Override
  public long frozenCount() {
    return 1;
  }

  @Override
  public boolean read(ItemStream out) {
    if (snapshot == null) {
      snapshot = new CborField(Value.root(this::frozenBranch));
    }
    if (snapshot.isMeasuring()) {
      out.worked(CborField.STEP_BYTES);
    }
    return snapshot.step(new ModuleWriter(out));
  }

  private Branch frozenBranch(int id) {
    Branch image = images.isEmpty() ? null : images.get(id);
    return image == null ? branches[id] : image;
  }

  @Override
  public void thaw() {
    if (images == null) {
      return;
    }
    for (Branch image : images.values()) {
      for (int leaf = 0; leaf < image.leafCount(); leaf++) {
        contents.takeOver(-records().allocator.capacity(image.block(leaf)));
        records().allocator.free(image.block(leaf));
      }
    }
    images = null;
    snapshot = null;
  }

  /** Branches carry the tree's own count of snapshots, not the keyspace's epochs. */
  @Override
  public void forgetPartEpochs() {}

  // ---- As a whole

  @Override
  public long count() {
    return 1;
  }

  @Override
  public long blockBytes() {
    return blockBytes;
  }

  @Override
  public long fixedObjectBytes() {
    return 128 + objectBytes;
  }

  @Override
  public JsonTree copyTo(Contents other) {
    JsonTree copy = new JsonTree(other);
    copy.setTableSize(idLimit);
    for (int id = 0; id < idLimit; id++) {
      if (branches[id] != null) {
        copy.register(branches[id].copyTo(copy));
      }
    }
    copy.idLimit = idLimit;
    copy.freeIds = freeIds == null ? null : freeIds.clone();
    copy.freeIdCount = freeIdCount;
    copy.linked();
    return copy;
  }

  /** The cursor is a branch's id and one of its leaves. */
  @Override
  public long moveStep(long cursor) {
    int id = (int) (cursor >>> 32);
    if (images != null || id >= idLimit) {
      return 0; // A snapshot holds views of the blocks.
    }
    Branch branch = branches[id];
    if (branch != null) {
      int end = Math.min(branch.leafCount(), (int) cursor + LEAVES_PER_STEP);
      for (int leaf = (int) cursor; leaf < end; leaf++) {
        branch.move(leaf);
      }
      if (end < branch.leafCount()) {
        return cursor + LEAVES_PER_STEP;
      }
      if (branch.index != null) {
        branch.index.moveBlocks();
      }
    }
    return id + 1L << 32;
  }

  @Override
  public long reclaim(long workUnits) {
    charged = false;
    thaw();
    long used = 0;
    while (idLimit > 0 && used < workUnits) {
      Branch branch = branches[idLimit - 1];
      int leaves = branch == null ? 0 : branch.leafCount();
      int freed = Math.min(leaves, LEAVES_PER_STEP);
      if (branch != null) {
        branch.removeLeaves(leaves - freed, leaves);
        dropIndex(branch);
      }
      idLimit -= freed == leaves ? 1 : 0;
      used += 1 + UNITS_PER_BLOCK * freed;
    }
    return used;
  }

  /** It keeps no views between commands, except a snapshot's, whose blocks do not move. */
  @Override
  public void dropViews() {}

  @Override
  public void verify() {
    long bytes = 0;
    int references = 0;
    for (int id = 0; id < idLimit; id++) {
      Branch branch = branches[id];
      if (branch != null) {
        bytes +=
            branch.verify() + (branch.index == null ? 0 : branch.index.verify(valueOf(branch)));
        references += branch.tag == Packed.STRING ? 0 : countReferences(branch);
      }
    }
    Invariant.check(bytes == blockBytes, "bytes of a JSON document miscounted");
    Invariant.check(references == idLimit - freeIdCount - 1, "JSON branch without a parent");
  }

  private static int countReferences(Branch branch) {
    int count = 0;
    for (int leaf = 0; leaf < branch.leafCount(); leaf++) {
      byte[] array = branch.array(leaf);
      int end = branch.end(leaf);
      for (int at = Packed.nextReference(array, branch.start(leaf), end); at < end; count++) {
        at = Packed.nextReference(array, Packed.end(array, at), end);
      }
    }
    return count;
  }
}
