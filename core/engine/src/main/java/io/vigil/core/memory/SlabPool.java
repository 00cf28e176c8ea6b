package io.vigil.core.memory;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The pages of a node, handed out slab by slab to the {@link Allocator}s of its databases. A slab
 * that one of them empties serves any other, and a page whose slabs are all free goes back to the
 * collector.
 */
public final class SlabPool {
  static final int SLABS_PER_PAGE = 64;

  /** The class of a slab that no allocator has. */
  static final byte FREE = -1;

  final MemoryAccount account;
  final Pages pages;

  // One element per slab, written by the allocator that has it: its class, its state, blocks in
  // use, head of its list of free blocks and end of those ever handed out (in units of 8 bytes from
  // the slab's start), and its neighbours in the list of the class's slabs with room.
  byte[] slabClass = new byte[0];
  byte[] slabState = new byte[0];
  short[] liveBlocks = new short[0];
  short[] firstFree = new short[0];
  short[] fresh = new short[0];
  int[] nextWithRoom = new int[0];
  int[] previousWithRoom = new int[0];

  // One element per page: which of its slabs are free. Zero also where there is no page.
  private long[] freeSlabs = new long[0];
  private int freeSlabCount;
  private int lowestFreePage;
  private long releasedPages;

  /** Pages that the current compaction empties. */
  private final BitSet evacuated = new BitSet();

  public SlabPool(MemoryAccount account) {
    this.account = account;
    this.pages = new Pages(account);
  }

  /** Bytes of the pages held. */
  public long committedBytes() {
    return (long) pages.count() * Pages.PAGE_BYTES;
  }

  /** Bytes of the slabs that allocators have. */
  public long slabBytes() {
    return ((long) pages.count() * SLABS_PER_PAGE - freeSlabCount) * SizeClasses.SLAB_BYTES;
  }

  /** How many pages have been given back so far. */
  public long releasedPages() {
    return releasedPages;
  }

  /** Bytes of the pages that allocating blocks of {@code bytes} altogether may add. */
  public long newPageBytes(long bytes) {
    // An eighth for the waste of classes and slabs, and a slab begun for each of a record, a chunk,
    // an index and two segments.
    long missing = bytes / SizeClasses.SLAB_BYTES * 9 / 8 + 6 - freeSlabCount;
    return missing <= 0 ? 0 : Arithmetic.ceilDiv(missing, SLABS_PER_PAGE) * Pages.PAGE_BYTES;
  }

  /** A free slab, from a new page if there is none. */
  int take() {
    if (freeSlabCount == 0) {
      addPage();
    }
    // The lowest page with room is filled first, so that the others may run empty.
    int page = lowestFreePage;
    while (freeSlabs[page] == 0) {
      page++;
    }
    lowestFreePage = page;
    if (evacuated.get(page)) {
      page = pageInsteadOf(page);
    }
    int inPage = Long.numberOfTrailingZeros(freeSlabs[page]);
    freeSlabs[page] &= ~(1L << inPage);
    freeSlabCount--;
    return page * SLABS_PER_PAGE + inPage;
  }

  /** Another page with a free slab. If there is none, {@code page} is needed and stays. */
  private int pageInsteadOf(int page) {
    for (int other = page + 1; other < freeSlabs.length; other++) {
      if (freeSlabs[other] != 0 && !evacuated.get(other)) {
        return other;
      }
    }
    evacuated.clear(page);
    return page;
  }

  private void addPage() {
    int page = pages.add();
    account.commit(Pages.PAGE_BYTES);
    if (page >= freeSlabs.length) {
      resize(Math.max(page + 1, freeSlabs.length + freeSlabs.length / 4));
    }
    freeSlabs[page] = -1L;
    freeSlabCount += SLABS_PER_PAGE;
    lowestFreePage = Math.min(lowestFreePage, page);
  }

  private void resize(int pageCount) {
    int slabs = pageCount * SLABS_PER_PAGE;
    int from = Math.min(slabClass.length, slabs);
    freeSlabs = Arrays.copyOf(freeSlabs, pageCount);
    slabClass = Arrays.copyOf(slabClass, slabs);
    Arrays.fill(slabClass, from, slabs, FREE);
    slabState = Arrays.copyOf(slabState, slabs);
    liveBlocks = Arrays.copyOf(liveBlocks, slabs);
    firstFree = Arrays.copyOf(firstFree, slabs);
    fresh = Arrays.copyOf(fresh, slabs);
    nextWithRoom = Arrays.copyOf(nextWithRoom, slabs);
    previousWithRoom = Arrays.copyOf(previousWithRoom, slabs);
  }

  void giveBack(int slab) {
    slabState[slab] = 0;
    slabClass[slab] = FREE;
    int page = slab / SLABS_PER_PAGE;
    freeSlabs[page] |= 1L << (slab & (SLABS_PER_PAGE - 1));
    freeSlabCount++;
    lowestFreePage = Math.min(lowestFreePage, page);
    if (freeSlabs[page] == -1L && (freeSlabCount >= 2 * SLABS_PER_PAGE || evacuated.get(page))) {
      // A page's worth of slabs stays in stock, or a set that sits on the edge of a page would make
      // and drop it with every record.
      releasePage(page);
    }
  }

  /** Releases every empty page, also the one kept in stock. */
  public void trim() {
    for (int page = 0; page < freeSlabs.length && freeSlabCount >= SLABS_PER_PAGE; page++) {
      if (freeSlabs[page] == -1L) {
        releasePage(page);
      }
    }
    if (pages.count() == 0 && freeSlabs.length > 0) {
      resize(0);
      lowestFreePage = 0;
      pages.restartNumbers();
    }
  }

  private void releasePage(int page) {
    pages.release(page);
    evacuated.clear(page);
    freeSlabs[page] = 0;
    freeSlabCount -= SLABS_PER_PAGE;
    releasedPages++;
    account.commit(-Pages.PAGE_BYTES);
  }

  /** Pages that could be released if slabs were packed, keeping a few slabs free. */
  public int surplusPages() {
    int spare = slabBytes() == 0 ? 0 : SLABS_PER_PAGE / 4;
    return Math.max(0, freeSlabCount - spare) / SLABS_PER_PAGE;
  }

  /**
   * Chooses the emptiest pages, as many as the free slabs of the others can replace. Until {@link
   * #endEvacuation}, {@link Allocator#beginMoving} includes their slabs.
   */
  public void beginEvacuation() {
    IntStream.range(0, freeSlabs.length)
        .filter(page -> freeSlabs[page] != 0)
        .boxed()
        .sorted(Comparator.comparingInt(page -> -Long.bitCount(freeSlabs[page])))
        .limit(surplusPages())
        .toList()
        .forEach(this::evacuate);
  }

  private void evacuate(int page) {
    if (freeSlabs[page] == -1L) {
      releasePage(page);
    } else {
      evacuated.set(page);
    }
  }

  boolean isEvacuated(int slab) {
    return evacuated.get(slab / SLABS_PER_PAGE);
  }

  public void endEvacuation() {
    evacuated.clear();
  }

  void verify() {
    int free = 0;
    for (int slab = 0; slab < slabClass.length; slab++) {
      boolean isFree = (freeSlabs[slab / SLABS_PER_PAGE] >>> (slab & 63) & 1) != 0;
      Invariant.check(!isFree || slabClass[slab] == FREE, "free slab has a class");
      free += isFree ? 1 : 0;
    }
    Invariant.check(free == freeSlabCount, "count of free slabs differs");
  }
}
