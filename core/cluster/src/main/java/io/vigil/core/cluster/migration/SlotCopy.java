package io.vigil.core.cluster.migration;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.aof.CommandsTarget;
import io.vigil.core.persist.aof.ValueTooLarge;
import io.vigil.core.persist.store.PartsWriter;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SnapshotRun;
import io.vigil.core.persist.store.SnapshotTarget;
import io.vigil.core.persist.store.TemporaryParts;
import io.vigil.core.persist.store.ValueTarget;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.replication.UsageReports;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataType.Rewrite;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.ModuleType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes a snapshot of some slots as the commands that create its keys on the target. ADR 8 says
 * which value takes which form. Encoding runs in the snapshot's jobs, and delivery in the core.
 */
public final class SlotCopy implements ValueTarget, SnapshotRun.Done {
  /** Holds every listpack and intset at the default limits. */
  private static final int PART_BYTES = 128 << 10;

  private static final int MAX_RESTORE_BYTES = 64 << 20;
  private static final int ALWAYS_FITS_BYTES = 1 << 20;

  private enum Form {
    /** The value is collected for one RESTORE, until it turns out to be too long. */
    RESTORE,
    COMMANDS,
    PARTS
  }

  private final SlotData.Copy receiver;
  private final MemoryBudget budget;
  private final DataTypes types;
  private final String moveId;
  private final boolean betweenShards;
  private final boolean lfu;
  private final boolean hasLongElements;
  private final long maxElementBytes;
  private final long maxRestoreBytes;

  private final OutputBuffer output = new OutputBuffer();
  private final CommandWriter commands = new CommandWriter(new ReplyWriter(output));
  private final StringBatch strings;

  /** Reads the values that travel as commands from {@link #rewriterInput}, an RDB of its own. */
  private final CommandsTarget rewriter;

  private final RdbEncoder rewriterInput = new RdbEncoder(false);

  /** The bytes of the current value that are not yet in a command. */
  private RdbEncoder value = new RdbEncoder(false);

  /** Null between values. */
  private Form form;

  private Entry entry;

  /** Only for a value in {@link Form#PARTS}. */
  private PartsWriter parts;

  /**
   * @param type null for a string
   * @param usage the LFU counter, or else the idle time in seconds
   */
  private record Entry(
      int database,
      byte[] key,
      DataType type,
      int rdbType,
      int rdbVersion,
      Encoding encoding,
      long deadlineMs,
      int usage) {}

  /**
   * @param moveId makes the names of temporary keys unique
   * @param betweenShards true if the target and its replicas are known to run Vigil
   */
  public SlotCopy(
      Persistence persistence,
      MemoryBudget budget,
      String moveId,
      boolean betweenShards,
      SlotData.Copy receiver) {
    Keyspace keyspace = persistence.keyspace();
    this.receiver = receiver;
    this.budget = budget;
    this.types = persistence.types();
    this.moveId = moveId;
    this.betweenShards = betweenShards;
    this.lfu = keyspace.settings().lfu;
    this.strings = new StringBatch(output, lfu);
    this.hasLongElements = keyspace.memory().hasLongElements();
    // Each side makes several copies of a command's argument.
    this.maxElementBytes =
        Math.max(keyspace.memory().readBufferBytes(), budget.availableBytes() / 4);
    this.maxRestoreBytes =
        betweenShards
            ? PART_BYTES
            : Arithmetic.clamp(budget.availableBytes() / 16, PART_BYTES, MAX_RESTORE_BYTES);
    this.rewriter = new CommandsTarget(types, new Rewritten(), new byte[0]);
    rewriter.limit(maxElementBytes, Long.MAX_VALUE);
    rewriterInput.signature(RdbFormat.NEWEST_VERSION);
  }

  // ---- in jobs

  @Override
  public boolean takeImage(ImageBuffer image) {
    boolean batched = betweenShards && StringBatch.accepts(image);
    if (batched) {
      strings.add(image, usageOf(image));
    }
    return batched;
  }

  private int usageOf(ImageBuffer image) {
    return lfu ? image.frequency() : (int) image.idleSeconds();
  }

  @Override
  public void beginValue(ImageBuffer image, int rdbType, int rdbVersion) throws IOException {
    int keyAt = image.keyOffset();
    if (image.keyLength() > maxElementBytes / 2) {
      throw new KeyTooLarge(image.array(), keyAt, image.keyLength());
    }
    entry =
        new Entry(
            image.database(),
            Arrays.copyOfRange(image.array(), keyAt, keyAt + image.keyLength()),
            types.ofCode(image.typeCode()),
            rdbType,
            rdbVersion,
            image.encoding(),
            image.deadlineMs(),
            usageOf(image));
    commands.beginKey(entry.key);
    if (betweenShards || largeForm() == Form.PARTS) {
      form = Form.RESTORE;
      value.octet(rdbType);
    } else {
      beginCommands();
    }
  }

  private Form largeForm() {
    if (entry.type == null) {
      return Form.COMMANDS;
    }
    boolean rewrites =
        betweenShards
            ? entry.type.rewrite() == Rewrite.EXACT && !hasLongElements
            : entry.type.rewrite() != Rewrite.RESTORE;
    return rewrites ? Form.COMMANDS : Form.PARTS;
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    if (form == Form.RESTORE && value.size() + (long) length > maxRestoreBytes) {
      RdbEncoder collected = value;
      value = new RdbEncoder(false);
      if (largeForm() == Form.COMMANDS) {
        beginCommands();
      } else {
        beginParts();
      }
      write(collected.array(), 1, collected.size() - 1); // Without its type.
    }
    if (form == Form.RESTORE) {
      value.raw(source, offset, length);
    } else if (form == Form.PARTS) {
      parts.write(source, offset, length);
    } else if (form == Form.COMMANDS) {
      rewriterInput.raw(source, offset, length);
      if (rewriterInput.size() >= PART_BYTES / 2) {
        rewrite();
      }
    }
  }

  @Override
  public void endValue() throws IOException {
    switch (form) {
      case RESTORE -> restore();
      case PARTS -> joinParts();
      case COMMANDS -> {
        // The reader ends a module's value only when it sees what follows.
        rewriterInput.selectDatabase(entry.database);
        if (betweenShards) {
          rewrite();
          sendUsage();
        }
      }
    }
    form = null;
  }

  @Override
  public void note(ValueNote note) throws IOException {
    rewrite();
    note.writeCommand(new ReplyWriter(output));
  }

  private void beginCommands() {
    form = Form.COMMANDS;
    rewriterInput.selectDatabase(entry.database);
    long deadlineMs = entry.deadlineMs == Database.NO_DEADLINE ? RdbEntry.NONE : entry.deadlineMs;
    rewriterInput.metadata(deadlineMs, RdbEntry.NONE, (int) RdbEntry.NONE);
    rewriterInput.octet(entry.rdbType);
    rewriterInput.string(entry.key, 0, entry.key.length);
  }

  private void rewrite() throws IOException {
    try {
      rewriter.write(rewriterInput.array(), 0, rewriterInput.size());
    } catch (ValueTooLarge tooLarge) {
      throw new KeyTooLarge(entry.key, 0, entry.key.length);
    }
    rewriterInput.clear();
  }

  private void restore() {
    if (betweenShards && !(entry.type instanceof ModuleType)) {
      DumpPayload.addEncoding(value, entry.encoding.code());
    }
    byte[] payload = DumpPayload.of(value, entry.rdbVersion);
    value.clear();
    // The TTL of a newer payload follows it, since replicas may get that in a script.
    boolean expiresLater =
        entry.deadlineMs != Database.NO_DEADLINE && entry.rdbVersion > RdbFormat.WRITTEN_VERSION;
    ReplyWriter arguments = commands.command(5, "RESTORE");
    arguments.bulkInteger(
        expiresLater || entry.deadlineMs == Database.NO_DEADLINE ? 0 : entry.deadlineMs);
    arguments.bulk(payload);
    arguments.bulk("ABSTTL");
    arguments.bulk(lfu ? "FREQ" : "IDLETIME");
    arguments.bulkInteger(entry.usage);
    if (expiresLater) {
      sendDeadline();
      sendUsage();
    }
  }

  private void beginParts() {
    form = Form.PARTS;
    byte[] key = entry.key;
    ReplyWriter out = new ReplyWriter(output);
    parts =
        new PartsWriter(
            entry.rdbVersion,
            entry.rdbType,
            PART_BYTES,
            index -> TemporaryParts.name(key, moveId, index),
            List.of(),
            command -> {
              out.array(command.size());
              command.forEach(out::bulk);
            });
  }

  private void joinParts() throws IOException {
    parts.finish(entry.key);
    parts = null;
    sendDeadline();
    sendUsage();
  }

  private void sendDeadline() {
    if (entry.deadlineMs != Database.NO_DEADLINE) {
      commands.command(1, "PEXPIREAT").bulkInteger(entry.deadlineMs);
    }
  }

  /** Follows the key's last command, since each one counts as a use. */
  private void sendUsage() {
    if (betweenShards) {
      new UsageReports.Builder(lfu)
          .add(entry.database, entry.key, entry.usage)
          .moveTo(new ReplyWriter(output));
    }
  }

  @Override
  public void finish() throws IOException {
    rewrite();
    strings.flush();
  }

  @Override
  public void abandon() {
    // The receiver learns that the copy is incomplete.
  }

  @Override
  public Delivery endJob() {
    List<byte[]> pieces = new ArrayList<>();
    while (!output.isEmpty()) {
      int at = output.headOffset();
      int length = output.headLength();
      pieces.add(Arrays.copyOfRange(output.headArray(), at, at + length));
      output.consume(length);
    }
    long heldBytes = rewriter.heldBytes() + value.size() + (parts == null ? 0 : parts.heldBytes());
    Entry last = entry;
    return resume -> {
      boolean more = receiver.take(pieces, heldBytes, resume);
      if (heldBytes > ALWAYS_FITS_BYTES && budget.availableBytes() < 0) {
        new KeyTooLarge(last.key, 0, last.key.length).tell(receiver);
      }
      return more;
    };
  }

  /** Passes the rewriter's commands on. */
  private final class Rewritten implements SnapshotTarget {
    @Override
    public void write(byte[] source, int offset, int length) {
      output.write(source, offset, length);
    }

    @Override
    public void finish() {}

    @Override
    public void abandon() {}
  }

  // ---- in the core

  @Override
  public void ended(IOException failure, boolean cancelled) {
    if (failure instanceof KeyTooLarge tooLarge) {
      tooLarge.tell(receiver);
    }
    receiver.ended(cancelled ? "it was cancelled" : failure == null ? null : failure.getMessage());
  }

  private static final class KeyTooLarge extends IOException {
    private final int slot;

    KeyTooLarge(byte[] key, int offset, int length) {
      super(SlotMigration.shownKey(key, offset, length));
      slot = KeySlot.of(key, offset, length);
    }

    void tell(SlotData.Copy receiver) {
      receiver.tooLarge(slot, getMessage());
    }
  }
}
