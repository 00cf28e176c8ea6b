package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.Numbers;
import io.vigil.core.env.Disk;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.rdb.ValueDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The file {@code dump.rdb.saved}, which says what this node last put at {@code dump.rdb}. During a
 * save it names both the old and the new file, so that no crash makes either look like a copy. All
 * methods block.
 */
public record SaveRecord(Disk disk, ValueDecoder types, String rdbPath) {
  private static final String OWN = "own";

  /**
   * One line of the record.
   *
   * @param copy null for the node's own file; {@link RestoreId#NONE} for a copy that is no restore
   * @param aof as {@link FileStamp#aof}; up to 0.10.0, this field has a time instead
   */
  public record Entry(String digest, long seconds, String group, RestoreId copy, String aof) {
    public static Entry of(FileStamp file, RestoreId copy) {
      return new Entry(file.digest(), file.seconds(), file.group(), copy, file.aof());
    }

    public boolean isFromEarlierRelease() {
      return Numbers.parseLong(aof).isPresent();
    }

    private String line() {
      String source = copy == null ? OWN : copy.encode();
      String text = digest + " " + seconds + " " + group + " " + source + " " + aof;
      return text + " " + StateFile.checksum(text) + "\n";
    }

    /** Null for a damaged line. */
    private static Entry parse(String line) {
      String[] fields = line.split(" ", -1);
      if (fields.length < 6) {
        return null;
      }
      RestoreId copy = fields[3].equals(OWN) ? null : RestoreId.parse(fields[3]);
      Entry entry = new Entry(fields[0], Numbers.longOr(fields[1], 0), fields[2], copy, fields[4]);
      return entry.line().equals(line + "\n") ? entry : null;
    }
  }

  public String path() {
    return rdbPath + Sidecar.SAVED.suffix;
  }

  public boolean exists() {
    return disk.exists(path());
  }

  /** That of the RDB file which is in place now; null if there is none. */
  public FileStamp stamp() throws IOException {
    return disk.exists(rdbPath) ? FileStamp.of(disk, types, rdbPath) : null;
  }

  /** Null if the record is missing or damaged. */
  public List<Entry> read() throws IOException {
    if (!exists()) {
      return null;
    }
    List<Entry> entries = new ArrayList<>();
    disk.readText(path()).lines().forEach(line -> entries.add(Entry.parse(line)));
    return entries.contains(null) ? null : entries;
  }

  public void write(Entry entry) throws IOException {
    disk.replace(path(), path() + ".tmp", Latin1.bytes(entry.line()));
  }

  /** Notes that there is no RDB file yet. It may run beside a save, since it overwrites nothing. */
  public void begin() throws IOException {
    if (!exists() && !disk.exists(rdbPath)) {
      disk.append(path()).close();
    }
  }

  /** Makes a complete, fsynced file the node's RDB file. */
  public void install(String temporaryPath) throws IOException {
    Entry next = Entry.of(FileStamp.of(disk, types, temporaryPath), null);
    announce(next);
    disk.rename(temporaryPath, rdbPath);
    disk.syncDirectory(FileTarget.directoryOf(rdbPath));
    // The previous file must not stay listed, because it is the likeliest backup.
    disk.replace(path(), temporaryPath, Latin1.bytes(next.line()));
  }

  private void announce(Entry next) throws IOException {
    // A blank line makes the record count as damaged, so an unlisted old file is no copy.
    byte[] line = Latin1.bytes(exists() ? next.line() : "\n");
    try (Disk.DiskFile file = disk.append(path())) {
      file.write(line, 0, line.length);
      file.sync();
    } catch (IOException ownedByAnotherUser) {
      disk.delete(path());
      disk.replace(path(), path() + ".tmp", Latin1.bytes("\n"));
    }
  }
}
