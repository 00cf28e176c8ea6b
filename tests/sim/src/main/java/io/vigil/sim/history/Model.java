package io.vigil.sim.history;

import java.util.ArrayList;
import java.util.List;

/**
 * The sequential specification. An object's state is its list elements or the values of its keys,
 * and is empty while the keys are missing.
 */
final class Model {
  static final List<String> MISSING = List.of();

  private static final String NIL = "nil";

  private Model() {}

  private record Effect(String reply, List<String> state) {}

  /** The state after the request, or null if its reply is impossible in {@code state}. */
  static List<String> step(List<String> state, Request request) {
    Effect effect = apply(hasExpired(request) ? MISSING : state, request);
    return request.reply == null || request.reply.equals(effect.reply()) ? effect.state() : null;
  }

  /** Clocks differ, so a key with a TTL may expire at any time. It must never come back. */
  private static boolean hasExpired(Request request) {
    return request.action.type == Action.Type.LOCK
        && (request.reply == null || request.reply.equals(NIL));
  }

  private static Effect apply(List<String> state, Request request) {
    boolean missing = state.isEmpty();
    String first = missing ? NIL : state.getFirst();
    String value = request.value;
    List<String> written = List.of(value);
    return switch (request.action) {
      case GET, COUNT, HOLDER -> new Effect(first, state);
      case EXISTS, LENGTH -> new Effect(Integer.toString(state.size()), state);
      case SET -> new Effect("OK", written);
      case SET_IF_ABSENT -> missing ? new Effect("OK", written) : new Effect(NIL, state);
      case DELETE -> new Effect(first, MISSING);
      case COMPARE_AND_SET ->
          first.equals(request.expected) ? new Effect("1", written) : new Effect("0", state);
      case WATCHED_SET -> {
        // An aborted transaction leaves only its GET.
        String aborted = first + " " + NIL;
        yield aborted.equals(request.reply)
            ? new Effect(aborted, state)
            : new Effect(first + " [OK]", written);
      }
      case INCREMENT -> {
        String sum = Long.toString((missing ? 0 : Long.parseLong(first)) + Long.parseLong(value));
        yield new Effect(sum, List.of(sum));
      }
      case RANGE -> new Effect(state.toString(), state);
      case APPEND -> append(state, written);
      case APPEND_TWICE -> append(state, List.of(value, value));
      case POP -> pop(state, first);
      case BLOCKING_POP -> pop(state, List.of(request.object, first).toString());
      case GET_BOTH, GET_BOTH_IN_MULTI, GET_BOTH_IN_SCRIPT -> new Effect(both(state), state);
      case GET_SECOND -> new Effect(missing ? NIL : state.getLast(), state);
      case SET_BOTH_IN_MULTI -> new Effect(both(state), List.of(value, value));
      case SHIFT_IN_SCRIPT -> new Effect(both(state), List.of(value, missing ? value : first));
      case ACQUIRE -> new Effect(first, missing ? written : state);
    };
  }

  private static Effect append(List<String> state, List<String> values) {
    List<String> longer = new ArrayList<>(state);
    longer.addAll(values);
    return new Effect(Integer.toString(longer.size()), longer);
  }

  private static Effect pop(List<String> state, String reply) {
    return state.isEmpty()
        ? new Effect(NIL, state)
        : new Effect(reply, state.subList(1, state.size()));
  }

  private static String both(List<String> state) {
    return (state.isEmpty() ? List.of(NIL, NIL) : state).toString();
  }
}
