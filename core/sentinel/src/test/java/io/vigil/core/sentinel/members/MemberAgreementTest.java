package io.vigil.core.sentinel.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.sentinel.config.StateFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberAgreementTest {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final MemberList FIRST = MemberList.first(0, "a", IDS);

  @Test
  void rivalProposersCommitOneSuccessorDespiteLostAndReorderedMessages() {
    Set<MemberList> winners = new HashSet<>();
    for (long seed = 0; seed < 1_000; seed++) {
      Set<MemberList> committed = race(Rng.stream(seed, "race"));
      assertThat(committed).as("seed %d", seed).hasSizeLessThan(2);
      winners.addAll(committed);
    }
    assertThat(winners).hasSameSizeAs(IDS);
  }

  /** Commits are recorded but not applied, so that the race goes on after the first. */
  private static Set<MemberList> race(Rng rng) {
    Map<String, Map<String, MemberAgreement>> views = new HashMap<>();
    IDS.forEach(id -> views.put(id, new HashMap<>(Map.of(id, MemberAgreement.on(FIRST)))));
    List<MemberReport> sent = new ArrayList<>();
    Set<MemberList> committed = new HashSet<>();
    for (int step = 0; step < 100; step++) {
      String id = IDS.get(rng.nextInt(IDS.size()));
      Map<String, MemberAgreement> view = views.get(id);
      MemberAgreement state = view.get(id);
      if (sent.isEmpty() || rng.nextInt(15) == 0) {
        state = state.prepare(id);
      } else {
        MemberReport report = sent.get(Math.max(0, sent.size() - 1 - rng.nextInt(8)));
        view.put(report.sender(), report.agreement());
        state = state.receive(report.agreement());
      }
      view.put(id, state);
      MemberAgreement next = state.advance(id, view.values(), 2, FIRST.admit("new-" + id));
      if (next.list().equals(FIRST)) {
        view.put(id, next);
      } else {
        committed.add(next.list());
      }
      sent.add(new MemberReport(id, true, view.get(id), Map.of(), 0, null, 0));
    }
    return committed;
  }

  @Test
  void fieldsCarryAnyByte() {
    for (char c = 0; c < 256; c++) {
      StateFields out = new StateFields();
      out.put("group", c + "41" + c);
      assertThat(out.encode()).matches("[!-~]+");
      assertThat(StateFields.parse(out.encode()).text("group")).isEqualTo(c + "41" + c);
    }
  }

  @Test
  void reportsKeepTheirFormat() {
    String text =
        "id=a can-save=1 origin=1-a version=2 voters=a,b spares=b promised=3 promised-proposer=b"
            + " accepted=2 accepted-proposer=a next-origin=1-a next-version=3 next-voters=a,b,c"
            + " displaced=b stand-ins=c";
    assertThat(MemberReport.parse(text + " later-field=1").encode()).isEqualTo(text);
  }
}
