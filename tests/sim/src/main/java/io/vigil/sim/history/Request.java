package io.vigil.sim.history;

import java.util.ArrayList;
import java.util.List;

/** One atomic operation on one object, and what its client saw. A {@link History} guards it. */
public final class Request {
  static final long NEVER = Long.MAX_VALUE;

  private static final String COMPARE_AND_SET =
      """
      if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
      redis.call('SET', KEYS[1], ARGV[2])
      return 1
      """;
  private static final String GET_BOTH =
      "return {redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2])}";
  private static final String SHIFT =
      """
      local first = redis.call('SET', KEYS[1], ARGV[1], 'GET')
      return {first, redis.call('SET', KEYS[2], first or ARGV[1], 'GET')}
      """;

  final String object;
  final Action action;
  final String value;
  final String expected;

  /** Positions in the history's order of events. */
  long invoked;

  long returned = NEVER;

  /** Null while the outcome is unknown. */
  String reply;

  /** The server refused it, so it must have no effect. */
  boolean refused;

  /** The previous request for this object on the same connection, if their order is promised. */
  Request predecessor;

  // For the report only.
  String client = "";
  long invokedMs;
  long returnedMs;

  Request(String object, Action action, String value, String expected) {
    this.object = object;
    this.action = action;
    this.value = value;
    this.expected = expected;
  }

  /** A key that routes the request in a cluster. */
  public String key() {
    return object;
  }

  public boolean writes() {
    return action.writes;
  }

  /** The commands to send on one connection, each at most once. */
  public List<String[]> commands() {
    List<String[]> commands = new ArrayList<>();
    for (List<String> template : action.templates) {
      String[] command = new String[template.size()];
      for (int i = 0; i < command.length; i++) {
        command[i] = expand(template.get(i));
      }
      commands.add(command);
    }
    return commands;
  }

  private String expand(String argument) {
    return switch (argument) {
      case "$a" -> object;
      case "$b" -> object + ":b";
      case "$v" -> value;
      case "$e" -> expected;
      case "$compareAndSet" -> COMPARE_AND_SET;
      case "$getBoth" -> GET_BOTH;
      case "$shift" -> SHIFT;
      default -> argument;
    };
  }

  public boolean isBlockingPop() {
    return action == Action.BLOCKING_POP;
  }

  @Override
  public String toString() {
    List<String> used = action.templates.stream().flatMap(List::stream).toList();
    String arguments =
        (used.contains("$e") ? " " + expected : "") + (used.contains("$v") ? " " + value : "");
    String outcome = reply == null ? "unknown" : reply + " at " + returnedMs + " ms";
    return invokedMs + " ms " + client + ": " + action + " " + object + arguments + " -> "
        + outcome;
  }
}
