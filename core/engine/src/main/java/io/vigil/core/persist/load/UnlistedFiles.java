package io.vigil.core.persist.load;

import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Kind;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueDecoder;
import io.vigil.core.rdb.ValueVisitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Finds data that a missing or incomplete AOF manifest would hide, and a start then overwrite. */
public record UnlistedFiles(Disk disk, ValueDecoder types) {
  /** A snapshot of no data is shorter than this. */
  private static final int EMPTY_SNAPSHOT_BYTES = 4096;

  /** Why {@code manifest} does not describe the files beside it, or null. */
  public String problem(AofFiles files, Manifest manifest) throws IOException {
    List<Segment> hidden = new ArrayList<>();
    for (Segment found : files.find()) {
      if (isNewer(found, manifest) && holdsData(files.path(found.name()))) {
        hidden.add(found);
      }
    }
    // A rewrite names its new files just before the manifest does, and the old ones still load.
    boolean interruptedRewrite =
        manifest.base() != null
            && files.find().stream()
                .anyMatch(each -> each.kind() == Kind.BASE && isNewer(each, manifest));
    if (hidden.isEmpty() || interruptedRewrite) {
      return null;
    }
    return "The AOF manifest "
        + files.manifestPath()
        + (disk.exists(files.manifestPath()) ? " is incomplete" : " is missing")
        + ", and files that it should list hold data. Nothing was changed. Move them away to start"
        + " without them, or add the newest base and the incremental files that follow it to the"
        + " manifest, one per line: "
        + String.join("; ", hidden.stream().map(each -> each.line().strip()).toList());
  }

  private static boolean isNewer(Segment found, Manifest manifest) {
    List<Segment> listed = new ArrayList<>(manifest.toLoad());
    boolean hasLater =
        listed.stream()
            .anyMatch(each -> each.kind() == found.kind() && each.sequence() >= found.sequence());
    listed.addAll(manifest.history());
    return !hasLater && listed.stream().noneMatch(each -> each.name().equals(found.name()));
  }

  /** False for a file without keys or commands, such as an interrupted first start leaves. */
  boolean holdsData(String path) throws IOException {
    byte[] bytes = new byte[EMPTY_SNAPSHOT_BYTES];
    int length;
    try (DiskFile file = disk.open(path)) {
      length = file.readFully(bytes, 0, bytes.length);
    }
    if (length == bytes.length) {
      return true;
    }
    if (hasOnlyAnnotations(disk, path)) {
      return false;
    }
    Content content = new Content();
    RdbReader reader = new RdbReader(types, content, Integer.MAX_VALUE, true);
    try {
      reader.feed(bytes, 0, length);
      reader.end();
    } catch (RdbException commandsOrDamaged) {
      return true;
    }
    return content.any || reader.offset() < length;
  }

  static boolean hasOnlyAnnotations(Disk disk, String path) throws IOException {
    byte[] bytes = new byte[EMPTY_SNAPSHOT_BYTES];
    try (DiskFile file = disk.open(path)) {
      int length = file.readFully(bytes, 0, bytes.length);
      String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
      return length < bytes.length && text.matches("(#[^\r\n]*\r\n)*+");
    }
  }

  private static final class Content implements RdbVisitor {
    private boolean any;

    @Override
    public void library(byte[] source) {
      any = true;
    }

    @Override
    public ValueVisitor entry(RdbEntry entry) {
      any = true;
      return ValueVisitor.SKIP;
    }
  }
}
