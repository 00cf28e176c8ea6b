package io.vigil.cli.check;

import io.vigil.admin.tool.CliExit;
import io.vigil.core.env.Disk;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofScan;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Kind;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.aof.ManifestException;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.persist.aof.Seal;
import io.vigil.core.persist.load.UnlistedFiles;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.SystemHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks an append-only file, in the lines of redis-check-aof: all files of a manifest, or a single
 * one of Redis up to 6.2.
 *
 * <pre>
 *   [data file] command | #annotation | MULTI ... EXEC | ...   and what is not whole, to the end
 *                                                              ^ cut here by --fix
 * </pre>
 *
 * <p>Only the last file of a manifest can be cut: without its end, what follows would rest on
 * nothing.
 */
final class AofCheck {
  private static final int LEAST_DATA_FILE_BYTES = 8;
  static final String TIMESTAMP = "#TS:";
  private static final String EDIT_ADVICE =
      "If you have edited the file yourself, use --accept-edit instead.";
  private static final Pattern INCREMENT = Pattern.compile("(.*)\\.\\d+\\.incr\\.aof");

  private final PrintStream out;
  private final InputStream in;
  private final Mode mode;
  private final long untilSeconds;
  private final long nowMs;

  /** The incremental AOF that was checked last, or null. */
  private Path previous;

  /** The AOF to which the checked file belongs; null if there is none. */
  private AofFiles files;

  private AofRecord record = AofRecord.NONE;

  /** The user has agreed to go on with an AOF that was once longer. */
  private boolean lostEnd;

  /** The scan of the file that was checked last. */
  private AofScan.Verdict scanned;

  /** What to do with what is found. */
  enum Mode {
    TELL,
    FIX,
    CUT_TO_TIMESTAMP
  }

  /** How the check of one file ended. */
  private enum Outcome {
    VALID,
    EMPTY,
    CUT,
    CUT_TO_TIMESTAMP
  }

  /**
   * @param in where the answer to a question comes from
   * @param untilSeconds with {@link Mode#CUT_TO_TIMESTAMP}: what was written later goes
   */
  AofCheck(PrintStream out, InputStream in, Mode mode, long untilSeconds, long nowMs) {
    this.out = out;
    this.in = in;
    this.mode = mode;
    this.untilSeconds = untilSeconds;
    this.nowMs = nowMs;
  }

  /** Checks the file or manifest at {@code path}; ends by {@link CliExit} if it is not valid. */
  void run(Path path) throws IOException {
    if (isManifest(path)) {
      manifest(path);
      return;
    }
    out.println("Start checking Old-Style AOF");
    String name = path.toString();
    Matcher part = INCREMENT.matcher(path.toAbsolutePath().toString());
    files = part.matches() ? filesOf(Manifest.nameFor(part.group(1))) : null;
    tell("AOF " + name, name, file(name, path, true, isDataFile(path)));
  }

  static Disk disk() {
    return new SystemDisk(new SystemHost(System::exit));
  }

  static AofFiles filesOf(String manifestPath) {
    return AofFiles.of(disk(), manifestPath);
  }

  /** Makes the checks that a server makes before it reads the files. */
  private void requireWhole(Path path, Manifest manifest) throws IOException {
    if (!path.toString().endsWith(Manifest.nameFor(""))) {
      return; // No server would find it.
    }
    files = filesOf(path.toAbsolutePath().toString());
    String unlisted = new UnlistedFiles(files.disk(), BuiltinTypes.ALL).problem(files, manifest);
    if (unlisted != null) {
      throw end(unlisted);
    }
    if (manifest.retiresIncrementWithoutBase()) {
      throw end("The manifest lists an incremental file as history. Change its type to i.");
    }
    AofRecord.Mismatch mismatch = files.readRecord().compare(files, manifest);
    if (mismatch != null && (!mismatch.fixable() || mode == Mode.TELL)) {
      throw end(mismatch.describe(files));
    }
    if (mismatch != null) {
      out.println("The end of the AOF is lost: " + mismatch.problem());
      out.println(EDIT_ADVICE);
      confirm(out, in);
      files.forgetEnd();
      lostEnd = true;
    }
    record = files.readRecord().about(manifest);
  }

  /** Ends by {@link CliExit} unless the user agrees. */
  static void confirm(PrintStream out, InputStream in) throws IOException {
    out.print("Continue? [y/N]: ");
    out.flush();
    int answer = in.read();
    if (answer != 'y' && answer != 'Y') {
      out.println("Aborting...");
      throw new CliExit(1, null);
    }
  }

  private static boolean isManifest(Path path) throws IOException {
    try (var lines = Files.lines(path, StandardCharsets.ISO_8859_1)) {
      return lines
          .dropWhile(line -> line.startsWith("#"))
          .findFirst()
          .filter(line -> line.startsWith("file"))
          .isPresent();
    }
  }

  static boolean isDataFile(Path path) throws IOException {
    try (InputStream file = Files.newInputStream(path)) {
      byte[] head = file.readNBytes(LEAST_DATA_FILE_BYTES);
      return head.length == LEAST_DATA_FILE_BYTES
          && RdbFormat.hasSignature(new String(head, StandardCharsets.ISO_8859_1));
    }
  }

  private void manifest(Path path) throws IOException {
    out.println("Start checking Multi Part AOF");
    Manifest manifest = parse(path, out);
    requireWhole(path, manifest);
    List<Segment> segments = manifest.toLoad();
    boolean incrementsBegun = false;
    for (Segment segment : segments) {
      Path file = path.resolveSibling(segment.name());
      requireSealed(segment, file);
      boolean isBase = segment.kind() == Kind.BASE;
      boolean isDataFile = isBase && isDataFile(file);
      if (isBase) {
        out.println("Start to check BASE AOF (" + (isDataFile ? "RDB" : "RESP") + " format).");
      } else if (!incrementsBegun) {
        out.println("Start to check INCR files.");
        incrementsBegun = true;
      }
      boolean isLast = segment == segments.getLast();
      scanned = AofScan.Verdict.unchecked(0);
      Outcome outcome = file(segment.name(), file, isLast, isDataFile);
      AofRecord.Mismatch other =
          outcome == Outcome.VALID ? record.identify(files, segment, scanned) : null;
      if (other != null) {
        throw end(other.describe(files));
      }
      if (lostEnd && isLast && !isBase) {
        markCut(file);
      }
      tell((isBase ? "BASE AOF " : "INCR AOF ") + segment.name(), segment.name(), outcome);
      previous = isBase ? null : file;
    }
    out.println("All AOF files and manifest are valid");
  }

  /** No mode changes a file of a sealed backup. */
  private void requireSealed(Segment segment, Path file) throws IOException {
    if (segment.seal() == null) {
      return;
    }
    Seal.Digest digest = new Seal.Digest();
    byte[] piece = new byte[64 * 1024];
    try (InputStream content = Files.newInputStream(file)) {
      for (int length = content.read(piece); length >= 0; length = content.read(piece)) {
        digest.update(piece, 0, length);
      }
    }
    String mismatch = segment.seal().mismatch(segment.name(), digest);
    if (mismatch != null) {
      throw end(mismatch);
    }
  }

  static Manifest parse(Path path, PrintStream out) throws IOException {
    try {
      return Manifest.parse(Files.readString(path, StandardCharsets.ISO_8859_1));
    } catch (ManifestException e) {
      out.println("\n*** FATAL AOF MANIFEST FILE ERROR ***");
      if (e.line() != null) {
        out.println("Reading the manifest file, at line " + e.lineNumber());
        out.println(">>> '" + e.line() + "'");
      }
      out.println(e.getMessage());
      throw new CliExit(1, null);
    }
  }

  private void tell(String what, String name, Outcome outcome) {
    out.println(
        switch (outcome) {
          case VALID -> what + " is valid";
          case EMPTY -> what + " is empty";
          case CUT -> "Successfully truncated AOF " + name;
          case CUT_TO_TIMESTAMP ->
              "Successfully truncated AOF " + name + " to timestamp " + untilSeconds;
        });
  }

  private Outcome file(String name, Path path, boolean isLast, boolean beginsWithData)
      throws IOException {
    long size = Files.size(path);
    if (size == 0) {
      return Outcome.EMPTY;
    }
    long from = 0;
    if (beginsWithData) {
      from = new RdbCheck(out, nowMs).run(name, path);
      if (from < 0) {
        throw end("RDB preamble of AOF file is not sane, aborting.");
      }
      out.println("RDB preamble is OK, proceeding with AOF tail...");
    }
    AofScan.Verdict verdict = beginsWithData ? AofScan.Verdict.unchecked(size) : verify(name, path);
    scanned = verdict;
    try (CommandScan scan = new CommandScan(path, from)) {
      long whole = from;
      boolean goesOn = true;
      while (goesOn && scan.position() <= verdict.goodBytes()) {
        whole = scan.inTransaction() ? whole : scan.position();
        int next = scan.peek();
        if (next == '#') {
          String annotation = scan.annotation();
          goesOn = annotation != null;
          if (goesOn && isTooLate(annotation, scan.partOffset(), path)) {
            cutToTimestamp(path, scan.partOffset(), isLast);
            return Outcome.CUT_TO_TIMESTAMP;
          }
        } else if (next == '*') {
          goesOn = scan.command();
        } else {
          if (next >= 0) {
            out.println("AOF " + name + " format error");
          }
          goesOn = false;
        }
      }
      Outcome outcome = judge(name, path, isLast, scan, size, whole);
      if (outcome == Outcome.VALID && verdict.fault() != AofScan.Fault.NONE) {
        throw end("AOF " + name + " is not valid and cannot be fixed. Restore a backup.");
      }
      if (outcome == Outcome.CUT && verdict.fault() == AofScan.Fault.DAMAGE) {
        markCut(path);
      }
      return outcome;
    }
  }

  private AofScan.Verdict verify(String name, Path path) throws IOException {
    AofScan.Verdict verdict = null;
    try (FileChannel file = FileChannel.open(path)) {
      AofScan scan = new AofScan(new Channel(file));
      while (verdict == null) {
        verdict = scan.step();
      }
    }
    String before = previous == null ? null : verdict.problemOfPrevious(Files.size(previous));
    if (before != null) {
      throw end("AOF " + previous.getFileName() + " is damaged: " + before + ". Restore a backup.");
    }
    if (verdict.fault() != AofScan.Fault.NONE) {
      String state = verdict.fault() == AofScan.Fault.ZERO_TAIL ? " is torn: " : " is damaged: ";
      out.println("AOF " + name + state + verdict.problem());
    }
    return verdict;
  }

  /** Tells a voter that its log once held more, which its own record may be too old to show. */
  private static void markCut(Path path) throws IOException {
    Files.writeString(
        path,
        PositionAnnotations.CUT + "\r\n",
        StandardCharsets.ISO_8859_1,
        StandardOpenOption.APPEND,
        StandardOpenOption.SYNC);
  }

  private boolean isTooLate(String annotation, long offset, Path path) {
    if (mode != Mode.CUT_TO_TIMESTAMP || !annotation.startsWith(TIMESTAMP)) {
      return false;
    }
    long seconds;
    try {
      seconds = Long.parseLong(annotation.substring(TIMESTAMP.length()).stripTrailing());
    } catch (NumberFormatException e) {
      throw end("Invalid timestamp annotation");
    }
    if (seconds > untilSeconds && offset == 0) {
      throw end("AOF " + path + " has nothing before timestamp " + untilSeconds + ", aborting...");
    }
    return seconds > untilSeconds;
  }

  private void cutToTimestamp(Path path, long offset, boolean isLast) throws IOException {
    if (!isLast) {
      out.println(
          "Failed to truncate AOF "
              + path
              + " to timestamp "
              + untilSeconds
              + " to offset "
              + offset
              + " because it is not the last file.");
      throw end(
          "If you insist, please delete all files after this file according to the manifest file"
              + " and delete the corresponding records in manifest file manually. Then re-run"
              + " redis-check-aof.");
    }
    cut(path, offset, files == null ? null : KeptFiles.rdbFile(files));
  }

  /** Truncates a file, and sets aside an RDB file that a start would prefer, unless it is null. */
  private void cut(Path path, long size, Path rdb) throws IOException {
    KeptFiles kept =
        new KeptFiles(
            files == null ? path.toAbsolutePath().getParent() : KeptFiles.dataDirectory(files),
            nowMs);
    kept.copyTail(path, size);
    out.println("The bytes that are cut off are kept in " + kept.directory());
    if (rdb != null) {
      kept.move(rdb);
      out.println(rdb + " is now there too, so that the next start loads the AOF");
    }
    if (files != null) {
      files.forgetEnd();
    }
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      file.truncate(size);
      file.force(true);
    }
  }

  private Outcome judge(
      String name, Path path, boolean isLast, CommandScan scan, long size, long whole)
      throws IOException {
    if (scan.isAtEnd() && scan.inTransaction() && scan.problem() == null) {
      scan.fail("Reached EOF before reading EXEC for MULTI");
    }
    if (scan.problem() != null) {
      out.println(scan.problem());
    }
    long rest = size - whole;
    if (rest == 0 && mode == Mode.CUT_TO_TIMESTAMP) {
      out.println("Truncate nothing in AOF " + name + " to timestamp " + untilSeconds);
      return Outcome.VALID;
    }
    out.println(
        "AOF analyzed: filename="
            + name
            + ", size="
            + size
            + ", ok_up_to="
            + whole
            + ", ok_up_to_line="
            + scan.line()
            + ", diff="
            + rest);
    if (rest == 0) {
      return Outcome.VALID;
    }
    if (mode != Mode.FIX) {
      throw end("AOF " + name + " is not valid. Use the --fix option to try fixing it.");
    }
    if (!isLast) {
      throw end("Failed to truncate AOF " + name + " because it is not the last file");
    }
    out.println(
        "This will shrink the AOF "
            + name
            + " from "
            + size
            + " bytes, with "
            + rest
            + " bytes, to "
            + whole
            + " bytes");
    long discarded = scanned.fault() == AofScan.Fault.DAMAGE ? commandsFrom(path, whole) : 0;
    if (discarded > 0) {
      out.println("That discards at least " + AofEdit.commands(discarded) + ". " + EDIT_ADVICE);
    }
    if (!lostEnd) {
      confirm(out, in);
    }
    cut(path, whole, null);
    return Outcome.CUT;
  }

  private static long commandsFrom(Path path, long offset) throws IOException {
    return new AofPart(path, false, offset).writes;
  }

  private CliExit end(String reason) {
    out.println(reason);
    return new CliExit(1, null);
  }

  private record Channel(FileChannel file) implements Disk.Seekable {
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      return file.read(ByteBuffer.wrap(target, offset, length));
    }

    @Override
    public void seek(long position) throws IOException {
      file.position(position);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }
  }
}
