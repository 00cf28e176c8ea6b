package io.vigil.backup;

import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.DamagedArchiveException;
import io.vigil.backup.archive.Segment;
import io.vigil.backup.archive.Snapshot;
import io.vigil.backup.archive.Units;
import io.vigil.backup.restore.Losses;
import io.vigil.backup.restore.Moment;
import io.vigil.backup.restore.Progress;
import io.vigil.backup.restore.RdbFile;
import io.vigil.backup.restore.Restoration;
import io.vigil.backup.store.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** {@code vigil backup verify}: reads every object, then restores into scratch space. */
final class VerifyCommand {
  private final Progress progress;
  private final Set<String> damage = new LinkedHashSet<>();

  /** A running tool can force a new listing, after which these need not be read again. */
  private final Set<Record> read = new HashSet<>();

  private interface Read {
    void run() throws IOException;
  }

  private VerifyCommand(Progress progress) {
    this.progress = progress;
  }

  static int run(BackupOptions options, Store store, Context context) throws IOException {
    Moment moment = options.moment();
    Progress progress = context.progress();
    VerifyCommand command = new VerifyCommand(progress);
    try (Restoration restoration = new Restoration(context.spool(options), progress)) {
      long bytes = Archive.withRetry(store, command::readAll);
      progress.end();
      if (!command.damage.isEmpty()) {
        command.damage.forEach(context.err()::println);
        throw new IOException(store + " has " + Units.count(command.damage.size(), "problem"));
      }
      restoration.build(store, new Restoration.Request(moment, new byte[] {'*'}, false, false));
      RdbFile.write(
          restoration.dataset(),
          restoration.dataset().shared,
          restoration.directory().resolve("dump.rdb"),
          progress);
      restoration.notes().forEach(context.out()::println);
      restoration.requireWhole(new Losses(Set.of(Losses.Kind.OMISSIONS), context.out()::println));
      context.out().println("Every checksum matches, in " + Units.size(bytes) + ".");
      context.out().println("Restored and checked " + RestoreCommand.describe(restoration) + ".");
    }
    return 0;
  }

  private long readAll(Archive archive) throws IOException {
    archive.problems().forEach(each -> damage.add(each.text()));
    progress.begin(
        "Checking objects", archive.segments().size() + archive.catalog().snapshots().size());
    for (Segment segment : archive.segments().reversed()) {
      check(segment, () -> archive.read(segment, chunk -> {}));
    }
    for (Snapshot snapshot : archive.catalog().snapshots()) {
      check(snapshot, () -> archive.read(snapshot, OutputStream.nullOutputStream()));
    }
    return archive.bytes();
  }

  private void check(Record object, Read reading) throws IOException {
    try {
      if (!read.contains(object)) {
        reading.run();
      }
    } catch (DamagedArchiveException e) {
      damage.add(e.getMessage());
    }
    read.add(object);
    progress.advance(1);
  }
}
