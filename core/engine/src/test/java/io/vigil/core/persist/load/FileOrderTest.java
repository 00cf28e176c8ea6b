package io.vigil.core.persist.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRecords;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.load.FileOrder.End;
import io.vigil.core.persist.load.FileOrder.Membership;
import io.vigil.core.persist.load.FileOrder.Setting;
import io.vigil.core.persist.load.FileOrder.Source;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The AOF has 10 bytes and the base "b", from second 50. The RDB file is from second 100. */
class FileOrderTest {
  /** {@code facts} are the words that {@link #snapshot} looks for. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          writes after the save       | OWN     | beside:b:5  |                  | AOF_WENT_ON    | AOF_WENT_ON    | AOF_WENT_ON
          no writes after the save    | OWN     | beside:b:10 |                  | AOF_WENT_ON    | AOF_WENT_ON    | SAME_DATA
          a rewrite after the save    | OWN     | off         | namesRdb         | AOF_WENT_ON    | AOF_WENT_ON    | AOF_WENT_ON
          a crash before its record   | OWN     | off         | rewritten        | AOF_WENT_ON    | AOF_WENT_ON    | AOF_WENT_ON
          a crash in a full sync      | OWN     | ''          |                  | AOF_WENT_ON    | AOF_WENT_ON    | AOF_WENT_ON
          a crash after a full sync   | OWN     | ''          | stopped          | SAVED_LATER    | SAVED_LATER    | SAVED_LATER
          CONFIG SET and a save       | OWN     | ahead:b     | stopped          | SAVED_LATER    | SAVED_LATER    | SAVED_LATER
          a run without the AOF       | OWN     | off         | stopped          | AOF_BEHIND     | AOF_BEHIND     | AOF_BEHIND
          a save beside a failed AOF  | OWN     | ahead:b     |                  | AOF_BEHIND     | AOF_BEHIND     | AOF_BEHIND
          files replaced at the end   | OWN     | ahead:other |                  | AOF_BEHIND     | SAVED_WITHOUT_THIS_AOF | AOF_BEHIND
          a shortened AOF             | OWN     | beside:b:20 |                  | AOF_BEHIND     | AOF_WENT_ON    | AOF_BEHIND
          an earlier AOF put back     | OWN     | beside:c:5  |                  | SAVED_WITHOUT_THIS_AOF | AOF_WENT_ON | SAVED_WITHOUT_THIS_AOF
          a later AOF put in place    | OWN     | beside:c:5  | laterBase        | AOF_WENT_ON    | AOF_WENT_ON    | AOF_WENT_ON
          a save before the record    | OWN     | beside::5   |                  | AOF_WENT_ON    | AOF_WENT_ON    | AOF_WENT_ON
          a save of a second server   | OWN     | off         |                  | SAVED_WITHOUT_THIS_AOF | SAVED_WITHOUT_THIS_AOF | SAVED_WITHOUT_THIS_AOF
          a start after a restore     | OWN     | beside:b:5  | stopped outdated | AOF_OUTDATED   | AOF_OUTDATED   | AOF_OUTDATED
          an earlier save             | COPY    | beside:b:5  |                  | COPY_RESTORED  | COPY_IGNORED   | COPY_RESTORED
          an old file of Redis        | COPY    | ''          | laterSave        | COPY_RESTORED  | COPY_IGNORED   | COPY_RESTORED
          a copy beside an empty AOF  | COPY    | ''          | laterSave empty  | COPY_RESTORED  | COPY_RESTORED  | COPY_RESTORED
          Redis ran without the AOF   | COPY    | ''          | closed           | COPY_RESTORED  | UNKNOWN        | COPY_RESTORED
          Redis appended to the AOF   | COPY    | ''          | foreign          | UNKNOWN        | CONFIGURED_AOF | CONFIGURED_RDB
          Redis rewrote the AOF       | COPY    | ''          | foreign laterBase| UNKNOWN        | COPY_IGNORED   | UNKNOWN
          0.9.0 ran without the AOF   | UNCLEAR | ''          | closed           | AOF_BEHIND     | UNKNOWN        | AOF_BEHIND
          two files of Redis          | UNCLEAR | ''          | foreign noRecord | UNKNOWN        | CONFIGURED_AOF | CONFIGURED_RDB
          those with a later base     | UNCLEAR | ''          | foreign noRecord laterBase | AOF_WENT_ON | AOF_WENT_ON | AOF_WENT_ON
          those at the same offset    | UNCLEAR | ''          | foreign noRecord inStep    | AOF_WENT_ON | AOF_WENT_ON | SAME_DATA
          a member of a group         | COPY    | off         | member stopped   | GROUP_LOG      | GROUP_LOG      | GROUP_LOG
          a copy before joining one   | COPY    | off         | joining          | UNKNOWN        | COPY_IGNORED   | UNKNOWN
          """)
  void contentChoosesAndATimeCanOnlyAsk(
      String name,
      Source source,
      String relation,
      String facts,
      FileOrder byDefault,
      FileOrder on,
      FileOrder off) {
    List<String> words = facts == null ? List.of() : List.of(facts.split(" "));
    assertThat(
            Stream.of(Setting.DEFAULT, Setting.ON, Setting.OFF)
                .map(setting -> FileOrder.of(snapshot(setting, source, relation, words, false))))
        .as(name)
        .containsExactly(byDefault, on, off);
    assertThat(
            Stream.of(Setting.DEFAULT, Setting.ON, Setting.OFF)
                .map(setting -> FileOrder.of(snapshot(setting, source, relation, words, true))))
        .as("%s, and the AOF was modified later", name)
        .containsExactly(byDefault, on, off == FileOrder.CONFIGURED_RDB ? FileOrder.UNKNOWN : off);
  }

  private static FileOrder.Snapshot snapshot(
      Setting setting, Source source, String relation, List<String> facts, boolean modifiedLater) {
    String named = facts.contains("outdated") ? "outdated" : "another";
    AofRecord record =
        facts.contains("noRecord")
            ? AofRecord.NONE
            : AofRecords.of(
                "b",
                facts.contains("namesRdb") ? "rdb" : named,
                facts.contains("stopped") ? 10 : -1);
    End end = facts.contains("closed") ? End.CLOSED : End.OPEN;
    Membership membership = facts.contains("joining") ? Membership.JOINING : Membership.NONE;
    return new FileOrder.Snapshot(
        setting,
        facts.contains("member") ? Membership.MEMBER : membership,
        new FileOrder.Rdb(
            "rdb",
            new AofRelation(relation),
            source,
            100,
            facts.contains("laterSave") ? 200 : 60,
            false),
        new FileOrder.Aof(
            record,
            facts.contains("rewritten"),
            10,
            facts.contains("laterBase") ? 200 : 50,
            facts.contains("foreign") ? End.FOREIGN : end,
            facts.contains("empty"),
            true),
        facts.contains("inStep"),
        modifiedLater);
  }
}
