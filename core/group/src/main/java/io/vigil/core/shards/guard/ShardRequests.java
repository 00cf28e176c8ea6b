package io.vigil.core.shards.guard;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.SlotKeys;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Routing;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Runs a router's {@link LocalSlots#PART} and {@link LocalSlots#SCRIPT} as the commands that they
 * stand for, so that those commands' rights and guards apply.
 */
public final class ShardRequests implements CommandRunner {
  private static final byte[] DEL = Ascii.bytes("DEL");

  private final CommandRunner core;
  private final CommandTable table;
  private final LoadedScripts scripts;
  private final int spreadDatabase;

  /** The request that is running, or null for an ordinary command. */
  private Arguments request;

  private BitSet part;

  /** See {@link LocalSlots#ONLY}. */
  private boolean only;

  public ShardRequests(
      CommandRunner core, CommandTable table, LoadedScripts scripts, int spreadDatabase) {
    this.spreadDatabase = spreadDatabase;
    this.table = table;
    this.core = core;
    this.scripts = scripts;
  }

  @Override
  public void run(Session session, Arguments sent) {
    if (session.inTransaction()) {
      core.run(session, sent);
    } else if (LocalSlots.isPart(sent) && coversKeyspace(table.find(sent, 2))) {
      String ranges = sent.text(1, SlotRanges.MAX_TEXT_BYTES + 1);
      only = ranges.startsWith(LocalSlots.ONLY);
      part = SlotRanges.parse(only ? ranges.substring(LocalSlots.ONLY.length()) : ranges);
      Arguments inner = new Arguments();
      for (int i = 2; i < sent.count(); i++) {
        inner.add(sent.array(i), sent.offset(i), sent.length(i));
      }
      runAs(session, sent, part == null ? sent : inner);
    } else if (LocalSlots.isScript(sent)) {
      String name = session.identity().mayRun("eval") ? "EVAL" : "EVAL_RO";
      runAs(session, sent, Arguments.of(Ascii.bytes(name), sent.copy(1), Ascii.bytes("0")));
    } else {
      core.run(session, sent);
    }
  }

  private static boolean coversKeyspace(Command command) {
    return command != null && command.routing().kind().coversKeyspace();
  }

  private void runAs(Session session, Arguments sent, Arguments command) {
    request = sent;
    core.run(session, command);
    request = null;
    part = null;
    Arguments postponed = session.input().postponed();
    if (postponed != null && !postponed.isSame(0, sent, 0)) {
      session.input().postponeInstead(sent);
    }
  }

  /** The slots to which the running command is confined, or null. */
  BitSet part() {
    return part;
  }

  /** True if the running flush leaves the slots outside its {@link #part}. */
  boolean flushesOnlyPart() {
    return part != null && only;
  }

  /**
   * True if the router sends the running command to all shards, and this is not the part that the
   * first group gets first.
   */
  public boolean isFurtherPart(Session session, Command command, boolean onFirstGroup) {
    if (part != null) {
      return only || !onFirstGroup;
    }
    Routing.Kind kind = command.routing().kind();
    return !onFirstGroup
        && (kind == Routing.Kind.DIAGNOSTIC || kind == Routing.Kind.MONITOR)
        && (session.isRelayed() || session.client() != null)
        && !session.inTransaction();
  }

  boolean onlyCaches() {
    return request != null && part == null;
  }

  /** What the client has sent for the running command. */
  Arguments asSent(Arguments command) {
    return request == null ? command : request;
  }

  public CommandSpec adapt(CommandSpec spec) {
    if (spec.routing() == null) {
      return spec;
    }
    return switch (spec.routing().kind()) {
      case KEYS, DBSIZE, RANDOMKEY, SCAN -> spec.withHandler(in -> runInPart(spec, in));
      case FLUSHDB, FLUSHALL -> spec.withHandler(in -> flush(spec, (DataInvocation) in));
      case EVAL -> spec.withHandler(in -> runOrCache(spec, (DataInvocation) in));
      default -> spec;
    };
  }

  private void runInPart(CommandSpec spec, CommandContext in) {
    if (part == null) {
      spec.handler().run(in);
      return;
    }
    BitSet others = (BitSet) part.clone();
    others.flip(0, KeySlot.COUNT);
    ((DataInvocation) in).keyspace().withUnservedSlots(others, () -> spec.handler().run(in));
  }

  private void flush(CommandSpec spec, DataInvocation in) {
    if (!flushesOnlyPart()) {
      spec.handler().run(in);
      return;
    }
    boolean hasMode = in.count() == 2 && (in.is(1, "SYNC") || in.is(1, "ASYNC"));
    // In another database, the guard has not checked the slots of FLUSHDB.
    if ((in.count() > 1 && !hasMode)
        || (spec.routing().kind() == Routing.Kind.FLUSHDB
            && in.databaseIndex() != spreadDatabase)) {
      throw CommandError.SYNTAX;
    }
    SlotKeys keys = in.keyspace().database(spreadDatabase).slotKeys();
    Consumer<byte[]> deleted =
        key -> {
          in.modified(spreadDatabase, key, 0, key.length);
          in.alsoPropagateIn(spreadDatabase, DEL, key);
        };
    in.preventPropagation();
    part.stream().forEach(slot -> in.dirty(keys.delete(slot, Integer.MAX_VALUE, deleted)));
    in.reply().ok();
  }

  private void runOrCache(CommandSpec spec, DataInvocation in) {
    if (onlyCaches()) {
      scripts.cacheAsEval(in.arguments(), 1);
      in.reply().ok();
    } else {
      spec.handler().run(in);
    }
  }

  @Override
  public long beginBurst() {
    return core.beginBurst();
  }

  @Override
  public void prepare(Session session, RequestIndex requests) {
    core.prepare(session, requests);
  }

  @Override
  public void endBurst(Session session) {
    core.endBurst(session);
  }
}
