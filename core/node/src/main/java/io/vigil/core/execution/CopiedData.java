package io.vigil.core.execution;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.common.Monitors;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.EffectSink;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Timers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.script.DataCopies;
import io.vigil.core.script.ScriptConditions;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Dispatcher;
import io.vigil.core.spec.Origin;
import io.vigil.core.tracking.Tracking;
import java.util.ArrayList;
import java.util.List;

/**
 * What Redis has a forked process for when a script is debugged: a second data set in this process,
 * and around it what commands need, none of which anybody hears.
 *
 * <pre>
 *   clients --> commands --> keyspace        -> replicas, files, events, watched keys
 *                               | copied once, while others wait
 *   debugged script --> commands --> copy    -> nobody
 * </pre>
 *
 * <p>There is one copy at a time, and only where it fits into memory beside the data.
 */
public final class CopiedData implements DataCopies {
  private static final long TURN_NANOS = 5_000_000;
  private static final int KEYS_PER_LOOK = 64;

  private final Services services;
  private final Settings settings;
  private final Keyspace keyspace;
  private final ScriptConditions conditions;
  private Keyspace copy;

  public CopiedData(
      Services services, Settings settings, Keyspace keyspace, ScriptConditions conditions) {
    this.services = services;
    this.settings = settings;
    this.keyspace = keyspace;
    this.conditions = conditions;
  }

  /** Bytes that the copy takes. */
  public long usedBytes() {
    return copy == null ? 0 : copy.usedBytes();
  }

  @Override
  public void onCopy(DataInvocation in, Task task) {
    if (copy != null) {
      throw new CommandError(
          "ERR Another script is being debugged on a copy of the data. Try SCRIPT DEBUG SYNC.");
    }
    // An eighth for what the allocator cannot use, and another for the writes of others.
    long bytes = keyspace.memory().usedBytes();
    if (bytes + bytes / 4 > keyspace.memory().limitBytes() - keyspace.memory().committedBytes()) {
      throw new CommandError(
          "ERR Not enough memory to copy the dataset for debugging. Try SCRIPT DEBUG SYNC.");
    }
    copy = keyspace.beside();
    new Copying(in, task).begin();
  }

  private void drop() {
    copy.flushAll();
    copy = null;
  }

  /** Copies all keys in turns of the loop, in which no other command changes them. */
  private final class Copying {
    private final Session client;
    private final Arguments words;
    private final Command command;
    private final Task task;
    private final List<byte[]> keys = new ArrayList<>();
    private int database;
    private long cursor;

    Copying(DataInvocation in, Task task) {
      this.client = in.session();
      this.words = in.arguments().retain();
      this.command = in.command();
      this.task = task;
    }

    void begin() {
      client.block(BlockedReason.WORK, 0, null);
      services.sessions().exclusive().begin();
      services.env().timers().schedule(0, this::turn);
    }

    private void turn() {
      // What is due stays, and is due in the copy as well.
      keyspace.setExpiryMode(ExpiryMode.KEEP);
      long endNanos = services.env().clock().monotonicNanos() + TURN_NANOS;
      while (database < keyspace.databaseCount()) {
        if (services.env().clock().monotonicNanos() > endNanos) {
          services.env().timers().schedule(0, this::turn);
          return;
        }
        copySome();
      }
      services.sessions().exclusive().end();
      if (client.isClosing()) {
        drop();
        return;
      }
      client.unblock();
      new Commands(client).run(words, command, task);
    }

    private void copySome() {
      Database from = keyspace.database(database);
      keys.clear();
      cursor = from.keys().scan(cursor, KEYS_PER_LOOK, keys);
      for (byte[] key : keys) {
        from.keys().copy(key, copy.database(database), key);
      }
      if (cursor == 0) {
        database++;
      }
    }
  }

  /** What commands on the copy need: all their own but for the clients and their rights. */
  private final class Commands implements LongCommands.Surroundings {
    private final Session client;
    private final CommandClock clock = new CommandClock(services.env().clock());
    private final Services own;
    private final Dispatcher dispatcher;
    private final DataInvocation invocation;

    Commands(Session client) {
      this.client = client;
      Timers timers = services.env().timers();
      AccessControl access = services.access();
      this.own =
          new Services(
              services.env(),
              clock,
              services.table(),
              services.sessions(),
              access,
              new PubSub(),
              new Tracking(timers, 0),
              new Monitors(),
              services.role(),
              services.runId());
      this.dispatcher = new Dispatcher(services.table(), clock, List.of(), command -> {});
      this.invocation = newInvocation();
      invocation.longCommands(new LongCommands(invocation, new Exclusive(), timers, this));
    }

    private DataInvocation newInvocation() {
      return new DataInvocation(own, dispatcher, copy, new Unheard(copy));
    }

    void run(Arguments words, Command command, Task task) {
      Scripting scripting = new Scripting(own, settings, newInvocation(), conditions);
      enter(client, clock.wallMicros(), ExpiryMode.DELETE);
      invocation.resume(client, words, command, Origin.CLIENT);
      dispatcher.runQuietly(
          invocation, in -> task.begin(invocation, scripting, CopiedData.this::drop));
      rest();
      if (!client.isBlocked()) {
        drop();
        client.flush();
        client.closeAfterReply("debugged");
      }
    }

    @Override
    public void enter(Session session, long wallMicros, ExpiryMode expiryMode) {
      dispatcher.beginBurst();
      clock.standAt(wallMicros, dispatcher.boundaryNanos());
      copy.setWallMs(clock.wallMs());
      copy.setExpiryMode(expiryMode);
    }

    /** The data and their copy have one clock. */
    @Override
    public void rest() {
      keyspace.setWallMs(services.clock().runningMicros() / 1000);
    }

    @Override
    public long wallMicros() {
      return clock.wallMicros();
    }

    @Override
    public void leave() {
      rest();
    }
  }

  /** Effects of which nobody hears. */
  private record Unheard(Keyspace keyspace) implements EffectSink {
    @Override
    public void touched(int database, byte[] key, int offset, int length) {}

    @Override
    public boolean isHeard() {
      return false;
    }

    @Override
    public void modified(int database, byte[] key, int offset, int length) {}

    @Override
    public void modifiedDatabase(int database, int replacement) {}

    @Override
    public void allKeysChanged() {}

    @Override
    public void event(
        NotifyClass type, String event, int database, byte[] key, int offset, int length) {}

    @Override
    public void alsoPropagate(int database, Arguments words, Recipients recipients) {}

    @Override
    public void beginUnit() {}

    @Override
    public void endUnit() {}

    @Override
    public boolean isStored(int database, ByteString key) {
      return keyspace.database(database).peekStored(key.array(), 0, key.length()) != 0;
    }

    @Override
    public boolean isExpired(int database, ByteString key) {
      return false;
    }
  }
}
