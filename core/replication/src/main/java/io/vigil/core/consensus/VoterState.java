package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;
import io.vigil.core.config.Durability;
import io.vigil.core.env.Env;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * A voter's identity and promises, and the file that says whether they survive a restart.
 *
 * <p>A node keeps its id only if it can prove that it forgot no vote and no acknowledged write.
 * Otherwise it draws a new id, which counts in no majority until the primary has added it. At a
 * relaxed durability level it keeps the id without the writes, and is amnesic until it has them
 * again.
 *
 * <p>Nothing is acknowledged while the file is being written.
 */
final class VoterState {
  private static final int FIELDS = 6;
  private static final String NO_GROUP = "-";
  private static final String NO_BOOT = "-";
  private static final long RETRY_MS = 1_000;

  /** The first field of the file. */
  enum Mode {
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

  /**
   * What a save writes, as of the moment at which it was decided. Without a mark, {@code marked} is
   * null.
   */
  private record Content(
      Mode mode, String id, String group, LogPosition position, LogPosition marked, String line) {}

  private final Env env;
  private final VoterWrites writes;
  private final boolean inGroup;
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

  /** See {@link Survival#committed}. The mark keeps it through a restart. */
  private LogPosition committed = LogPosition.START;

  private Remembered remembered = Remembered.NOTHING;
  private boolean amnesic;

  /** Where the primary's log ended when this node attached to it; null if it is not attached. */
  private LogPosition recoversAt;

  /** False while the node goes on acknowledging from memory, until its new AOF is complete. */
  private boolean needsAof = true;

  /** How often an fsync was required, and how many of those times one has followed. */
  private long fsyncsRequired;

  private long fsyncsDone;

  /** True while the users, scripts and settings are being saved apart from the data. */
  private boolean awaitsStateFile;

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
  private long saveMs;

  VoterState(Env env, Storage storage, Supplier<View> view, boolean inGroup) {
    this.inGroup = inGroup;
    this.writes = new VoterWrites(env.offload(), storage, inGroup);
    this.env = env;
    this.view = view;
    this.boot = env.host().bootId().matches("[\\w-]+") ? env.host().bootId() : NO_BOOT;
    this.storage = storage;
    this.path = storage.voterFile();
    this.mark = new AcknowledgedMark(env, path);
  }

  /** The promise in that voter file, before the data are loaded; 0 if there is none. */
  static long savedPromise(Env env, String path) {
    try {
      String[] fields = (env.disk().exists(path) ? env.disk().readText(path) : "").split(" ", -1);
      return fields.length < FIELDS ? 0 : number(fields[2]);
    } catch (IOException e) {
      env.log().warning("Cannot read " + path + ": " + e.getMessage());
      return 0;
    }
  }

  /** False only if there is no such voter file, or it certainly names no group. */
  static boolean hasSavedGroup(Env env, String path) {
    try {
      if (!env.disk().exists(path)) {
        return false;
      }
      String[] fields = env.disk().readText(path).split(" ", -1);
      return fields.length < FIELDS || !fields[3].equals(NO_GROUP);
    } catch (IOException reportedByLoad) {
      return true;
    }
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

  LogPosition committed() {
    return committed;
  }

  void noteCommitted(LogPosition position) {
    if (!position.isAfter(committed)) {
      return;
    }
    committed = position;
    try {
      if (mark.isOpen() && isSaved()) {
        mark.commit(position);
      }
    } catch (IOException e) {
      failed(e);
    }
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
  long saveMs() {
    return saveMs;
  }

  boolean isSaving() {
    return writes.isBusy();
  }

  void whenSaved(Runnable action) {
    writes.whenIdle(action);
  }

  void awaitsStateFile(boolean value) {
    awaitsStateFile = value;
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
    if (storage.durability() == Durability.EVERYSEC) {
      fsyncsRequired++;
    } else {
      fsyncsDone = fsyncsRequired;
    }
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
    if (!restored && (group.isEmpty() || group.equals(savedGroup))) {
      committed = mark.readCommitted(savedId, savedGroup);
    }
    var file = new VoterFile(savedMode, savedGroup, savedFloor, awaitedFirstSync);
    VoterFile.Proof proof = file.proof(group, loaded, restored, storage.isAppendOnly());
    if (proof == VoterFile.Proof.VOTES) {
      loadRelaxed(savedPromise, loaded);
      return;
    }
    remembered = Remembered.NOTHING;
    if (proof == VoterFile.Proof.VOTES_AND_WRITES) {
      id = savedId;
      promised = savedPromise;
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
    amnesic = remembered.view().isActive() && !reachesMark(loaded);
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
    if (summed && isDurable() && !savedGroup.isEmpty()) {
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
      committed = LogPosition.START;
      forgetLog();
    }
  }

  /**
   * Promises {@code epoch}. The outcome is false if a restart could forget that and still keep the
   * id, or if a later promise has overtaken it.
   */
  void promise(long epoch, Consumer<Boolean> outcome) {
    Invariant.check(epoch > promised, "a voter grants an epoch that is not new");
    promised = epoch;
    String promiser = id;
    BooleanSupplier holds = () -> promised == epoch && id.equals(promiser);
    whenSaved(
        () -> {
          if (!holds.getAsBoolean()) {
            outcome.accept(false);
            return;
          }
          savePromise();
          whenSaved(() -> outcome.accept(holds.getAsBoolean() && keepsPromise()));
        });
  }

  private void savePromise() {
    if (isDurable()) {
      saveMarked();
    } else if (isRelaxed()) {
      savedBoot = isSaved() ? savedBoot : NO_BOOT;
      save(content(Mode.RELAXED, LogPosition.START));
    } else {
      updateStrict(null);
    }
  }

  private boolean keepsPromise() {
    return isDurable() || isRelaxed() ? !uncertain || hasNoFile() : isVolatile();
  }

  private boolean isVolatile() {
    return savedMode == null || savedMode == Mode.VOLATILE;
  }

  private void saveMarked() {
    save(content(Mode.DURABLE, isSaved() ? savedFloor.max(mark.position()) : LogPosition.START));
  }

  private boolean isRelaxed() {
    return savedMode == Mode.RELAXED || storage.durability() != Durability.ALWAYS;
  }

  /** A node without a disk may take part, since it returns under a new id. */
  boolean hasNoFile() {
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
      long required = fsyncsRequired;
      if (fsyncsDone < required && (!writes.force(() -> fsyncsDone = required) || isSaving())) {
        return -1;
      }
      boolean syncs = isDurable() || storage.durability() == Durability.ALWAYS;
      boolean all = syncs ? storage.isDurable() : storage.isWritten();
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

  /** Brings the file in line with the configuration; false while it may claim more than is true. */
  boolean update(LogPosition current) {
    if (isSaving() || awaitsStateFile) {
      return false;
    }
    return (isRelaxed() ? updateRelaxed(current) : updateStrict(current)) && !isSaving();
  }

  /** {@code current} is the position of the data, or null to leave a volatile node volatile. */
  private boolean updateStrict(LogPosition current) {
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
        return current != null && saveDurable(current) && !uncertain;
      }
      if (wantsDurable && current != null && saveDurable(current)) {
        return !uncertain;
      }
      if (!identified || savedMode != Mode.VOLATILE) {
        save(content(Mode.VOLATILE, LogPosition.START));
      }
    }
    return isVolatile() && !(inGroup && wantsDurable);
  }

  /** Fsyncs the AOF, and then records that it reaches {@code current}; false if it cannot. */
  private boolean saveDurable(LogPosition current) {
    Content content = content(Mode.DURABLE, floor.max(current));
    return writes.force(() -> save(content));
  }

  private boolean updateRelaxed(LogPosition current) {
    Durability level = storage.durability();
    boolean counts = !amnesic && acknowledged.isAfter(LogPosition.START);
    needsAof = level != Durability.MEMORY && (needsAof || storage.isComplete() || !counts);
    if (level == Durability.ALWAYS && !amnesic && storage.isComplete() && mayRetry()) {
      return saveDurable(current) && !uncertain;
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
    if (!mayRetry()) {
      return hasNoFile();
    }
    String owner = id + group;
    Runnable write =
        () -> {
          if (owner.equals(id + group)) {
            Remembered now = new Remembered(held, current.offset());
            remembered = held.isActive() && now.isAfter(remembered) ? now : remembered;
            savedBoot = wantedBoot;
            savedView = held;
            save(content(Mode.RELAXED, LogPosition.START));
          }
        };
    // Data from before the group exist nowhere else until the others have synchronized.
    if (first && needsAof) {
      return writes.force(write) && !uncertain;
    }
    write.run();
    return !uncertain || hasNoFile();
  }

  private boolean mayRetry() {
    return env.clock().monotonicMs() >= retryMs;
  }

  /** Records how far the AOF reaches, so that a restart notices if it has become shorter. */
  void checkpoint(LogPosition current) {
    if (isSaving()) {
      // By then the AOF may be closed, but the mark has all that was acknowledged.
      whenSaved(
          () -> {
            if (isDurable() && mark.isOpen()) {
              saveMarked();
            }
          });
    } else if (isDurable()) {
      saveDurable(current);
    }
  }

  /** The next start keeps the id if its files reach as far as what was acknowledged. */
  void stop(LogPosition current) {
    writes.block();
    if (isSaving()) {
      return; // Its fsync is of an AOF that has been closed since. The file is still true.
    }
    if (isDurable()) {
      checkpoint(current);
    } else if (isRelaxed()) {
      if (needsAof && !amnesic && !floor.isAfter(current)) {
        saveDurable(current); // A reboot then loses nothing.
      }
    } else {
      save(content(Mode.STOPPED, floor));
    }
  }

  /** The node has left strong mode. */
  void delete() {
    whenSaved(() -> deleteFiles(() -> {}));
  }

  private void deleteFiles(Runnable then) {
    if (savedMode == null) {
      then.run();
      return;
    }
    String file = path;
    String markFile = mark.path();
    mark.close();
    FileJob job =
        () -> {
          env.disk().delete(file);
          env.disk().delete(markFile);
          env.disk().syncDirectory(".");
        };
    writes.write(
        job,
        failure -> {
          if (failure == null) {
            savedMode = null;
            then.run();
          } else {
            env.log().warning("Cannot delete " + file + ": " + failure.getMessage());
          }
        });
  }

  /** Follows a change of {@code dbfilename}. */
  void relocate() {
    if (!path.equals(storage.voterFile()) && !isSaving()) {
      deleteFiles(
          () -> {
            path = storage.voterFile();
            mark = new AcknowledgedMark(env, path);
          });
    }
  }

  void close() {
    mark.close();
  }

  private Content content(Mode mode, LogPosition position) {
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
    LogPosition marked =
        mode == Mode.DURABLE ? position : mode == Mode.RELAXED && needsAof ? floor : null;
    String line = String.join(" ", fields) + " " + checksum(fields) + "\n";
    return new Content(mode, id, group, position, marked, line);
  }

  private void save(Content content) {
    boolean hasMark =
        mark.isOpen() && savedId.equals(content.id) && savedGroup.equals(content.group);
    boolean createsMark = content.marked != null && !hasMark;
    boolean withoutAof = content.marked == null && content.mode == Mode.RELAXED;
    boolean deletesMark = withoutAof && mark.isOpen();
    if (createsMark) {
      mark.close();
    }
    AcknowledgedMark next = createsMark ? new AcknowledgedMark(env, path) : mark;
    LogPosition known = content.group.equals(group) ? committed : LogPosition.START;
    String file = path;
    long startedMs = env.clock().monotonicMs();
    FileJob job =
        () -> {
          if (createsMark) {
            next.create(content.id, content.group, content.marked, known);
          }
          env.disk()
              .replace(file, file + ".tmp", content.line.getBytes(StandardCharsets.ISO_8859_1));
          if (deletesMark) {
            env.disk().delete(next.path());
          }
        };
    writes.write(
        job,
        failure -> {
          if (failure == null ? deletesMark : createsMark) {
            next.close();
          }
          if (failure == null) {
            mark = next;
            saveMs = withoutAof ? env.clock().monotonicMs() - startedMs : 0;
            saved(content);
          } else {
            failed(failure);
            savedView = null;
            savedMode = content.mode == Mode.DURABLE ? Mode.DURABLE : savedMode;
          }
        });
  }

  private void saved(Content content) {
    uncertain = false;
    savedMode = content.mode;
    savedId = content.id;
    savedGroup = content.group;
    savedFloor = content.position;
  }

  private void failed(Exception cause) {
    if (!uncertain) {
      env.log().warning("Cannot save " + path + ": " + cause.getMessage());
    }
    uncertain = true;
    retryMs = env.clock().monotonicMs() + RETRY_MS;
  }
}
