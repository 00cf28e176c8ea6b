package io.vigil.core.type.json;

import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Applies one operation to each match of a path. Deeper matches come first, because changing an
 * array shifts the positions of what is inside it.
 *
 * <p>As in RedisJSON, an error at one match keeps the changes to earlier ones. Such a command is
 * propagated although it failed, so it may fail only for reasons that every node shares.
 */
final class Update<R> {
  @FunctionalInterface
  interface Operation<R> {
    /** Returns the result for a match, or null. Must throw before it changes anything. */
    R apply(Value match);
  }

  private final Request request;
  private final Document document;
  private final JsonPath path;
  private final List<Value> matches;
  private final Predicate<Kind> applies;
  private final List<R> results;

  /** The operation {@code applies} to some kinds of values. */
  Update(Request request, Document document, JsonPath path, Predicate<Kind> applies) {
    this.request = request;
    this.document = document;
    this.path = path;
    this.matches = path.find(document.root(), request.budget);
    this.applies = applies;
    this.results = new ArrayList<>(matches.size());
    for (int i = 0; i < matches.size(); i++) {
      results.add(null);
    }
    if (matches.size() > 1) {
      request.chargeForChanges(targets(), 1);
    }
  }

  /** The indexes of the values, the deepest first and otherwise in their order. */
  static int[] deepestFirst(List<Value> values) {
    if (values.size() == 1) {
      return new int[1];
    }
    long[] keys = new long[values.size()];
    Arrays.setAll(keys, i -> (long) -values.get(i).depth() << 32 | i);
    Arrays.sort(keys);
    int[] order = new int[keys.length];
    Arrays.setAll(order, i -> (int) keys[i]);
    return order;
  }

  /** The matches that the operation applies to. */
  List<Value> targets() {
    List<Value> targets = new ArrayList<>(matches.size());
    for (Value match : matches) {
      if (applies.test(match.kind())) {
        targets.add(match);
      }
    }
    return targets;
  }

  /** Throws {@code error} if the path is a legacy one and has no match of the right kind. */
  Update<R> requireLegacyMatch(CommandError error) {
    if (path.isLegacy() && targets().isEmpty()) {
      throw error;
    }
    return this;
  }

  /**
   * Runs the operation and reports the effects. Returns false if it has replied with an error.
   *
   * @param countsNull whether a match counts as changed even without a result
   */
  boolean run(String event, boolean countsNull, Operation<R> operation) {
    request.budget.commit();
    boolean changed = false;
    for (int i : deepestFirst(matches)) {
      if (applies.test(matches.get(i).kind())) {
        try {
          results.set(i, operation.apply(document.refresh(matches.get(i))));
        } catch (CommandError e) {
          if (!changed) {
            throw e;
          }
          request.changed(event, 1);
          request.reply().error(e.text());
          return false;
        }
        changed |= countsNull || results.get(i) != null;
      }
    }
    request.finish(event, changed);
    return true;
  }

  /** One result for each match; null where the operation does not apply. */
  List<R> results() {
    return results;
  }

  /** The result for the last match that the operation applies to. */
  R lastResult() {
    int i = matches.size() - 1;
    while (!applies.test(matches.get(i).kind())) {
      i--;
    }
    return results.get(i);
  }

  /** Replies with all results, or with the last one for a legacy path. */
  void reply(Consumer<R> writer) {
    if (path.isLegacy()) {
      write(lastResult(), writer);
    } else {
      replyAll(writer);
    }
  }

  void replyAll(Consumer<R> writer) {
    request.reply().array(results.size());
    results.forEach(result -> write(result, writer));
  }

  private void write(R result, Consumer<R> writer) {
    if (result == null) {
      request.reply().nil();
    } else {
      writer.accept(result);
    }
  }
}
