package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeyHash;
import io.vigil.core.base.Lzf;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabPool;
import io.vigil.core.structure.HyperLogLogUnion;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * All databases of a node, and what they have in common: time, expiry, memory, snapshots.
 *
 * <pre>
 *   Keyspace ── Database 0..n ── Contents ── KeyTable  hash -> address
 *                                        └── Records   address -> header, key, value, in Pages carved by an Allocator
 * </pre>
 *
 * <p><b>Addresses.</b> A lookup gives the address of a record, 0 for none. It is good until the
 * next call that may change the database (set, delete, expiry, even another lookup, which may
 * delete a due key). Use it at once; look up again after writing.
 *
 * <p><b>Time.</b> Whoever runs commands calls {@link #setWallMs} before each, and keeps it constant
 * within a transaction or script. Deadlines, idle times and frequencies are by this clock.
 *
 * <p><b>Expiry.</b> {@link #setExpiryMode} says what a lookup makes of a due key; deletions are
 * told to {@link Effects}. Due keys that nobody asks for are found by {@link #expireStep}.
 *
 * <p><b>Memory.</b> Databases share pages, but each has slabs of its own, so that a flush drops
 * slabs and not records. Before the first mutation of a command that takes memory, ask {@link
 * #canTake}. {@link #moveStep} empties sparse slabs.
 *
 * <p><b>Snapshots.</b> {@link #openSnapshot} gives a {@link SnapshotCursor}, at most one at a time.
 *
 * <p>One thread. Only this package changes a table.
 */
public final class Keyspace {
  private static final long COMPACTION_STEP_UNITS = 16_384;
  private static final long DELIVERY_ROOM_BYTES = 1 << 20;

  /** Snapshots in a row, none finished, after which epochs would soon come round again. */
  private static final int EPOCH_LIMIT = 60_000;

  /** About twice what a pass over a data set of usual records needs per slab that it wins back. */
  private static final long MOVE_UNITS_PER_SLAB = 4096;

  /**
   * The first payments are small and grow by this: code that the JVM has not compiled yet takes a
   * hundred times as long, and a whole payment would hold its writer up for 10 ms.
   */
  private static final long MOVE_UNITS_GROWTH = 64;

  private final ValueType[] types;
  private final Options options;
  private final MemoryAccount account;
  private final SlabPool pool;
  private final ViewSweep views;
  private final KeyHash keyHash;
  private final KeyspaceSettings settings;
  private final KeyspaceStats stats;
  private final AccessClock clock;
  private final Rng rng;
  private final Rng samplingRng;
  private final Database[] databases;
  private final Mover mover = new Mover(this);

  /** What a writer paid last for a slab. */
  private long moveUnits;

  private final Reclaimer reclaimer;
  private final Evictor evictor;
  final Prefetcher prefetcher = new Prefetcher();

  /** Made when a list first packs a node: its table is a quarter of a megabyte. */
  private Lzf lzf;

  private HyperLogLogUnion union;

  private final BlockedKeys blockedKeys = new BlockedKeys();
  private Effects effects = Effects.NONE;
  private KeyIndexes.Factory indexFactory;
  private ExpiryMode expiryMode = ExpiryMode.DELETE;
  KeyUsage.ReadLog readLog;
  private BooleanSupplier isLinearizable = () -> false;
  private SnapshotCursor snapshot;
  private final BitSet noSlots = new BitSet();
  private BitSet unservedSlots = noSlots;
  private int epoch = 1;
  private int epochsSinceWhole;
  private long preImages;

  /**
   * How to make a keyspace.
   *
   * @param databases how many, at least 1
   * @param seed for the hash of keys and for random choices; from {@code env.Entropy}
   * @param limitBytes most bytes of pages, {@link Long#MAX_VALUE} for no limit
   * @param checked poison and quarantine freed memory, for tests and the simulator
   * @param bySlot keep the keys by hash slot, as a node of a cluster must: see {@link SlotKeys}
   * @param spreadDatabase the one that shards share, or {@link #NOT_SPREAD}. The others are kept by
   *     slot too, because SWAPDB can exchange them with it until the first slot moves.
   */
  public record Options(
      int databases,
      long seed,
      long limitBytes,
      boolean checked,
      boolean bySlot,
      int spreadDatabase) {
    public static final int NOT_SPREAD = -1;

    /** Of a node that is in no shard. */
    public Options(int databases, long seed, long limitBytes, boolean checked, boolean bySlot) {
      this(databases, seed, limitBytes, checked, bySlot, NOT_SPREAD);
    }

    /** Of a node that is in no cluster. */
    public Options(int databases, long seed, long limitBytes, boolean checked) {
      this(databases, seed, limitBytes, checked, false);
    }
  }

  /** A bit for the code of each type of which a value was stored since its reader cleared this. */
  public int storedTypes;

  /** Stands for field TTLs in {@link #storedTypes}. */
  public static final int FIELD_TTLS_CODE = KeyIndexes.TYPE_CODE + 1;

  /** False until the first search index. A field, because every write asks. */
  public boolean usesIndexes;

  /** A keyspace for strings and the given collection types. */
  public Keyspace(Settings config, List<ValueType> collections, Options options) {
    this(collections, options, new KeyspaceSettings(config));
  }

  private Keyspace(List<ValueType> collections, Options options, KeyspaceSettings settings) {
    this.types = new ValueType[ValueType.CODES];
    types[ValueType.STRING.code()] = ValueType.STRING;
    for (ValueType type : collections) {
      types[type.code()] = type;
    }
    this.options = options;
    this.settings = settings;
    this.stats = new KeyspaceStats();
    this.account = new MemoryAccount(options.limitBytes());
    this.pool = new SlabPool(account);
    this.views = new ViewSweep(this, pool);
    this.keyHash = new KeyHash(options.seed());
    this.rng = Rng.stream(options.seed(), "keyspace");
    this.samplingRng = Rng.stream(options.seed(), "sampling");
    this.reclaimer = new Reclaimer(stats);
    this.clock = new AccessClock(settings, rng);
    this.evictor = new Evictor(this, clock, Rng.stream(options.seed(), "eviction"));
    this.databases = new Database[options.databases()];
    for (int i = 0; i < databases.length; i++) {
      databases[i] = new Database(this, i, clock, stats, newContents());
    }
  }

  /** Made of another one: empty, with the same memory, time, hash and settings. */
  private Keyspace(Keyspace main) {
    this.types = main.types;
    this.options = main.options;
    this.account = main.account;
    this.pool = main.pool;
    this.views = new ViewSweep(this, pool);
    this.keyHash = main.keyHash;
    this.settings = main.settings;
    this.stats = new KeyspaceStats();
    this.clock = main.clock;
    this.rng = main.rng;
    this.samplingRng = main.samplingRng;
    this.reclaimer = main.reclaimer;
    this.evictor = main.evictor;
    this.indexFactory = main.indexFactory;
    this.epoch = main.epoch;
    this.expiryMode = ExpiryMode.KEEP;
    this.databases = new Database[options.databases()];
    for (int i = 0; i < databases.length; i++) {
      databases[i] = new Database(this, i, clock, stats, newContents());
    }
  }

  private Contents newContents() {
    return new Contents(
        this, new Records(types, pool, keyHash, options.checked(), options.bySlot()));
  }

  /** Number of databases. */
  public int databaseCount() {
    return databases.length;
  }

  public Database database(int index) {
    return databases[index];
  }

  /** Keys of all databases. */
  public long size() {
    long size = 0;
    for (Database database : databases) {
      size += database.size();
    }
    return size;
  }

  public Settings config() {
    return settings.config;
  }

  public KeyspaceSettings settings() {
    return settings;
  }

  /** An empty union, valid until the next call. */
  public HyperLogLogUnion emptyUnion() {
    if (union == null) {
      union = new HyperLogLogUnion();
    }
    union.clear();
    return union;
  }

  /** Packs nodes of lists, and DUMP payloads. */
  public Lzf lzf() {
    if (lzf == null) {
      lzf = new Lzf();
    }
    return lzf;
  }

  public KeyspaceStats stats() {
    return stats;
  }

  /** Who is told of deletions that no command asked for. */
  public void bindEffects(Effects receiver) {
    effects = receiver;
  }

  public Effects effects() {
    return effects;
  }

  /** The wall clock by which commands run from now on, in milliseconds since 1970. */
  public void setWallMs(long nowMs) {
    clock.setWallMs(nowMs);
  }

  public long wallMs() {
    return clock.wallMs();
  }

  /** Sets who hears of the reads that change a key's usage; null for nobody. */
  public void logReads(KeyUsage.ReadLog log) {
    readLog = log;
  }

  /** Says whether lookups mark keys as used: those of CLIENT NO-TOUCH do not. */
  public void countUses(boolean value) {
    clock.counting(value);
  }

  public void setExpiryMode(ExpiryMode mode) {
    if (expiryMode != mode) { // A reference costs more to store than to compare.
      expiryMode = mode;
    }
  }

  public ExpiryMode expiryMode() {
    return expiryMode;
  }

  /**
   * True in strong mode, where nothing may look expired unless its deletion is propagated: the next
   * primary's clock may be behind.
   */
  public boolean isLinearizable() {
    return isLinearizable.getAsBoolean();
  }

  public void linearizableWhile(BooleanSupplier condition) {
    isLinearizable = condition;
  }

  /** Chance, for commands that leave a choice to it. */
  public Rng rng() {
    return rng;
  }

  /** Chance for figures that are estimated: what is drawn here changes nothing else. */
  Rng samplingRng() {
    return samplingRng;
  }

  // ---- Search indexes ----

  public void bindIndexes(KeyIndexes.Factory factory) {
    indexFactory = factory;
  }

  /** Null if there never was one. */
  public KeyIndexes indexes() {
    return databases[0].contents().keyIndexes;
  }

  public boolean hasIndexes() {
    return usesIndexes && indexes() != null && !indexes().isEmpty();
  }

  /** As {@link #indexes}, for adding one. */
  public KeyIndexes openIndexes() {
    if (indexes() == null) {
      databases[0].contents().keyIndexes = indexFactory.create(databases[0]);
      usesIndexes = true;
    }
    return indexes();
  }

  /** Must follow every change of a key. */
  public void reindex(int database, byte[] key, int offset, int length) {
    if (database == 0 && indexes() != null) {
      indexes().changed(key, offset, length);
    }
  }

  // ---- Memory ----

  /** Used and committed bytes of all databases, and the limit. */
  public MemoryAccount memory() {
    return account;
  }

  /** Bytes in use of this one alone, where others were made {@link #beside} it. */
  public long usedBytes() {
    long bytes = 0;
    for (Database database : databases) {
      bytes += database.records().allocator.usedBytes();
    }
    return bytes;
  }

  /**
   * True when a command that adds at most so many bytes to this database cannot fail for lack of
   * memory. To be asked before its first mutation.
   */
  public boolean canTake(Database database, long bytes) {
    return database.records().allocator.canAllocate(bytes);
  }

  /** As {@link #canTakeDelivery} for an event's entry, which leaves room for its delivery. */
  public boolean canTakeEvent(long bytes) {
    return canTakeDelivery(bytes + DELIVERY_ROOM_BYTES);
  }

  /** As {@link #canTake} for an event stream's consumer, who may use the room that writes leave. */
  public boolean canTakeDelivery(long bytes) {
    long pageBytes = pool.newPageBytes(bytes + (64 << 10)); // A replica asks for this much more.
    return pageBytes == 0 || account.committedBytes() + pageBytes <= account.eventLimitBytes();
  }

  /** True if old values that the open snapshot holds are using up the last free memory. */
  public boolean isCrowdedBySnapshot() {
    long limit = account.writeLimitBytes();
    long margin = MemoryAccount.marginBytes(limit);
    return snapshotHeldBytes() > margin / 8 && account.usedBytes() > limit - margin / 2;
  }

  /** As {@link #canTake} for a load, which may use the {@link MemoryAccount#overdraftBytes}. */
  public boolean canLoad(long bytes) {
    long committed = account.committedBytes() + pool.newPageBytes(bytes);
    return committed - account.overdraftBytes() <= account.limitBytes();
  }

  /** Bytes of the pages that adding {@code bytes} may commit. */
  public long newPageBytes(long bytes) {
    return pool.newPageBytes(bytes);
  }

  SlabPool pool() {
    return pool;
  }

  /**
   * Drops references to released pages, so that they can be collected. Not within a command.
   *
   * @return the units used, fewer than {@code workUnits} when nothing is left to do
   */
  public long dropViewsStep(long workUnits) {
    return views.step(workUnits);
  }

  /**
   * Begins a pass of {@link #moveStep} that frees slabs and whole pages, if there are any to free.
   */
  public void beginCompaction() {
    mover.beginCompaction();
  }

  /** Frees and compacts without pause until {@code enough} holds; false if it never does. */
  public boolean compactUntil(BooleanSupplier enough) {
    if (enough.getAsBoolean()) {
      return true;
    }
    boolean reached = compact(enough);
    views.step(Long.MAX_VALUE);
    return reached;
  }

  private boolean compact(BooleanSupplier enough) {
    long footprint = Long.MAX_VALUE;
    while (!enough.getAsBoolean()) {
      if (isReclaiming()) {
        reclaimStep(COMPACTION_STEP_UNITS);
      } else if (isMoving()) {
        moveStep(COMPACTION_STEP_UNITS);
      } else if (footprint() < footprint) {
        footprint = footprint();
        beginCompaction();
      } else {
        return false;
      }
    }
    return true;
  }

  /** Falls with every slab or page that compaction frees. */
  private long footprint() {
    return account.committedBytes() + pool.slabBytes();
  }

  /** True when sparse slabs hold so much free memory that {@link #moveStep} should be called. */
  public boolean isMovingDue() {
    return mover.isDue();
  }

  /**
   * Moves records out of sparse slabs, to give whole slabs back to all sizes and pages to the
   * collector.
   *
   * @param workUnits how much to do, in units of about 64 bytes touched; a step ends at most some
   *     hundred units later
   * @return the units used, fewer when a pass has come to its end; 0 when there is nothing to do
   */
  public long moveStep(long workUnits) {
    return mover.step(workUnits);
  }

  /** Asks for the moving of whatever is worth a slab, from the next {@link #moveStep} on. */
  public void askForMoving() {
    mover.ask();
  }

  /** True while records are being moved out of slabs that were chosen. */
  public boolean isMoving() {
    return mover.isMoving();
  }

  /** How pages and slabs are used, for people: a paragraph for each database that has slabs. */
  public String allocationReport() {
    if (pool.committedBytes() == 0) {
      return "No pages are in use.\n";
    }
    StringBuilder text =
        new StringBuilder().append(pool.committedBytes()).append(" bytes in pages\n");
    for (Database database : databases) {
      if (database.records().allocator.slabBytes() > 0) {
        text.append("Database ").append(database.index()).append('\n');
        database.records().allocator.report(text);
      }
    }
    return text.toString();
  }

  /**
   * Writers pay as they go: for every slab taken, some moving is done if it is due, so that holes
   * stay bounded whatever the rate of writes. Called before a writer looks its key up, as moving
   * changes addresses.
   */
  void payForSlabs(Contents contents) {
    long taken = contents.records.allocator.slabsTaken();
    if (taken != contents.paidSlabs) {
      contents.paidSlabs = taken;
      if (mover.isDue()) {
        moveUnits = Math.min(moveUnits + MOVE_UNITS_GROWTH, MOVE_UNITS_PER_SLAB);
        mover.step(moveUnits);
      }
    }
  }

  /** True when {@link #reclaimStep} has work. */
  public boolean isReclaiming() {
    return !reclaimer.isIdle();
  }

  /** Big collections that are deleted, but whose memory is not all given back yet. */
  public int reclaimedLater() {
    return reclaimer.size();
  }

  /**
   * Gives back memory of big collections that have been deleted.
   *
   * @param workUnits how much to do, about one unit per element; a step ends at most some hundred
   *     units later
   * @return the units used, fewer when nothing is left to give back
   */
  public long reclaimStep(long workUnits) {
    return reclaimer.step(workUnits);
  }

  /** Keys that clients wait for. */
  public BlockedKeys blockedKeys() {
    return blockedKeys;
  }

  Reclaimer reclaimer() {
    return reclaimer;
  }

  public Mover mover() {
    return mover;
  }

  void free(Records records, long record) {
    records.handler(record).free(records, record);
    records.freeLongKey(record);
    records.allocator.free(record);
  }

  // ---- Slots of other nodes ----

  /**
   * Shares the set of hash slots whose keys are here although another node serves them: on their
   * way in, or left over. Nobody is shown such keys, and they neither expire nor make room for
   * others.
   */
  public void unservedSlots(BitSet slots) {
    unservedSlots = slots;
  }

  /** Runs {@code action} as if only the slots outside {@code slots} were served. */
  public void withUnservedSlots(BitSet slots, Runnable action) {
    BitSet usual = unservedSlots;
    unservedSlots = slots;
    try {
      action.run();
    } finally {
      unservedSlots = usual;
    }
  }

  /** Those of {@code database}. The other databases of a shard are whole. */
  BitSet unservedSlots(Database database) {
    return database.index() == slotDatabase() ? unservedSlots : noSlots;
  }

  /** The database whose slots can move. */
  public int slotDatabase() {
    return Math.max(0, options.spreadDatabase());
  }

  /** True on a node with {@code vigil-shards}. */
  public boolean isSharded() {
    return options.spreadDatabase() != Options.NOT_SPREAD;
  }

  /** Differs between processes, as does the order of their keys. */
  long orderId() {
    return Rng.stream(options.seed(), "order").nextLong();
  }

  // ---- Whole databases ----

  /** Exchanges the contents of two databases. */
  public void swap(int one, int other) {
    KeyIndexes indexes = indexes();
    Contents contents = databases[one].contents();
    databases[one].setContents(databases[other].contents());
    databases[other].setContents(contents);
    if (indexes != null && indexes != indexes()) {
      indexes.moveTo(openIndexes());
    }
    blockedKeys.signalAll(one);
    blockedKeys.signalAll(other);
    views.restart();
    mover.restart();
  }

  /** Deletes every key of every database; returns how many there were. */
  public long flushAll() {
    long flushed = 0;
    for (Database database : databases) {
      flushed += flush(database);
    }
    return flushed;
  }

  /**
   * An empty keyspace to be filled while this one goes on, out of the same memory. It ends by
   * {@link #takeOver}, or by {@link #flushAll} and being forgotten. No snapshot is opened of it.
   */
  public Keyspace beside() {
    return new Keyspace(this);
  }

  /** An empty keyspace of one database with the same encodings, outside this one's memory. */
  public Keyspace scratch() {
    Keyspace scratch =
        new Keyspace(types(), new Options(1, options.seed(), Long.MAX_VALUE, false), settings);
    scratch.setExpiryMode(ExpiryMode.KEEP);
    return scratch;
  }

  /**
   * The contents of {@code loaded}, made by {@link #beside}, take the place of all that is here.
   */
  public void takeOver(Keyspace loaded) {
    usesIndexes |= loaded.usesIndexes;
    loaded.mover.restart();
    for (int i = 0; i < databases.length; i++) {
      flush(databases[i]);
      Contents empty = databases[i].contents();
      databases[i].setContents(loaded.databases[i].contents());
      databases[i].expect(0); // what was expected has come
      blockedKeys.signalAll(i);
      loaded.databases[i].setContents(empty);
    }
    mover.restart();
  }

  long flush(Database database) {
    Contents old = database.contents();
    long count = old.table.count();
    database.dropViews();
    if (count == 0 && old.records.allocator.slabsTaken() == 0 && old.keyIndexes == null) {
      pool.trim();
      return 0;
    }
    database.setContents(newContents());
    blockedKeys.signalAll(database.index());
    mover.restart();
    if (old.snapshot != null) {
      old.snapshot.detach(old);
    } else {
      old.discard();
    }
    mover.askForPages();
    return count;
  }

  // ---- Expiry ----

  /** True when fields of hashes have deadlines. */
  public boolean hasFieldDeadlines() {
    for (Database database : databases) {
      if (database.contents().fieldDeadlines > 0) {
        return true;
      }
    }
    return false;
  }

  /** The registered types, including strings, in the order of their codes. */
  public List<ValueType> types() {
    return Arrays.stream(types).filter(Objects::nonNull).toList();
  }

  /** The codes of the types that have values. */
  public BitSet typesInUse() {
    BitSet codes = new BitSet();
    codes.set(KeyIndexes.TYPE_CODE, hasIndexes());
    for (Database database : databases) {
      database.contents().sizes.addTypesTo(codes);
    }
    return codes;
  }

  /**
   * Deletes due keys and fields, those of the segment that is due first before others, and tells
   * {@link Effects}. Only to be called where keys may be deleted: on a primary whose writes are not
   * paused.
   *
   * @param workUnits how much to do, about one unit per key looked at
   * @return the units used; less than {@code workUnits} when nothing more is due
   */
  public long expireStep(long workUnits) {
    if (!settings.activeExpiry) {
      return 0;
    }
    long used = 0;
    for (Database database : databases) {
      while (used < workUnits && database.expiry().earliestDeadlineMs() < clock.wallMs()) {
        if (database.expiry().isStepFull()) {
          return used == 0 ? 0 : workUnits;
        }
        used += database.expiry().expireSegment();
      }
    }
    return used;
  }

  // ---- Eviction ----

  /** Deletes keys to make room, by {@link KeyspaceSettings#evictionPolicy}. */
  public Evictor evictor() {
    return evictor;
  }

  // ---- Snapshots ----

  /** The epoch of the newest snapshot: what is made now carries it. */
  int epoch() {
    return epoch;
  }

  /** True while a snapshot is open. */
  public boolean hasSnapshot() {
    return snapshot != null;
  }

  /** Bytes of records that writers have handed to the open snapshot and it has yet to copy. */
  public long snapshotHeldBytes() {
    return snapshot == null ? 0 : snapshot.heldBytes();
  }

  /** Bytes that are there for the open snapshot alone, flushed databases included. */
  public long snapshotOwnBytes() {
    return snapshot == null ? 0 : snapshot.ownBytes();
  }

  /** Records that writers have handed to snapshots since the start. */
  public long preImages() {
    return preImages;
  }

  void countPreImage() {
    preImages++;
  }

  /** Opens a snapshot of all databases as they are now. Takes no time. There must be none open. */
  public SnapshotCursor openSnapshot() {
    return openSnapshot(null);
  }

  /**
   * The same of some hash slots of the {@link #slotDatabase} alone, where keys are kept {@linkplain
   * Options#bySlot by slot}. The set must not change.
   */
  public SnapshotCursor openSnapshot(BitSet slots) {
    Invariant.check(snapshot == null, "two snapshots at a time");
    if (epochsSinceWhole >= EPOCH_LIMIT) {
      forgetEpochs();
    }
    epochsSinceWhole++;
    epoch = epoch == 0xffff ? 1 : epoch + 1;
    Database[] included =
        slots == null || !isSharded() ? databases : new Database[] {databases[slotDatabase()]};
    snapshot = new SnapshotCursor(this, clock, included, slots);
    return snapshot;
  }

  /**
   * After very many snapshots none of which was finished, epochs would come round again: every
   * record is marked as old.
   */
  private void forgetEpochs() {
    for (Database database : databases) {
      Records records = database.records();
      database.keys().forEach(record -> records.setEpoch(record, 0));
      database.contents().structures.forEach(Structure::forgetEpochs);
    }
    epochsSinceWhole = 0;
  }

  void snapshotClosed(boolean whole) {
    snapshot = null;
    if (whole) {
      epochsSinceWhole = 0;
    }
  }

  // ---- Digest ----

  /**
   * The 20 bytes that DEBUG DIGEST of Redis 7.0 gives for these data. Looks at every byte of every
   * value.
   */
  public byte[] digest() {
    return Digest.ofKeyspace(this);
  }

  /** The 20 bytes that DEBUG DIGEST-VALUE of Redis 7.0 gives for the value of a record. */
  public byte[] digestOfValue(Database database, long record) {
    return Digest.ofValue(database, record);
  }

  // ---- Checks ----

  /**
   * Checks every structure of every database and fails where something is wrong. For tests and the
   * simulator.
   */
  public void verify() {
    for (Database database : databases) {
      database.verify();
    }
  }
}
