package io.vigil.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request is written {@code INVOKED RETURNED ACTION [VALUE [EXPECTED]] = REPLY}. */
final class LinearizabilityTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          overlapping reads    | 1 9 SET a = OK; 2 3 GET = nil; 4 5 GET = a
          reordered writes     | 1 4 SET a = OK; 2 3 SET b = OK; 5 6 GET = a
          unknown, never       | 1 ? SET a; 2 3 GET = nil
          unknown, late        | 1 ? SET a; 2 3 SET b = OK; 4 5 GET = b; 6 7 GET = a
          one CAS wins         | 1 2 SET a = OK; 3 6 COMPARE_AND_SET b a = 0; 4 5 COMPARE_AND_SET c a = 1
          chain of unknowns    | 1 ? COMPARE_AND_SET b a; 2 ? SET a; 3 4 GET = b
          aborted WATCH        | 1 4 WATCHED_SET a = nil nil; 2 3 SET b = OK; 5 6 GET = b
          some increments      | 1 ? INCREMENT 1; 2 ? INCREMENT 2; 3 ? INCREMENT 4; 4 5 COUNT = 5
          unknown appends      | 1 ? APPEND a; 2 ? APPEND b; 3 4 APPEND c = 2; 5 6 RANGE = [b, c, a]
          served blocking pop  | 1 4 BLOCKING_POP = [k, a]; 2 3 APPEND a = 1; 5 6 LENGTH = 0
          unknown pop          | 1 ? BLOCKING_POP; 2 3 APPEND a = 1; 4 5 POP = nil
          multi-key            | 1 2 SET_BOTH_IN_MULTI a = [nil, nil]; 3 ? SHIFT_IN_SCRIPT b; 4 5 GET_BOTH = [b, a]
          expiry               | 1 2 ACQUIRE a = nil; 3 4 ACQUIRE b = a; 5 6 ACQUIRE c = nil; 7 8 HOLDER = c
          """)
  void accepts(String name, String history) {
    assertThat(Linearizability.violation(parse(history))).isNull();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          stale read           | 1 2 SET a = OK; 3 4 SET b = OK; 5 6 GET = a
          stale miss           | 1 2 SET a = OK; 3 4 EXISTS = 0
          read of the future   | 1 2 GET = a; 3 ? SET a
          read, then lost      | 1 ? SET a; 2 3 GET = a; 4 5 GET = nil
          reads go back        | 1 9 SET a = OK; 2 3 GET = a; 4 5 GET = nil
          lost delete          | 1 2 SET a = OK; 3 4 DELETE = a; 5 6 SET_IF_ABSENT b = nil
          two CAS win          | 1 2 SET a = OK; 3 6 COMPARE_AND_SET b a = 1; 4 5 COMPARE_AND_SET c a = 1
          WATCH misses a write | 1 4 WATCHED_SET a = nil [OK]; 2 3 WATCHED_SET b = nil [OK]
          aborted but applied  | 1 2 WATCHED_SET a = nil nil; 3 4 GET = a
          lost increment       | 1 2 INCREMENT 1 = 1; 3 4 INCREMENT 2 = 2
          applied twice        | 1 ? INCREMENT 3; 2 3 COUNT = 6
          reordered appends    | 1 2 APPEND a = 1; 3 ? APPEND b; 4 5 RANGE = [b, a]
          half an append       | 1 ? APPEND_TWICE a; 2 3 LENGTH = 1
          delivered twice      | 1 4 BLOCKING_POP = [k, a]; 2 3 APPEND a = 1; 5 6 POP = a
          missed element       | 1 2 APPEND a = 1; 3 4 BLOCKING_POP = nil
          torn transaction     | 1 ? SET_BOTH_IN_MULTI a; 2 3 GET_BOTH = [a, nil]
          torn script          | 1 2 SHIFT_IN_SCRIPT a = [nil, nil]; 3 4 GET_SECOND = nil
          expired key returns  | 1 2 ACQUIRE a = nil; 3 4 HOLDER = nil; 5 6 HOLDER = a
          """)
  void rejects(String name, String history) {
    List<Request> requests = parse(history);
    assertThat(Linearizability.violation(requests))
        .startsWith(History.NOT_LINEARIZABLE)
        .containsOnlyOnce("\n  > ");
  }

  @Test
  void aPipelineKeepsItsOrderAcrossARefusedRequest() {
    List<Request> requests = parse("1 4 APPEND a = 2; 2 5 POP = -MASTERDOWN; 3 6 APPEND b = 1");
    requests.get(1).refused = true;
    assertThat(Linearizability.violation(requests)).isNull();
    requests.get(1).predecessor = requests.get(0);
    requests.get(2).predecessor = requests.get(1);
    assertThat(Linearizability.violation(requests)).startsWith(History.NOT_LINEARIZABLE);
  }

  @Test
  void agreesWithTryingEveryOrder() {
    Rng rng = new Rng(1);
    int accepted = 0;
    for (int i = 0; i < 2_000; i++) {
      List<Request> requests = randomHistory(rng);
      boolean expected = hasOrder(Model.MISSING, requests);
      assertThat(Linearizability.violation(requests) == null)
          .as("%s", requests)
          .isEqualTo(expected);
      accepted += expected ? 1 : 0;
    }
    assertThat(accepted).isBetween(400, 1_600);
  }

  private static List<Request> randomHistory(Rng rng) {
    List<Request> requests = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      String value = Integer.toString(rng.nextInt(2));
      String call =
          List.of(
                  "SET " + value + " = OK",
                  "SET " + value + " = OK",
                  "GET = " + value,
                  "DELETE = " + value,
                  "GET = nil")
              .get(rng.nextInt(5));
      int invoked = 2 * rng.nextInt(10);
      String returned =
          rng.nextInt(4) == 0 ? "?" : Integer.toString(invoked + 1 + 2 * rng.nextInt(5));
      requests.addAll(parse(invoked + " " + returned + " " + call));
    }
    requests.sort(Comparator.comparingLong(request -> request.invoked));
    return requests;
  }

  private static boolean hasOrder(List<String> state, List<Request> left) {
    for (Request next : left) {
      List<String> after = Model.step(state, next);
      if (after != null
          && left.stream().noneMatch(other -> other.returned < next.invoked)
          && hasOrder(after, left.stream().filter(other -> other != next).toList())) {
        return true;
      }
    }
    return left.stream().allMatch(request -> request.reply == null);
  }

  private static List<Request> parse(String history) {
    List<Request> requests = new ArrayList<>();
    for (String line : history.split("; ")) {
      String[] sides = line.split(" = ");
      String[] fields = (sides[0] + " - -").split(" ");
      Request request = new Request("k", Action.valueOf(fields[2]), fields[3], fields[4]);
      request.invoked = Long.parseLong(fields[0]);
      if (!fields[1].equals("?")) {
        request.returned = Long.parseLong(fields[1]);
        request.reply = sides[1];
      }
      requests.add(request);
    }
    return requests;
  }
}
