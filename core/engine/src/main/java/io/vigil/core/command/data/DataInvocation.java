package io.vigil.core.command.data;

import io.vigil.core.acl.AclLog;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.base.Rng;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.keyspace.BlockedKeys.Need;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.keyspace.StringValues;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.Session;
import io.vigil.core.session.Transaction;
import io.vigil.core.session.Watches;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.Dispatcher;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A command on data. Beside the database it gives the handler words for its effects:
 *
 * <pre>
 *   dirty(n)              n changes were made; none at all: nothing is propagated
 *   modified(key)         whoever watches the key must know
 *   event(class, e, key)  a keyspace event
 *   rewrite(words)        what is propagated instead of the command itself
 *   alsoPropagate(words)  what is propagated besides, before the command's own words
 * </pre>
 *
 * <p>Effects must not depend on chance, on time or on what only this node knows.
 */
public final class DataInvocation extends Invocation {
  public static final CommandError STRING_TOO_LONG =
      new CommandError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");

  /** Why the stream of a primary cannot be gone on with where the data have reached their limit. */
  public static final String NO_ROOM = "no memory is left for its next command";

  private static final CommandError OUT_OF_MEMORY = new CommandError(MemoryBudget.OOM);
  private static final CommandError BAD_TIMEOUT =
      new CommandError("ERR timeout is not a float or out of range");

  private static final long WRITES = CommandFlag.WRITE.mask() | CommandFlag.MAY_REPLICATE.mask();
  private static final int SHARED_INTEGERS = 10_000;

  /** The objects around a copied element in a list or hash table. */
  private static final int ELEMENT_BYTES = 128;

  private static final int FEW_ELEMENTS = 100;

  private final Dispatcher dispatcher;
  private final Keyspace keyspace;
  private final EffectSink sink;
  private final BlockedCommands blockedCommands;
  private final SlicedReads slicedReads;
  private long dirty;
  private long workingBytes;
  private boolean needsCompaction;
  private boolean compacted;

  /** True while the command of a client that waited is tried again. */
  private boolean retrying;

  /** True when it found nothing. */
  private boolean stillWaits;

  /** The key for whose sake it is tried again, or null. */
  private ByteString wokenBy;

  /** Changes made by the commands of the running transaction that are over. */
  private long unitChanges;

  private Arguments rewritten;
  private boolean prevented;
  private boolean forced;

  /** Who is told of the effects. */
  private Recipients recipients = Recipients.ALL;

  /** The client whose script calls this command; null when a client sent it itself. */
  private Session client;

  private LongCommands longCommands;

  /** Null unless the command has used keys that it does not name; then those that it changed. */
  private List<byte[]> unnamedKeys;

  public DataInvocation(
      Services services, Dispatcher dispatcher, Keyspace keyspace, EffectSink sink) {
    super(services);
    this.dispatcher = dispatcher;
    this.keyspace = keyspace;
    this.sink = sink;
    this.blockedCommands = new BlockedCommands(keyspace.blockedKeys(), this::retry);
    this.slicedReads = new SlicedReads(services.env().timers(), services.sessions().budget());
  }

  public SlicedReads slicedReads() {
    return slicedReads;
  }

  // ---- Scripts ----

  /** Binds what becomes of commands that go on in later turns of the loop; once. */
  public void longCommands(LongCommands value) {
    longCommands = value;
  }

  /** True when this command may go on in later turns of the loop. */
  public boolean mayGoOnLater() {
    return (origin() == Origin.CLIENT || origin() == Origin.LOADING) && longCommands != null;
  }

  /** The core stays with this command for further turns of the loop, in which {@code work} is. */
  public void goOnLater(LongCommands.Work work) {
    longCommands.begin(this, work);
  }

  /** The command that waits for its client to speak goes on. */
  public void goOnWaiting() {
    longCommands.goOnWaiting();
  }

  /** The words of the command that has the core to itself for several turns. */
  public Arguments longCommandWords() {
    return longCommands.words();
  }

  /** The effects of what runs until {@link #endUnit} belong together. */
  public void beginUnit() {
    sink.beginUnit();
  }

  /** Ends what {@link #beginUnit} began. */
  public void endUnit() {
    sink.endUnit();
    if (!session().inTransaction()) {
      unitChanges = 0; // Not before they have gone out: a failure there must end the node.
    }
  }

  /** This command has made {@code changes} through another. */
  public void changedThrough(long changes) {
    unitChanges += changes;
  }

  /**
   * Runs the command of a script in a session of the script's own. Whoever runs the script has
   * judged it; no guard is asked.
   *
   * @param caller the client whose script it is
   * @param recipients who is told of its effects
   * @return how long it took
   */
  public long runForScript(
      Session own,
      Session caller,
      Arguments words,
      Command command,
      Origin origin,
      Recipients recipients) {
    begin(own, words, origin);
    become(words, command);
    client = caller;
    // In strong mode a write that is not replicated could be acknowledged and lost.
    this.recipients = keyspace.isLinearizable() ? Recipients.ALL : recipients;
    dispatcher.beginBurst(); // The time of the script's own code is not this command's.
    return callInUnit();
  }

  /**
   * Runs one command of a transaction or script. A failure that the dispatcher lets out has
   * interrupted a change or its propagation, so the enclosing command must not handle it as its
   * own.
   */
  private long callInUnit() {
    try {
      return dispatcher.call(this);
    } catch (RuntimeException | OutOfMemoryError failure) {
      throw Invariant.broken(describe(failure));
    }
  }

  /** Counts the call of a script that was refused. */
  public void countRefused(Command command) {
    dispatcher.countRejected(command);
  }

  // ---- Waiting for data ----

  /**
   * The word at {@code index}, seconds with a fraction, in milliseconds; 0 means to wait for ever.
   */
  public long timeoutMs(int index) {
    double seconds = real(index, BAD_TIMEOUT);
    double ms = Math.ceil(seconds * 1000);
    if (ms >= Long.MAX_VALUE) {
      throw new CommandError(Message.HUGE_TIMEOUT.in(redisVersion()));
    }
    if (ms < 0) {
      throw new CommandError("ERR timeout is negative");
    }
    return (long) ms;
  }

  /**
   * There is nothing yet in the keys at {@code firstKey} and after: the command waits, and will be
   * run again once one of them comes to be and is of the type.
   *
   * @return false where it may not wait: inside a transaction, or on the primary's link
   */
  public boolean waitForKeys(int firstKey, int count, ValueType type, long timeoutMs) {
    return waitFor(Need.KEY, firstKey, count, type, timeoutMs);
  }

  /** As {@link #waitForKeys}, for a key that may be there and has too little. */
  public boolean waitForMore(int key, ValueType type, long timeoutMs) {
    return waitFor(Need.MORE, key, 1, type, timeoutMs);
  }

  private boolean waitFor(Need need, int firstKey, int count, ValueType type, long timeoutMs) {
    if (retrying) {
      stillWaits = true;
      return true;
    }
    if (!mayBlock()) {
      return false;
    }
    Arguments words = beside(arguments()::retain);
    blockedCommands.block(this, words, firstKey, count, type, timeoutMs, need);
    return true;
  }

  /**
   * As {@link #waitForKeys}, for a command that is retried with other arguments.
   *
   * @param words the command's words as they shall be when it is run again; views will do
   * @param needsKey whether it must also be run again when a key is deleted
   */
  public boolean waitWithArguments(
      int firstKey, int count, ValueType type, Arguments words, long timeoutMs, boolean needsKey) {
    if (!mayBlock()) {
      return false;
    }
    Arguments kept = beside(words::retain);
    Need need = needsKey ? Need.KEY_OR_ITS_END : Need.KEY;
    blockedCommands.block(this, kept, firstKey, count, type, timeoutMs, need);
    return true;
  }

  /**
   * The command that waits for the stream at argument {@code index} must also be run again at a
   * time, even if nothing is added until then.
   */
  public void waitUntil(int index, long wallMs) {
    keyspace.blockedKeys().signalAt(databaseIndex(), arguments().copy(index), wallMs);
  }

  /** True while the command of a client that waited is run again. */
  public boolean isRunAgain() {
    return retrying;
  }

  /**
   * True when the command may take from the key at argument {@code index}: any at first, then only
   * the one that has come to be, whatever has become of the others.
   */
  public boolean mayTakeFrom(int index) {
    Arguments words = arguments();
    return wokenBy == null
        || redisVersion().retriesAllKeys()
        || wokenBy.contentEquals(words.array(index), words.offset(index), words.length(index));
  }

  /** The command that is run again has found nothing that it waits for. */
  public void keepWaiting() {
    stillWaits = true;
  }

  /** True when there is a value of the type at the key at argument {@code index}. */
  public boolean hasType(int index, ValueType type) {
    long record = database().lookupReadNoTouch(arguments(), index);
    return record != 0 && database().type(record) == type;
  }

  /** Ends the wait of those who wait for a key in vain. To be called between commands. */
  public void reviewBlocked(BlockedCommands.Judge judge) {
    blockedCommands.review(judge);
  }

  /** Serves clients that wait for keys that have come to be. To be called between commands. */
  public void serveBlocked() {
    if (keyspace.blockedKeys().hasReady()) {
      blockedCommands.serve(this);
    }
  }

  private boolean retry(Session client, Command command, Arguments words, ByteString key) {
    begin(client, words, Origin.CLIENT);
    become(words, command);
    Refusal refusal = dispatcher.recheck(this);
    if (refusal != null) {
      reply().error(refusal.text());
      return true;
    }
    retrying = true;
    keyspace.countUses(!client.isNoTouch());
    stillWaits = false;
    sink.retries(client);
    wokenBy = key;
    long nanos;
    try {
      nanos = dispatcher.callQuietly(this);
    } finally {
      retrying = false;
      wokenBy = null;
    }
    if (stillWaits) {
      sink.stillWaits();
    } else {
      sink.servedBlocked(this, nanos);
    }
    sink.retried();
    return !stillWaits;
  }

  @Override
  public void begin(Session client, Arguments words, Origin origin) {
    super.begin(client, words, origin);
    dirty = 0;
    workingBytes = 0;
    compacted = false;
    rewritten = null;
    prevented = false;
    forced = false;
    unnamedKeys = null;
    if (recipients != Recipients.ALL) {
      recipients = Recipients.ALL;
    }
    this.client = null;
  }

  @Override
  public Session client() {
    return client == null ? session() : client;
  }

  /** Index of the client's database. */
  public int databaseIndex() {
    return session().database();
  }

  /** The client's database. */
  public Database database() {
    return keyspace.database(session().database());
  }

  /** Another database, by its number, which must be in range. */
  public Database database(int index) {
    return keyspace.database(index);
  }

  public int databaseCount() {
    return keyspace.databaseCount();
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** The strings of the client's database. */
  public StringValues strings() {
    return database().strings();
  }

  public boolean isString(long record) {
    return database().type(record) == ValueType.STRING;
  }

  /** {@code record}, 0 for none, or the error WRONGTYPE when it is of another type. */
  public long require(long record, ValueType type) {
    if (record != 0 && database().type(record) != type) {
      throw CommandError.WRONG_TYPE;
    }
    return record;
  }

  /** The error of a command called with too many or too few words. */
  public CommandError wrongArity() {
    return CommandError.wrongArity(spec().name());
  }

  public CommandError invalidExpiry() {
    return new CommandError("ERR invalid expire time in '" + spec().name() + "' command");
  }

  public void limitArity(int maxCount) {
    if (count() > maxCount) {
      throw wrongArity();
    }
  }

  public double real(int index, CommandError otherwise) {
    Arguments words = arguments();
    double value =
        Numbers.parseDouble(words.array(index), words.offset(index), words.length(index));
    if (Double.isNaN(value)) {
      throw otherwise;
    }
    return value;
  }

  /** Chance, for commands that leave a choice to it. */
  public Rng rng() {
    return keyspace.rng();
  }

  /** {@code record}, or the error WRONGTYPE when it holds something else than a string. */
  public long requireString(long record) {
    if (!isString(record)) {
      throw CommandError.WRONG_TYPE;
    }
    return record;
  }

  /** The string in {@code record} as a number, or the error that it is none. */
  public long integerValue(long record) {
    StringValues strings = strings();
    if (strings.isInteger(requireString(record))) {
      return strings.integer(record);
    }
    if (strings.length(record) > Numbers.MAX_LONG_CHARS) {
      throw CommandError.NOT_INTEGER;
    }
    byte[] text = strings.bytes(record);
    if (!Numbers.isLong(text, 0, text.length)) {
      throw CommandError.NOT_INTEGER;
    }
    return Numbers.parseLong(text, 0, text.length, 0);
  }

  /** Longest string there may be: {@code proto-max-bulk-len}. */
  public long maxStringBytes() {
    return services().sessions().settings().protoMaxBulkBytes.get();
  }

  /** Refuses a string that would become longer than allowed. */
  public void requireStringSize(long bytes) {
    if (bytes > maxStringBytes() && !origin().mustObey()) {
      throw STRING_TOO_LONG;
    }
  }

  /**
   * Refuses what would take {@code bytes} more than the command itself has, where there is no room
   * for them. To be asked before the first change.
   */
  public void requireRoom(long bytes) {
    requireRoom(database(), bytes);
  }

  /** The same for what would be added to another database. */
  public void requireRoom(Database target, long bytes) {
    if (!hasRoom(target, bytes)) {
      throw noRoom(target, bytes);
    }
  }

  /**
   * True if neither the data limit nor the budget forbids adding {@code bytes} to {@code target}.
   * The budget does not apply to a command that must be obeyed.
   */
  public boolean hasRoom(Database target, long bytes) {
    if (origin().mustObey()) {
      return origin() == Origin.LOADING ? keyspace.canLoad(bytes) : keyspace.canTake(target, bytes);
    }
    if (!keyspace.canTake(target, bytes)) {
      return false;
    }
    long pages = keyspace.newPageBytes(bytes);
    return pages == 0 || pages + propagatedBytes() <= budget().freeBytes();
  }

  /**
   * What replicas and the AOF will take once the command has run. Scripts reserve that themselves.
   */
  private long propagatedBytes() {
    boolean fromClient = arguments() != null && origin() == Origin.CLIENT;
    return fromClient ? arguments().totalBytes() * sink.copies() : 0;
  }

  /**
   * The error to throw when the data have no room. If eviction can help, the command runs again.
   */
  public CommandError noRoom(Database target, long bytes) {
    if (origin().mustObey() && !compacted && dirty == 0) {
      needsCompaction = true;
    } else if (origin().mustObey() && origin() != Origin.SLOT_SOURCE) {
      session().fail(NO_ROOM);
    } else if (mayRetry() && bytes < budget().dataLimitBytes()) {
      session()
          .memory()
          .retryWith(new MemoryDemand(propagatedBytes(), session().memory().escalate(bytes)));
    }
    return OUT_OF_MEMORY;
  }

  /**
   * Requires {@code bytes} of heap for the duration of the command. Call before the first change.
   */
  public void requireBuffer(long bytes) {
    if (bytes > MemoryBudget.SMALL_BYTES
        && bytes > budget().availableBytes()
        && !origin().mustObey()) {
      throw noBuffer(bytes + workingBytes / 4); // More elements are likely to follow.
    }
  }

  /** As {@link #requireBuffer}, for one more element that the command keeps until it ends. */
  public void useBuffer(long bytes) {
    workingBytes += bytes + ELEMENT_BYTES;
    requireBuffer(workingBytes);
  }

  /** A copy of an element that the command keeps, counted by {@link #useBuffer}. */
  public byte[] copyOf(Item item) {
    useBuffer(item.length());
    return item.bytes();
  }

  /**
   * The error to throw when the budget has no room. If waiting can help, the command runs again.
   */
  public CommandError noBuffer(long bytes) {
    if (mayRetry()) {
      session()
          .memory()
          .retryWith(
              MemoryDemand.ofBuffers(session().memory().escalate(bytes) + budget().floorBytes()));
    }
    return new CommandError(budget().refusal());
  }

  /**
   * Call between writing a value to the reply and removing it, so that an overflow loses nothing.
   */
  public void requireReplyFits() {
    OutputBuffer output = reply().output();
    if (output.isOverflown() && mayBlock() && session().memory().causedOverflow(output)) {
      output.resume();
      throw noBuffer(output.droppedBytes() / 16 * 17);
    }
  }

  /**
   * True if the budget has room for copies of {@code count} of a collection's {@code size}
   * elements.
   */
  public boolean canCopyElements(long record, long count, long size) {
    return count <= FEW_ELEMENTS
        || count * (database().usage().memoryUsageBytes(record) / size + ELEMENT_BYTES)
            <= budget().availableBytes() / 2;
  }

  public MemoryBudget budget() {
    return services().sessions().budget();
  }

  /** A replayed command fitted where it first ran, perhaps only after compaction. */
  @Override
  protected boolean recover() {
    if (!needsCompaction) {
      return false;
    }
    needsCompaction = false;
    compacted = true;
    keyspace.compactUntil(() -> false);
    return true;
  }

  private boolean mayRetry() {
    return mayBlock() && !retrying && dirty == 0 && !hasReplied();
  }

  @Override
  protected void replyError(String text) {
    if (!session().memory().willRetry()) {
      super.replyError(text);
    }
  }

  /**
   * Makes something on the heap, beside the data, which {@code made} must not change: a command
   * that finds no room for it there is refused.
   */
  public <T> T beside(Supplier<T> made) {
    try {
      return made.get();
    } catch (OutOfMemoryError ignored) {
      throw OUT_OF_MEMORY;
    }
  }

  /** True when two words are equal. */
  public boolean sameWords(int one, int other) {
    return arguments().isSame(one, arguments(), other);
  }

  /** The word at {@code index} as the number of a database, or an error. */
  public int databaseArgument(int index) {
    int number = integer32(index);
    if (number < 0 || number >= keyspace.databaseCount()) {
      throw new CommandError("ERR DB index is out of range");
    }
    return number;
  }

  /**
   * True when a deadline lies in the past for a node that decides so itself: a primary serving
   * clients.
   */
  public boolean isPassed(long deadlineMs) {
    return deadlineMs <= nowMs()
        && !origin().mustObey()
        && keyspace.expiryMode() == ExpiryMode.DELETE;
  }

  /** True for a command in the form that a primary propagates, which may differ from a client's. */
  public boolean isReplayed() {
    return origin().mustObey() || session().isImportRun();
  }

  /** Counts what a past expiry time in this command has removed. */
  public void expiredAtOnce(int keys, int fields) {
    if (redisVersion().expiresPastTimesAtOnce()) {
      keyspace.stats().expiredKeys += keys;
      keyspace.stats().expiredFields += fields;
    }
  }

  /** True when an LFU policy is chosen: access clocks count frequency. */
  public boolean countsFrequency() {
    return keyspace.settings().lfu;
  }

  /**
   * References to the value, as Redis would count them: its small integers are one shared object.
   */
  public long referenceCount(long record) {
    boolean shared =
        keyspace.settings().sharesIntegers
            && isString(record)
            && strings().isInteger(record)
            && strings().integer(record) >= 0
            && strings().integer(record) < SHARED_INTEGERS;
    return shared ? Integer.MAX_VALUE : 1;
  }

  /** Says that {@code changes} changes were made. */
  public void dirty(long changes) {
    dirty += changes;
  }

  /** Reports a change of the key at {@code index} to watchers, subscribers and persistence. */
  public void changed(int index, NotifyClass type, String event, long changes) {
    modified(index);
    event(type, event, index);
    dirty(changes);
  }

  /** The key at argument {@code index} was changed or removed. */
  public void modified(int index) {
    Arguments words = arguments();
    modified(databaseIndex(), words.array(index), words.offset(index), words.length(index));
  }

  /** As {@link #modified(int)}, when only the TTLs of fields have changed. */
  public void expiryChanged(int index) {
    Arguments words = arguments();
    sink.expiryChanged(
        databaseIndex(), words.array(index), words.offset(index), words.length(index));
  }

  /** The key at argument {@code index} is unchanged, but WATCH and tracking must react. */
  public void touched(int index) {
    Arguments words = arguments();
    sink.touched(databaseIndex(), words.array(index), words.offset(index), words.length(index));
  }

  /** A key was changed or removed. */
  public void modified(byte[] key) {
    modified(databaseIndex(), key, 0, key.length);
  }

  /** A key that the command does not name was changed. The array must not change afterwards. */
  public void modifiedUnnamed(byte[] key) {
    readUnnamed();
    unnamedKeys.add(key);
    modified(key);
  }

  /** The reply depends on keys besides those that the command names. */
  public void readUnnamed() {
    if (unnamedKeys == null) {
      unnamedKeys = new ArrayList<>();
    }
  }

  /** Null if the command used only the keys that it names; otherwise the others that it changed. */
  public List<byte[]> unnamedKeys() {
    return unnamedKeys;
  }

  /** Tracks a key for client-side caching, for a command that finds its keys itself. */
  public void track(byte[] key) {
    if (services().tracking().concerns(client(), spec().flags())) {
      services().tracking().remember(client(), key);
    }
  }

  /** A key of another database was changed or removed. */
  public void modified(int database, byte[] key, int offset, int length) {
    sink.modified(database, key, offset, length);
    keyspace.blockedKeys().changed(database, key, offset, length);
  }

  /**
   * To be called before a database is emptied, or replaced by {@code replacement} (-1 for nothing).
   */
  public void modifiedDatabase(int database, int replacement) {
    sink.modifiedDatabase(database, replacement);
  }

  /** As {@link #modifiedDatabase}, for a database whose keys are about to be deleted. */
  public void flushing(int database) {
    sink.flushing(database);
    sink.modifiedDatabase(database, -1);
  }

  /** All keys of a database, or of all, are other ones or gone. */
  public void allKeysChanged() {
    sink.allKeysChanged();
  }

  /**
   * All data are gone: a snapshot of them is of no use any more, and a data file must not bring
   * them back.
   *
   * @return true if the data file holds the empty data set now, so that no change is unsaved
   */
  public boolean flushedEverything() {
    return sink.flushedEverything();
  }

  /** A keyspace event about the key at argument {@code index}. */
  public void event(NotifyClass type, String event, int index) {
    Arguments words = arguments();
    event(
        type, event, databaseIndex(), words.array(index), words.offset(index), words.length(index));
  }

  /** A keyspace event about {@code key}. */
  public void event(NotifyClass type, String event, byte[] key) {
    event(type, event, databaseIndex(), key, 0, key.length);
  }

  /** A keyspace event about a key of any database. */
  public void event(
      NotifyClass type, String event, int database, byte[] key, int offset, int length) {
    sink.event(type, event, database, key, offset, length);
  }

  /** Propagates {@code words} instead of the command. They must not change afterwards. */
  public void rewrite(byte[]... words) {
    rewritten = Arguments.of(words);
  }

  /**
   * Propagates {@code words} instead of the command; views must live as long as the command's own.
   */
  public void rewrite(Arguments words) {
    rewritten = words;
  }

  /**
   * Propagates {@code words} besides, in the client's database. They must not change afterwards.
   */
  public void alsoPropagate(byte[]... words) {
    alsoPropagateIn(databaseIndex(), words);
  }

  public void alsoPropagate(Arguments words) {
    sink.alsoPropagate(databaseIndex(), words.retain(), recipients());
  }

  /** Propagates {@code words} besides, in another database. They must not change afterwards. */
  public void alsoPropagateIn(int database, byte[]... words) {
    sink.alsoPropagate(database, Arguments.of(words), recipients());
  }

  /** True when what {@link #alsoPropagate} is given takes memory until the command is over. */
  public boolean keepsEffects() {
    return recipients() != Recipients.NONE && sink.isRecording();
  }

  /** Nothing of this command is propagated. */
  public void preventPropagation() {
    prevented = true;
  }

  @Override
  public void forcePropagation() {
    forced = true;
  }

  @Override
  public void propagateToReplicas() {
    forced = true;
    recipients = Recipients.of(false, recipients.includeReplicas());
  }

  /** Looks at keys for WATCH. */
  Watches.Keys watchedKeys() {
    return sink;
  }

  /**
   * Runs queued commands as one unit; this invocation then is the command again that it was.
   *
   * @return false when one of them goes on later, and the rest of the queue after it
   */
  boolean runQueue(List<Transaction.Queued> queue) {
    sink.beginUnit();
    unitChanges = 0;
    return runQueue(queue, 0);
  }

  /** Goes on with a queue, of which {@code first} commands have been run. */
  boolean runQueue(List<Transaction.Queued> queue, int first) {
    Session session = session();
    Arguments words = arguments();
    Command command = command();
    Origin origin = origin();
    boolean whole = true;
    for (int i = first; i < queue.size() && whole && !session.hasFailed(); i++) {
      Transaction.Queued queued = queue.get(i);
      begin(session, queued.arguments(), origin);
      become(queued.arguments(), queued.command());
      if (isStillAllowed()) {
        callInUnit();
        unitChanges += dirty;
      }
      whole = longCommands == null || !longCommands.isActive();
      if (!whole) {
        longCommands.thenQueue(command, words, queue, i + 1);
      }
    }
    begin(session, words, origin);
    become(words, command);
    if (whole) {
      sink.endUnit();
      unitChanges = 0;
    }
    return whole;
  }

  /** This invocation is, from now on, a command that has begun in an earlier turn of the loop. */
  public void resume(Session client, Arguments words, Command command, Origin origin) {
    begin(client, words, origin);
    become(words, command);
  }

  EffectSink sink() {
    return sink;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  /** The rights of a user may change between a command's queueing and EXEC: it is asked again. */
  private boolean isStillAllowed() {
    if (origin().mustObey()) {
      return origin() != Origin.PRIMARY_LINK || dispatcher.recheck(this) == null;
    }
    Denial denial =
        services()
            .access()
            .judge(session(), session().database(), command(), arguments(), AclLog.Context.MULTI);
    if (denial != null) {
      reply().error(denial.errorInExec());
    }
    return denial == null;
  }

  /** A write counts from its start, because it reports a change only after making it. */
  @Override
  protected boolean mayHaveChanged() {
    boolean writes =
        !spec().has(CommandFlag.RUNS_SCRIPT) && (spec().flagsOf(arguments()) & WRITES) != 0;
    return (writes && sink.isHeard()) || hasUnitChanged();
  }

  /** True if the running command, transaction or script has reported a change of the real data. */
  public boolean hasUnitChanged() {
    return (dirty + unitChanges > 0 || sink.hasUnitEffects()) && sink.isHeard();
  }

  /** Changes made so far by this command. */
  public long dirtyCount() {
    return dirty;
  }

  /** True when the command itself, or its rewriting, is to be propagated. */
  public boolean mustPropagate() {
    return (dirty > 0 || forced) && !prevented;
  }

  /** Who is told of the effects of this command; nobody of those that a file says. */
  public Recipients recipients() {
    return origin() == Origin.LOADING ? Recipients.NONE : recipients;
  }

  /** The words to propagate. */
  public Arguments propagatedWords() {
    return rewritten == null ? arguments() : rewritten;
  }
}
