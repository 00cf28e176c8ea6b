package io.vigil.core.search.aggregate;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.config.SearchSettings;
import io.vigil.core.env.Timers;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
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

  /** JavaScript clients hold an id in a double. */
  private static final long ID_MASK = (1L << 53) - 1;

  private final Map<Long, Cursor> open = new TreeMap<>();

  /** An index. Its cursors end with it, be it dropped, flushed or replaced. */
  public interface Owner {
    boolean isLive();
  }

  private final class Cursor {
    long id;
    Owner index;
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
      Timers.Timer.cancelIfSet(timer);
    }

    /** As in Redis, only a read that falls short is the last, even if it has no row. */
    void read(DataInvocation call) {
      boolean goesOn = results.remaining() >= count;
      call.reply().array(2);
      results.write(call.reply(), count);
      close();
      if (goesOn) {
        open.put(id, this);
        charge(results.heldBytes());
        timer = call.services().env().timers().schedule(maxIdleMs, this::close);
      }
      call.reply().integer(goesOn ? id : 0);
    }
  }

  /**
   * Replies with the first rows and the id. A count or time of 0 means the default. {@code guard}
   * throws if a later read is not allowed.
   */
  public void open(
      DataInvocation call,
      Owner index,
      Consumer<DataInvocation> guard,
      Results results,
      int count,
      long maxIdleMs) {
    Cursor cursor = new Cursor();
    cursor.count = count > 0 ? count : DEFAULT_COUNT;
    SearchSettings settings = call.keyspace().settings().search;
    long most = settings.cursorsPerIndex.get();
    if (results.remaining() >= cursor.count && count(index) >= most) {
      throw new CommandError("INDEX_CURSOR_LIMIT of " + most + " has been reached for an index");
    }
    while (cursor.id == 0 || open.containsKey(cursor.id)) {
      cursor.id = call.services().env().entropy().nextLong() & ID_MASK;
    }
    cursor.index = index;
    cursor.guard = guard;
    cursor.user = call.session().identity().name();
    cursor.results = results;
    cursor.maxIdleMs =
        Math.min(maxIdleMs > 0 ? maxIdleMs : Long.MAX_VALUE, settings.cursorMaxIdleMs.get());
    cursor.budget = call.budget();
    cursor.read(call);
  }

  /** Frees the cursors of indexes that have ended. */
  public void closeOrphans() {
    open.values().stream().filter(cursor -> !cursor.index.isLive()).toList().forEach(Cursor::close);
  }

  public long count(Owner index) {
    return open.values().stream().filter(cursor -> cursor.index == index).count();
  }

  public long count() {
    return open.values().stream().filter(cursor -> cursor.index.isLive()).count();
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
    return cursor != null
            && cursor.index.isLive()
            && cursor.user.equals(call.session().identity().name())
        ? cursor
        : null;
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
