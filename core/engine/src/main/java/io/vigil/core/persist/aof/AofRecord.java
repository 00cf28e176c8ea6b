package io.vigil.core.persist.aof;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.Sequences;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.persist.aof.Manifest.Kind;
import io.vigil.core.persist.aof.Manifest.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The file {@code appendonly.aof.record}, which ties the files of an AOF to each other and says how
 * far they reach. It is written after the files are fsynced and listed, so it never claims more
 * than a crash leaves. It is no part of the manifest, whose lines other programs compare.
 *
 * <p>Redis and earlier releases ignore it. What they append leaves it true, and their rewrite gives
 * the AOF another base, to which it does not apply.
 *
 * @param owner identifies the {@code dbfilename} of the server that wrote the AOF
 * @param base the sequence number of the base, or 0 if there is none; -1 while there is no manifest
 * @param rdb the digest of an RDB file that is not newer than the AOF, or {@link #NO_RDB}
 * @param stoppedBytes the length of all files when the server went on without them, or -1
 * @param proofs empty for an AOF without a base, which no server has begun
 */
public record AofRecord(
    String owner, long base, String rdb, long stoppedBytes, List<Proof> proofs) {
  public static final String NO_RDB = "none";
  public static final AofRecord NONE = new AofRecord("", -1, "", -1, List.of());

  /** In place of a digest, for an AOF that a start has given up for an RDB file. */
  static final String OUTDATED = "outdated";

  /** All that is claimed of a file whose end a crash may tear. */
  static final long NOT_EMPTY = 1;

  private static final int DIGESTED_BYTES = 4096;
  private static final String NUMBER = "(-?\\d{1,18})";
  private static final Pattern HEAD =
      Pattern.compile("owner (\\w+) base " + NUMBER + " rdb (\\w+) stopped " + NUMBER);
  private static final Pattern PROOF =
      Pattern.compile(
          "type ([bi]) seq " + NUMBER + " bytes " + NUMBER + " digest (\\w+) tag (-?\\d{1,5})");

  /**
   * What one file begins with.
   *
   * @param digest of the first and last of those bytes, which hold the file's own checksums
   * @param tag that of its {@link Trailer}s, or -1
   */
  record Proof(Kind kind, long sequence, long bytes, String digest, int tag) {
    static Proof of(AofFiles files, Segment segment, long bytes, int tag) throws IOException {
      int part = (int) Math.min(bytes, DIGESTED_BYTES);
      byte[] ends = new byte[2 * part];
      try (DiskFile file = files.open(segment)) {
        file.readFully(ends, 0, part);
        file.seek(Math.min(file.size(), bytes - part));
        file.readFully(ends, part, part);
      }
      return new Proof(segment.kind(), segment.sequence(), bytes, checksum(ends), tag);
    }

    private boolean isOf(Segment segment) {
      return segment.kind() == kind && segment.sequence() == sequence;
    }

    private String line() {
      String file = "type " + (kind == Kind.BASE ? 'b' : 'i') + " seq " + sequence;
      return file + " bytes " + bytes + " digest " + digest + " tag " + tag + "\n";
    }
  }

  /**
   * Why the files are not those that were written.
   *
   * @param fixable only the AOF's end is affected, so the rest is a valid earlier state
   */
  public record Mismatch(String problem, boolean fixable) {
    public String describe(AofFiles files) {
      return "The files of the AOF do not belong together: "
          + problem
          + ". Put the right file back, or restore a backup of the whole directory. "
          + (fixable
              ? "To go on without the missing writes, run 'vigil-check-aof --fix "
                  + files.manifestPath()
                  + "'."
                  + files.adviceForEdit()
              : "If you have replaced the files on purpose, delete " + files.recordPath() + ".")
          + " To start from the last RDB file instead, move the directory away.";
    }
  }

  public static String ownerFor(String dbFilename) {
    return checksum(Latin1.bytes(dbFilename));
  }

  private static String checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return Long.toHexString(crc.getValue());
  }

  /** {@link #NONE} for a damaged text, which is no evidence against the other files. */
  static AofRecord parse(String text) {
    // A crash during an overwrite can leave the end of a longer record behind the checksum.
    List<String> lines = text.lines().takeWhile(line -> !line.startsWith("crc ")).toList();
    Matcher head = HEAD.matcher(lines.isEmpty() ? "" : lines.get(0));
    if (!head.matches()) {
      return NONE;
    }
    List<Proof> proofs = new ArrayList<>();
    for (String line : lines) {
      Matcher proof = PROOF.matcher(line);
      if (proof.matches()) {
        proofs.add(
            new Proof(
                proof.group(1).equals("b") ? Kind.BASE : Kind.INCREMENT,
                Long.parseLong(proof.group(2)),
                Long.parseLong(proof.group(3)),
                proof.group(4),
                Integer.parseInt(proof.group(5))));
      }
    }
    AofRecord read =
        new AofRecord(
            head.group(1),
            Long.parseLong(head.group(2)),
            head.group(3),
            Long.parseLong(head.group(4)),
            List.copyOf(proofs));
    return text.startsWith(read.text()) ? read : NONE;
  }

  String text() {
    String head = "owner " + owner + " base " + base + " rdb " + rdb + " stopped " + stoppedBytes;
    String body = head + "\n" + proofs.stream().map(Proof::line).collect(Collectors.joining());
    return body + "crc " + checksum(Latin1.bytes(body)) + "\n";
  }

  static long baseOf(Manifest manifest) {
    return manifest.base() == null ? 0 : manifest.base().sequence();
  }

  /** This record if it is about the files of {@code manifest}, and otherwise {@link #NONE}. */
  public AofRecord about(Manifest manifest) {
    boolean applies = base == baseOf(manifest) && !manifest.toLoad().isEmpty();
    return applies && !manifest.isSealed() ? this : NONE;
  }

  /** Says that the files are no AOF without a manifest, so that a start may delete them. */
  static AofRecord unfinished(String owner, String rdb) {
    return new AofRecord(owner, -1, rdb, -1, List.of());
  }

  public boolean isUnfinished() {
    return base < 0 && !equals(NONE);
  }

  /** True if the AOF has been begun or rewritten since this record. */
  public boolean precedes(Manifest manifest) {
    return !equals(NONE) && base < baseOf(manifest) && !manifest.isSealed();
  }

  public boolean isOutdated() {
    return rdb.equals(OUTDATED);
  }

  /** True if the server closed the AOF when its files had this length. */
  public boolean endsAt(long bytes) {
    return stoppedBytes == bytes
        || (!proofs.isEmpty()
            && Sequences.last(proofs).bytes > NOT_EMPTY
            && proofs.stream().mapToLong(Proof::bytes).sum() == bytes);
  }

  /** Identifies the base; empty if that is unknown. */
  public String baseId() {
    return proofs.isEmpty() ? "" : proofs.get(0).digest;
  }

  /** Null if nothing is recorded of that file. */
  Proof proofOf(Segment segment) {
    return proofs.stream().filter(each -> each.isOf(segment)).findFirst().orElse(null);
  }

  /** True if a server that writes checksums has begun or continued that file. */
  public boolean lists(Segment segment) {
    return proofOf(segment) != null;
  }

  /** The record of the same AOF after its end has been cut off on purpose. */
  public AofRecord withoutIncrements() {
    List<Proof> kept = proofs.stream().filter(each -> each.kind == Kind.BASE).toList();
    return new AofRecord(owner, base, rdb, stoppedBytes, kept);
  }

  /** Compares the files without reading all of them; null if they match. Skips missing ones. */
  public Mismatch compare(AofFiles files, Manifest manifest) throws IOException {
    List<Segment> listed = manifest.toLoad();
    AofRecord own = about(manifest);
    for (Segment segment : listed) {
      Mismatch found = files.exists(segment) ? own.compare(files, segment, listed) : null;
      if (found != null) {
        return found;
      }
    }
    if (own.proofs.stream().anyMatch(each -> listed.stream().noneMatch(each::isOf))) {
      return new Mismatch("the manifest no longer lists all incremental files", true);
    }
    boolean hasLaterBase =
        !proofs.isEmpty()
            && base > baseOf(manifest)
            && !manifest.isSealed()
            && files.find().stream().anyMatch(proofs.get(0)::isOf);
    return hasLaterBase ? new Mismatch("the manifest does not list the latest base", false) : null;
  }

  private Mismatch compare(AofFiles files, Segment segment, List<Segment> listed)
      throws IOException {
    String path = files.path(segment.name());
    long size = files.size(segment);
    Proof proof = proofOf(segment);
    boolean isEnd = segment.kind() != Kind.BASE && listed.indexOf(segment) == listed.size() - 1;
    if (size == 0 && (path.endsWith(".base.rdb") || (proof != null && proof.bytes > 0))) {
      return new Mismatch(path + " is empty", isEnd);
    }
    if (proof != null && size < proof.bytes) {
      return new Mismatch(path + " ends at offset " + size + " instead of " + proof.bytes, isEnd);
    }
    return null;
  }

  /**
   * After a file's own checksums have held: why it is another one than was written, or null.
   *
   * @param scan its verdict
   */
  public Mismatch identify(AofFiles files, Segment segment, AofScan.Verdict scan)
      throws IOException {
    Proof proof = proofOf(segment);
    if (proof == null) {
      return null;
    }
    int tag = scan.tail().tag();
    boolean same =
        (proof.tag < 0 || tag < 0 || tag == proof.tag)
            && (proof.bytes == NOT_EMPTY
                || Proof.of(files, segment, proof.bytes, proof.tag).equals(proof));
    return same
        ? null
        : new Mismatch(files.path(segment.name()) + " has been changed or replaced", false);
  }

  /** The length below which no crash can have torn that file. */
  public long wholeBytes(Segment segment) {
    Proof proof = proofOf(segment);
    return proof == null || proof.bytes == NOT_EMPTY ? 0 : proof.bytes;
  }
}
