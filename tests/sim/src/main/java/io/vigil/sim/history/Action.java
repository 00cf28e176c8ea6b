package io.vigil.sim.history;

import java.util.Arrays;
import java.util.List;

/**
 * The atomic operations of the workload and their commands. {@code $a} and {@code $b} stand for the
 * object's keys, {@code $v} for a unique value and {@code $e} for an expected one.
 */
enum Action {
  GET(Type.REGISTER, false, "GET $a"),
  EXISTS(Type.REGISTER, false, "EXISTS $a"),
  SET(Type.REGISTER, true, "SET $a $v"),
  SET_IF_ABSENT(Type.REGISTER, true, "SET $a $v NX"),
  DELETE(Type.REGISTER, true, "GETDEL $a"),
  COMPARE_AND_SET(Type.REGISTER, true, "EVAL $compareAndSet 1 $a $e $v"),
  WATCHED_SET(Type.REGISTER, true, "WATCH $a", "GET $a", "MULTI", "SET $a $v", "EXEC"),

  COUNT(Type.COUNTER, false, "GET $a"),
  INCREMENT(Type.COUNTER, true, "INCRBY $a $v"),

  RANGE(Type.LIST, false, "LRANGE $a 0 -1"),
  LENGTH(Type.LIST, false, "LLEN $a"),
  APPEND(Type.LIST, true, "RPUSH $a $v"),
  POP(Type.LIST, true, "LPOP $a"),
  BLOCKING_POP(Type.LIST, true, "BLPOP $a 0.1"),
  APPEND_TWICE(Type.LIST, true, "RPUSH $a $v $v"),

  GET_BOTH(Type.PAIR, false, "MGET $a $b"),
  GET_BOTH_IN_MULTI(Type.PAIR, false, "MULTI", "GET $a", "GET $b", "EXEC"),
  GET_BOTH_IN_SCRIPT(Type.PAIR, false, "EVAL $getBoth 2 $a $b"),
  GET_SECOND(Type.PAIR, false, "GET $b"),
  SET_BOTH_IN_MULTI(Type.PAIR, true, "MULTI", "SET $a $v GET", "SET $b $v GET", "EXEC"),
  SHIFT_IN_SCRIPT(Type.PAIR, true, "EVAL $shift 2 $a $b $v"),

  HOLDER(Type.LOCK, false, "GET $a"),
  ACQUIRE(Type.LOCK, true, "SET $a $v NX GET PX 300");

  /** The kinds of object. The first action of each reads its whole state. */
  enum Type {
    REGISTER,
    COUNTER,
    LIST,
    PAIR,
    LOCK;

    List<Action> actions() {
      return Arrays.stream(Action.values()).filter(action -> action.type == this).toList();
    }
  }

  final Type type;
  final boolean writes;
  final List<List<String>> templates;

  Action(Type type, boolean writes, String... commands) {
    this.type = type;
    this.writes = writes;
    this.templates = Arrays.stream(commands).map(command -> List.of(command.split(" "))).toList();
  }
}
