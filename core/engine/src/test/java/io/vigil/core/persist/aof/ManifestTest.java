package io.vigil.core.persist.aof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestTest {
  private static final String NAME = "appendonly.aof";

  @Test
  void aRewriteReplacesBaseAndIncrements() {
    Manifest first = Manifest.EMPTY.withNextBase(NAME, true).withNextIncrement(NAME);
    assertEquals(
        """
        file appendonly.aof.1.base.rdb seq 1 type b
        file appendonly.aof.1.incr.aof seq 1 type i
        """,
        first.text());

    Manifest during = first.withNextIncrement(NAME);
    Manifest after = during.withNextBase(NAME, false).withIncrementsReplaced(1);
    assertEquals(
        """
        file appendonly.aof.2.base.aof seq 2 type b
        file appendonly.aof.1.incr.aof seq 1 type h
        file appendonly.aof.1.base.rdb seq 1 type h
        file appendonly.aof.2.incr.aof seq 2 type i
        """,
        after.text());
    assertEquals(
        """
        file appendonly.aof.2.base.aof seq 2 type b
        file appendonly.aof.2.incr.aof seq 2 type i
        """,
        after.withoutHistory().text());
  }

  @Test
  void whatIsWrittenIsReadBack() throws ManifestException {
    Manifest manifest =
        Manifest.EMPTY
            .withOldFile("odd \"name\" \u00e9")
            .withNextIncrement("a b")
            .withNextIncrement("a b")
            .withNextBase("a b", true)
            .withIncrementsReplaced(0);
    assertEquals(manifest, Manifest.parse(manifest.text()));
    assertEquals("a b.3.incr.aof", manifest.withNextIncrement("a b").increments().getLast().name());
  }

  @Test
  void commentsAndWordsOfLaterVersionsAreSkipped() throws ManifestException {
    Manifest manifest =
        Manifest.parse("# a comment\n  SEQ 7  file x.aof TYPE incr startoffset 100 \r\n");
    assertEquals("file x.aof seq 7 type i\n", manifest.text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''                              | 0 | Found an empty AOF manifest",
        "file a seq 1 type b             | 1 | The AOF manifest file contains too long line",
        "/                               | 1 | Invalid AOF manifest file format",
        "file a seq 1/                   | 1 | Invalid AOF manifest file format",
        "file a seq 1 type/              | 1 | Invalid AOF manifest file format",
        "file a seq x type b/            | 1 | Invalid AOF manifest file format",
        "file a file b type b/           | 1 | Invalid AOF manifest file format",
        "file 'a seq 1 type b/           | 1 | Invalid AOF manifest file format",
        "file a seq 1 type b odd/        | 1 | Invalid AOF manifest file format",
        "name a seq 1 type b/            | 1 | Invalid AOF manifest file format",
        "file a seq 1 kind b/            | 1 | Invalid AOF manifest file format",
        "file a seq 1 type b file b/     | 1 | Invalid AOF manifest file format",
        "file \\a seq 1 type b/          | 1 | File can't be a path, just a filename",
        "file a seq 1 type b size 0 parts 1/  | 1 | The sealed backup has no valid 'crc32c'",
        "file a seq 1 type b size 0 crc32c 0/ | 1 | The sealed backup has no valid 'parts'",
        "file a seq 1 type b size 0 crc32c 0 parts 2/ | 0 | The manifest of the sealed backup is"
            + " incomplete",
        "file a seq 1 type x/            | 1 | Unknown AOF file type",
        "file a\\b seq 1 type b/         | 1 | File can't be a path, just a filename",
        "file a seq 1 type b/file b seq 2 type b/ | 2 | Found duplicate base file information",
        "file a seq 2 type i/file b seq 2 type i/ | 2 | Found a non-monotonic sequence number",
      })
  void whatCannotBeUnderstoodIsNamed(String text, int line, String reason) {
    String lines = text.replace('/', '\n');
    ManifestException refused = assertThrows(ManifestException.class, () -> Manifest.parse(lines));
    assertEquals(reason, refused.getMessage());
    assertEquals(line, refused.lineNumber());
  }

  @Test
  void aLineHasALimit() {
    String line = "file " + "a".repeat(1024) + " seq 1 type b\n";
    assertThrows(ManifestException.class, () -> Manifest.parse(line));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\"b", "a\u007fb", "a b", "it's"})
  void aNameWithOneSpecialCharacterIsQuoted(String name) throws ManifestException {
    Manifest manifest = Manifest.EMPTY.withNextIncrement(name).withoutSeals();
    assertEquals(manifest, Manifest.parse(manifest.text() + "# no line end"));
    assertEquals("file \"", manifest.text().substring(0, 6));
  }

  @Test
  void anEarlierReleasesUnquotedApostropheIsPartOfTheName() throws ManifestException {
    assertEquals("it's.aof", Manifest.parse("file it's.aof seq 1 type b\n").base().name());
  }

  @Test
  void anAbsolutePathIsRefused() {
    assertThrows(ManifestException.class, () -> Manifest.parse("file /a seq 1 type b\n"));
  }
}
