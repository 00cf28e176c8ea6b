package io.vigil.core.type.stream;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.stream.Stream.Trim;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What XADD and XTRIM are told of trimming, and of XADD where it is told which ID.
 *
 * @param trim null for none
 * @param thresholdIndex of the word that says how far to trim
 * @param approximate whole nodes only
 * @param limit most entries to remove, 0 for no limit
 * @param references what becomes of those to entries that are removed; null where it is not said
 * @param sending which message of a producer the entry is; null where it is not said
 * @param createsKey false for NOMKSTREAM
 * @param idIndex of the word that is the ID
 * @param id that ID; null where the server is to make one
 */
record TrimOptions(
    Trim trim,
    int thresholdIndex,
    boolean approximate,
    long limit,
    References references,
    Sending sending,
    boolean createsKey,
    int idIndex,
    StreamId.Parsed id) {
  private static final byte[] MAXLEN = ascii("MAXLEN");
  private static final byte[] EXACT = {'='};
  private static final long LIMIT_NODES = 100;
  private static final long DEFAULT_LIMIT = 10_000;
  private static final long MAX_LIMIT = 1_000_000;

  private static final CommandError BOTH =
      new CommandError(
          "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
  private static final CommandError NEGATIVE_LENGTH =
      new CommandError("ERR The MAXLEN argument must be >= 0.");
  private static final CommandError NEGATIVE_LIMIT =
      new CommandError("ERR The LIMIT argument must be >= 0.");
  private static final CommandError LIMIT_ALONE =
      new CommandError(
          "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
  private static final CommandError NO_STRATEGY =
      new CommandError("ERR syntax error, XTRIM must be called with a trimming strategy");
  private static final CommandError LIMIT_EXACT =
      new CommandError("ERR syntax error, LIMIT cannot be used without the special ~ option");
  private static final CommandError SENT_TWICE =
      new CommandError("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
  private static final CommandError SENT_WITH_ID =
      new CommandError("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");

  /** The options in the grammar of a command, with those that it has besides. */
  static ArgumentSpec grammar(ArgumentSpec... more) {
    List<ArgumentSpec> all = new ArrayList<>(common());
    all.addAll(List.of(more));
    return block("trim", all.toArray(ArgumentSpec[]::new));
  }

  private static List<ArgumentSpec> common() {
    return List.of(
        oneOf("strategy", flag("maxlen", "MAXLEN"), flag("minid", "MINID").since("6.2.0")),
        oneOf("operator", flag("equal", "="), flag("approximately", "~")).optional(),
        arg("threshold", Type.STRING),
        arg("count", Type.INTEGER).token("LIMIT").since("6.2.0").optional());
  }

  /** The options of a command; {@code adds} for XADD. */
  static TrimOptions of(DataInvocation call, boolean adds) {
    return new Parser(call, adds).parse();
  }

  /** Reads words from left to right, as far as an ID. */
  private static final class Parser {
    private final DataInvocation call;
    private final boolean adds;
    private int at = 2;
    private Trim trim;
    private int thresholdIndex;
    private boolean approximate;
    private long limit;
    private boolean limitGiven;
    private References references;
    private Sending sending;
    private boolean createsKey = true;
    private StreamId.Parsed id;

    Parser(DataInvocation call, boolean adds) {
      this.call = call;
      this.adds = adds;
    }

    private boolean isCharacter(int index, char wanted) {
      return Streams.word(call, index).equals(String.valueOf(wanted));
    }

    TrimOptions parse() {
      for (; at < call.count(); at++) {
        boolean more = at + 1 < call.count();
        if (adds && isStar()) {
          break;
        } else if (call.is(at, "MAXLEN") && more) {
          threshold();
          trim = new Trim.ToLength(length());
        } else if (call.is(at, "MINID") && more) {
          threshold();
          trim = new Trim.ToId(Streams.id(call, at));
        } else if (call.is(at, "LIMIT") && more) {
          limit();
        } else if (adds && call.is(at, "NOMKSTREAM")) {
          createsKey = false;
        } else if (references == null && References.at(call, at) != null) {
          references = References.at(call, at);
        } else if (adds && Sending.at(call, at) != null) {
          sending();
        } else if (adds) {
          id();
          break;
        } else {
          throw CommandError.SYNTAX;
        }
      }
      checkTogether();
      return new TrimOptions(
          trim, thresholdIndex, approximate, limit, references, sending, createsKey, at, id);
    }

    private boolean isStar() {
      Arguments words = call.arguments();
      return words.length(at) > 0 && words.byteAt(at, 0) == '*' && isCharacter(at, '*');
    }

    /** Goes to the word that says how far to trim. */
    private void threshold() {
      if (trim != null) {
        throw BOTH;
      }
      at++;
      boolean more = at + 1 < call.count();
      approximate = more && isCharacter(at, '~');
      if (approximate || more && isCharacter(at, '=')) {
        at++;
      }
      thresholdIndex = at;
    }

    private long length() {
      long length = call.integer(at);
      if (length < 0) {
        throw NEGATIVE_LENGTH;
      }
      return length;
    }

    private void limit() {
      at++;
      limit = call.integer(at);
      if (limit < 0) {
        throw NEGATIVE_LIMIT;
      }
      limitGiven = true;
    }

    private void sending() {
      if (sending != null) {
        throw SENT_TWICE;
      }
      sending = Sending.at(call, at);
      sending.requireNames(call);
      at = sending.lastIndex();
    }

    private void id() {
      Arguments words = call.arguments();
      id = StreamId.parseWithOpenSeq(words.array(at), words.offset(at), words.length(at));
      if (id == null) {
        throw Streams.INVALID_ID;
      }
    }

    private void checkTogether() {
      if (sending != null && id != null && !call.isReplayed()) {
        throw SENT_WITH_ID;
      }
      if (limit != 0 && trim == null) {
        throw LIMIT_ALONE;
      }
      if (!adds && trim == null) {
        throw NO_STRATEGY;
      }
      if (call.isReplayed()) {
        limit = 0;
      } else if (limitGiven && !approximate) {
        throw LIMIT_EXACT;
      } else if (!limitGiven && approximate) {
        limit = defaultLimit();
      }
    }

    private long defaultLimit() {
      long nodeEntries = call.keyspace().config().streamNodeMaxEntries.get();
      if (nodeEntries <= 0) {
        return DEFAULT_LIMIT;
      }
      return Math.min(MAX_LIMIT, Math.min(MAX_LIMIT, nodeEntries) * LIMIT_NODES);
    }
  }

  /**
   * Trims the stream in a record; returns how many entries it has lost.
   *
   * @param lastId the stream's last ID before this command
   */
  long apply(DataInvocation call, long record, StreamId lastId) {
    StreamValues streams = Streams.values(call);
    if (references == null || references == References.KEEPREF) {
      return EventEntries.isNamed(call, 1) && !streams.get(record).groups().isEmpty()
          ? trimEvents(call, streams.change(record))
          : streams.trim(record, trim, approximate, limit);
    }
    // Redis removes one by one where it looks at references, and so trims exactly.
    if (streams.get(record).groups().isEmpty()) {
      return streams.trim(record, trim, false, limit);
    }
    return new ReferenceTrim(call, streams.change(record), this, lastId).run();
  }

  private long trimEvents(DataInvocation call, Stream stream) {
    Predicate<StreamId> counted =
        id -> {
          EventEntries.removing(call, stream, id);
          return true;
        };
    return stream.trim(trim, approximate, limit, counted, () -> false);
  }

  /**
   * The command in words that a Redis 7.0 knows too, which trim from the beginning as far as has
   * been trimmed here.
   *
   * @param length of the stream
   * @param added ID of the new entry; null for XTRIM
   */
  Arguments olderWords(Arguments words, long length, StreamId added) {
    Arguments older = new Arguments();
    addAll(older, words, 0, 2);
    if (trim != null) {
      add(older, MAXLEN);
      add(older, EXACT);
      add(older, Numbers.longBytes(length));
    }
    if (added != null) {
      add(older, added.bytes());
    }
    addAll(older, words, idIndex + 1, words.count());
    return older;
  }

  private static void addAll(Arguments target, Arguments words, int from, int to) {
    for (int i = from; i < to; i++) {
      target.add(words.array(i), words.offset(i), words.length(i));
    }
  }

  private static void add(Arguments target, byte[] word) {
    target.add(word, 0, word.length);
  }

  /**
   * Replaces words in what is propagated, so that it trims exactly as far as has been trimmed here.
   */
  void makeExact(Stream stream, byte[][] replaced) {
    replaced[thresholdIndex - 1] = EXACT;
    replaced[thresholdIndex] =
        switch (trim) {
          case Trim.ToLength to -> Numbers.longBytes(stream.length());
          case Trim.ToId to -> stream.firstStoredId().bytes();
        };
  }
}
