package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A disk that forgets. What was written and not synced may be gone after a crash, or cut anywhere;
 * a name that was created, renamed or deleted and whose directory was not synced may be as it was
 * before.
 *
 * <p>Faults: un-synced bytes lost or torn at a crash, death in the middle of a write, un-synced
 * renames undone, "no space left" while {@link #full} is set, fsyncs that are slow, or fail and
 * drop their pages as Linux does. {@link DiskDamage} changes files at rest.
 */
final class SimDisk implements Disk {
  private static final int SECTOR_BYTES = 512;

  private TreeMap<String, Content> names = new TreeMap<>();
  private TreeMap<String, Content> durableNames = new TreeMap<>();
  private Content formerBase;
  private Content formerIncrement;
  private boolean full;
  private int powerCuts;
  private boolean reordersWrites;
  private boolean garblesTails;
  private long capacityBytes = Long.MAX_VALUE;
  private int failingSyncs;
  private String barred;
  private long tornBytes;
  private long refusedWrites;
  private int writesToDeath;
  private Runnable death = () -> {};
  private long syncNanos;
  private LongConsumer waiter = _ -> {};
  private Consumer<String> observer = _ -> {};

  /** What an end of the process or of the machine leaves of the changes that were not fsynced. */
  enum Crash {
    KILL(true, 2),
    CUT_KEEPS_NOTHING(false, 0),
    CUT_KEEPS_NAMES(true, 0),
    CUT_KEEPS_BYTES(false, 2),
    CUT_TEARS_BYTES(true, 1);

    private final boolean keepsNames;

    /** How many halves of the appended bytes are kept. */
    private final int halves;

    Crash(boolean keepsNames, int halves) {
      this.keepsNames = keepsNames;
      this.halves = halves;
    }
  }

  /** The bytes of one file: what a reader sees, and how much of it is certain to survive. */
  private static final class Content {
    byte[] bytes = new byte[0];
    int length;
    int syncedLength;

    /** Null while that prefix of the bytes is unchanged, which spares a copy at each fsync. */
    private byte[] durable;

    /** Bytes that a failed fsync has dropped: readers see them, but no later fsync writes them. */
    final BitSet dropped = new BitSet();

    void sync() {
      syncedLength = length;
      durable = null;
      dropped.stream().filter(at -> at < length).forEach(at -> durable()[at] = 0);
    }

    byte[] durable() {
      if (durable == null) {
        durable = Arrays.copyOf(bytes, syncedLength);
      }
      return durable;
    }
  }

  /** While set, every write fails for want of space. */
  void full(boolean value) {
    full = value;
  }

  /** The next {@code count} fsyncs of files or directories fail. */
  void failSyncs(int count) {
    failingSyncs = count;
  }

  /** Lets a power cut keep later sectors of an unsynced write while it loses earlier ones. */
  void reorderWrites() {
    reordersWrites = true;
  }

  /** Lets a power cut leave other bytes, and not only zeros, in sectors that were not fsynced. */
  void garbleTails() {
    garblesTails = true;
  }

  /** A write fails if all files together would then be larger. */
  void capacity(long bytes) {
    capacityBytes = bytes;
  }

  private boolean lacksRoomFor(long bytes) {
    return capacityBytes != Long.MAX_VALUE
        && names.values().stream().mapToLong(each -> each.length).sum() + bytes > capacityBytes;
  }

  /** The kernel has written back everything that it still could. */
  void settle() {
    names.values().forEach(Content::sync);
    durableNames = new TreeMap<>(names);
  }

  List<String> paths() {
    return List.copyOf(names.keySet());
  }

  /** Every fsync of a file or directory takes this long from now on. */
  void syncLatency(long latencyMs) {
    syncNanos = latencyMs * 1_000_000;
  }

  /** Sets who is told of each fsync, rename and deletion, with the nanoseconds that it takes. */
  void onWait(LongConsumer caller) {
    waiter = caller;
  }

  /** Sets who is told after each change of a name or of a file's bytes, and after each fsync. */
  void onChange(Consumer<String> listener) {
    observer = listener;
  }

  /** The files that such a crash would leave now, with one character for each byte. */
  Map<String, String> filesAfter(Crash crash) {
    Map<String, String> files = new TreeMap<>();
    (crash.keepsNames ? names : durableNames)
        .forEach(
            (name, content) -> {
              int synced = content.syncedLength;
              byte[] durable = content.durable == null ? content.bytes : content.durable;
              boolean extended =
                  content.length >= synced
                      && Arrays.equals(content.bytes, 0, synced, durable, 0, synced);
              int kept = synced + (content.length - synced) * crash.halves / 2;
              files.put(
                  name,
                  extended || crash.halves == 2
                      ? new String(content.bytes, 0, kept, ISO_8859_1)
                      : new String(durable, 0, synced, ISO_8859_1));
            });
    return files;
  }

  /** A disk with these files, in a machine that has lost power so often. */
  static SimDisk of(Map<String, String> files, int powerCuts) {
    SimDisk disk = new SimDisk();
    files.forEach((name, text) -> disk.install(name, text.getBytes(ISO_8859_1)));
    disk.powerCuts = powerCuts;
    return disk;
  }

  private void requireSync() throws IOException {
    waiter.accept(syncNanos);
    if (failingSyncs > 0) {
      failingSyncs--;
      throw new IOException("Input/output error");
    }
  }

  /** While set, no file whose name begins so can be made; null for none. */
  void bar(String prefix) {
    barred = prefix;
  }

  /**
   * The process dies in the middle of the write after {@code writes} more; {@code killer} ends it.
   */
  void dieInWrite(int writes, Runnable killer) {
    writesToDeath = writes;
    death = killer;
  }

  /** Writes that found no space so far. */
  long refusedWrites() {
    return refusedWrites;
  }

  /** Un-synced bytes that crashes have lost so far. */
  long tornBytes() {
    return tornBytes;
  }

  int powerCuts() {
    return powerCuts;
  }

  /** The machine loses power: what was not synced is decided by chance. */
  void crash(Rng rng) {
    powerCuts++;
    TreeMap<String, Content> survivors = rng.nextInt(2) == 0 ? durableNames : names;
    TreeMap<String, Content> after = new TreeMap<>();
    survivors.forEach((name, content) -> after.put(name, torn(content, rng)));
    names = after;
    durableNames = new TreeMap<>(after);
    full = false;
    failingSyncs = 0;
    writesToDeath = 0;
  }

  private Content torn(Content content, Rng rng) {
    Content survivor = new Content();
    int synced = content.syncedLength;
    boolean extended =
        content.length > synced
            && Arrays.equals(content.bytes, 0, synced, content.durable(), 0, synced);
    if (extended) {
      int kept = synced + rng.nextInt(content.length - synced + 1);
      tornBytes += content.length - kept;
      survivor.bytes = Arrays.copyOf(content.bytes, kept);
      content.dropped.stream().filter(at -> at < kept).forEach(at -> survivor.bytes[at] = 0);
      loseSomeSectors(survivor.bytes, synced, rng);
    } else {
      tornBytes += Math.abs(content.length - synced);
      survivor.bytes = content.durable();
    }
    survivor.length = survivor.bytes.length;
    survivor.sync();
    return survivor;
  }

  /** The file's length can reach the disk before its content. */
  private void loseSomeSectors(byte[] bytes, int synced, Rng rng) {
    int sector =
        synced / SECTOR_BYTES + rng.nextInt(2 * (bytes.length - synced) / SECTOR_BYTES + 2);
    int from = Math.max(synced, sector * SECTOR_BYTES);
    int to = reordersWrites && rng.nextInt(2) == 0 ? (sector + 1) * SECTOR_BYTES : bytes.length;
    if (from < bytes.length) {
      Arrays.fill(bytes, from, Math.min(to, bytes.length), (byte) 0);
    }
    if (garblesTails) {
      // Either noise, or what an earlier file, whose trailers have another tag, has left there.
      String earlier = new String(bytes, ISO_8859_1).replaceAll("#CRC:....", "#CRC:0000");
      int shift = rng.nextInt(2) == 0 ? 0 : rng.nextInt(synced + 1);
      for (int at = from; at < Math.min(to, bytes.length); at++) {
        bytes[at] = (byte) (shift == 0 ? rng.nextInt(256) : earlier.charAt(at - shift));
      }
    }
  }

  private static String normal(String path) {
    String name = path.startsWith("./") ? path.substring(2) : path;
    return name.startsWith("/") ? name.substring(1) : name;
  }

  @Override
  public DiskFile create(String path) throws IOException {
    if (barred != null && normal(path).startsWith(barred)) {
      refusedWrites++;
      throw new IOException("Permission denied");
    }
    Content content = new Content();
    names.put(normal(path), content);
    observer.accept("create " + path);
    return new Handle(path, content, 0);
  }

  @Override
  public DiskFile overwrite(String path) throws IOException {
    return exists(path) ? open(path) : create(path);
  }

  @Override
  public DiskFile append(String path) {
    Content content = names.computeIfAbsent(normal(path), any -> new Content());
    observer.accept("open " + path);
    return new Handle(path, content, content.length);
  }

  @Override
  public DiskFile update(String path) throws IOException {
    return open(path);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return new Handle(path, existing(path), 0);
  }

  private Content existing(String path) throws IOException {
    Content content = names.get(normal(path));
    if (content == null) {
      throw new NoSuchFileException(path);
    }
    return content;
  }

  @Override
  public boolean exists(String path) {
    return names.containsKey(normal(path));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    waiter.accept(0);
    Content content = existing(from);
    names.remove(normal(from));
    names.put(normal(to), content);
    observer.accept("rename to " + to);
  }

  @Override
  public void delete(String path) {
    waiter.accept(0);
    Content gone = names.remove(normal(path));
    if (gone != null && path.endsWith(".base.rdb")) {
      formerBase = gone;
    } else if (gone != null && path.endsWith(".incr.aof")) {
      formerIncrement = gone;
    }
    observer.accept("delete " + path);
  }

  @Override
  public void createDirectory(String path) {
    if (list(path).isEmpty()) {
      waiter.accept(0);
    }
  }

  @Override
  public void createUnsyncedDirectory(String path) {
    // Every directory is there.
  }

  @Override
  public List<String> list(String directory) {
    String folder = normal(directory);
    String prefix = folder.equals(".") || folder.isEmpty() ? "" : folder + "/";
    List<String> found = new ArrayList<>();
    for (String name : names.keySet()) {
      if (name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0) {
        found.add(name.substring(prefix.length()));
      }
    }
    return found;
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    requireSync();
    durableNames = new TreeMap<>(names);
    observer.accept("fsync " + directory);
  }

  /** A backup: a new disk with the current content of every file, all of it durable. */
  SimDisk copy() {
    SimDisk copy = new SimDisk();
    names.keySet().forEach(name -> copy.install(name, contentOf(name)));
    return copy;
  }

  /** The whole of a file as a reader sees it now; null when there is none. */
  byte[] contentOf(String path) {
    Content content = names.get(normal(path));
    return content == null ? null : Arrays.copyOf(content.bytes, content.length);
  }

  /** The base or incremental AOF that was deleted last; null if there is none. */
  byte[] formerContent(boolean ofBase) {
    Content content = ofBase ? formerBase : formerIncrement;
    return content == null ? null : Arrays.copyOf(content.bytes, content.length);
  }

  /** Puts a file there, durable, before a node starts. */
  void install(String path, byte[] bytes) {
    Content content = new Content();
    content.bytes = bytes.clone();
    content.length = bytes.length;
    content.sync();
    names.put(normal(path), content);
    durableNames.put(normal(path), content);
  }

  /** An open file. */
  private final class Handle implements DiskFile {
    private final String path;
    private final Content content;
    private int position;

    Handle(String path, Content content, int position) {
      this.path = path;
      this.content = content;
      this.position = position;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      if (position >= content.length) {
        return -1;
      }
      int count = Math.min(length, content.length - position);
      System.arraycopy(content.bytes, position, target, offset, count);
      position += count;
      return count;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      if (full || lacksRoomFor(position + length - content.length)) {
        refusedWrites++;
        put(source, offset, Math.min(length / 2, -content.length & (SECTOR_BYTES - 1)));
        throw new IOException("No space left on device");
      }
      boolean dies = writesToDeath > 0 && --writesToDeath == 0;
      int written = dies ? length / 2 : length;
      put(source, offset, written);
      observer.accept("write " + path);
      if (dies) {
        death.run();
        throw new IOException("the process died while it wrote");
      }
    }

    private void put(byte[] source, int offset, int length) {
      if (position < content.syncedLength) {
        content.durable(); // Copies what this write would change.
      }
      int end = position + length;
      if (end > content.bytes.length) {
        content.bytes = Arrays.copyOf(content.bytes, Math.max(end, content.bytes.length * 2));
      }
      System.arraycopy(source, offset, content.bytes, position, length);
      content.dropped.clear(position, end);
      position = end;
      content.length = Math.max(content.length, end);
    }

    @Override
    public void seek(long target) {
      position = Math.toIntExact(target);
    }

    @Override
    public void sync() throws IOException {
      if (failingSyncs > 0 && content.length > content.syncedLength) {
        content.dropped.set(content.syncedLength, content.length);
      }
      requireSync();
      content.sync();
      observer.accept("fsync " + path);
    }

    @Override
    public long size() {
      return content.length;
    }

    @Override
    public void truncate(long size) {
      content.length = (int) Math.min(size, content.length);
      position = Math.min(position, content.length);
      observer.accept("truncate " + path);
    }

    @Override
    public void close() {}
  }
}
