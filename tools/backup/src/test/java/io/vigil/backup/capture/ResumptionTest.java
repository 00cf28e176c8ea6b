package io.vigil.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Branch;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Span;
import io.vigil.backup.archive.Summary;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which history a primary continues, and which of its writes are confirmed. */
class ResumptionTest {
  private final Catalog catalog = new Catalog();

  private void archived(String history, long end) {
    Summary summary = new Summary();
    Interval offsets = new Interval(0, end);
    summary.add(
        new Span(history, offsets, offsets, end, end, true, 0, List.of("n:1", "n:2", "n:3")));
    catalog.add(summary);
  }

  private static Sample sample(int port, long ms, String fields) {
    return new Sample(
        new Address.Tcp("n", port), ms, InfoFields.parse(fields.replace(' ', '\n')), "", null);
  }

  private Resumption attach(int port, String history, String previous, long shared) {
    String fields = "master_replid:%s master_replid2:%s second_repl_offset:%d";
    Sample primary = sample(port, 0, fields.formatted(history, previous, shared + 1));
    Resumption found = Resumption.find(catalog, primary, true);
    if (found != null && found.branch() != null) {
      Summary summary = new Summary();
      summary.branches().add(found.branch());
      catalog.add(summary);
    }
    return found;
  }

  @Test
  void aPromotedReplicaIsResumedFromTheCommonPoint() {
    archived("a", 100);
    assertThat(attach(1, "a", "0", -2).branch()).isNull();
    assertThat(attach(2, "x", "y", 80)).isNull();
    assertThat(attach(2, "b", "a", 80).offset()).isEqualTo(80);
    assertThat(catalog.limit("a")).isEqualTo(80);
  }

  @Test
  void aRestartIsNotAFailover() {
    archived("a", 100);
    assertThat(attach(1, "b", "a", 80).offset()).isEqualTo(80);
    assertThat(catalog.limit("a")).isEqualTo(100);
  }

  @Test
  void aSiblingDiscardsTheFirstSuccessorsWrites() {
    archived("a", 100);
    attach(2, "b", "a", 90);
    archived("b", 150);
    assertThat(attach(3, "c", "a", 80).branch()).isEqualTo(new Branch("b", "c", 80, 0, true));
    assertThat(catalog.limit("a")).isEqualTo(80);
    assertThat(catalog.limit("b")).isEqualTo(80);
  }

  @Test
  void returningToAHistoryUndoesHavingLeftIt() {
    archived("a", 100);
    attach(2, "b", "a", 80);
    archived("b", 90);
    assertThat(attach(1, "a", "0", -2).offset()).isEqualTo(100);
    assertThat(catalog.limit("a")).isEqualTo(100);
    assertThat(catalog.limit("b")).isEqualTo(80);
  }

  @Test
  void aPrimaryThatHasLostItsReplicasIsDoubtedForAMinute() {
    long ms = Recording.START_MS;
    String replica = " slave0:ip=n,port=2,state=online,offset=10,lag=0";
    String tool = " slave1:ip=n,port=0,state=online,offset=0,lag=0";
    Confirmation confirmation = new Confirmation(0);
    confirmation.update(
        sample(1, ms, "run_id:1 master_repl_offset:30" + replica + tool),
        List.of(sample(2, ms, "run_id:2 master_repl_offset:20")));
    assertThat(confirmation.offset()).isEqualTo(20);
    confirmation.update(sample(1, ms + 1000, "master_repl_offset:40"), List.of());
    assertThat(confirmation.offset()).isEqualTo(20);
    confirmation.update(
        sample(1, ms + Confirmation.ALONE_MS + 1, "master_repl_offset:50"), List.of());
    assertThat(confirmation.offset()).isEqualTo(50);
  }
}
