package io.vigil.core.memory;

import io.vigil.core.base.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * Blocks of 16 bytes to 16 KiB, carved for one database from the slabs of a {@link SlabPool}.
 *
 * <pre>
 *   page  = 64 slabs of 64 KiB
 *   slab  = blocks of one size class     [used][free][used][used][free] ... [never handed out yet]
 *                                                |                    ^
 *                                     firstFree -+-> next free -> -1  fresh
 * </pre>
 *
 * <p>A slab belongs to a class only while it holds a block: empty, it goes back to the pool. Freed
 * blocks of sparse slabs help nobody else, so an owner that walks its blocks asks {@link
 * #shouldMove} and moves those that stand in the slabs chosen by {@link #beginMoving}: they fill
 * the holes of the class's other slabs and empty their own.
 *
 * <p>A block has one owner. A snapshot may become a second one for a while by {@link #share};
 * {@link #free} then drops an owner, and who wants to write copies the block first. Shared blocks
 * are not moved.
 *
 * <p>Checked allocators, for tests and the simulator, poison freed blocks, keep them in quarantine,
 * and fail when poison was written to or a block is freed twice.
 */
public final class Allocator {
  /** The largest block, in bytes. Larger things are made of several. */
  public static final int MAX_BLOCK_BYTES = SizeClasses.MAX_BYTES;

  private static final int OBJECT_OVERDRAFT_BYTES = 1 << 20;

  private static final int SLABS_PER_PAGE = SlabPool.SLABS_PER_PAGE;
  private static final int NONE = -1;
  private static final byte MOVING = 1;
  private static final int POISON = 0xA5;
  private static final int QUARANTINE_BLOCKS = 64;

  private final SlabPool pool;
  private final Pages pages;
  private final MemoryAccount account;
  private final SharedBlocks shared = new SharedBlocks();
  private final boolean checked;
  private final ArrayDeque<Long> quarantine = new ArrayDeque<>();

  /** The slabs that this allocator has from the pool. */
  private final BitSet slabs = new BitSet(0);

  /** What {@link #noteElement} has counted, to take it back on {@link #discard}. */
  private final List<Long> longElements = new ArrayList<>(0);

  private final int[] headWithRoom = new int[SizeClasses.COUNT];
  private final int[] tailWithRoom = new int[SizeClasses.COUNT];
  private final int[] slabsOfClass = new int[SizeClasses.COUNT];
  private final long[] blocksOfClass = new long[SizeClasses.COUNT];
  private long usedBytes;
  private long sharedBytes;
  private long slabsTaken;
  private int slabCount;

  /** An allocator with a pool of its own. */
  public Allocator(MemoryAccount account) {
    this(new SlabPool(account), false);
  }

  /**
   * @param checked poison, quarantine and checks of every free, for tests and the simulator
   */
  public Allocator(SlabPool pool, boolean checked) {
    this.pool = pool;
    this.account = pool.account;
    this.pages = pool.pages;
    this.checked = checked;
    Arrays.fill(headWithRoom, NONE);
    Arrays.fill(tailWithRoom, NONE);
  }

  public Pages pages() {
    return pages;
  }

  /** Bytes of the blocks in use, each counted with the size of its class. */
  public long usedBytes() {
    return usedBytes;
  }

  /** Bytes of the slabs that hold a block: what is used, and the holes. */
  public long slabBytes() {
    return (long) slabCount * SizeClasses.SLAB_BYTES;
  }

  /**
   * How many times an empty slab was given to a class so far: grows with allocation that finds no
   * hole of its size.
   */
  public long slabsTaken() {
    return slabsTaken;
  }

  long blocksOfClass(int sizeClass) {
    return blocksOfClass[sizeClass];
  }

  /** The size of the block that {@link #allocate} would give for {@code bytes}. */
  public static int blockBytes(int bytes) {
    return SizeClasses.bytes(SizeClasses.of(bytes));
  }

  /**
   * Says whether blocks of {@code bytes} altogether can be allocated now, whatever their sizes. To
   * be asked before the first mutation of a command, so that nothing fails after it.
   */
  public boolean canAllocate(long bytes) {
    long bytesLeft = account.writeLimitBytes() - account.committedBytes();
    long newPageBytes = pool.newPageBytes(bytes);
    // Java objects can exceed the limit while slabs are still free.
    return newPageBytes == 0 ? bytesLeft > -OBJECT_OVERDRAFT_BYTES : newPageBytes <= bytesLeft;
  }

  /**
   * Counts an element that a load must buffer whole, in {@code bytes} of heap, or takes one back if
   * negative. See {@link MemoryAccount#writeLimitBytes}.
   */
  public void noteElement(long bytes) {
    if (Math.abs(bytes) <= MemoryAccount.LEAST_READ_BUFFER_BYTES) {
      return;
    }
    if (bytes > 0) {
      longElements.add(bytes);
    } else {
      longElements.remove(Long.valueOf(-bytes));
    }
    account.noteElement(bytes);
  }

  /** The address of a block of at least {@code bytes} bytes, with undefined content. */
  public long allocate(int bytes) {
    if (bytes > MAX_BLOCK_BYTES) {
      throw Invariant.broken("block of " + bytes + " bytes asked for");
    }
    int sizeClass = SizeClasses.of(bytes);
    int slab = headWithRoom[sizeClass];
    if (slab == NONE) {
      slab = takeSlab(sizeClass);
    }
    int blockBytes = SizeClasses.bytes(sizeClass);
    long start = slabAddress(slab);
    int block = pool.firstFree[slab];
    long address;
    if (block >= 0) {
      address = start + block * 8L;
      pool.firstFree[slab] = (short) pages.getShort(address);
    } else {
      block = pool.fresh[slab];
      address = start + block * 8L;
      pool.fresh[slab] = (short) (block + (blockBytes >>> 3));
    }
    pool.liveBlocks[slab]++;
    if (pool.firstFree[slab] < 0 && isExhausted(slab, blockBytes)) {
      unlink(slab, sizeClass);
    }
    blocksOfClass[sizeClass]++;
    usedBytes += blockBytes;
    account.use(blockBytes);
    return address;
  }

  private boolean isExhausted(int slab, int blockBytes) {
    return pool.fresh[slab] * 8 + blockBytes > SizeClasses.SLAB_BYTES;
  }

  /** Gives a block back; of a shared block, this owner's part in it. */
  public void free(long address) {
    if (shared.isEmpty() || !shared.drop(address)) {
      if (checked) {
        quarantine(address);
      } else {
        release(address);
      }
    } else {
      sharedBytes -= capacity(address);
    }
  }

  private void release(long address) {
    int slab = slabOf(address);
    int sizeClass = pool.slabClass[slab];
    if (sizeClass < 0) {
      throw Invariant.broken("block freed twice: " + Long.toHexString(address));
    }
    int blockBytes = SizeClasses.bytes(sizeClass);
    boolean wasFull = pool.firstFree[slab] < 0 && isExhausted(slab, blockBytes);
    pages.putShort(address, pool.firstFree[slab]);
    pool.firstFree[slab] = (short) ((address - slabAddress(slab)) >>> 3);
    pool.liveBlocks[slab]--;
    blocksOfClass[sizeClass]--;
    usedBytes -= blockBytes;
    account.use(-blockBytes);
    if (wasFull && pool.slabState[slab] != MOVING) {
      linkLast(slab, sizeClass);
    }
    if (pool.liveBlocks[slab] == 0) {
      giveUpSlab(slab, sizeClass);
    }
  }

  /** Bytes that fit in the block at this address. */
  public int capacity(long address) {
    return SizeClasses.bytes(pool.slabClass[slabOf(address)]);
  }

  // ---- Sharing ----

  /**
   * Adds an owner to a block: it lives until every owner has freed it, is not moved, and must not
   * be written to.
   */
  public void share(long address) {
    shared.add(address);
    sharedBytes += capacity(address);
  }

  /** Bytes that sharing saves: of each shared block, once for every owner but one. */
  public long sharedBytes() {
    return sharedBytes;
  }

  /** True when the block has more than one owner, so that a writer must copy it first. */
  public boolean isShared(long address) {
    return !shared.isEmpty() && shared.contains(address);
  }

  // ---- Slabs ----

  private static int slabOf(long address) {
    int inPage = (Pages.byteOf(address) - Pages.FIRST_BYTE) / SizeClasses.SLAB_BYTES;
    return Pages.pageOf(address) * SLABS_PER_PAGE + inPage;
  }

  private static long slabAddress(int slab) {
    int inPage = slab & (SLABS_PER_PAGE - 1);
    return Pages.address(slab / SLABS_PER_PAGE, Pages.FIRST_BYTE + inPage * SizeClasses.SLAB_BYTES);
  }

  private int takeSlab(int sizeClass) {
    int slab = pool.take();
    slabs.set(slab);
    slabCount++;
    pool.slabClass[slab] = (byte) sizeClass;
    pool.slabState[slab] = 0;
    pool.liveBlocks[slab] = 0;
    pool.firstFree[slab] = NONE;
    pool.fresh[slab] = 0;
    slabsOfClass[sizeClass]++;
    slabsTaken++;
    linkLast(slab, sizeClass);
    return slab;
  }

  private void giveUpSlab(int slab, int sizeClass) {
    if (pool.slabState[slab] != MOVING) {
      unlink(slab, sizeClass);
    }
    slabsOfClass[sizeClass]--;
    slabs.clear(slab);
    slabCount--;
    pool.giveBack(slab);
  }

  private void linkLast(int slab, int sizeClass) {
    int tail = tailWithRoom[sizeClass];
    pool.nextWithRoom[slab] = NONE;
    pool.previousWithRoom[slab] = tail;
    if (tail == NONE) {
      headWithRoom[sizeClass] = slab;
    } else {
      pool.nextWithRoom[tail] = slab;
    }
    tailWithRoom[sizeClass] = slab;
  }

  private void unlink(int slab, int sizeClass) {
    int next = pool.nextWithRoom[slab];
    int previous = pool.previousWithRoom[slab];
    if (previous == NONE) {
      headWithRoom[sizeClass] = next;
    } else {
      pool.nextWithRoom[previous] = next;
    }
    if (next == NONE) {
      tailWithRoom[sizeClass] = previous;
    } else {
      pool.previousWithRoom[next] = previous;
    }
  }

  // ---- Moving out of sparse slabs ----

  /**
   * Bytes in slabs that hold a block but that no block uses: what moving could win back at most.
   */
  public long holeBytes() {
    return slabBytes() - usedBytes;
  }

  /** Appends how slabs are used, a line for each size of block. */
  public void report(StringBuilder text) {
    text.append(
        String.format(Locale.ROOT, "  %d bytes in slabs, %d in blocks\n", slabBytes(), usedBytes));
    text.append("  block bytes       blocks    slabs  filled\n");
    for (int sizeClass = 0; sizeClass < SizeClasses.COUNT; sizeClass++) {
      if (slabsOfClass[sizeClass] > 0) {
        long room = (long) slabsOfClass[sizeClass] * SizeClasses.blocksPerSlab(sizeClass);
        text.append(
            String.format(
                Locale.ROOT,
                "  %11d %12d %8d %5d %%\n",
                SizeClasses.bytes(sizeClass),
                blocksOfClass[sizeClass],
                slabsOfClass[sizeClass],
                100 * blocksOfClass[sizeClass] / room));
      }
    }
  }

  /** Bytes of the slabs that would be empty if the blocks of every class were packed. */
  public long reclaimableBytes() {
    long empty = 0;
    for (int sizeClass = 0; sizeClass < SizeClasses.COUNT; sizeClass++) {
      int perSlab = SizeClasses.blocksPerSlab(sizeClass);
      empty += slabsOfClass[sizeClass] - (blocksOfClass[sizeClass] + perSlab - 1) / perSlab;
    }
    return empty * SizeClasses.SLAB_BYTES;
  }

  /**
   * Chooses slabs to empty: of each class the sparsest, as many as the holes of the others can take
   * the blocks of, and all in pages that the pool evacuates. Nothing new is put into them until
   * {@link #endMoving}. Costs a look at every slab.
   *
   * @return how many slabs were chosen
   */
  public int beginMoving() {
    int chosen = 0;
    MovingPlan plan = new MovingPlan();
    for (int slab = slabs.nextSetBit(0); slab >= 0; slab = slabs.nextSetBit(slab + 1)) {
      plan.count(pool.slabClass[slab], pool.liveBlocks[slab]);
    }
    plan.decide(slabsOfClass, blocksOfClass);
    for (int slab = slabs.nextSetBit(0); slab >= 0; slab = slabs.nextSetBit(slab + 1)) {
      int sizeClass = pool.slabClass[slab];
      if (plan.take(sizeClass, pool.liveBlocks[slab]) || pool.isEvacuated(slab)) {
        if (hasRoom(slab)) {
          unlink(slab, sizeClass);
        }
        pool.slabState[slab] = MOVING;
        chosen++;
      }
    }
    return chosen;
  }

  private boolean hasRoom(int slab) {
    return pool.firstFree[slab] >= 0 || !isExhausted(slab, SizeClasses.bytes(pool.slabClass[slab]));
  }

  /** True when the owner of the block should copy it to a newly allocated one and free it. */
  public boolean shouldMove(long address) {
    return pool.slabState[slabOf(address)] == MOVING && !isShared(address);
  }

  /** Ends what {@link #beginMoving} began: slabs not emptied serve their class again. */
  public void endMoving() {
    for (int slab = slabs.nextSetBit(0); slab >= 0; slab = slabs.nextSetBit(slab + 1)) {
      if (pool.slabState[slab] == MOVING) {
        pool.slabState[slab] = 0;
        if (hasRoom(slab)) {
          linkLast(slab, pool.slabClass[slab]);
        }
      }
    }
  }

  // ---- The end of a data set ----

  /**
   * Takes everything this allocator holds out of the account and gives its slabs back whole,
   * whoever still knows it. It must not be used any more.
   */
  public void discard() {
    account.use(-usedBytes);
    usedBytes = 0;
    longElements.forEach(bytes -> account.noteElement(-bytes));
    longElements.clear();
    slabs.stream().forEach(pool::giveBack);
    slabs.clear();
    slabCount = 0;
    pool.trim();
  }

  // ---- Checks ----

  private void quarantine(long address) {
    if (quarantine.contains(address)) {
      throw Invariant.broken("block freed twice: " + Long.toHexString(address));
    }
    pages.fill(address, capacity(address), POISON);
    quarantine.add(address);
    if (quarantine.size() > QUARANTINE_BLOCKS) {
      releaseOldest();
    }
  }

  private void releaseOldest() {
    long address = quarantine.remove();
    int capacity = capacity(address);
    for (int i = 0; i < capacity; i++) {
      if (pages.getByte(address + i) != POISON) {
        throw Invariant.broken("freed block written to: " + Long.toHexString(address) + " + " + i);
      }
    }
    release(address);
  }

  /** Fails if this block is not in use. A sure answer only from a checked allocator. */
  public void verifyLive(long address) {
    Invariant.check(slabs.get(slabOf(address)), "address in a slab that is not in use here");
    Invariant.check(!checked || !quarantine.contains(address), "address of a freed block");
  }

  /**
   * Bytes used once every block in quarantine is given back: what owners must be able to account
   * for.
   */
  public long ownedBytes() {
    long bytes = usedBytes;
    for (long address : quarantine) {
      bytes -= capacity(address);
    }
    return bytes;
  }

  /** Recomputes every count from the slabs themselves and fails where they differ. */
  public void verify() {
    long used = 0;
    for (int slab = slabs.nextSetBit(0); slab >= 0; slab = slabs.nextSetBit(slab + 1)) {
      used += verifySlab(slab);
    }
    Invariant.check(used == usedBytes, "used bytes differ from the sum over slabs");
    Invariant.check(slabs.cardinality() == slabCount, "count of slabs differs");
    pool.verify();
    verifyLists();
  }

  private long verifySlab(int slab) {
    int blockBytes = SizeClasses.bytes(pool.slabClass[slab]);
    int freed = 0;
    for (int block = pool.firstFree[slab];
        block >= 0;
        block = (short) pages.getShort(slabAddress(slab) + block * 8L)) {
      Invariant.check(
          block * 8 % blockBytes == 0 && block < pool.fresh[slab],
          "free list of a slab is damaged");
      freed++;
      Invariant.check(
          freed <= SizeClasses.SLAB_BYTES / blockBytes, "free list of a slab is a ring");
    }
    int live = pool.fresh[slab] * 8 / blockBytes - freed;
    Invariant.check(live == pool.liveBlocks[slab] && live > 0, "live blocks of a slab miscounted");
    return (long) live * blockBytes;
  }

  private void verifyLists() {
    for (int sizeClass = 0; sizeClass < SizeClasses.COUNT; sizeClass++) {
      int previous = NONE;
      for (int slab = headWithRoom[sizeClass]; slab != NONE; slab = pool.nextWithRoom[slab]) {
        Invariant.check(pool.slabClass[slab] == sizeClass, "slab in the list of another class");
        Invariant.check(pool.previousWithRoom[slab] == previous, "list of slabs is damaged");
        boolean full = pool.firstFree[slab] < 0 && isExhausted(slab, SizeClasses.bytes(sizeClass));
        Invariant.check(!full && pool.slabState[slab] != MOVING, "slab without room in the list");
        previous = slab;
      }
      Invariant.check(tailWithRoom[sizeClass] == previous, "tail of a list of slabs is wrong");
    }
  }
}
