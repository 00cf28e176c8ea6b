package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Failures;
import io.vigil.core.relay.NearCache;
import io.vigil.core.relay.Relay;
import io.vigil.core.session.ClientOutput.ReplyMode;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Routing.Effect;
import io.vigil.core.spec.Routing.Kind;
import java.util.Locale;

/** Turns a client's commands into requests, and keeps what one command means for the next. */
final class Intake {
  /** A command is copied to the queue and to its lane. The lane's session reserves for itself. */
  private static final int COPIES = 2;

  private static final int MAX_BYPASS_DELAY = 255;

  private final RoutedClient client;
  private final Router router;
  private final Session session;

  /** Null on a node. */
  private final NearCache cache;

  /** Null outside MULTI. */
  Transaction transaction;

  /** Null while no key is watched. */
  Transaction.Watch watch;

  private ReplyMode replyMode = ReplyMode.ON;
  private boolean chosen;

  /** The next command, unless both are a subscriber's, is read once this one is done; or null. */
  private Request barrier;

  private boolean suspended;
  private boolean needsIdle;

  /** How many consecutive commands could have run in a {@link Bypass}. */
  private long localCommands;

  /** So many must precede the next bypass. It grows, because ending one waits for a commit. */
  private int bypassDelay;

  Intake(RoutedClient client) {
    this.client = client;
    this.router = client.router;
    this.session = client.session;
    this.cache = router.home.relay().cache();
  }

  void run(Arguments words) {
    if (!client.hasRoom()) {
      // Reading goes on behind a blocked or held command, so that the client's end is noticed.
      suspend(words, !client.dispatch.mayBeBlocked() && !router.home.holdsWrites(session));
      return;
    }
    Command command = router.commands.find(words, 0);
    session.lastCommand(command);
    if (cache != null && cache.isActive() && hitsCache(words)) {
      return;
    }
    Kind kind = command == null ? Kind.NODE : router.kindOf(command);
    if (!isSettled() && !Subscriber.isOwn(command, kind, words.count())) {
      suspend(words, false); // What it means depends on the subscriptions.
    } else if (kind == Kind.KEYED && isPlain(command, words)) {
      takePlain(command, words);
    } else if (kind.order != Kind.Order.SLOT
        && transaction == null
        && router.opensLink(kind, words)) {
      if (!awaitsIdle(words)) {
        router.release(client, words);
      }
    } else if (words.totalBytes() <= MemoryBudget.SMALL_BYTES || admits(words)) {
      take(client.queue.add(command, kind, words), words);
    }
  }

  private boolean hitsCache(Arguments words) {
    return transaction == null
        && watch == null
        && replyMode == ReplyMode.ON
        && isSettled()
        && !session.isSubscribed()
        && !client.subscriber.isActive()
        && cache.answers(session, client.lanes.state, words, key -> relayFor(words, key));
  }

  private Relay relayFor(Arguments words, int key) {
    Backend owner =
        router.ownerOf(
            session.database() == router.database ? KeySlot.of(words, key) : Request.FIRST);
    return owner == null ? null : owner.relay;
  }

  private void takePlain(Command command, Arguments words) {
    int slot = slotOf(command, words);
    localCommands = isLocal(command, slot) ? localCommands + 1 : 0;
    if (localCommands > bypassDelay && watch == null && !suspended && client.beginBypass()) {
      localCommands = 0;
      bypassDelay = Math.min(2 * bypassDelay + 1, MAX_BYPASS_DELAY);
      router.run(session, words);
    } else {
      client.batching.add(command, words, slot);
    }
  }

  /** True if the command is to run in the client's {@link Bypass}. */
  boolean staysInBypass(Arguments words) {
    Command command = router.commands.find(words, 0);
    boolean stays =
        command != null
            && router.kindOf(command) == Kind.KEYED
            && isPlainCommand(command, words)
            && isLocal(command, slotOf(command, words));
    if (stays && Request.replicates(command)) {
      client.dispatch.noteWritten(router.homeBackend);
    }
    return stays;
  }

  /** The shard must never answer "moved" in a bypass, which would close the client itself. */
  private boolean isLocal(Command command, int slot) {
    return router.home.runsAtOnce(slot)
        && command.routing().databases() == null
        && router.gate.isKnown()
        && !router.gate.isOutside();
  }

  private int slotOf(Command command, Arguments words) {
    return session.database() == router.database ? Batching.slotOf(command, words) : Request.FIRST;
  }

  /** Null unless the arguments that have arrived decide on one shard. */
  RequestStream stream(Arguments outline) {
    Command command = router.commands.find(outline, 0);
    if (command == null || !isSettled() || client.isEnding() || !isRoutable(command, outline)) {
      return null;
    }
    session.lastCommand(command);
    Request request = client.queue.add(command, router.kindOf(command), outline);
    request.streamed = new StreamedRequest(client, request);
    client.streamed = request.streamed;
    take(request, outline);
    return request.streamed;
  }

  private boolean isRoutable(Command command, Arguments outline) {
    Kind kind = router.kindOf(command);
    if (!command.acceptsCount(outline.count())) {
      return false;
    }
    int key = router.firstKey(command, outline);
    boolean hasKey = key > 0 && key < session.parser().partialWords();
    return switch (kind) {
      case KEYED, EVAL -> hasKey;
      case MSET -> outline.count() == 3;
      case FIRST -> !command.spec().namesKeys();
      default -> false;
    };
  }

  /** Not for a client that expects pushes, which would wait for the end of a batch. */
  private boolean isPlain(Command command, Arguments words) {
    return transaction == null
        && replyMode == ReplyMode.ON
        && !chosen
        && isPlainCommand(command, words)
        && !session.needsAuthentication()
        && !session.isSubscribed()
        && !client.lanes.tracks();
  }

  private static boolean isPlainCommand(Command command, Arguments words) {
    return command.spec().hasOneKey()
        && command.acceptsCount(words.count())
        && command.effect() != Effect.UNRECORDED
        && words.totalBytes() <= MemoryBudget.SMALL_BYTES;
  }

  private boolean awaitsIdle(Arguments words) {
    needsIdle = client.isBusy();
    if (needsIdle) {
      suspend(words, false);
    }
    return needsIdle;
  }

  private boolean admits(Arguments words) {
    MemoryBudget budget = router.sessions.budget();
    long needed = COPIES * MemoryBudget.arrayBytes(words.totalBytes());
    if (needed <= budget.availableBytes()) {
      return true;
    }
    if (!awaitsIdle(words)
        && !session.memory().retryWith(MemoryDemand.ofBuffers(needed + budget.floorBytes()))) {
      refuse(budget.refusal(), false);
    }
    return false;
  }

  void suspend(Arguments words, boolean stopsReading) {
    suspended = true;
    session.input().suspend(words, stopsReading);
  }

  boolean isSuspended() {
    return suspended;
  }

  /** False while a command may be changing the connection's state, or ending it. */
  boolean isSettled() {
    return barrier == null || (barrier.done && barrier.kind != Kind.QUIT);
  }

  /** Goes on reading if that is possible. */
  void review() {
    if (suspended && client.hasRoom() && isSettled() && !(needsIdle && client.isBusy())) {
      suspended = false;
      needsIdle = false;
      barrier = null;
      watch = watch != null && watch.isConfirmed() ? watch : null;
      session.input().resume();
    }
  }

  /** Answers what never became a command, in its turn. {@code error} may be null if it closes. */
  void refuse(String error, boolean closes) {
    Request request =
        client.queue.add(null, closes ? Kind.QUIT : Kind.KEYED, Arguments.of(LocalSlots.PART));
    request.replacement = error == null ? "" : Replies.error(error.replaceAll("[\r\n]", " "));
    if (closes) {
      session.input().divert((buffer, offset, length) -> {});
    } else {
      mute(request);
      if (transaction != null) {
        join(request);
      }
    }
  }

  private void mute(Request request) {
    if (replyMode != ReplyMode.ON) {
      request.muted = true;
      replyMode = replyMode == ReplyMode.OFF ? replyMode : ReplyMode.ON;
    }
  }

  private void take(Request request, Arguments words) {
    localCommands = 0;
    mute(request);
    Command command = request.command;
    if (chosen) {
      request.chosen = transaction == null;
      chosen = command != null && command.fullName().startsWith("client|");
    }
    if (command == null
        || (!command.acceptsCount(words.count()) && (transaction == null || !request.is("exec")))
        || (session.needsAuthentication() && !command.spec().has(CommandFlag.NO_AUTH))) {
      request.kind = Kind.NODE; // It gets the usual error.
      if (Failures.asksWhy(words) && !session.needsAuthentication()) {
        request.replacement = router.outageError();
      }
    } else if (session.isSubscribed()
        && session.protocol() == 2
        && !command.spec().has(CommandFlag.WHILE_SUBSCRIBED)) {
      request.kind = Kind.ANY;
      request.replacement =
          Replies.error(
              "ERR Can't execute '"
                  + command.fullName()
                  + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed"
                  + " in this context");
    } else {
      place(request, words);
    }
    if (transaction != null && request.kind != Kind.QUIT && request.kind != Kind.RESET) {
      queue(request, words);
    } else if (request.kind != Kind.KEYED) {
      note(request, words);
    }
  }

  private void place(Request request, Arguments words) {
    int first = router.firstKey(request.command, words);
    if (request.kind == Kind.MSET && words.count() % 2 == 0 && transaction == null) {
      // It cannot be split, and no shard would take all of its keys.
      request.replacement = Replies.error("ERR wrong number of arguments for 'mset' command");
    } else if (first > 0) {
      long database = transaction == null ? session.database() : transaction.database;
      request.slot = database == router.database ? KeySlot.of(words, first) : Request.FIRST;
      request.renewsLocks =
          request.slot >= 0
              && request.streamed == null
              && request.command.spec().name().startsWith("eval")
              && LockRenewal.isKnown(words);
    } else if (request.kind == Kind.SCRIPT_DEBUG && !words.is(2, "NO")) {
      request.replacement =
          Replies.error("ERR The Lua debugger needs a server without vigil-shards");
    }
  }

  private void note(Request request, Arguments words) {
    switch (request.kind) {
      case MULTI -> {
        transaction = new Transaction(client, watch);
        join(request);
      }
      case WATCH -> {
        if (watch == null) {
          watch = new Transaction.Watch(request.slot);
          readNoFurtherThan(request); // Unless it fails, it ties the next transaction to its slot.
        }
        request.watch = watch;
        refuseIfApart(request, watch.slot);
      }
      case UNWATCH -> {
        request.watch = watch;
        watch = null;
      }
      case CACHING -> {
        ConnectionState state = client.lanes.state;
        if (words.is(2, "YES")
            ? state.has(ConnectionState.OPT_IN)
            : words.is(2, "NO") && state.has(ConnectionState.OPT_OUT)) {
          chosen = true; // It is sent along with the command that it concerns.
          request.replacement = Replies.OK;
        }
      }
      case SHARED -> {
        if (request.is("config|set") && router.home.staysOnNode(session, words)) {
          request.kind = Kind.NODE;
        }
      }
      case RESET -> {
        transaction = null;
        watch = null;
        replyMode = ReplyMode.ON;
        request.muted = false;
      }
      case QUIT -> request.replacement = Replies.OK;
      default -> {}
    }
    if (request.kind == Kind.SUBSCRIPTION) {
      barrier = request;
    } else if (request.kind.order == Kind.Order.STATE) {
      readNoFurtherThan(request);
    }
  }

  private void readNoFurtherThan(Request request) {
    barrier = request;
    suspend(null, false);
  }

  private void join(Request request) {
    request.transaction = transaction;
    transaction.add(request);
  }

  private void queue(Request request, Arguments words) {
    join(request);
    switch (request.kind) {
      case EXEC, DISCARD -> {
        if (request.kind == Kind.EXEC && transaction.slot == Request.NONE) {
          transaction.slot = Request.FIRST;
        }
        if (request.kind == Kind.EXEC && transaction.changesState) {
          readNoFurtherThan(request);
        }
        transaction = null;
        watch = null;
      }
      case LOGIN, REPLY, SUBSCRIPTION, MONITOR ->
          request.replacement =
              Replies.error(
                  "ERR With vigil-shards, send "
                      + request.command.fullName().replace('|', ' ').toUpperCase(Locale.ROOT)
                      + " outside MULTI");
      case STATE, TRACKING -> {
        transaction.changesState = true;
        if (request.is("select")) {
          transaction.database =
              Numbers.parseLong(
                  words.array(1), words.offset(1), words.length(1), transaction.database);
        }
      }
      case WATCH -> {}
      default -> {
        transaction.slot = transaction.slot == Request.NONE ? request.slot : transaction.slot;
        refuseIfApart(request, transaction.slot);
      }
    }
  }

  private void refuseIfApart(Request request, int slot) {
    if (request.slot != slot && request.slot != Request.NONE && router.isSpread()) {
      request.replacement = Replies.error(Transaction.CROSS_SLOT);
    }
  }

  /** The shard has refused MULTI, and the client has been told. */
  void refused(Transaction refused) {
    transaction = transaction == refused ? null : transaction;
  }

  /** A shard has accepted CLIENT REPLY. */
  void replyMode(Request request, Arguments words) {
    request.muted = !words.is(2, "ON");
    if (!words.is(2, "SKIP")) {
      replyMode = request.muted ? ReplyMode.OFF : ReplyMode.ON;
    } else if (replyMode != ReplyMode.OFF) {
      replyMode = ReplyMode.SKIP;
    }
  }
}
