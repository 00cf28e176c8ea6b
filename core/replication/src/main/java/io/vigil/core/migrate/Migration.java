package io.vigil.core.migrate;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.env.IoError;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.link.RespLink;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.session.ClientPause;
import java.util.ArrayList;
import java.util.List;

/**
 * One MIGRATE under way.
 *
 * <pre>
 *   kept connection, or connect -> AUTH, SELECT, RESTORE key ... in one go -> a reply each -> DEL of what arrived
 * </pre>
 *
 * <p>A kept connection that turns out to be dead before the first reply is replaced once. A key is
 * deleted only after the other side has said that it has it; the deletions go out to replicas as
 * one DEL. Nothing is deleted once the node has changed its role: a replica would lose what its
 * primary has.
 */
final class Migration implements RespLink.Events {
  // Redis starts to write to a target that has refused the connection, and says so.
  private static final String CONNECTING = "connecting to the client";
  private static final String WRITING = "writing to target instance";
  private static final String READING = "reading to target instance";

  private static final String ROLE_CHANGED =
      "UNBLOCKED instance state changed (master -> replica?): keys have arrived at the target"
          + " instance and are not deleted here";

  private final MigrateCommand command;
  private final MigrateCommand.Request request;
  private final Deferred reply;
  private final MemoryBudget budget;
  private final int roleChangesAtStart;
  private final List<byte[]> moved = new ArrayList<>();
  private MigrateLinks.Kept kept;
  private Timer timer;
  private int left;
  private boolean answered;
  private boolean mayRetry;
  private boolean opened;
  private boolean over;
  private String prelude;
  private String error;

  Migration(
      MigrateCommand command, MigrateCommand.Request request, Deferred reply, MemoryBudget budget) {
    this.budget = budget;
    this.command = command;
    this.request = request;
    this.reply = reply;
    this.roleChangesAtStart = command.roleChanges;
  }

  void start() {
    command.pause.pause(ClientPause.Purpose.MIGRATION, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    timer = command.env.timers().schedule(request.timeoutMs(), this::timedOut);
    kept = command.links.reuse(request.target(), this);
    if (kept != null) {
      mayRetry = true;
      opened();
    } else {
      connect();
    }
  }

  private void connect() {
    opened = false;
    kept = command.links.connect(request.target(), request.timeoutMs(), this);
  }

  @Override
  public void opened() {
    opened = true;
    prelude = null;
    RespLink link = kept.link();
    link.authenticate(request.credentials(), this::preludeReply);
    if (kept.database != request.database()) {
      link.send(this::preludeReply, "SELECT", Long.toString(request.database()));
    }
    sendKeys(link, request.keys(), command.persistence.fieldTtls());
    if (left == 0) {
      finish();
    }
  }

  private void sendKeys(RespLink link, List<byte[]> keys, FieldTtlFormat ttls) {
    Database database = command.keyspace.database(request.sourceDatabase());
    long nowMs = command.env.clock().wallMs();
    for (byte[] key : keys) {
      long record = database.peek(key, 0, key.length);
      long deadlineMs = record == 0 ? 0 : database.deadlineMs(record);
      boolean expired = record != 0 && deadlineMs != Database.NO_DEADLINE && deadlineMs < nowMs;
      if (record == 0 || expired) {
        continue;
      }
      long ttl = deadlineMs == Database.NO_DEADLINE ? 0 : Math.max(1, deadlineMs - nowMs);
      OutputBuffer payload =
          DumpCommands.payload(
              database, record, command.persistence, ttls, budget.availableBytes(), true);
      if (payload.isOverflown()) {
        error = budget.refusal();
        return;
      }
      left++;
      boolean hasOtherFormat =
          ttls == command.persistence.fieldTtls()
              && database.expiry().earliestFieldMs(record) != Long.MAX_VALUE;
      link.send(
          answer -> restored(key, answer, hasOtherFormat),
          List.of(Latin1.bytes(command.restore), key, Latin1.bytes(Long.toString(ttl))),
          payload,
          request.replace() ? List.of(Latin1.bytes("REPLACE")) : List.of(),
          budget);
    }
  }

  private void preludeReply(Reply answer) {
    if (answer instanceof Reply.Failure failure && prelude == null) {
      prelude = failure.text();
    }
  }

  private void restored(byte[] key, Reply answer, boolean hasOtherFormat) {
    answered = true;
    left--;
    String problem = prelude;
    if (problem == null && answer instanceof Reply.Failure failure) {
      problem = failure.text();
    }
    if (problem == null) {
      moved.add(key);
    } else if (hasOtherFormat && Phrase.BAD_PAYLOAD.begins(problem)) {
      boolean sentRedis = command.persistence.fieldTtls() == FieldTtlFormat.REDIS;
      sendKeys(kept.link(), List.of(key), sentRedis ? FieldTtlFormat.VALKEY : FieldTtlFormat.REDIS);
    } else if (error == null) {
      error = "ERR Target instance replied with error: " + problem;
    }
    if (left == 0) {
      finish();
    }
  }

  @Override
  public void closed(String reason) {
    if (over) {
      return;
    }
    if (mayRetry && !answered) {
      mayRetry = false;
      left = 0;
      connect();
      return;
    }
    fail(opened ? READING : kept.link().error() == IoError.UNKNOWN_HOST ? CONNECTING : WRITING);
  }

  private void timedOut() {
    if (!over) {
      command.links.close(kept);
      fail(opened ? READING : CONNECTING);
    }
  }

  private void fail(String step) {
    if (error == null) {
      error = "IOERR error or timeout " + step;
    }
    end();
  }

  private void finish() {
    kept.database = error == null ? request.database() : -1;
    command.links.release(kept);
    end();
  }

  private void end() {
    over = true;
    timer.cancel();
    command.gate.begin(reply.session());
    command.gate.wrote();
    if (!request.copy() && !moved.isEmpty()) {
      if (command.roleChanges == roleChangesAtStart) {
        command.effects.retries(reply.session()); // The deletions are this client's.
        deleteMoved();
        command.effects.retried();
      } else {
        error = ROLE_CHANGED;
      }
    }
    command.pause.resume(ClientPause.Purpose.MIGRATION);
    reply.complete(
        out -> {
          if (error == null) {
            out.ok();
          } else {
            out.error(error);
          }
        });
    command.gate.end();
  }

  private void deleteMoved() {
    Database database = command.keyspace.database(request.sourceDatabase());
    Arguments deletion = new Arguments();
    byte[] name = Latin1.bytes("DEL");
    deletion.add(name, 0, name.length);
    command.effects.beginUnit();
    for (byte[] key : moved) {
      if (database.delete(key, 0, key.length)) {
        deletion.add(key, 0, key.length);
        command.saveState.changes++;
        command.effects.modified(request.sourceDatabase(), key, 0, key.length);
        command.effects.event(
            NotifyClass.GENERIC, "del", request.sourceDatabase(), key, 0, key.length);
      }
    }
    if (deletion.count() > 1) {
      command.effects.alsoPropagate(request.sourceDatabase(), deletion, Recipients.ALL);
    }
    command.effects.endUnit();
  }
}
