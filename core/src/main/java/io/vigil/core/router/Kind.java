package io.vigil.core.router;

import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;

/** How the router treats a command. ADR 32 has the reasons. */
enum Kind {
  /** Goes to the owner of its first key's slot. */
  KEYED(Order.SLOT),
  EVAL(Order.SLOT),
  BLOCKING(Order.LANE),
  MGET(Order.SLOT),
  MSET(Order.SLOT),
  /** DEL, UNLINK, EXISTS and TOUCH. */
  COUNTING(Order.SLOT),
  SCAN(Order.LANE),
  KEYS(Order.ALONE),
  DBSIZE(Order.ALONE),
  RANDOMKEY(Order.ALONE),
  FLUSHDB(Order.ALONE),
  FLUSHALL(Order.ALONE),
  /** Goes to the first group. */
  FIRST(Order.LANE),
  /** Changes users, scripts, functions or settings. */
  SHARED(Order.ALONE),
  /** Concerns this node; a proxy sends it to the first group. */
  NODE(Order.LANE),
  /** Any shard can answer it. */
  ANY(Order.SLOT),
  WAIT(Order.ALONE),
  /** CLIENT UNBLOCK, SCRIPT KILL and FUNCTION KILL, whose subject may be on any shard. */
  INTERRUPT(Order.ALONE),
  MULTI(Order.SLOT),
  EXEC(Order.SLOT),
  DISCARD(Order.SLOT),
  /** An earlier EXEC that a move sends to the same lane would end the watch. */
  WATCH(Order.ALONE),
  UNWATCH(Order.SLOT),
  CACHING(Order.SLOT),
  SCRIPT_DEBUG(Order.SLOT),
  /** Changes the connection's state. */
  STATE(Order.STATE),
  LOGIN(Order.STATE),
  TRACKING(Order.STATE),
  CLIENT_ID(Order.STATE),
  RESET(Order.STATE),
  REPLY(Order.STATE),
  SUBSCRIPTION(Order.STATE),
  MONITOR(Order.STATE),
  QUIT(Order.STATE),
  /** Shows that the connection is no client. */
  LINK(Order.STATE);

  /** What may be unanswered along with a command. */
  enum Order {
    /** Anything, because the commands for one slot share a lane. */
    SLOT,
    /** Only commands in its own lane. */
    LANE,
    /** Nothing. */
    ALONE,
    /** Nothing, and the next command is not even read. But see {@link Subscriber#mayOverlap}. */
    STATE
  }

  final Order order;

  Kind(Order order) {
    this.order = order;
  }

  static Kind of(Command command) {
    return switch (command.fullName()) {
      case "eval", "eval_ro" -> EVAL;
      case "mget" -> MGET;
      case "mset" -> MSET;
      case "del", "unlink", "exists", "touch" -> COUNTING;
      case "scan" -> SCAN;
      case "keys" -> KEYS;
      case "dbsize" -> DBSIZE;
      case "randomkey" -> RANDOMKEY;
      case "flushdb" -> FLUSHDB;
      case "flushall" -> FLUSHALL;
      case "acl|setuser", "acl|deluser", "config|set", "script|load", "script|flush" -> SHARED;
      case "function|load", "function|delete", "function|flush", "function|restore" -> SHARED;
      case "acl|log", "client|list", "client|kill" -> FIRST;
      case "client|pause", "client|unpause" -> NODE;
      case "wait", "waitaof" -> WAIT;
      case "client|unblock", "script|kill", "function|kill" -> INTERRUPT;
      case "multi" -> MULTI;
      case "exec" -> EXEC;
      case "discard" -> DISCARD;
      case "watch" -> WATCH;
      case "unwatch" -> UNWATCH;
      case "client|caching" -> CACHING;
      case "script|debug" -> SCRIPT_DEBUG;
      case "select", "readonly", "readwrite", "client|setname", "client|setinfo" -> STATE;
      case "client|no-evict", "client|no-touch", "client|import-source", "client|capa" -> STATE;
      case "auth", "hello" -> LOGIN;
      case "client|tracking" -> TRACKING;
      case "client|id" -> CLIENT_ID;
      case "reset" -> RESET;
      case "client|reply" -> REPLY;
      case "subscribe", "psubscribe", "ssubscribe" -> SUBSCRIPTION;
      case "unsubscribe", "punsubscribe", "sunsubscribe" -> SUBSCRIPTION;
      case "monitor" -> MONITOR;
      case "quit" -> QUIT;
      case "replconf", "psync", "sync" -> LINK;
      default -> command.fullName().startsWith("shards") ? FIRST : of(command.spec());
    };
  }

  private static Kind of(CommandSpec spec) {
    if (spec.namesKeys()) {
      return spec.has(CommandFlag.BLOCKING) ? BLOCKING : KEYED;
    }
    if (spec.has(CommandFlag.WRITE) || spec.has(CommandFlag.MAY_REPLICATE)) {
      return FIRST;
    }
    return switch (spec.group()) {
      case SERVER, CLUSTER, SENTINEL -> NODE;
      default -> spec.group() == CommandGroup.CONNECTION ? ANY : FIRST;
    };
  }
}
