package io.vigil.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.session.PipelineGrace.Batch;
import io.vigil.core.session.PipelineGrace.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PipelineGraceTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a shared connection, 5, 200, 10, CLOSE, 500",
    "a small command after a pause, 1, 20, 700, CLOSE, 700",
    "single large commands, 1, 9000, 10, CLOSE, 500",
    "a pipeline each minute, 50, 9000, 60000, CLOSE, 180000",
    "an endless pipeline, 50, 9000, 10, CUT, 10000"
  })
  void everyClientMovesOnInTheEnd(
      String client, int commands, int bytes, long gapMs, Verdict end, long endMs) {
    PipelineGrace grace = new PipelineGrace(new Batch(commands, 9000, false), 0);
    Batch batch = new Batch(commands, bytes, false);
    for (long nowMs = 0; nowMs < endMs; nowMs += gapMs) {
      assertThat(grace.after(batch, nowMs)).as(client).isEqualTo(Verdict.KEEP);
    }
    assertThat(grace.after(batch, endMs)).as(client).isEqualTo(end);
  }
}
