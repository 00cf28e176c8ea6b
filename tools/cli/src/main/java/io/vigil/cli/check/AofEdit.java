package io.vigil.cli.check;

import io.vigil.admin.tool.CliExit;
import io.vigil.cli.check.AofPart.Flush;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Kind;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.transport.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Undoes a mistake in an AOF: lists its flushes, drops one, or accepts an edit by hand.
 *
 * <p>Only the user can tell an edit from damage, so each has its own option. The files from the
 * edit on get new checksums. The RDB file is set aside, because it may show the mistake, and a
 * start could take it for the newer file.
 */
final class AofEdit {
  private final PrintStream out;
  private final InputStream in;
  private final long nowMs;
  private final Path manifestPath;
  private final AofFiles files;
  private final boolean isSealed;
  private final List<AofPart> parts = new ArrayList<>();

  /** Reads the files; ends by {@link CliExit} if {@code manifestPath} is no valid manifest. */
  AofEdit(PrintStream out, InputStream in, long nowMs, Path manifestPath) throws IOException {
    this.out = out;
    this.in = in;
    this.nowMs = nowMs;
    this.manifestPath = manifestPath;
    if (!manifestPath.toString().endsWith(Manifest.nameFor(""))) {
      throw end("This option needs the manifest, such as appendonlydir/appendonly.aof.manifest.");
    }
    files = AofCheck.filesOf(manifestPath.toAbsolutePath().toString());
    Manifest manifest = AofCheck.parse(manifestPath, out);
    isSealed = manifest.isSealed();
    for (Segment segment : manifest.toLoad()) {
      Path path = manifestPath.resolveSibling(segment.name());
      parts.add(new AofPart(path, segment.kind() == Kind.BASE, commandsOffset(path)));
    }
    if (parts.isEmpty()) {
      throw end("The manifest lists no files.");
    }
  }

  /** Only the single file of an old Redis has commands after its RDB data. */
  private long commandsOffset(Path path) throws IOException {
    if (!AofCheck.isDataFile(path)) {
      return 0;
    }
    if (path.toString().endsWith(".base.rdb")) {
      return Files.size(path);
    }
    PrintStream silent =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    long offset = new RdbCheck(silent, nowMs).run(path.toString(), path);
    if (offset < 0) {
      throw end("RDB preamble of AOF file is not sane, aborting.");
    }
    return offset;
  }

  /** Prints each flush, beginning with the id that {@link #drop} takes. */
  void list() {
    for (AofPart part : parts) {
      for (Flush flush : part.flushes) {
        long later = writesAfter(part, flush);
        out.println(id(part, flush) + "  " + flush.description() + ", before " + commands(later));
      }
      if (part.problem != null) {
        throw end("Cannot read all of " + part.name() + ": " + part.problem + ". See --fix.");
      }
    }
    if (parts.stream().allMatch(part -> part.flushes.isEmpty())) {
      out.println(
          "The AOF has no FLUSHALL, FLUSHDB or FUNCTION FLUSH. If a rewrite has followed one, only"
              + " a backup has the earlier data.");
    }
  }

  private static String id(AofPart part, Flush flush) {
    return part.name() + ":" + flush.offset();
  }

  private long writesAfter(AofPart part, Flush flush) {
    List<AofPart> rest = parts.subList(parts.indexOf(part), parts.size());
    return rest.stream().mapToLong(each -> each.writes).sum() - flush.writesBefore() - 1;
  }

  static String commands(long count) {
    return count + (count == 1 ? " command" : " commands");
  }

  /** Removes the flush with that id. */
  void drop(String id) throws IOException {
    requireValid(); // New checksums would hide any damage.
    for (AofPart part : parts) {
      for (Flush flush : part.flushes) {
        if (id(part, flush).equals(id)) {
          String plan =
              ("This removes " + flush.description() + " from " + part.name() + ", and keeps the ")
                  + (commands(writesAfter(part, flush)) + " after it.");
          apply(List.of(plan), part, flush.offset(), flush.offset());
          return;
        }
      }
    }
    throw end("The AOF has no flush with that id. --list-flushes shows the ids.");
  }

  /** Gives files that the user has changed new checksums. */
  void acceptEdit() throws IOException {
    List<String> plan = new ArrayList<>();
    AofPart first = null;
    for (int i = 0; i < parts.size(); i++) {
      AofPart part = parts.get(i);
      if (part.problem != null) {
        throw end("Cannot accept " + part.name() + ": " + part.problem + ". Nothing has changed.");
      }
      long stated = i + 1 < parts.size() ? parts.get(i + 1).previousBytes : -1;
      boolean resized = stated >= 0 && stated != part.size;
      if (resized) {
        plan.add(part.name() + " has " + part.size + " bytes instead of " + stated + ".");
      }
      for (AofPart.Range range : part.changed) {
        plan.add(
            part.name()
                + " has changed between offsets "
                + range.from()
                + " and "
                + range.to()
                + ".");
      }
      if (first == null && (resized || !part.changed.isEmpty() || i == parts.size() - 1)) {
        first = part;
      }
    }
    long writes = parts.stream().filter(each -> !each.isBase).mapToLong(each -> each.writes).sum();
    plan.add(
        ("This keeps the AOF as it is, with " + commands(writes) + " after its base. ")
            + "New checksums will hide any damage that is not your edit.");
    apply(plan, first, first.verifiedBytes, -1);
  }

  private void apply(List<String> plan, AofPart first, long editedFrom, long dropped)
      throws IOException {
    if (isSealed) {
      throw end("This is a sealed backup, which no option changes.");
    }
    Path directory = KeptFiles.dataDirectory(files);
    Path lockFile = directory.resolve(files.fileName() + ".lock");
    try (FileChannel lock =
        Files.exists(lockFile) ? FileChannel.open(lockFile, StandardOpenOption.WRITE) : null) {
      if (lock != null && lock.tryLock() == null) {
        throw end("A server is using this AOF. Stop it first.");
      }
      KeptFiles kept = new KeptFiles(directory, nowMs);
      Path rdb = KeptFiles.rdbFile(files);
      plan.forEach(out::println);
      out.println("A copy of the present AOF goes to " + kept.directory() + ".");
      if (rdb != null) {
        out.println(rdb + " is moved there too, so that the next start loads the AOF.");
      }
      if (files.readRecord().stoppedBytes() >= 0) {
        out.println(
            "The server has gone on without this AOF, which lacks its later writes. Only"
                + " 'appendonly yes' will load it.");
      }
      AofCheck.confirm(out, in);
      keep(kept);
      replace(parts.subList(parts.indexOf(first), parts.size()), editedFrom, dropped, kept, rdb);
    }
    requireValid();
    out.println("All AOF files and manifest are valid");
  }

  private void keep(KeptFiles kept) throws IOException {
    for (AofPart part : parts) {
      kept.copy(part.path);
    }
    kept.copy(manifestPath);
    if (Files.exists(Path.of(files.recordPath()))) {
      kept.copy(Path.of(files.recordPath()));
    }
  }

  /** Everything that needs disk space comes before the first change. */
  private void replace(
      List<AofPart> edited, long editedFrom, long dropped, KeptFiles kept, Path rdb)
      throws IOException {
    AofPart first = edited.getFirst();
    int index = parts.indexOf(first);
    long previous = index == 0 || parts.get(index - 1).isBase ? -1 : parts.get(index - 1).size;
    for (AofPart part : edited) {
      boolean isLast = part == parts.getLast();
      part.rewrite(
          temporary(part),
          part == first
              ? new AofPart.Change(editedFrom, dropped, previous, isLast)
              : new AofPart.Change(0, -1, previous, isLast),
          nowMs);
      previous = part.isBase ? -1 : Files.size(temporary(part));
    }
    if (rdb != null) {
      kept.move(rdb);
    }
    if (first.isBase) {
      files.deleteRecord();
    } else {
      files.forgetEnd();
    }
    for (AofPart part : edited) {
      PrivateFiles.rename(temporary(part), part.path);
    }
    files.disk().syncDirectory(files.directory());
    out.println("Successfully rewrote " + first.name());
  }

  private static Path temporary(AofPart part) {
    return part.path.resolveSibling("temp-" + part.name());
  }

  /** Runs the ordinary check, and shows its report only if it fails. */
  private void requireValid() throws IOException {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    PrintStream buffered = new PrintStream(report, true, StandardCharsets.UTF_8);
    try {
      new AofCheck(buffered, in, AofCheck.Mode.TELL, 0, nowMs).run(manifestPath);
    } catch (CliExit failed) {
      out.print(report.toString(StandardCharsets.UTF_8));
      throw failed;
    }
  }

  private CliExit end(String reason) {
    out.println(reason);
    return new CliExit(1, null);
  }
}
