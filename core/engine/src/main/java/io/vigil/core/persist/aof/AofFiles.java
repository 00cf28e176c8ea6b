package io.vigil.core.persist.aof;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.Sequences;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Log;
import io.vigil.core.persist.aof.Manifest.Kind;
import io.vigil.core.persist.aof.Manifest.Segment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the files of the append-only file lie: in a directory of their own, with the manifest that
 * lists them.
 */
public final class AofFiles {
  private final Disk disk;
  private final String directory;
  private final String fileName;

  /**
   * @param directory {@code appenddirname}
   * @param fileName {@code appendfilename}, with which the names of all files begin
   */
  public AofFiles(Disk disk, String directory, String fileName) {
    this.disk = disk;
    this.directory = directory;
    this.fileName = fileName;
  }

  /** The files that a manifest lists, which lie beside it. */
  public static AofFiles of(Disk disk, String manifestPath) {
    int slash = manifestPath.lastIndexOf('/');
    String directory = slash < 0 ? "." : manifestPath.substring(0, slash);
    return new AofFiles(disk, directory, Manifest.fileNameOf(manifestPath.substring(slash + 1)));
  }

  public Disk disk() {
    return disk;
  }

  public String directory() {
    return directory;
  }

  /** What the names of all files begin with. */
  public String fileName() {
    return fileName;
  }

  /** The path of a file that a manifest names. */
  public String path(String name) {
    return directory + "/" + name;
  }

  /** The path of the manifest. */
  public String manifestPath() {
    return path(Manifest.nameFor(fileName));
  }

  /** Ends a message about changed files, since only the user knows whether that is damage. */
  public String adviceForEdit() {
    return " If you have edited the file yourself, run 'vigil-check-aof --accept-edit "
        + manifestPath()
        + "', which keeps all of its commands.";
  }

  public String recordPath() {
    return path(fileName + ".record");
  }

  /** {@link AofRecord#NONE} if there is none, or it is damaged. */
  public AofRecord readRecord() throws IOException {
    return disk.exists(recordPath())
        ? AofRecord.parse(disk.readText(recordPath()))
        : AofRecord.NONE;
  }

  /**
   * Writes in place, because a temporary file would vanish under a backup script that copies the
   * directory. A torn record fails its checksum, and counts as none.
   */
  void writeRecord(AofRecord record) throws IOException {
    if (readRecord().equals(record)) {
      return;
    }
    byte[] text = Latin1.bytes(record.text());
    try (DiskFile file = disk.overwrite(recordPath())) {
      file.write(text, 0, text.length);
      file.truncate(text.length);
      file.sync();
    }
    disk.syncDirectory(directory);
  }

  /** Call before the AOF's end is cut off on purpose. */
  public void forgetEnd() throws IOException {
    writeRecord(readRecord().withoutIncrements());
  }

  /** Call before new files get names that the record may know. */
  public void deleteRecord() throws IOException {
    if (disk.exists(recordPath())) {
      disk.delete(recordPath());
      disk.syncDirectory(directory);
    }
  }

  /** The base and incremental files in the directory, by their names, whatever a manifest says. */
  public List<Segment> find() throws IOException {
    List<String> names;
    try {
      names = disk.list(directory);
    } catch (IOException e) {
      if (disk.exists(directory)) {
        throw e;
      }
      return List.of();
    }
    Pattern pattern =
        Pattern.compile(
            Pattern.quote(fileName) + "(?:\\.(\\d{1,18})\\.(?:base\\.(?:rdb|aof)|(incr)\\.aof))?");
    List<Segment> found = new ArrayList<>();
    for (String name : names) {
      Matcher match = pattern.matcher(name);
      if (match.matches()) {
        long sequence = match.group(1) == null ? 1 : Long.parseLong(match.group(1));
        found.add(new Segment(name, sequence, match.group(2) == null ? Kind.BASE : Kind.INCREMENT));
      }
    }
    found.sort(Comparator.comparing(Segment::kind).thenComparingLong(Segment::sequence));
    return found;
  }

  boolean exists(Segment segment) {
    return disk.exists(path(segment.name()));
  }

  DiskFile open(Segment segment) throws IOException {
    return disk.open(path(segment.name()));
  }

  /** The length of a file that a manifest names. */
  public long size(Segment segment) throws IOException {
    try (DiskFile file = open(segment)) {
      return file.size();
    }
  }

  /** The length of those of its files that exist. */
  long size(Manifest manifest) throws IOException {
    long bytes = 0;
    for (Segment segment : manifest.toLoad()) {
      bytes += exists(segment) ? size(segment) : 0;
    }
    return bytes;
  }

  /** Reads the manifest; {@link Manifest#EMPTY} when there is none. */
  public Manifest readManifest() throws IOException, ManifestException {
    if (!disk.exists(manifestPath())) {
      return Manifest.EMPTY;
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    byte[] part = new byte[4096];
    try (DiskFile file = disk.open(manifestPath())) {
      for (int got = file.read(part, 0, part.length);
          got > 0;
          got = file.read(part, 0, part.length)) {
        text.write(part, 0, got);
      }
    }
    return Manifest.parse(text.toString(StandardCharsets.ISO_8859_1));
  }

  /**
   * Takes over the one file that Redis up to 6.2 had, if it is there: it becomes the base. The
   * manifest names it first, so that what a crash interrupts is finished at the next start.
   */
  public Manifest takeOverOldFile(Manifest manifest, Log log) throws IOException {
    boolean interrupted =
        manifest.base() != null
            && manifest.base().name().equals(fileName)
            && manifest.increments().isEmpty()
            && !disk.exists(path(fileName));
    if (!disk.exists(fileName) || !(manifest.toLoad().isEmpty() || interrupted)) {
      return manifest;
    }
    Manifest upgraded = interrupted ? manifest : manifest.withOldFile(fileName);
    disk.createDirectory(directory);
    writeManifest(upgraded);
    disk.rename(fileName, path(fileName));
    disk.syncDirectory(directory);
    log.notice(
        "Successfully migrated an old-style AOF file ("
            + fileName
            + ") into the AOF directory ("
            + directory
            + ").");
    return upgraded;
  }

  /** Tells why the manifest cannot be used, in the lines that Redis writes. */
  public static void report(ManifestException wrong, Log log) {
    log.warning("\n*** FATAL AOF MANIFEST FILE ERROR ***\n");
    if (wrong.line() != null) {
      log.warning("Reading the manifest file, at line " + wrong.lineNumber() + "\n");
      log.warning(">>> '" + wrong.line() + "'\n");
    }
    log.warning(wrong.getMessage() + "\n");
  }

  /**
   * Opens an empty file in append mode. Otherwise a write after another program's truncation would
   * leave a hole and restore the length, and so hide the loss from {@link AofWatch}.
   */
  DiskFile createIncrement(String path) throws IOException {
    disk.create(path).close();
    return disk.append(path);
  }

  /** Puts {@code manifest} in the place of the one that is there, in one step that lasts. */
  public void writeManifest(Manifest manifest) throws IOException {
    prepareManifest(manifest);
    commitManifest();
  }

  /** The part of {@link #writeManifest} that needs space, and does not wait for the device. */
  void prepareManifest(Manifest manifest) throws IOException {
    byte[] text = manifest.text().getBytes(StandardCharsets.ISO_8859_1);
    try (DiskFile file = disk.create(preparedManifest())) {
      file.write(text, 0, text.length);
    }
  }

  void commitManifest() throws IOException {
    try (DiskFile file = disk.append(preparedManifest())) {
      if (file.size() == 0) {
        throw new IOException(preparedManifest() + " has been removed");
      }
      file.sync();
    }
    disk.rename(preparedManifest(), manifestPath());
    disk.syncDirectory(directory);
  }

  private String preparedManifest() {
    return path("temp-" + Manifest.nameFor(fileName));
  }

  /** Deletes all files. The manifest goes first, so none is loaded alone. */
  void deleteAll(AofRecord unfinished) throws IOException {
    if (disk.exists(manifestPath())) {
      writeRecord(unfinished);
      disk.delete(manifestPath());
      disk.syncDirectory(directory);
    }
    for (Segment segment : find()) {
      disk.delete(path(segment.name()));
    }
    deleteRecord();
  }

  /** True if bytes follow the last file's last checksum, as after another server's writes. */
  public boolean hasUncheckedEnd(Manifest manifest) throws IOException {
    if (manifest.increments().isEmpty() || !exists(Sequences.last(manifest.increments()))) {
      return false;
    }
    try (DiskFile file = open(Sequences.last(manifest.increments()))) {
      byte[] end = new byte[(int) Math.min(file.size(), Trailer.MAX_BYTES)];
      file.seek(file.size() - end.length);
      file.readFully(end, 0, end.length);
      String text = new String(end, StandardCharsets.ISO_8859_1);
      byte[] line = Latin1.bytes(text.substring(Math.max(0, text.lastIndexOf('#'))));
      return end.length > 0 && Trailer.parse(line, line.length) == null;
    }
  }

  /** Takes writes back from the last file. */
  void cutOff(String path, long size) throws IOException {
    forgetEnd();
    truncate(path, size);
  }

  /** Shortens a file durably. */
  public void truncate(String path, long size) throws IOException {
    try (DiskFile file = disk.append(path)) {
      file.truncate(size);
      file.sync();
    }
  }
}
