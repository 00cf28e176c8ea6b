package io.vigil.core.execution;

import io.vigil.core.command.common.Monitors;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.StepTimes;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.spec.AfterCommand;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.Origin;
import io.vigil.core.tracking.Tracking;

/** What follows every command: monitors see it, its keys are noted, its effects go out. */
public final class Aftermath implements AfterCommand {
  private static final long HIDDEN_FROM_MONITORS =
      CommandFlag.SKIP_MONITOR.mask() | CommandFlag.ADMIN.mask();

  private static final long COSTLY_NANOS = 20_000;

  private final Monitors monitors;
  private final Tracking tracking;
  private final Propagation propagation;
  private final CommandClock clock;
  private final SaveState saves;
  private final Keyspace keyspace;
  private final StepTimes times;
  private long preImagesSeen;
  private long indexWorkSeen;
  private ReplyGate gate;
  private Runnable localWrite = () -> {};

  private long changes;

  public Aftermath(
      Services services,
      Propagation propagation,
      SaveState saves,
      Keyspace keyspace,
      StepTimes times) {
    this.monitors = services.monitors();
    this.tracking = services.tracking();
    this.propagation = propagation;
    this.clock = services.clock();
    this.saves = saves;
    this.keyspace = keyspace;
    this.times = times;
  }

  /** How many changes commands have made since the start. */
  public long changes() {
    return changes;
  }

  @Override
  public void after(CommandContext context, long durationNanos) {
    DataInvocation invocation = (DataInvocation) context;
    long dirty = invocation.dirtyCount();
    saves.changes += dirty;
    changes += dirty;
    gate.executed(invocation);
    if (durationNanos > COSTLY_NANOS
        && (keyspace.hasIndexes() || invocation.spec().module() == BundledModule.VECTORSET)) {
      invocation.services().sessions().costlyNanos += durationNanos;
      saves.indexingNanos += hasIndexed(invocation) ? durationNanos : 0;
    }
    if (invocation.origin() == Origin.LOADING) {
      return;
    }
    if (dirty > 0 && !propagation.isPrimary() && !invocation.origin().mustObey()) {
      localWrite.run();
    }
    if (keyspace.preImages() != preImagesSeen) {
      preImagesSeen = keyspace.preImages();
      times.add(StepTimes.Kind.PRE_IMAGE, durationNanos);
    }
    long flags = invocation.spec().flags();
    if (!monitors.isEmpty()
        && (flags & HIDDEN_FROM_MONITORS) == 0
        && invocation.origin() != Origin.SLOT_SOURCE
        && invocation.session().blockedReason() != BlockedReason.POSTPONED) {
      monitors.feed(invocation, invocation.session().database(), clock.wallMicros());
    }
    if (tracking.concerns(invocation.client(), flags) && !isAboutScript(invocation)) {
      tracking.remember(invocation.client(), invocation.command(), invocation.arguments());
    }
    if (invocation.mustPropagate() && (flags & CommandFlag.NOT_PROPAGATED.mask()) == 0) {
      propagation.command(
          invocation.session().database(), invocation.propagatedWords(), invocation.recipients());
    }
    if ((flags & CommandFlag.TOUCHES_ARBITRARY_KEYS.mask()) == 0) {
      propagation.flushOutsideUnit();
    } else {
      propagation.flushOneByOne();
    }
  }

  /** Also true if only a cheap command since the last call has updated an index. */
  private boolean hasIndexed(DataInvocation invocation) {
    long before = indexWorkSeen;
    indexWorkSeen = keyspace.hasIndexes() ? keyspace.indexes().workUnits() : 0;
    return invocation.dirtyCount() > 0
        && (indexWorkSeen != before || invocation.spec().module() == BundledModule.VECTORSET);
  }

  /** Propagates the effects of a command that was blocked. */
  public void served(DataInvocation invocation) {
    saves.changes += invocation.dirtyCount();
    if (invocation.mustPropagate()) {
      propagation.command(
          invocation.databaseIndex(), invocation.propagatedWords(), invocation.recipients());
    }
    propagation.flushOutsideUnit();
  }

  /** The keys of a script are tracked as it calls commands. */
  private static boolean isAboutScript(DataInvocation invocation) {
    return invocation.session() != invocation.client()
        || invocation.spec().group() == CommandGroup.SCRIPTING;
  }

  /** {@code action} runs whenever a client has changed the data of a replica. */
  public void onLocalWrite(Runnable action) {
    localWrite = action;
  }

  /** Binds the reply gate; once, before anything runs. */
  public void gate(ReplyGate value) {
    gate = value;
  }
}
