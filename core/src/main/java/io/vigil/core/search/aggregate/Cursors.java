package io.vigil.core.search.aggregate;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Timers;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One node's open cursors, and FT.CURSOR. A cursor holds finished rows, so later writes do not
 * change them. Ids are random: after a restart or failover an old one finds nothing.
 */
public final class Cursors {
  public static final int DEFAULT_COUNT = 1000;
  public static final long MAX_IDLE_MS = 300_000;
  public static final int MAX_PER_INDEX = 128;

  /** JavaScript clients hold an id in a double. */
  private static final long ID_MASK = (1L << 53) - 1;

  private final Map<Long, Cursor> open = new TreeMap<>();

  private final class Cursor {
    long id;
    String index;
    String user;
    Consumer<DataInvocation> guard;
    Results results;
    int count;
    long maxIdleMs;
    MemoryBudget budget;
    long chargedBytes;
    Timers.Timer timer;

    void charge(long bytes) {
      budget.charge(bytes - chargedBytes);
      chargedBytes = bytes;
    }

    void close() {
      open.remove(id);
      charge(0);
      if (timer != null) {
        timer.cancel();
      }
    }

    void read(DataInvocation call) {
      call.reply().array(2);
      results.write(call.reply(), count);
      close();
      if (results.remaining() > 0) {
        open.put(id, this);
        charge(results.heldBytes());
        timer = call.services().env().timers().schedule(maxIdleMs, this::close);
      }
      call.reply().integer(results.remaining() > 0 ? id : 0);
    }
  }

  /**
   * Replies with the first rows and the id. A count or time of 0 means the default. {@code guard}
   * throws if a later read is not allowed.
   */
  public void open(
      DataInvocation call,
      String index,
      Consumer<DataInvocation> guard,
      Results results,
      int count,
      long maxIdleMs) {
    Cursor cursor = new Cursor();
    cursor.count = count > 0 ? count : DEFAULT_COUNT;
    if (results.remaining() > cursor.count && count(index) >= MAX_PER_INDEX) {
      throw new CommandError(
          "INDEX_CURSOR_LIMIT of " + MAX_PER_INDEX + " has been reached for an index");
    }
    while (cursor.id == 0 || open.containsKey(cursor.id)) {
      cursor.id = call.services().env().entropy().nextLong() & ID_MASK;
    }
    cursor.index = index;
    cursor.guard = guard;
    cursor.user = call.session().identity().name();
    cursor.results = results;
    cursor.maxIdleMs = maxIdleMs > 0 ? Math.min(maxIdleMs, MAX_IDLE_MS) : MAX_IDLE_MS;
    cursor.budget = call.budget();
    cursor.read(call);
  }

  public void dropIndex(String index) {
    of(index).forEach(Cursor::close);
  }

  public int count(String index) {
    return of(index).size();
  }

  public int count() {
    return open.size();
  }

  private List<Cursor> of(String index) {
    return open.values().stream().filter(cursor -> cursor.index.equals(index)).toList();
  }

  public CommandSpec spec() {
    ArgumentSpec index = ArgumentSpec.arg("index", ArgumentSpec.Type.STRING);
    ArgumentSpec id = ArgumentSpec.arg("cursor_id", ArgumentSpec.Type.INTEGER);
    ArgumentSpec count =
        ArgumentSpec.arg("read_size", ArgumentSpec.Type.INTEGER).token("COUNT").optional();
    return declare("FT.CURSOR", -2, "Reads or deletes the cursor of an aggregation.")
        .routing(Routing.QUERY)
        .container(
            declare("READ", -4, "Returns the next rows of a cursor.")
                .flags(CommandFlag.READONLY)
                .categories(AclCategory.SEARCH)
                .arguments(index, id, count)
                .handler((DataInvocation call) -> read(call)),
            declare("DEL", 4, "Deletes a cursor.")
                .flags(CommandFlag.READONLY)
                .categories(AclCategory.SEARCH)
                .arguments(index, id)
                .handler((DataInvocation call) -> delete(call)));
  }

  private static CommandSpec.Builder declare(String name, int arity, String summary) {
    return CommandSpec.command(name.toLowerCase(Locale.ROOT))
        .module(BundledModule.SEARCH)
        .since("1.1.0")
        .arity(arity)
        .summary(summary)
        .complexity("O(N) for N rows returned");
  }

  /** Null if the user has no such cursor. */
  private Cursor find(DataInvocation call) {
    Cursor cursor = open.get(call.integer(3, new CommandError("Bad cursor ID")));
    return cursor != null && cursor.user.equals(call.session().identity().name()) ? cursor : null;
  }

  private void read(DataInvocation call) {
    if (call.count() != 4 && (call.count() != 6 || !call.is(4, "COUNT"))) {
      throw CommandError.SYNTAX;
    }
    long count = call.count() == 6 ? call.integer(5, new CommandError("Bad value for COUNT")) : 0;
    Cursor cursor = find(call);
    if (cursor == null) {
      throw new CommandError("Cursor not found, id: " + call.text(3));
    }
    cursor.guard.accept(call);
    if (cursor.results.protocol() != call.reply().protocol()) {
      throw new CommandError("ERR the cursor was opened with RESP" + cursor.results.protocol());
    }
    int rows = count > 0 ? (int) Math.min(count, Integer.MAX_VALUE) : cursor.count;
    call.requireBuffer(cursor.results.replyBytes(rows));
    cursor.count = rows;
    cursor.read(call);
  }

  private void delete(DataInvocation call) {
    Cursor cursor = find(call);
    if (cursor == null) {
      throw new CommandError("Cursor does not exist");
    }
    cursor.close();
    call.reply().ok();
  }
}
