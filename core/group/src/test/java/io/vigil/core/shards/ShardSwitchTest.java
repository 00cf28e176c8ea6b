package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.group.SwitchOutcome;
import io.vigil.core.group.SwitchOutcome.Kind;
import io.vigil.core.shards.SwitchRounds.Phase;
import io.vigil.core.shards.SwitchRounds.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardSwitchTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # how shard b answers each round, the rounds, the reply's end
          SUCCEEDED SUCCEEDED SUCCEEDED, CHECK MOVE CONFIRM, OK
          FAILED,                        CHECK,              No shard has switched: [b] CHECK
          SUCCEEDED FAILED SUCCEEDED,    CHECK MOVE GO_BACK, have gone back: [b] MOVE
          SUCCEEDED FAILED FAILED,       CHECK MOVE GO_BACK, repeat the command: [b] GO_BACK
          SUCCEEDED SUCCEEDED FAILED,    CHECK MOVE CONFIRM, command: [a] OK [b] CONFIRM
          UNCONFIRMED NEEDLESS NEEDLESS, CHECK MOVE CONFIRM, FORCE before the sites meet
          SUCCEEDED,                     FORCE,              OK [a] OK [b] FORCE
          FAILED,                        FORCE,              command: [a] OK [b] FORCE
          """)
  void onlyAFailedPlannedMoveIsTakenBack(String answers, String phases, String reply) {
    SwitchRounds rounds = new SwitchRounds("west", new ArrayList<>());
    List<Phase> expected = Stream.of(phases.split(" ")).map(Phase::valueOf).toList();
    List<Kind> kinds = Stream.of(answers.split(" ")).map(Kind::valueOf).toList();
    SwitchRounds.Next next = expected.getFirst();
    for (int i = 0; i < expected.size(); i++) {
      Phase phase = expected.get(i);
      assertThat(next).isEqualTo(phase);
      rounds.results().add(new Result(phase, "a", "a", SwitchOutcome.OK));
      rounds
          .results()
          .add(new Result(phase, "b", "b", new SwitchOutcome(kinds.get(i), phase.name())));
      next = rounds.after(phase);
    }
    SwitchOutcome outcome = ((SwitchRounds.End) next).outcome();
    assertThat(outcome.text()).endsWith(reply);
    assertThat(outcome.hasFailed()).isEqualTo(kinds.contains(Kind.FAILED));
  }

  @ParameterizedTest
  @CsvSource({"MOVE, false", "GO_BACK, false", "CONFIRM, true"})
  void aShardThatWasThereAlreadyStays(Phase phase, boolean concerned) {
    var rounds =
        new SwitchRounds(
            "west", List.of(new Result(Phase.CHECK, "a", "a", SwitchOutcome.ALREADY_ACTIVE)));
    assertThat(rounds.concerns(phase, "a")).isEqualTo(concerned);
    assertThat(rounds.concerns(phase, "joined later")).isTrue();
  }
}
