package io.vigil.core.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.shared.FileMerge.Outcome;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileMergeTest {
  /** The older files are those of nodes that were members at the last change. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                                | runs | set by   | base | older files | newer files | outcome
          nothing has changed                   | a    |          | a    |             | a a a       | KEEP
          one stray node                        | a    |          | a    |             | a a b       | KEEP
          no two files agree                    | a    |          | a    |             | a b c       | KEEP
          only one node has reported            | a    |          | a    |             | b           | KEEP
          two machines replaced                 | a    |          | a    |             | a b b       | APPLY
          the same with the third down          | a    |          | a    |             | b b         | APPLY
          the first base changes nothing        | a    |          |      |             | b b b       | RECORD
          files catch up with a command         | b    | COMMAND  | a    | b b a       |             | RECORD
          unchanged files on new machines       | b    | COMMAND  | a    |             | a a a       | KEEP
          files changed after a command         | b    | COMMAND  | a    | a           | c c         | APPLY
          files rewritten before a command      | b    | COMMAND  | a    | c c a       |             | RECORD
          one copy of such a file               | b    | COMMAND  | a    | c a         | c           | KEEP
          a difference from before the upgrade  | b    | UNKNOWN  | a    |             | a a a       | KEEP
          one edited file                       | a    |          | a    | a a         | b           | KEEP
          one node's ACL LOAD                   | b    | LOAD     | a    | b a a       |             | KEEP
          that node is replaced                 | b    | LOAD     | a    | a a         | a           | KEEP
          most nodes are replaced               | b    | LOAD     | a    | b           | a a         | APPLY
          an edit that 0.9.0 has taken          | b    | FILE     | a    | b a a       |             | KEEP
          a new majority outvotes that edit     | b    | FILE     | a    | b c c       |             | APPLY
          all files have moved on               | b    | FILE     | b    | a a a       |             | APPLY
          a rollback of two machines in three   | b    | MAJORITY | b    | b a         | a           | APPLY
          """)
  void decides(
      String name,
      String running,
      Source source,
      String base,
      String older,
      String newer,
      Outcome expected) {
    List<FileMerge.File> files = files("older", older);
    files.addAll(files("newer", newer));
    LastChange change = source == null ? LastChange.NONE : new LastChange(source, List.of("older"));
    String digest = base == null ? null : FileValues.digest(base);

    assertThat(new FileMerge(running, change, digest, files, 3).decide())
        .as(name)
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"b b, 3, RECORD", "a b, 3, APPLY", "a b b, 4, KEEP", "a a b b, 5, APPLY"})
  void aHeldEditNeedsAMajority(String others, int members, Outcome expected) {
    List<FileMerge.File> files = files("older", others);
    files.add(new FileMerge.File("older", "a", true));
    LastChange change = new LastChange(Source.FILE, List.of("older"));

    assertThat(new FileMerge("b", change, FileValues.digest("a"), files, members).decide())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"false, KEEP", "true, APPLY"})
  void untouchedFilesDoNotHelpToUndoACommand(boolean secondIsEdited, Outcome expected) {
    List<FileMerge.File> files = files("older", "a");
    files.add(new FileMerge.File("older", "a", true));
    files.add(new FileMerge.File("older", "a", secondIsEdited));
    LastChange change = new LastChange(Source.COMMAND, List.of("older"));

    assertThat(new FileMerge("b", change, FileValues.digest("a"), files, 3).decide())
        .isEqualTo(expected);
  }

  private static List<FileMerge.File> files(String member, String values) {
    List<FileMerge.File> files = new ArrayList<>();
    for (String value : values == null ? new String[0] : values.split(" ", -1)) {
      files.add(new FileMerge.File(member, value, false));
    }
    return files;
  }
}
