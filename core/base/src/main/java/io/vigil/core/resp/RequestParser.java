package io.vigil.core.resp;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.SplitArguments;
import java.util.Arrays;
import java.util.List;

/**
 * Takes a client's byte stream apart into commands, inline or multibulk, with the limits and error
 * texts of Redis.
 *
 * <p>Bytes arrive in a buffer that belongs to the event loop. Whole commands are handed out as
 * views of that buffer, without a copy and without an object. What is left over at the end of a
 * burst, a command in part or commands of a client that must wait, is copied into an array of the
 * parser's own by {@link #retain}; later bytes are appended to it, and it is given up as soon as it
 * is used up. That array grows with the bytes that really came, unless the owner has reserved
 * memory for a long request and calls {@link #grow}.
 *
 * <pre>
 *   feed(buffer)  { next(arguments) == COMMAND: execute }*  retain()
 *
 *   [ rawStart ... bytes of the command being read ... position ... not yet looked at ... end )
 * </pre>
 *
 * <p>What outlasts a burst only for a moment, commands that go on at the next turn of the loop or a
 * piece in front of the next read, lies in an array borrowed from {@link SpareArrays}.
 *
 * <p>A half-read multibulk command keeps the places of the words it has, so that its bytes are
 * looked at once however they trickle in.
 */
public final class RequestParser {
  /** Longest inline request, and longest header line, in bytes. */
  public static final int INLINE_LIMIT = 64 * 1024;

  private static final int UNAUTHENTICATED_WORDS = 10;
  private static final int UNAUTHENTICATED_BULK = 16384;
  private static final int LONG_BULK = 32 * 1024;
  private static final int SMALL_ARRAY = 16 * 1024;
  private static final int OUTLINED_WORDS = 8;

  /** Room for the options that follow a long value. */
  private static final int TRAILER_BYTES = 256;

  /**
   * The index entries of one argument, here and in {@link Arguments}, while their arrays double.
   */
  private static final int INDEX_BYTES = 48;

  /** What one array can hold of a command, and beside it what else came with its last bytes. */
  private static final int LARGEST_COMMAND = Integer.MAX_VALUE - 2 * INLINE_LIMIT;

  /** What {@link #next} found. */
  public enum Outcome {
    COMMAND,
    /** A command of more bytes than may be kept for one: it was passed over. */
    TOO_LARGE,
    NEED_MORE,
    ERROR
  }

  private final SpareArrays spares;
  private byte[] buffer = Words.NO_BYTES;
  private boolean owned;

  /** True while {@link #buffer} is one of {@link #spares}. */
  private boolean borrowed;

  private int rawStart;
  private int position;
  private int end;

  /** Where the bytes of this burst begin, those of commands already handed out included. */
  private int burstStart;

  /** Bytes from {@link #position} on in which the end of a line was looked for in vain. */
  private int scanned;

  private boolean inMultibulk;
  private int wordsLeft;
  private long bulkLength = -1;

  /** True while the words of a command that is too large are passed over. */
  private boolean skipping;

  /** Gets the bytes that are passed over; null if they are dropped. */
  private Sink sink;

  /** Bytes of the present word that were passed over. */
  private long skippedBytes;

  /** Places, from {@link #rawStart}, of the words of a command that did not arrive at once. */
  private Words partial;

  private long maxBulkBytes = 512L * 1024 * 1024;
  private int maxCommandBytes = LARGEST_COMMAND;
  private boolean unauthenticated;
  private boolean fromPrimary;
  private ProtocolError error;

  // What the last command looked like on the wire.
  private int commandStart;
  private int commandEnd;

  // The part of the fed bytes that follows the own array, and how many before it were copied there.
  private byte[] rest;
  private int restOffset;
  private int restLength;
  private int copiedBytes;

  /** Takes the bytes of a request that the parser does not keep. */
  public interface Sink {
    void write(byte[] bytes, int offset, int length);
  }

  /** A growing list of slices. */
  private static final class Words {
    static final byte[] NO_BYTES = {};
    int[] offsets = new int[16];
    int[] lengths = new int[16];
    int count;

    void add(int offset, int length) {
      if (count == offsets.length) {
        offsets = Arrays.copyOf(offsets, count * 2);
        lengths = Arrays.copyOf(lengths, count * 2);
      }
      offsets[count] = offset;
      lengths[count++] = length;
    }
  }

  /** A parser that borrows nothing. */
  public RequestParser() {
    this(new SpareArrays(0));
  }

  /** A parser for complete commands that have passed the limits before. */
  public static RequestParser of(byte[] commands, int offset, int length) {
    RequestParser parser = new RequestParser();
    parser.maxBulkBytes(Long.MAX_VALUE);
    parser.feed(commands, offset, length);
    return parser;
  }

  public RequestParser(SpareArrays spares) {
    this.spares = spares;
  }

  /** Largest bulk taken, in bytes: {@code proto-max-bulk-len}. */
  public void maxBulkBytes(long bytes) {
    // Above that are only lengths that are no number.
    maxBulkBytes = Math.min(bytes, Long.MAX_VALUE - 2);
  }

  /**
   * Most bytes of a command with several words, about 2 GiB at most; larger ones are passed over. A
   * single word may be longer.
   */
  public void maxCommandBytes(long bytes) {
    maxCommandBytes = (int) Math.min(bytes, LARGEST_COMMAND);
  }

  /** While true, only small commands are taken: the client has yet to authenticate. */
  public void unauthenticated(boolean value) {
    unauthenticated = value;
  }

  /** Marks the stream of a primary: bulks of any length, no inline commands but empty lines. */
  public void fromPrimary(boolean value) {
    fromPrimary = value;
  }

  /** Gives the parser new bytes, valid until {@link #retain}. */
  public void feed(byte[] bytes, int offset, int length) {
    appendRest();
    if (end == rawStart) {
      buffer = bytes;
      owned = false;
      rawStart = offset;
      burstStart = offset;
      position = offset;
      end = offset + length;
      return;
    }
    if (!owned) {
      throw new IllegalStateException("bytes of an earlier burst were not retained");
    }
    copiedBytes = bytesToCopy(length);
    append(bytes, offset, copiedBytes);
    if (copiedBytes < length) {
      rest = bytes;
      restOffset = offset + copiedBytes;
      restLength = length - copiedBytes;
    }
  }

  /** Of a long read, only what probably completes the pending command is copied. */
  private int bytesToCopy(int length) {
    if (skipping || bulkLength > SpareArrays.ARRAY_BYTES) {
      return length;
    }
    long wanted = Math.max(0, position + bulkLength + 2 - end) + TRAILER_BYTES;
    return wanted + SpareArrays.LEAST_BYTES < length
            && end - rawStart + wanted <= SpareArrays.ARRAY_BYTES
        ? (int) wanted
        : length;
  }

  private void append(byte[] bytes, int offset, int length) {
    makeRoom(length);
    burstStart = rawStart;
    System.arraycopy(bytes, offset, buffer, end, length);
    end += length;
  }

  private void appendRest() {
    if (rest != null) {
      append(rest, restOffset, restLength);
      rest = null;
      restLength = 0;
    }
  }

  /** Continues in the fed array, if all that is pending came from there. */
  private void continueWithRest() {
    if (end - rawStart > copiedBytes) {
      appendRest();
      return;
    }
    giveBack();
    buffer = rest;
    owned = false;
    rawStart += restOffset - end;
    position += restOffset - end;
    burstStart = rawStart;
    end = restOffset + restLength;
    rest = null;
    restLength = 0;
  }

  /** Room for {@code length} more bytes in the own array, up to the end of a known bulk. */
  private void makeRoom(int length) {
    if (buffer.length - end >= length) {
      return;
    }
    int kept = end - rawStart;
    int needed = Math.addExact(kept, length);
    if (rawStart > 0 && buffer.length >= needed && buffer.length >= kept * 2L) {
      moveTo(buffer);
      return;
    }
    if (needed >= SpareArrays.LEAST_BYTES && needed <= SpareArrays.ARRAY_BYTES) {
      moveTo(spares.take());
      borrowed = true;
      return;
    }
    long capacity = Math.max(needed, Math.min(2L * kept, Integer.MAX_VALUE - 8));
    if (inMultibulk && bulkLength > SMALL_ARRAY) {
      capacity = Math.min(capacity, position - rawStart + bulkLength + 2);
    }
    moveTo(new byte[(int) Math.max(needed, capacity)]);
  }

  /** Bytes that can be fed without allocating. Call after {@link #retain}. */
  public int spareBytes() {
    return owned ? buffer.length - end : 0;
  }

  /** The size to {@link #grow} to: all of an announced long value, or else half as much again. */
  public long nextCapacity() {
    long kept = pendingBytes();
    if (!inLongBulk() || skipping) {
      return kept + kept / 2 + TRAILER_BYTES;
    }
    long before = position - rawStart;
    return before + bulkLength + 2 + (wordsLeft > 1 ? before / 2 + TRAILER_BYTES : 0);
  }

  /** Moves the pending bytes to an array of {@code capacity}. */
  public void grow(long capacity) {
    moveTo(new byte[Arithmetic.clamp(capacity, pendingBytes(), Integer.MAX_VALUE - 8)]);
    burstStart = 0;
  }

  /**
   * Drops the half-read request, which ends as {@link Outcome#TOO_LARGE}. False if it is not a
   * multibulk, whose end could be found without keeping it.
   */
  public boolean skipRequest() {
    if (!inMultibulk || skipping) {
      return false;
    }
    skipping = true;
    partial = new Words();
    rawStart = position;
    return true;
  }

  /** As {@link #skipRequest}, which must be possible, but all of its bytes go to {@code target}. */
  public void streamRequest(Sink target) {
    target.write(buffer, rawStart, position - rawStart);
    skipRequest();
    sink = target;
  }

  /**
   * True if the last command fills most of the parser's own array, which is then never changed
   * again, so that views of it stay valid.
   */
  public boolean giveUpArray() {
    boolean gives = owned && rest == null && !borrowed && commandLength() > buffer.length / 2;
    owned &= !gives;
    return gives;
  }

  /**
   * The complete words of the half-read request, and empty ones for the first few that it lacks.
   */
  public Arguments outline() {
    Arguments words = new Arguments();
    for (int i = 0; i < partialWords(); i++) {
      words.add(buffer, rawStart + partial.offsets[i], partial.lengths[i]);
    }
    for (int i = 0; inMultibulk && i < Math.min(wordsLeft, OUTLINED_WORDS); i++) {
      words.add(Words.NO_BYTES, 0, 0);
    }
    return words;
  }

  /** True in the middle of a request that is too large, whose bytes are not kept. */
  public boolean isSkipping() {
    return skipping;
  }

  /** A parser that reads {@code bytes}, and then what is pending here. */
  public RequestParser after(byte[] bytes, int offset, int length) {
    appendRest();
    byte[] all = new byte[length + pendingBytes()];
    System.arraycopy(bytes, offset, all, 0, length);
    System.arraycopy(buffer, rawStart, all, length, pendingBytes());
    RequestParser next = new RequestParser(spares);
    next.feed(all, 0, all.length);
    next.owned = true;
    return next;
  }

  /** A parser for a copy of what is pending here. It leaves a running command's bytes in place. */
  public RequestParser lookAhead() {
    byte[] all = Arrays.copyOfRange(buffer, rawStart, end + restLength);
    if (restLength > 0) {
      System.arraycopy(rest, restOffset, all, end - rawStart, restLength);
    }
    RequestParser copy = new RequestParser();
    copy.feed(all, 0, all.length);
    return copy;
  }

  /** Heap taken beyond {@link #heldBytes}: region rounding and the index of arguments. */
  public long overheadBytes() {
    return MemoryBudget.arrayBytes(heldBytes()) - heldBytes() + (long) INDEX_BYTES * partialWords();
  }

  private void moveTo(byte[] target) {
    System.arraycopy(buffer, rawStart, target, 0, end - rawStart);
    if (target != buffer) {
      giveBack();
    }
    buffer = target;
    position -= rawStart;
    end -= rawStart;
    rawStart = 0;
    owned = true;
  }

  private void giveBack() {
    if (borrowed) {
      spares.give(buffer);
      borrowed = false;
    }
  }

  /**
   * Ends a burst: copies what is left, so that the buffer given to {@link #feed} may be used again.
   * Views handed out before are void.
   */
  public void retain() {
    trim(false);
    burstStart = rawStart;
  }

  /** As {@link #retain}, of a client whose commands go on at the next turn of the loop. */
  public void retainForNextTurn() {
    trim(true);
    burstStart = rawStart;
  }

  private void trim(boolean forNextTurn) {
    appendRest();
    int kept = end - rawStart;
    if (kept == 0) {
      giveBack();
      buffer = Words.NO_BYTES;
      owned = true;
      rawStart = 0;
      position = 0;
      end = 0;
    } else if (!owned && forNextTurn && kept <= SpareArrays.ARRAY_BYTES) {
      moveTo(spares.take());
      borrowed = true;
    } else if (!owned || (borrowed ? !forNextTurn : rawStart > 0 && kept < buffer.length / 4)) {
      moveTo(new byte[kept]);
    }
  }

  /**
   * Reads the next command into {@code into}, which is cleared first. After ERROR the stream cannot
   * be read on.
   */
  public Outcome next(Arguments into) {
    Outcome outcome = read(into);
    if (outcome == Outcome.NEED_MORE && rest != null) {
      continueWithRest();
      return read(into);
    }
    return outcome;
  }

  private Outcome read(Arguments into) {
    into.clear();
    if (error != null) {
      return Outcome.ERROR;
    }
    if (partial == null && !fromPrimary) {
      rawStart = position;
    }
    while (position < end || inMultibulk) {
      Outcome outcome = inMultibulk || buffer[position] == '*' ? multibulk(into) : inline(into);
      if (outcome != Outcome.COMMAND) {
        return outcome;
      }
      if (into.count() > 0) {
        commandStart = rawStart;
        commandEnd = position;
        rawStart = position;
        return Outcome.COMMAND;
      }
      // An empty line or an empty array is skipped; on the link of a primary it counts as part of
      // the next command, whose bytes are passed on. A null array is a keepalive outside the
      // stream.
      if (!fromPrimary || (position - rawStart == 5 && buffer[rawStart + 1] == '-')) {
        rawStart = position;
      }
    }
    return Outcome.NEED_MORE;
  }

  /** The same, faster for ordinary requests. Clear {@code index} before the bytes change. */
  public Outcome next(Arguments into, RequestIndex index) {
    boolean atStart = position < end && !inMultibulk && !unauthenticated && error == null;
    int length = atStart && rest == null ? index.lengthAt(buffer, position, end) : 0;
    if (length == 0 || length > maxBulkBytes || length > maxCommandBytes) {
      return next(into);
    }
    index.take(into);
    commandStart = fromPrimary ? rawStart : position;
    position += length;
    commandEnd = position;
    rawStart = position;
    scanned = 0;
    return Outcome.COMMAND;
  }

  /** Takes the last command back, once: {@link #next} reads it anew. Only before the next feed. */
  public void stepBack() {
    rawStart = commandStart;
    position = commandStart;
    scanned = 0;
  }

  // ---- inline

  private Outcome inline(Arguments into) {
    int newline = find('\n');
    if ((newline < 0 ? end : newline) - position > INLINE_LIMIT) {
      return fail(ProtocolError.INLINE_TOO_BIG);
    }
    if (newline < 0) {
      return Outcome.NEED_MORE;
    }
    int lineEnd = newline > position && buffer[newline - 1] == '\r' ? newline - 1 : newline;
    if (fromPrimary && lineEnd > position) {
      return fail(ProtocolError.INLINE_FROM_PRIMARY);
    }
    if (!splitPlain(into, lineEnd)) {
      List<byte[]> words = SplitArguments.of(buffer, position, lineEnd - position);
      if (words == null) {
        return fail(ProtocolError.UNBALANCED_QUOTES);
      }
      into.clear();
      for (byte[] word : words) {
        into.add(word, 0, word.length);
      }
    }
    position = newline + 1;
    return Outcome.COMMAND;
  }

  /** Splits a line at blanks; false when it has quotes, which need more care. */
  private boolean splitPlain(Arguments into, int lineEnd) {
    int at = position;
    while (true) {
      while (at < lineEnd && SplitArguments.isSpace(buffer[at])) {
        at++;
      }
      if (at == lineEnd) {
        return true;
      }
      int start = at;
      for (; at < lineEnd; at++) {
        byte b = buffer[at];
        if (b == '"' || b == '\'') {
          return false;
        }
        if (b == ' ' || b == '\t' || b == '\r') {
          break;
        }
      }
      into.add(buffer, start, at - start);
    }
  }

  // ---- multibulk

  private Outcome multibulk(Arguments into) {
    if (!inMultibulk) {
      Outcome outcome = count();
      if (outcome != Outcome.COMMAND || !inMultibulk) {
        return outcome;
      }
    }
    while (wordsLeft > 0) {
      if (bulkLength < 0) {
        Outcome outcome = bulkHeader();
        if (outcome != Outcome.COMMAND) {
          return suspend(into, outcome);
        }
      }
      if (skipping) {
        if (!skipWord(into)) {
          return Outcome.NEED_MORE;
        }
        continue;
      }
      if (end - position < bulkLength + 2) {
        return suspend(into, Outcome.NEED_MORE);
      }
      int length = (int) bulkLength;
      if (partial != null) {
        partial.add(position - rawStart, length);
      } else {
        into.add(buffer, position, length);
      }
      position += length + 2;
      bulkLength = -1;
      wordsLeft--;
    }
    inMultibulk = false;
    if (skipping) {
      skipping = false;
      sink = null;
      partial = null;
      return Outcome.TOO_LARGE;
    }
    if (partial != null) {
      for (int i = 0; i < partial.count; i++) {
        into.add(buffer, rawStart + partial.offsets[i], partial.lengths[i]);
      }
      partial = null;
    }
    return Outcome.COMMAND;
  }

  /** Drops what is there of the present word, and all before it; false if more is to come. */
  private boolean skipWord(Arguments into) {
    if (partial == null || partial.count > 0) {
      into.clear();
      partial = new Words();
    }
    long wordBytes = bulkLength + 2;
    int there = (int) Math.min(end - position, wordBytes - skippedBytes);
    position += there;
    if (sink != null) {
      sink.write(buffer, rawStart, position - rawStart);
    }
    rawStart = position;
    skippedBytes += there;
    if (skippedBytes < wordBytes) {
      return false;
    }
    skippedBytes = 0;
    bulkLength = -1;
    wordsLeft--;
    return true;
  }

  /** Keeps the places of the words read so far. */
  private Outcome suspend(Arguments into, Outcome outcome) {
    if (outcome == Outcome.NEED_MORE && partial == null) {
      partial = new Words();
      for (int i = 0; i < into.count(); i++) {
        partial.add(into.offset(i) - rawStart, into.length(i));
      }
    }
    into.clear();
    return outcome;
  }

  /** Reads {@code *<count>}. */
  private Outcome count() {
    int lineEnd = find('\r');
    if ((lineEnd < 0 ? end : lineEnd) - position > INLINE_LIMIT) {
      return fail(ProtocolError.COUNT_TOO_BIG);
    }
    if (lineEnd < 0 || lineEnd + 1 >= end) {
      return Outcome.NEED_MORE;
    }
    long count = number(lineEnd);
    if (count > Integer.MAX_VALUE) {
      return fail(ProtocolError.INVALID_COUNT);
    }
    if (count > UNAUTHENTICATED_WORDS && unauthenticated) {
      return fail(ProtocolError.UNAUTHENTICATED_COUNT);
    }
    position = lineEnd + 2;
    scanned = 0;
    if (count > 0) {
      inMultibulk = true;
      wordsLeft = (int) count;
    }
    return Outcome.COMMAND;
  }

  /** Reads {@code $<length>}. */
  private Outcome bulkHeader() {
    int lineEnd = find('\r');
    if ((lineEnd < 0 ? end : lineEnd) - position > INLINE_LIMIT) {
      return fail(ProtocolError.BULK_HEADER_TOO_BIG);
    }
    if (lineEnd < 0 || lineEnd + 1 >= end) {
      return Outcome.NEED_MORE;
    }
    if (buffer[position] != '$') {
      return fail(ProtocolError.expectedBulk(buffer[position]));
    }
    long length = number(lineEnd);
    if (length < 0 || length > (fromPrimary ? LARGEST_COMMAND : maxBulkBytes)) {
      return fail(ProtocolError.INVALID_BULK);
    }
    if (length > UNAUTHENTICATED_BULK && unauthenticated) {
      return fail(ProtocolError.UNAUTHENTICATED_BULK);
    }
    position = lineEnd + 2;
    scanned = 0;
    bulkLength = length;
    if (length > roomFor(length)) {
      if (fromPrimary) {
        return fail(ProtocolError.TOO_LARGE);
      }
      skipping = true;
    }
    return Outcome.COMMAND;
  }

  /** Bytes that a word of this length may have after those before it. */
  private int roomFor(long length) {
    boolean bounded = length <= maxCommandBytes && !fromPrimary;
    return (bounded ? maxCommandBytes : LARGEST_COMMAND) - (position - rawStart);
  }

  /** The number between the mark at the position and the end of its line; too large if invalid. */
  private long number(int lineEnd) {
    int from = position + 1;
    int length = lineEnd - from;
    // One digit is by far the most frequent.
    if (length == 1 && buffer[from] >= '0' && buffer[from] <= '9') {
      return buffer[from] - '0';
    }
    return Numbers.parseLong(buffer, from, length, Long.MAX_VALUE);
  }

  /**
   * Index of {@code wanted} from the position on, or -1. A NUL byte hides what comes after it, as
   * it does in Redis.
   */
  private int find(char wanted) {
    byte[] bytes = buffer;
    int limit = end;
    int at = position + scanned;
    while (at < limit) {
      byte b = bytes[at];
      if (b == wanted) {
        scanned = 0;
        return at;
      }
      if (b == 0) {
        break;
      }
      at++;
    }
    scanned = at - position;
    return -1;
  }

  private Outcome fail(ProtocolError reason) {
    error = reason;
    return Outcome.ERROR;
  }

  /** Why the stream cannot be read on, after ERROR. */
  public ProtocolError error() {
    return error;
  }

  // ---- the bytes themselves

  /** Array that holds the last command as it came, until the next {@link #feed}. */
  public byte[] commandArray() {
    return buffer;
  }

  /** Where the last command starts in {@link #commandArray}. */
  public int commandOffset() {
    return commandStart;
  }

  /** Length of the last command on the wire, in bytes. */
  public int commandLength() {
    return commandEnd - commandStart;
  }

  /** Bytes given but not yet part of a command handed out. */
  public int pendingBytes() {
    return end - rawStart + restLength;
  }

  /** The first of the {@link #pendingBytes}; only when there are any. */
  public byte firstPending() {
    return rawStart < end ? buffer[rawStart] : rest[restOffset];
  }

  /** Bytes of the burst under way, commands that ran included, or what was left of the last one. */
  public int burstBytes() {
    return end - burstStart + restLength;
  }

  /** As {@link #burstBytes}, but of a long bulk that is half read only what there is of it. */
  public int queryBytes() {
    return inLongBulk() ? end - position : burstBytes();
  }

  /** True in a long bulk whose request will fit in one of the {@link SpareArrays}. */
  public boolean inMediumBulk() {
    return inLongBulk() && !skipping && nextCapacity() <= SpareArrays.ARRAY_BYTES;
  }

  /** True in the middle of a bulk that takes more than one read. */
  public boolean inLongBulk() {
    return inMultibulk && bulkLength >= LONG_BULK;
  }

  /** Bytes of memory kept between bursts. */
  public int heldBytes() {
    return owned ? buffer.length : 0;
  }

  /**
   * Bytes that the client has announced as the rest of a long bulk, beyond the memory held for it
   * already. They count as the client's, as in Redis, which makes room for them at once.
   */
  public long awaitedBytes() {
    return inLongBulk() && !skipping
        ? Math.max(0, position - rawStart + bulkLength + 2 - heldBytes())
        : 0;
  }

  /** Words of a half-read command, and the bytes they take: for the accounts of CLIENT LIST. */
  public int partialWords() {
    return partial == null ? 0 : partial.count;
  }

  /** The first bytes not yet part of a command, for what the log shows of a protocol error. */
  public byte[] pendingCopy() {
    return Arrays.copyOfRange(buffer, position, position + Math.min(end - position, INLINE_LIMIT));
  }
}
