package io.vigil.core.propagation;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.Recipients;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The effects of commands on their way to the replication stream and the append-only file.
 *
 * <p>The effects of one unit (a command with all it brought about, or a whole transaction) belong
 * together: one goes out as it is, several are wrapped in MULTI and EXEC. The plain case, one
 * command with one effect, is encoded straight from the words of the client, with no copy kept.
 *
 * <pre>
 *   SET a 1 (db 0)             -> [SELECT 0] SET a 1
 *   GET b, found expired       -> DEL b
 *   MULTI, INCR x, INCR y      -> MULTI, INCR x, INCR y, EXEC
 * </pre>
 */
public final class Propagation {
  private static final Arguments MULTI = Arguments.of("MULTI");
  private static final Arguments EXEC = Arguments.of("EXEC");

  /** Words longer than this are appended by themselves rather than copied once more. */
  private static final int PACKED_WORD_BYTES = 4096;

  private final ReplicationStream stream;
  private final List<Effect> pending = new ArrayList<>();
  private AofSink appendOnlyFile;
  private AofSink backup;

  /** The one of the two that there is, or both; null for none. */
  private AofSink file;

  private Listener listener;
  private boolean primary = true;
  private boolean sealed;
  private byte[] scratch = new byte[16 * 1024];
  private int scratchLength;
  private int depth;
  private boolean hasEvents;

  /** Adds the last effects of the open unit; or null. */
  private Runnable beforeFlush;

  private MemoryBudget budget = new MemoryBudget();
  private long chargedBytes;

  // A batch is a transaction around the effects of several commands.
  private boolean batchWanted;
  private boolean batchOpen;
  private long batchStart;
  private int lastDatabase;
  private long effectOffset;
  private long messageOffset;

  // Where the command that is being encoded goes.
  private boolean toStream;
  private boolean toFile;

  private record Effect(int database, Arguments words, Recipients recipients) {}

  /** Hears of each effect that replicas are told of, as it goes out. */
  @FunctionalInterface
  public interface Listener {
    /** {@code words} are views that die with the call. */
    void written(int database, Arguments words);
  }

  public Propagation(ReplicationStream stream) {
    this.stream = stream;
  }

  /** Sets the append-only file that effects go to besides the stream; null for none. */
  public void appendOnlyFile(AofSink sink) {
    appendOnlyFile = sink;
    joinFiles();
  }

  /** Sets the backup that effects go to besides; null for none. */
  public void backup(AofSink sink) {
    backup = sink;
    joinFiles();
  }

  private void joinFiles() {
    boolean both = appendOnlyFile != null && backup != null;
    file = both ? new BothFiles(appendOnlyFile, backup) : backup == null ? appendOnlyFile : backup;
  }

  private record BothFiles(AofSink first, AofSink second) implements AofSink {
    @Override
    public void begin(int database) {
      first.begin(database);
      second.begin(database);
    }

    @Override
    public void append(byte[] bytes, int offset, int length) {
      first.append(bytes, offset, length);
      second.append(bytes, offset, length);
    }
  }

  /** Sets who hears of effects besides, on a primary; null for nobody. */
  public void listener(Listener value) {
    listener = value;
  }

  /**
   * Says whether effects make the stream. On a replica they do not: the stream is what the primary
   * sends, appended as it is applied.
   */
  public void primary(boolean value) {
    primary = value;
    effectOffset = value ? effectOffset : 0;
    messageOffset = value ? messageOffset : 0;
  }

  /** On a primary: where the stream's last command ends that an AOF would hold too; or 0. */
  public long effectOffset() {
    return effectOffset;
  }

  /** The same for its last effect that no AOF holds, such as PUBLISH. */
  public long messageOffset() {
    return messageOffset;
  }

  /** While sealed, even a primary appends nothing to the stream. */
  public void seal(boolean value) {
    sealed = value;
  }

  public boolean isSealed() {
    return sealed;
  }

  public boolean isPrimary() {
    return primary;
  }

  public void budget(MemoryBudget value) {
    budget = value;
  }

  /** The number of buffers that each effect is copied into. */
  public int copies() {
    return (stream.isActive() ? 1 : 0)
        + (appendOnlyFile == null ? 0 : 1)
        + (backup == null ? 0 : 1)
        + (listener == null ? 0 : 1);
  }

  /** True when somebody records effects. */
  public boolean isActive() {
    return (primary && stream.isActive()) || file != null || listener != null;
  }

  /**
   * A transaction or script begins: its effects are one unit, up to the {@link #endUnit} that
   * matches.
   */
  public void beginUnit() {
    depth++;
  }

  /** True in the middle of a unit, some of whose changes are made and have not gone out. */
  public boolean isInUnit() {
    return depth > 0;
  }

  /** True if the open unit has effects that wait for its end. */
  public boolean hasUnitEffects() {
    return depth > 0 && !pending.isEmpty();
  }

  /** A unit ends; its effects go out. */
  public void endUnit() {
    depth--;
    if (depth == 0) {
      flush();
    }
  }

  /** While set, an effect opens a transaction that lasts until {@link #closeBatch}. */
  public void batch(boolean wanted) {
    batchWanted = wanted;
  }

  public boolean isBatchOpen() {
    return batchOpen;
  }

  /** The offset at which the transaction starts that the next effect will be part of. */
  public long transactionStart() {
    return batchOpen ? batchStart : stream.offset();
  }

  public void closeBatch() {
    if (batchOpen) {
      batchOpen = false;
      record(EXEC);
    }
  }

  /** Writes a command that needs no database at once, even in the middle of a unit. */
  public void record(Arguments words) {
    emit(lastDatabase, words, Recipients.ALL);
  }

  /** The effect of the running command itself; {@code words} are views that die with it. */
  public void command(int database, Arguments words, Recipients recipients) {
    if (!isActive() || recipients == Recipients.NONE) {
      return;
    }
    if (depth == 0 && pending.isEmpty() && beforeFlush == null) {
      write(database, words, recipients);
    } else {
      keep(new Effect(database, words.retain(), recipients));
    }
  }

  /**
   * Another effect of the running command, or one without a command; {@code words} own their bytes.
   */
  public void also(int database, Arguments words, Recipients recipients) {
    if (isActive() && recipients != Recipients.NONE) {
      keep(new Effect(database, words, recipients));
    }
  }

  /** An effect that everybody is told of; {@code words} own their bytes. */
  public void also(int database, Arguments words) {
    also(database, words, Recipients.ALL);
  }

  /** A keyspace event, which the replicas get together with the effects that it reports. */
  public void event(int database, Arguments words) {
    also(database, words, Recipients.REPLICAS);
    hasEvents = !pending.isEmpty();
  }

  /**
   * Runs {@code action} once, when the running command or its unit has ended, even if nobody
   * records effects. Its effects go out in one transaction with the others.
   */
  public void beforeFlush(Runnable action) {
    beforeFlush = action;
  }

  /** After each command and each piece of housekeeping outside a unit: what is pending goes out. */
  public void flushOutsideUnit() {
    if (depth == 0 && (beforeFlush != null || !pending.isEmpty())) {
      flush();
    }
  }

  /**
   * As {@link #flushOutsideUnit}, where the effects do not belong together: those of a command that
   * met keys it was not asked about.
   */
  public void flushOneByOne() {
    if (hasEvents || beforeFlush != null) {
      flushOutsideUnit();
    } else if (depth == 0 && !pending.isEmpty()) {
      pending.forEach(effect -> write(effect.database, effect.words, effect.recipients));
      clearPending();
    }
  }

  /** Charges the copies for the stream and files in advance: the end of a unit cannot wait. */
  private void keep(Effect effect) {
    pending.add(effect);
    long bytes = effect.words.retainedBytes() + effect.words.totalBytes() * copies();
    if (effect.words.isImmutable()) {
      bytes -= effect.words.totalBytes(); // Those of a queued command are charged to its client.
    }
    chargedBytes += bytes;
    budget.charge(bytes);
  }

  private void clearPending() {
    pending.clear();
    hasEvents = false;
    budget.charge(-chargedBytes);
    chargedBytes = 0;
  }

  private void flush() {
    if (beforeFlush != null) {
      Runnable action = beforeFlush;
      beforeFlush = null;
      action.run();
    }
    int count = pending.size();
    if (count == 0) {
      return;
    }
    boolean frames = count > 1 && !batchWanted && !batchOpen;
    Recipients framed = frames ? framingRecipients() : Recipients.NONE;
    if (frames) {
      write(pending.get(0).database, MULTI, framed);
    }
    for (int i = 0; i < count; i++) {
      Effect effect = pending.set(i, null); // Freed as its copies are made.
      write(effect.database, effect.words, effect.recipients);
    }
    if (frames) {
      write(lastDatabase, EXEC, framed);
    }
    clearPending();
  }

  /** A unit of messages alone must not cost an AOF write and an fsync. */
  private Recipients framingRecipients() {
    for (Effect effect : pending) {
      if (effect.recipients.includeFile()) {
        return Recipients.ALL;
      }
    }
    return Recipients.REPLICAS;
  }

  private void write(int database, Arguments words, Recipients recipients) {
    if (batchWanted && !batchOpen) {
      batchOpen = true;
      batchStart = stream.offset();
      emit(database, MULTI, Recipients.ALL);
    }
    lastDatabase = database;
    emit(database, words, recipients);
  }

  private void emit(int database, Arguments words, Recipients recipients) {
    if (listener != null && recipients.includeReplicas()) {
      listener.written(database, words);
    }
    toStream = false;
    toFile = false;
    if (primary && !sealed && stream.isActive() && recipients.includeReplicas()) {
      toStream = true;
      if (stream.database() != database) {
        encode(Arguments.of("SELECT", Integer.toString(database)));
        handOn();
        stream.database(database);
      }
    }
    if (file != null && recipients.includeFile()) {
      toFile = true;
      file.begin(database);
    }
    if (toStream || toFile) {
      encode(words);
      handOn();
    }
    if (toStream && recipients.includeFile()) {
      effectOffset = stream.offset();
    } else if (toStream) {
      messageOffset = stream.offset();
    }
  }

  /** Appends words that are no effect and belong to no database: PING, REPLCONF GETACK. */
  public void control(String... words) {
    if (primary && !sealed && stream.isActive()) {
      toStream = true;
      toFile = false;
      encode(Arguments.of(words));
      handOn();
    }
  }

  private void encode(Arguments words) {
    header('*', words.count());
    for (int i = 0; i < words.count(); i++) {
      int length = words.length(i);
      header('$', length);
      if (length > PACKED_WORD_BYTES) {
        handOn();
        handOn(words.array(i), words.offset(i), length);
      } else {
        room(length + 2);
        System.arraycopy(words.array(i), words.offset(i), scratch, scratchLength, length);
        scratchLength += length;
      }
      room(2);
      scratch[scratchLength++] = '\r';
      scratch[scratchLength++] = '\n';
    }
  }

  private void header(char mark, int number) {
    room(Numbers.MAX_LONG_CHARS + 3);
    scratch[scratchLength++] = (byte) mark;
    scratchLength = Numbers.writeLong(number, scratch, scratchLength);
    scratch[scratchLength++] = '\r';
    scratch[scratchLength++] = '\n';
  }

  private void room(int bytes) {
    if (scratch.length - scratchLength < bytes) {
      handOn();
    }
  }

  private void handOn() {
    handOn(scratch, 0, scratchLength);
    scratchLength = 0;
  }

  private void handOn(byte[] bytes, int offset, int length) {
    if (toStream) {
      stream.append(bytes, offset, length);
    }
    if (toFile) {
      file.append(bytes, offset, length);
    }
  }

  /** Words of a deletion, for {@link #also}: {@code name} is DEL or UNLINK. */
  public static Arguments deletion(String name, byte[] key) {
    return Arguments.of(name.getBytes(StandardCharsets.ISO_8859_1), key);
  }
}
