package io.vigil.core.router;

import io.vigil.core.relay.Route;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Routing.Kind;

/**
 * A client's command or {@linkplain Batching batch}, from when it is read until its reply has been
 * passed on.
 */
final class Request extends Exchange {
  /** A {@link #slot} that stands for the first group. */
  static final int FIRST = -1;

  /** A {@link #slot} that leaves the shard open. */
  static final int NONE = -2;

  /** Null for an unknown command. */
  final Command command;

  /** Where it is in the client's input. */
  final long start;

  int length;

  /** Its commands have one key each, and the router only passes them and their replies on. */
  boolean plain;

  int commands = 1;

  /** The replies that a batch has had before its last. */
  int replies;

  /** Of a plain request: its length up to the end of its last write. */
  int writesLength;

  /** Of a plain request: the {@link Router#version} in which its commands have one owner. */
  long version;

  /** WAIT concerns it. */
  boolean replicates;

  /** It runs a script of {@link LockRenewal} in the spread database. */
  boolean renewsLocks;

  Kind kind;
  int slot = NONE;
  Request next;
  Transaction transaction;
  Transaction.Watch watch;

  /** Null unless it is too large to keep. */
  StreamedRequest streamed;

  /** Null unless it has several parts. */
  Fanout fanout;

  /** CLIENT REPLY drops its reply. */
  boolean muted;

  /** CLIENT CACHING has preceded it. */
  boolean chosen;

  /** Some of its reply has been written, so it must never be sent again. */
  boolean emitted;

  boolean done;

  /** Its lane has closed for good, so it gets no reply from there. */
  boolean lost;

  /** How many lanes have been given it, less those that are known not to have run it. */
  int sends;

  /** Its lane has closed in the middle of its reply. */
  boolean torn;

  /** What the client gets in place of the shard's reply, or null. */
  String replacement;

  /** Its reply, while earlier ones are missing; or null. */
  ByteQueue output;

  /** The pushes that must follow its reply, or null. */
  ByteQueue pushes;

  /** When it was first sent, if it may block; otherwise 0. */
  long sentMs;

  /** What a blocked XREAD has made of {@code $}, or null. */
  byte[] resolved;

  /** Since when it has found no shard that runs it; 0 if it has not had to look again. */
  long stalledMs;

  Request(Command command, Kind kind, long start, int length) {
    this.command = command;
    this.kind = kind;
    this.start = start;
    this.length = length;
    this.replicates = command != null && replicates(command);
  }

  static boolean replicates(Command command) {
    return command.spec().has(CommandFlag.WRITE) || command.spec().has(CommandFlag.MAY_REPLICATE);
  }

  @Override
  Request request() {
    return this;
  }

  /**
   * True if its client may go on as if it had run. After MASTERDOWN, the rest of a pipeline would
   * then run as another user, in another database or without its WATCH.
   */
  boolean isReliedOn() {
    if (muted) {
      return true;
    }
    return transaction != null
        ? kind == Kind.EXEC && transaction.changesState
        : kind == Kind.WATCH || kind.order == Kind.Order.STATE;
  }

  boolean mayHaveWritten() {
    boolean writes =
        transaction != null
            ? kind == Kind.EXEC
            : replicates || Route.toPrimary(command) != Route.READ;
    return writes && sends > 0;
  }

  boolean is(String name) {
    return command != null && command.fullName().equals(name);
  }
}
