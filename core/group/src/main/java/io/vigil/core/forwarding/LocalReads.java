package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.group.OwnCopy;
import io.vigil.core.relay.CachedRead;
import io.vigil.core.relay.Channel;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.session.Session;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides which commands of a READONLY connection a replica runs itself. It forwards the others.
 */
final class LocalReads {
  private final OwnCopy copy;
  private final LoadedScripts scripts;
  private final Predicate<Session> lagsBehindMessages;
  private final Function<Session, List<ByteString>> cachedPrefixes;
  private final CachedWrites writes;
  private final KeyPositions keys = new KeyPositions();

  // The copy's offset, and since when it is known to have been there.
  private long seenOffset = -1;
  private long seenMs;

  /** False while a shard's replica might take the keys of a slot that has left for missing. */
  BooleanSupplier knowsItsSlots = () -> true;

  LocalReads(
      OwnCopy copy,
      LoadedScripts scripts,
      Predicate<Session> lagsBehindMessages,
      Function<Session, List<ByteString>> cachedPrefixes,
      CachedWrites writes) {
    this.writes = writes;
    this.cachedPrefixes = cachedPrefixes;
    this.lagsBehindMessages = lagsBehindMessages;
    this.copy = copy;
    this.scripts = scripts;
  }

  boolean includes(Session session, Command command, Arguments arguments) {
    if (!command.spec().has(CommandFlag.READONLY)) {
      return session.isOnReadPort() ? staysOnReadPort(session, command) : staysOnMainPort(command);
    }
    boolean isFit =
        session.isOnReadPort()
            ? prefersCopy(session) && !needsPrimary(command, arguments)
            : copy.isComplete();
    return isFit
        && !lagsBehindMessages.test(session)
        && knowsItsSlots.getAsBoolean()
        && !mayShowKey(cachedPrefixes.apply(session), command, arguments);
  }

  /** A replica applies a write before the near caches have dropped its key. */
  boolean mayShowKey(List<ByteString> prefixes, Command command, Arguments arguments) {
    if (prefixes.isEmpty()
        || !command.spec().has(CommandFlag.READONLY)
        || !command.acceptsCount(arguments.count())) {
      return false;
    }
    command.findJudgedKeys(arguments, 0, keys);
    boolean readsAnyKey =
        keys.count() == 0
            || command.spec().module() == BundledModule.SEARCH
            || command.spec().has(CommandFlag.RUNS_SCRIPT)
            || command.fullName().equals("sort_ro");
    return readsAnyKey
        || IntStream.range(0, keys.count())
            .map(keys::position)
            .anyMatch(
                key ->
                    CachedRead.hasPrefix(arguments, key, prefixes)
                        || writes.mayShow(command, arguments, key));
  }

  /** Until every lease has ended that was granted before the last write of the copy. */
  long msUntilLeasesEnd(long offset, long nowMs) {
    if (offset != seenOffset) {
      seenOffset = offset;
      seenMs = nowMs;
    }
    return seenMs + Leadership.MAX_LENT_MS - nowMs;
  }

  /** A read behind a write goes with it: waiting here would cost a round trip for each write. */
  private boolean prefersCopy(Session session) {
    return copy.isRecent()
        && !(session.attachment() instanceof Channel channel && channel.hasUnansweredWrite());
  }

  /** Scripts and functions come with the copy, which a witness or a new node lacks. */
  private boolean staysOnMainPort(Command command) {
    Routing routing = command.routing();
    return routing.isLocalIfReadOnly()
        && (copy.isComplete()
            || routing.kind() == Routing.Kind.INTERRUPT
            || command.spec().group() != CommandGroup.SCRIPTING);
  }

  /** Handshakes and health checks must not wait for a failover either. */
  private boolean staysOnReadPort(Session session, Command command) {
    Routing routing = command.routing();
    return switch (routing.node()) {
      case PRIMARY_IF_ANY, PRIMARY_ONCE_USED -> prefersCopy(session);
      // Scripts and blocking commands run on the primary, and so does what concerns them.
      default ->
          routing.isLocalIfReadOnly()
              && routing.kind() != Routing.Kind.INTERRUPT
              && command.spec().group() != CommandGroup.SCRIPTING;
    };
  }

  private boolean needsPrimary(Command command, Arguments arguments) {
    return switch (command.fullName()) {
      // A cursor is valid on one node, and the next call may reach another.
      case "scan", "hscan", "sscan", "zscan", "ft.cursor|read", "ft.cursor|del" -> true;
      case "ft.aggregate" -> contains(arguments, "WITHCURSOR");
      // It would go on waiting on a replica that has lost touch.
      case "xread" -> contains(arguments, "BLOCK");
      // EVAL and SCRIPT LOAD were forwarded.
      case "evalsha_ro" -> arguments.count() > 1 && !scripts.has(arguments, 1);
      default -> false;
    };
  }

  private static boolean contains(Arguments arguments, String option) {
    return IntStream.range(1, arguments.count()).anyMatch(i -> arguments.is(i, option));
  }
}
