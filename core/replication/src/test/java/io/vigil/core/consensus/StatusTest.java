package io.vigil.core.consensus;

import static io.vigil.core.consensus.Status.ACTIVE;
import static io.vigil.core.consensus.Status.COMPLETE;
import static io.vigil.core.consensus.Status.DAMAGED;
import static io.vigil.core.consensus.Status.FORMED;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.REPLACEMENT;
import static io.vigil.core.consensus.Status.REQUESTING;
import static io.vigil.core.consensus.Status.SETTLED;
import static io.vigil.core.consensus.Status.WITHHOLDS;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusTest {
  private static PlayedPeer member() {
    return new PlayedPeer("b");
  }

  private static Status changed(Consumer<PlayedPeer> change) {
    PlayedPeer peer = member();
    change.accept(peer);
    return peer.status();
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, 0, 9",
    "note, false, 0, 11",
    "'', true, 0, 12",
    "'', false, 3, 13",
    "note, true, 3, 13"
  })
  void optionalFieldsAreSentOnlyAsFarAsNeeded(String note, boolean amnesic, long loss, int fields) {
    PlayedPeer peer = amnesic ? member().fresh().amnesic() : member();
    peer.survival = new Survival(loss, new LogPosition(2 * loss, 3 * loss), LogPosition.START);
    Status status = peer.status().withNote(note, note.repeat(2));
    assertThat(Status.parse(status.encode())).isEqualTo(status);
    assertThat(status.encode().split(",", -1)).hasSize(fields);
  }

  @Test
  void malformedTextIsRefused() {
    String text = member().status().encode();
    assertThat(Status.parse(text.substring(0, text.lastIndexOf(',')))).isNull();
    assertThat(Status.parse(text + ",note").note()).isEqualTo("note");
    for (int idOrNumber : new int[] {0, 4, 5, 6, 7}) {
      String[] fields = text.split(",", -1);
      fields[idOrNumber] = "x";
      assertThat(Status.parse(String.join(",", fields))).isNull();
    }
    assertThat(Remembered.parse("1")).isNull();
    assertThat(Remembered.parse("x@")).isNull();
    assertThat(Remembered.parse("1@x")).isNull();
    assertThat(Survival.parse("1;2")).isEqualTo(Survival.NONE);
  }

  @Test
  void aRenewalBeginsWithThreeIntegers() {
    List<Reply> fields = List.of(new Reply.Int(1), new Reply.Int(2), new Reply.Int(3));
    assertThat(Renewal.parse(new Reply.Array(fields)))
        .isEqualTo(new Renewal(1, new LogPosition(2, 3)));
    assertThat(Renewal.parse(Reply.NIL)).isNull();
    for (int i = 0; i < 3; i++) {
      assertThat(Renewal.parse(new Reply.Array(fields.subList(0, i)))).isNull();
      List<Reply> wrong = new ArrayList<>(fields);
      wrong.set(i, Reply.NIL);
      assertThat(Renewal.parse(new Reply.Array(wrong))).isNull();
    }
  }

  @Test
  void aChangeOfIdentityOrRoleIsUrgentNews() {
    Status before = member().status();
    assertThat(
            List.of(
                changed(p -> p.id = id("c")),
                changed(p -> p.nodeId = "moved:1"),
                changed(p -> p.promised(2)),
                changed(PlayedPeer::amnesic),
                changed(p -> p.with(LEADING)),
                changed(p -> p.with(Status.SERVING)),
                changed(p -> p.with(REQUESTING)),
                changed(p -> p.with(WITHHOLDS))))
        .noneMatch(before::tellsSameAs)
        .noneMatch(before::continues);
  }

  @Test
  void onlyWritesAndSettlingContinueAStatus() {
    Status before = member().status();
    assertThat(member().at(1, 200).status().continues(before)).isTrue();
    assertThat(member().with(SETTLED).status().continues(before)).isTrue();
    assertThat(member().with(SETTLED).status().tellsSameAs(before)).isFalse();
    assertThat(
            List.of(
                changed(PlayedPeer::inOtherGroup),
                changed(p -> p.at(0, 100)),
                changed(p -> p.without(COMPLETE))))
        .allMatch(before::tellsSameAs)
        .noneMatch(before::continues);
  }

  @ParameterizedTest
  @CsvSource({"x, x, true", "x, '', true", "'', x, true", "x, y, false"})
  void theOriginSeparatesOnlyNodesThatShareNoGroup(String own, String other, boolean related) {
    Status status = changed(p -> p.origin = own);
    assertThat(status.isRelatedTo(changed(p -> p.origin = other))).isTrue();
    assertThat(status.isRelatedTo(changed(p -> p.inOtherGroup().origin = other))).isFalse();
    Status fresh = changed(p -> p.fresh().origin = other);
    assertThat(changed(p -> p.fresh().origin = own).isRelatedTo(fresh)).isEqualTo(related);
    for (Status peer :
        List.of(
            fresh,
            changed(p -> p.inOtherGroup().with(REPLACEMENT).at(FORCED_EPOCH, 1).origin = other))) {
      assertThat(status.isRelatedTo(peer)).isEqualTo(related);
      assertThat(peer.isRelatedTo(status)).isEqualTo(related);
    }
  }

  @Test
  void aReplacementAndTheGroupThatItMeetsAreOrderedByGeneration() {
    Status old = member().status();
    PlayedPeer forced = member().inOtherGroup().at(FORCED_EPOCH, 1);
    assertThat(forced.status().replaces(old)).isFalse();
    assertThat(forced.status().replaces(member().with(REPLACEMENT).status())).isTrue();
    Status replacement = forced.with(REPLACEMENT).status();
    assertThat(replacement.isAheadOf(old)).isTrue();
    assertThat(old.isAheadOf(replacement)).isFalse();
    assertThat(replacement.without(FORMED).replaces(old)).isFalse();
    assertThat(replacement.replaces(old.without(ACTIVE))).isFalse();
    assertThat(replacement.replaces(member().inOtherGroup().status())).isFalse();
    assertThat(forced.promised(2 * FORCED_EPOCH).status().replaces(old))
        .as("overruled itself")
        .isFalse();
    View view = new View(id("0"), FORCED_EPOCH, 0, VIEW.voters(), "").asReplacement();
    assertThat(view.replacesGroupOf(old)).as("not formed yet").isFalse();
    assertThat(view.withLease(200).replacesGroupOf(old)).isTrue();
    assertThat(view.withLease(200).replacesGroupOf(replacement)).isFalse();
  }

  @Test
  void aFormedGroupIsAheadOfAFormingOneWhichIsAheadOfNone() {
    List<Status> ascending =
        List.of(
            changed(p -> p.fresh().at(9, 0)),
            changed(p -> p.without(FORMED).at(2, 0).group = id("1")),
            changed(p -> p.without(FORMED).at(3, 0).group = id("2")),
            member().status());
    for (int i = 0; i < 4; i++) {
      for (int j = 0; j < 4; j++) {
        assertThat(ascending.get(i).isAheadOf(ascending.get(j))).isEqualTo(i > j);
      }
    }
    assertThat(changed(p -> p.without(FORMED).at(2, 0)).isAheadOf(ascending.get(1))).isFalse();
  }

  @Test
  void aLeadersOutdatedOffsetDoesNotKeepItsFollowerAway() {
    Status own = member().at(2, 200).status();
    PlayedPeer leader = member().at(2, 150).with(LEADING);
    assertThat(own.mayFollow(leader.status())).isTrue();
    assertThat(own.mayFollow(leader.status().without(LEADING))).isFalse();
    assertThat(own.mayFollow(leader.status().without(COMPLETE))).isFalse();
    assertThat(member().at(2, 200).promised(3).status().mayFollow(leader.status())).isFalse();
    assertThat(member().at(3, 200).status().mayFollow(leader.status())).isFalse();
    assertThat(own.mayFollow(leader.inOtherGroup().status())).isFalse();
  }

  @Test
  void onlyDamagedFilesOfAKnownLengthCanHoldMore() {
    PlayedPeer peer = member().with(DAMAGED);
    Status other = member().status();
    assertThat(peer.status().hasSetAsideMoreThan(other)).isFalse();
    peer.remembered = new Remembered(VIEW.inEpoch(2), 0);
    assertThat(peer.status().hasSetAsideMoreThan(other)).isFalse();
    peer.remembered = new Remembered(VIEW, 101);
    assertThat(peer.status().hasSetAsideMoreThan(other)).isTrue();
    assertThat(peer.without(DAMAGED).status().hasSetAsideMoreThan(other)).isFalse();
  }

  @Test
  void memoriesAreOrderedByEpochThenVersionThenOffset() {
    List<Remembered> ascending =
        List.of(
            new Remembered(VIEW, 8),
            new Remembered(VIEW, 9),
            new Remembered(view(1, 2, "a"), 7),
            new Remembered(view(2, 1, "a"), 6));
    for (int i = 0; i < 4; i++) {
      for (int j = 0; j < 4; j++) {
        assertThat(ascending.get(i).isAfter(ascending.get(j))).isEqualTo(i > j);
      }
    }
  }
}
