package io.vigil.core.type.json;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the JSON commands share while they run: keys, paths, values, limits and effects. */
final class Request {
  static final CommandError WRONG_KEY_TYPE = new CommandError("Existing key has wrong Redis type");
  static final CommandError NO_KEY =
      new CommandError("ERR could not perform this operation on a key that doesn't exist");
  static final CommandError NO_PATH = new CommandError("ERR Path does not exist");
  static final CommandError NO_ARRAY = noPathOr("not an array");
  static final CommandError NOT_A_STRING = wrongType(Kind.STRING);
  private static final CommandError NOT_AN_INTEGER = new CommandError("Couldn't parse as integer");

  static final ArgumentSpec KEY = keyArg("key");
  static final ArgumentSpec PATH = arg("path", Type.STRING);
  static final ArgumentSpec VALUE = arg("value", Type.STRING);

  /** Finding a value again after a change costs a step for each container beyond these. */
  private static final int FREE_DEPTH = 8;

  /** The steps of changing a value that the path has already matched. */
  private static final int REPEAT_STEPS = 32;

  private static final int FEW_MATCHES = 16;

  final DataInvocation call;
  final Budget budget;
  private final JsonValues values;

  /** Null, or the document size for which each key has been allowed work. */
  private Map<ByteString, Long> allowedBytes;

  Request(DataInvocation call) {
    this.call = call;
    this.budget = new Budget(call);
    this.values = JsonValues.of(call.database());
  }

  /** For a command that may name a key several times, which does not allow it more work. */
  static Request ofSeveralKeys(DataInvocation call) {
    Request request = new Request(call);
    request.allowedBytes = new TreeMap<>();
    request.budget.allowFor(call.arguments().totalBytes());
    return request;
  }

  static CommandError noPathOr(String problem) {
    return new CommandError("ERR Path does not exist or " + problem);
  }

  static CommandError wrongType(Kind expected) {
    return new CommandError("WRONGTYPE wrong type of path value - expected " + expected.wireName);
  }

  // ---- Declarations

  static CommandSpec.Builder declare(String name, int arity, String since, CommandFlag... flags) {
    return command(name)
        .module(BundledModule.JSON)
        .since(since)
        .arity(arity)
        .flags(flags)
        .categories(AclCategory.JSON)
        .complexity("O(N) where N is the size of the values that the path visits.");
  }

  static CommandSpec.Builder reading(String name, int arity, String since) {
    return declare(name, arity, since, CommandFlag.READONLY).keys(key(1).ro());
  }

  static CommandSpec.Builder writing(String name, int arity, String since) {
    return declare(name, arity, since, CommandFlag.WRITE).keys(key(1).rw());
  }

  /** A write that may store its arguments, once for each match of its path. */
  static CommandSpec.Builder growing(String name, int arity, String since) {
    return writing(name, arity, since).flags(CommandFlag.DENYOOM).growth(1, Request::growth);
  }

  /** What a command of the form {@code key path value...} stores beyond its arguments. */
  private static long growth(
      Command command, Arguments arguments, Database database, long longestString) {
    long bytes = arguments.totalBytes();
    long stored =
        arguments.count() < 4
            ? bytes
            : (bytes - arguments.length(0) - arguments.length(1) - arguments.length(2))
                * countMatches(arguments, database);
    return Math.max(0, Budget.withOverhead(Math.min(stored, Budget.MAX_DOCUMENT_BYTES)) - bytes);
  }

  /** An estimate of at least 1. A command that would fail here reports that when it runs. */
  private static long countMatches(Arguments arguments, Database database) {
    long record = database.peek(arguments, 1);
    if (record == 0 || database.type(record) != JsonValues.TYPE) {
      return 1;
    }
    Document document = new Document(JsonValues.of(database), arguments, 1, record);
    Budget budget = Budget.forEstimate();
    budget.allowFor(document.bytes());
    try {
      JsonPath path = PathParser.parse(arguments, 2);
      return path.isStatic() ? 1 : Math.max(1, path.find(document.root(), budget).size());
    } catch (CommandError e) {
      return 1 + budget.reservedBytes() / Matches.MATCH_BYTES;
    }
  }

  // ---- Arguments

  Document read(int index) {
    return open(index, call.database().lookupRead(call.arguments(), index));
  }

  Document write(int index) {
    return open(index, call.database().lookupWrite(call.arguments(), index));
  }

  /** The document of the first key, which must exist. */
  Document writeExisting() {
    Document document = write(1);
    if (!document.exists()) {
      throw NO_KEY;
    }
    return document;
  }

  Document open(int index, long record) {
    if (record != 0 && call.database().type(record) != JsonValues.TYPE) {
      throw WRONG_KEY_TYPE;
    }
    Document document = new Document(values, call.arguments(), index, record);
    long bytes = document.exists() ? document.bytes() : 0;
    if (allowedBytes != null) {
      ByteString key = ByteString.copyOf(call.arguments(), index);
      long allowed = allowedBytes.getOrDefault(key, 0L);
      allowedBytes.put(key, Math.max(allowed, bytes));
      bytes = Math.max(0, bytes - allowed);
    }
    budget.allowFor(bytes);
    return document;
  }

  /** The path at an argument; the legacy root if there is no such argument. */
  JsonPath path(int index) {
    return index < call.count() ? PathParser.parse(call.arguments(), index) : JsonPath.LEGACY_ROOT;
  }

  boolean isLegacy(int index) {
    return index >= call.count() || PathParser.isLegacy(call.arguments(), index);
  }

  JsonParser parser(int index) {
    Arguments arguments = call.arguments();
    return new JsonParser(
        arguments.array(index),
        arguments.offset(index),
        arguments.length(index),
        values.hasher(),
        budget);
  }

  long integer(int index) {
    return call.integer(index, NOT_AN_INTEGER);
  }

  // ---- Limits

  /** Charges for reading whole values, if there are several: they may overlap or repeat. */
  void chargeFor(List<Value> matches) {
    for (int i = 0; i < matches.size() && matches.size() > 1; i++) {
      budget.spend(matches.get(i).totalBytes() / Budget.BYTES_PER_STEP);
    }
  }

  /** Charges for making so many changes to each of several values. */
  void chargeForChanges(List<Value> targets, long changes) {
    if (targets.size() <= 1) {
      return;
    }
    for (Value target : targets) {
      budget.spend(changes * Math.max(0, target.depth() - FREE_DEPTH));
    }
    if (targets.size() > FEW_MATCHES) {
      chargeForRepeats(targets, changes);
    }
  }

  /** The size of a document bounds the number of its values, but not that of a path's matches. */
  private void chargeForRepeats(List<Value> targets, long changes) {
    long[] places = new long[targets.size()];
    Arrays.setAll(places, i -> targets.get(i).placeHash());
    Arrays.sort(places);
    long repeats = 0;
    for (int i = 1; i < places.length; i++) {
      repeats += places[i] == places[i - 1] ? 1 : 0;
    }
    budget.spend(repeats * changes * REPEAT_STEPS);
    // Any of them can make a narrow array be searched for an element that keeps it so.
    int narrowLength = 0;
    for (int i = 0; i < targets.size() && repeats > 0; i++) {
      Value target = targets.get(i);
      Value array = target.kind().isContainer() ? target : target.parent;
      narrowLength = Math.max(narrowLength, Document.isNarrow(array) ? array.length() : 0);
    }
    budget.spend(repeats * narrowLength);
  }

  /** Charges for storing an argument, which consists of so many values, at several places. */
  void chargeForCopies(int places, long bytes, long values) {
    budget.spend(Math.max(0, places - 1) * (bytes / Budget.BYTES_PER_STEP + values - 1));
  }

  /** Checks that a value that nests {@code depth} containers may be inside {@code parent}. */
  void requireDepth(Value parent, int depth) {
    if (depth > 0 && parent != null && parent.depth() + 1 + depth > budget.maxDepth()) {
      throw Budget.TOO_DEEP;
    }
  }

  // ---- Replies

  ReplyWriter reply() {
    return call.reply();
  }

  TextBuffer print(Value value, JsonPrinter.Style style) {
    TextBuffer text = new TextBuffer(budget);
    new JsonPrinter(text, style).value(value);
    return text;
  }

  // ---- Effects

  void changed(String event, int index) {
    call.changed(index, NotifyClass.MODULE, event, 1);
  }

  /** Ends a write to the first key. As in Redis, WATCH also reacts to one that changed nothing. */
  void finish(String event, boolean changed) {
    if (changed) {
      changed(event, 1);
    } else {
      call.touched(1);
    }
  }
}
