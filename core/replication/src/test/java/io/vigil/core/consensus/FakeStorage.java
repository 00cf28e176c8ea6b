package io.vigil.core.consensus;

import static io.vigil.core.config.Durability.ALWAYS;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VOTER_FILE;

import io.vigil.core.config.Durability;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.propagation.Position;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An AOF that has the whole log on disk, unless a test says otherwise. */
final class FakeStorage implements Storage {
  String voterFile = VOTER_FILE;
  Durability durability = ALWAYS;
  boolean appendOnly = true;
  boolean complete = true;
  boolean written = true;
  boolean fsynced = true;
  boolean forceFails;
  int forces;
  long fsyncMs;

  /** What is on disk unless all is {@link #fsynced}. */
  Position stored;

  private final ManualEnv world;
  private final Supplier<LogPosition> end;

  FakeStorage(ManualEnv world, Supplier<LogPosition> end) {
    this.world = world;
    this.end = end;
  }

  static Position position(long epoch, long offset) {
    return new Position(GROUP, epoch, GROUP, offset, 0, "");
  }

  @Override
  public String voterFile() {
    return voterFile;
  }

  @Override
  public boolean isAppendOnly() {
    return appendOnly;
  }

  @Override
  public boolean fsyncsAlways() {
    return appendOnly && durability == ALWAYS;
  }

  @Override
  public Durability durability() {
    return durability;
  }

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public boolean isWritten() {
    return written;
  }

  @Override
  public Position writtenPosition() {
    return written && complete ? position(end.get().epoch(), end.get().offset()) : stored;
  }

  @Override
  public boolean isDurable() {
    return fsynced;
  }

  @Override
  public Position durablePosition() {
    return fsynced ? writtenPosition() : stored;
  }

  @Override
  public long fsyncMs() {
    return fsyncMs;
  }

  @Override
  public boolean force() {
    forces++;
    return complete && !forceFails;
  }

  @Override
  public boolean forceLater(Consumer<Boolean> then) {
    if (complete) {
      world.submit("aof", this::force, (forced, _) -> then.accept(forced));
    }
    return complete;
  }
}
