package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.config.Durability;
import io.vigil.core.env.Env;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * A voter's identity and promises, and the file that says whether they survive a restart.
 *
 * <p>A node keeps its id only if it can prove that it forgot no vote and no acknowledged write.
 * Otherwise it draws a new id, which counts in no majority until the primary has added it. At a
 * relaxed durability level it keeps the id without the writes, and is amnesic until it has them
 * again.
 */
final class VoterState {
  private static final int FIELDS = 6;
  private static final String NO_GROUP = "-";
  private static final String NO_BOOT = "-";
  private static final long RETRY_MS = 1_000;

  /** The first field of the file. */
  private enum Mode {
    /** Acknowledgements do not wait for the disk. */
    VOLATILE,
    /** Every vote and acknowledged write is fsynced first. */
    DURABLE,
    /** The node shut down, and acknowledged nothing beyond the recorded position. */
    STOPPED,
    /**
     * Votes and views are fsynced first. Two more fields follow: the boot during which the AOF has
     * all that was acknowledged, if there is one, and what is {@link Remembered}.
     */
    RELAXED
  }

  private final Env env;
  private final Storage storage;
  private final Supplier<View> view;
  private final String boot;
  private String path;
  private AcknowledgedMark mark;
  private String id = "";
  private long promised;
  private String group = "";

  /** The furthest position acknowledged. A full sync can leave the data short of it for a while. */
  private LogPosition floor = LogPosition.START;

  /** The part of that which this run has acknowledged, and which is therefore on disk. */
  private LogPosition acknowledged = LogPosition.START;

  private Remembered remembered = Remembered.NOTHING;
  private boolean amnesic;

  /** Where the primary's log ended when this node attached to it; null if it is not attached. */
  private LogPosition recoversAt;

  /** False while the node goes on acknowledging from memory, until its new AOF is complete. */
  private boolean needsAof = true;

  private boolean owesFsync;

  // What the file says; the mode is null if there is no file.
  private Mode savedMode;
  private String savedId = "";
  private String savedGroup = "";
  private LogPosition savedFloor = LogPosition.START;
  private String savedBoot = NO_BOOT;

  /** The view at the last save in the mode {@code RELAXED}; null if the file is outdated. */
  private View savedView;

  /** The last run knew its group, but had acknowledged nothing in it. */
  private boolean awaitedFirstSync;

  /** A failed write may or may not have replaced the file. */
  private boolean uncertain;

  private long retryMs = Long.MIN_VALUE;
  private long blockingMs;

  VoterState(Env env, Storage storage, Supplier<View> view) {
    this.env = env;
    this.view = view;
    this.boot = env.host().bootId().matches("[\\w-]+") ? env.host().bootId() : NO_BOOT;
    this.storage = storage;
    this.path = storage.voterFile();
    this.mark = new AcknowledgedMark(env, path);
  }

  /** Empty until the node takes part in strong mode. */
  String id() {
    return id;
  }

  long promised() {
    return promised;
  }

  LogPosition floor() {
    return floor;
  }

  LogPosition acknowledged() {
    return acknowledged;
  }

  /** Takes a peer's word for what an earlier run has acknowledged; false if that is no news. */
  boolean recall(LogPosition position) {
    boolean news = position.isAfter(floor);
    floor = floor.max(position);
    return news;
  }

  /** The group that this node belongs to, or belonged to before it lost its data. */
  String group() {
    return group;
  }

  boolean isDurable() {
    return savedMode == Mode.DURABLE;
  }

  /** How long the last save took, if there is no AOF whose fsyncs show the disk's speed. */
  long blockingMs() {
    return blockingMs;
  }

  boolean isAmnesic() {
    return amnesic;
  }

  Remembered remembered() {
    return remembered;
  }

  /** The users, scripts and settings have not outlasted the restart either. */
  void forgetSharedState() {
    remembered = new Remembered(remembered.view(), 0);
  }

  /** Keeps how far the damaged files reached, since the mark is about to be replaced. */
  void rememberMark() {
    try {
      LogPosition marked = mark.read(id, group);
      if (marked.epoch() == remembered.view().epoch() && marked.offset() > remembered.offset()) {
        remembered = new Remembered(remembered.view(), marked.offset());
      }
    } catch (IOException e) {
      env.log().warning("Cannot tell how far the damaged files reach: " + e.getMessage());
    }
  }

  /** Has the AOF fsynced before the next acknowledgement, even at {@code everysec}. */
  void requireFsync() {
    owesFsync = storage.durability() == Durability.EVERYSEC;
  }

  /** No earlier run can have acknowledged more than the primary held at {@code position}. */
  void recoversAt(LogPosition position) {
    recoversAt = position;
  }

  void recovered() {
    amnesic = false;
  }

  /** Has the current offset remembered before the next acknowledgement. */
  void outdate() {
    savedView = null;
  }

  /** Reads the file and compares it with the loaded data, unless those are a restored backup. */
  void load(View view, LogPosition loaded, boolean restored) {
    group = view.group();
    floor = loaded;
    if (!env.disk().exists(path)) {
      return;
    }
    long savedPromise;
    try {
      savedPromise = read();
    } catch (IOException | IllegalArgumentException e) {
      env.log()
          .warning(
              "Cannot read " + path + ", so this node joins as a new voter: " + e.getMessage());
      savedMode = Mode.VOLATILE;
      group = group.isEmpty() ? savedGroup : group;
      return;
    }
    if (savedMode == Mode.RELAXED && !restored && (group.isEmpty() || group.equals(savedGroup))) {
      loadRelaxed(savedPromise, loaded);
      return;
    }
    remembered = Remembered.NOTHING;
    boolean complete =
        savedGroup.isEmpty()
            || (savedGroup.equals(group) && !savedFloor.isAfter(loaded))
            || (group.isEmpty() && awaitedFirstSync);
    boolean kept = savedMode == Mode.STOPPED || (isDurable() && storage.isAppendOnly());
    if ((kept && complete && !restored) || env.hasBug(PlantedBug.STRONG_LOST_STATE_IGNORED)) {
      id = savedId;
      promised = env.hasBug(PlantedBug.STRONG_VOTE_NOT_SAVED) ? 0 : savedPromise;
    } else if (!savedGroup.isEmpty()) {
      env.log()
          .warning(
              "This node may have lost acknowledged writes in its restart. It counts in no majority"
                  + " until it has synchronized with an elected primary.");
    }
    group = group.isEmpty() ? savedGroup : group;
  }

  private void loadRelaxed(long savedPromise, LogPosition loaded) {
    id = savedId;
    group = savedGroup;
    promised = Math.max(savedPromise, remembered.view().epoch());
    amnesic =
        remembered.view().isActive()
            && !reachesMark(loaded)
            && !env.hasBug(PlantedBug.AMNESIA_IGNORED);
    if (amnesic) {
      floor = LogPosition.START;
      env.log()
          .notice(
              "This node may have lost acknowledged writes in its restart. It helps to elect a"
                  + " primary once it has synchronized, or if a majority has lost its state.");
    }
  }

  /** The page cache outlasts a process, and with it the AOF and the mark as they were written. */
  private boolean reachesMark(LogPosition loaded) {
    if (savedBoot.equals(NO_BOOT) || !savedBoot.equals(boot) || !storage.isComplete()) {
      return false;
    }
    try {
      return !mark.read(id, group).isAfter(loaded);
    } catch (IOException e) {
      env.log().warning("Cannot tell whether the AOF is complete: " + e.getMessage());
      return false;
    }
  }

  private long read() throws IOException {
    String text = env.disk().readText(path);
    String[] fields = text.strip().split(" ", -1);
    boolean summed = fields.length > FIELDS; // Release 0.2.0 wrote neither a checksum nor a mark.
    boolean relaxed = fields[0].equals("relaxed");
    int end = relaxed ? fields.length - 1 : FIELDS;
    if (!text.endsWith("\n")
        || (summed && !fields[end].equals(checksum(Arrays.asList(fields).subList(0, end))))) {
      throw new IOException("the file is damaged");
    }
    if (fields.length < FIELDS
        || !Position.isId(fields[1])
        || !(fields[3].equals(NO_GROUP) || Position.isId(fields[3]))) {
      throw new IOException("expected a mode, an id, an epoch, a group and a position");
    }
    savedMode = Mode.valueOf(fields[0].toUpperCase(Locale.ROOT));
    savedFloor = new LogPosition(number(fields[4]), number(fields[5]));
    long epoch = number(fields[2]);
    savedId = fields[1];
    savedGroup = fields[3].equals(NO_GROUP) ? "" : fields[3];
    if (relaxed) {
      Remembered stored = end < FIELDS + 2 ? null : Remembered.parse(fields[FIELDS + 1]);
      if (stored == null) {
        throw new IOException("expected a boot id and a view");
      }
      savedBoot = fields[FIELDS];
      remembered = stored;
    }
    if (summed
        && isDurable()
        && !savedGroup.isEmpty()
        && !env.hasBug(PlantedBug.STRONG_SHORT_LOG_IGNORED)) {
      savedFloor = savedFloor.max(mark.read(savedId, savedGroup));
      awaitedFirstSync = savedFloor.equals(LogPosition.START);
    }
    return epoch;
  }

  private static long number(String field) throws IOException {
    long value = Position.number(field);
    if (value < 0) {
      throw new IOException("'" + field + "' is not a valid epoch or offset");
    }
    return value;
  }

  private static String checksum(List<String> fields) {
    CRC32C crc = new CRC32C();
    crc.update(String.join(" ", fields).getBytes(StandardCharsets.ISO_8859_1));
    return Long.toHexString(crc.getValue());
  }

  /** Becomes a voter that has promised and acknowledged nothing. */
  void renew(String newId) {
    id = newId;
    promised = 0;
    forgetLog();
  }

  private void forgetLog() {
    floor = LogPosition.START;
    acknowledged = LogPosition.START;
    remembered = Remembered.NOTHING;
    amnesic = false;
  }

  /** Positions of different groups do not compare. */
  void enter(String next) {
    if (!group.equals(next)) {
      group = next;
      forgetLog();
    }
  }

  /** Promises {@code epoch}; false if a restart could forget that and still keep the id. */
  boolean promise(long epoch) {
    Invariant.check(epoch > promised, "a voter grants an epoch that is not new");
    promised = epoch;
    if (isDurable()) {
      return save(Mode.DURABLE, isSaved() ? savedFloor.max(mark.position()) : LogPosition.START);
    }
    if (isRelaxed()) {
      savedBoot = isSaved() ? savedBoot : NO_BOOT;
      return save(Mode.RELAXED, LogPosition.START) || hasNoFile();
    }
    return update(null);
  }

  private boolean isRelaxed() {
    return savedMode == Mode.RELAXED || storage.durability() != Durability.ALWAYS;
  }

  /** A node without a disk may take part, since it returns under a new id. */
  private boolean hasNoFile() {
    return savedMode == null
        && storage.durability() == Durability.MEMORY
        && !env.disk().exists(path);
  }

  private boolean isSaved() {
    return savedId.equals(id) && savedGroup.equals(group);
  }

  /**
   * The offset up to which the log may be acknowledged now, which the caller then does; -1 if none.
   * While an fsync runs, that is what the previous one covered.
   */
  long acknowledge(LogPosition current) {
    if (!update(current)) {
      return -1;
    }
    LogPosition reached = current;
    LogPosition kept = current;
    if (isDurable() || (savedMode == Mode.RELAXED && needsAof)) {
      if (owesFsync && !storage.force()) {
        return -1;
      }
      owesFsync = false;
      boolean syncs = isDurable() || storage.durability() == Durability.ALWAYS;
      boolean all =
          (syncs ? storage.isDurable() : storage.isWritten())
              || env.hasBug(PlantedBug.STRONG_ACKNOWLEDGED_BEFORE_FSYNC);
      kept = in(current.epoch(), syncs ? storage.durablePosition() : storage.writtenPosition());
      reached = all ? current : kept;
      if (reached == null || (kept != null && !record(kept))) {
        return -1;
      }
    }
    floor = floor.max(reached);
    acknowledged = kept == null ? acknowledged : acknowledged.max(kept);
    if (amnesic && recoversAt != null && !recoversAt.isAfter(reached)) {
      amnesic = false;
      update(current); // A failure leaves the next run amnesic, and is retried.
    }
    return reached.offset();
  }

  /** The end of a stored log; null unless that includes the marker of {@code epoch}. */
  private static LogPosition in(long epoch, Position stored) {
    return stored == null || stored.epoch() != epoch
        ? null
        : new LogPosition(epoch, stored.offset());
  }

  /** Lets the next start notice if the log no longer reaches {@code stored}. */
  private boolean record(LogPosition stored) {
    try {
      mark.advance(stored);
      return true;
    } catch (IOException e) {
      failed(e);
      return false;
    }
  }

  /**
   * Brings the file in line with the configuration; false while it claims more than is true.
   *
   * @param current the position of the data, or null to leave a volatile node volatile
   */
  boolean update(LogPosition current) {
    if (isRelaxed()) {
      return updateRelaxed(current);
    }
    // The mark is not fsynced, so it cannot be the only trace of the first acknowledgement.
    boolean first =
        current != null && savedFloor.equals(LogPosition.START) && current.isAfter(savedFloor);
    boolean identified = !uncertain && isSaved() && (!isDurable() || (mark.isOpen() && !first));
    boolean wantsDurable = storage.fsyncsAlways();
    if (identified && savedMode == (wantsDurable ? Mode.DURABLE : Mode.VOLATILE)) {
      return true;
    }
    if (mayRetry()) {
      if (wantsDurable && isDurable()) {
        // The new group's data may not be on disk yet; any that are then prove the identity.
        return current != null && storage.force() && save(Mode.DURABLE, floor.max(current));
      }
      if (wantsDurable && current != null && storage.force()) {
        return save(Mode.DURABLE, floor.max(current));
      }
      if (!identified || savedMode != Mode.VOLATILE) {
        save(Mode.VOLATILE, LogPosition.START);
      }
    }
    return savedMode == null || savedMode == Mode.VOLATILE;
  }

  private boolean updateRelaxed(LogPosition current) {
    Durability level = storage.durability();
    boolean counts = !amnesic && acknowledged.isAfter(LogPosition.START);
    needsAof = level != Durability.MEMORY && (needsAof || storage.isComplete() || !counts);
    if (level == Durability.ALWAYS && !amnesic && storage.isComplete() && mayRetry()) {
      return storage.force() && save(Mode.DURABLE, floor.max(current));
    }
    String wantedBoot = needsAof && !amnesic ? boot : NO_BOOT;
    View held = current.isAfter(LogPosition.START) ? view.get() : View.NONE;
    if (savedMode == Mode.RELAXED
        && !uncertain
        && isSaved()
        && held.equals(savedView)
        && wantedBoot.equals(savedBoot)
        && (!needsAof || mark.isOpen())) {
      return true;
    }
    boolean first = !remembered.view().isActive() && held.isActive();
    // Data from before the group exist nowhere else until the others have synchronized.
    if (!mayRetry() || (first && needsAof && !storage.force())) {
      return hasNoFile();
    }
    Remembered now = new Remembered(held, current.offset());
    remembered = held.isActive() && now.isAfter(remembered) ? now : remembered;
    savedBoot = wantedBoot;
    boolean saved = save(Mode.RELAXED, LogPosition.START);
    savedView = saved ? held : null;
    return saved || hasNoFile();
  }

  private boolean mayRetry() {
    return env.clock().monotonicMs() >= retryMs;
  }

  /** Records how far the AOF reaches, so that a restart notices if it has become shorter. */
  void checkpoint(LogPosition current) {
    if (isDurable() && storage.force()) {
      save(Mode.DURABLE, floor.max(current));
    }
  }

  /** The next start keeps the id if its files reach as far as what was acknowledged. */
  void stop(LogPosition current) {
    if (isDurable()) {
      checkpoint(current);
    } else if (isRelaxed()) {
      if (needsAof && !amnesic && !floor.isAfter(current) && storage.force()) {
        save(Mode.DURABLE, current); // A reboot then loses nothing.
      }
    } else {
      save(Mode.STOPPED, floor);
    }
  }

  /** The node has left strong mode. */
  void delete() {
    if (savedMode == null) {
      return;
    }
    try {
      env.disk().delete(path);
      mark.delete();
      env.disk().syncDirectory(".");
      savedMode = null;
    } catch (IOException e) {
      env.log().warning("Cannot delete " + path + ": " + e.getMessage());
    }
  }

  /** Follows a change of {@code dbfilename}. */
  void relocate() {
    if (!path.equals(storage.voterFile())) {
      delete();
      if (savedMode == null) {
        path = storage.voterFile();
        mark = new AcknowledgedMark(env, path);
      }
    }
  }

  void close() {
    mark.close();
  }

  /** Blocks, like an AOF manifest: votes are rare, and nothing may overtake one. */
  private boolean save(Mode mode, LogPosition position) {
    List<String> fields = new ArrayList<>();
    Collections.addAll(
        fields,
        mode.name().toLowerCase(Locale.ROOT),
        id,
        Long.toString(promised),
        group.isEmpty() ? NO_GROUP : group,
        Long.toString(position.epoch()),
        Long.toString(position.offset()));
    if (mode == Mode.RELAXED) {
      Collections.addAll(fields, savedBoot, remembered.encode());
    }
    boolean marks = mode == Mode.DURABLE || (mode == Mode.RELAXED && needsAof);
    String line = String.join(" ", fields) + " " + checksum(fields) + "\n";
    try {
      if (marks && !(mark.isOpen() && isSaved())) {
        mark.create(id, group, mode == Mode.DURABLE ? position : floor);
      }
      long startedMs = env.clock().monotonicMs();
      env.disk().replace(path, path + ".tmp", line.getBytes(StandardCharsets.ISO_8859_1));
      blockingMs = mode == Mode.RELAXED && !marks ? env.clock().monotonicMs() - startedMs : 0;
      if (mode == Mode.RELAXED && !marks && mark.isOpen()) {
        mark.delete();
      }
    } catch (IOException e) {
      failed(e);
      savedMode = mode == Mode.DURABLE ? mode : savedMode;
      return false;
    }
    uncertain = false;
    savedMode = mode;
    savedId = id;
    savedGroup = group;
    savedFloor = position;
    return true;
  }

  private void failed(IOException cause) {
    if (!uncertain) {
      env.log().warning("Cannot save " + path + ": " + cause.getMessage());
    }
    uncertain = true;
    retryMs = env.clock().monotonicMs() + RETRY_MS;
  }
}
