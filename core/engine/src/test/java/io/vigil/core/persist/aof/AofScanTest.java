package io.vigil.core.persist.aof;

import static io.vigil.core.node.TestClient.encode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.persist.aof.AofScan.Fault;
import io.vigil.core.persist.aof.AofScan.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tells what a crash may leave at the end of a file from damage to fsynced writes. */
class AofScanTest {
  private static final String SET = encode("SET", "key", "0123456789");
  private static final String LONG_SET = encode("SET", "key", "v".repeat(1990));

  private final ChecksumChain chain = new ChecksumChain(7);
  private String file = "";

  /**
   * Appends a section that was written when the file was fsynced up to an offset; returns its end.
   */
  private int section(String text, int syncedBytes) {
    OutputBuffer buffer = new OutputBuffer();
    buffer.write(Latin1.bytes(text));
    chain.update(buffer, 0);
    file += text;
    file += new String(chain.seal(file.length() - syncedBytes), ISO_8859_1);
    return file.length();
  }

  private static Verdict scan(String text, Consumer<AofScan> setUp) throws IOException {
    AofScan scan = new AofScan(new StrictDisk(Map.of("aof", text)).open("aof"));
    setUp.accept(scan);
    return scan.step();
  }

  private static Verdict plain(String text) throws IOException {
    return scan(text, scan -> {});
  }

  private static Verdict asVoter(String text) throws IOException {
    return scan(text, scan -> scan.findGarbledTail(false, true));
  }

  private static Verdict asServer(String text) throws IOException {
    return scan(text, scan -> scan.findGarbledTail(false, false));
  }

  private static void expect(Verdict verdict, Fault fault, long goodBytes) {
    assertThat(verdict.fault()).isEqualTo(fault);
    assertThat(verdict.goodBytes()).isEqualTo(goodBytes);
  }

  private static String overwrite(String text, int from, int to, char with) {
    return text.substring(0, from) + String.valueOf(with).repeat(to - from) + text.substring(to);
  }

  @Test
  void aFileThatEndsAnywhereIsLeftToTheLoader() throws IOException {
    section(SET + "#~" + "long annotation ".repeat(3) + "\r\n", 0);
    section("*0\r\n" + encode("SET", "", "#CRC:0008:0:00000000\r\n"), 0);
    for (int length = 0; length <= file.length(); length++) {
      expect(plain(file.substring(0, length)), Fault.NONE, length);
      expect(asVoter(file.substring(0, length)), Fault.NONE, length);
      expect(asServer(file.substring(0, length)), Fault.NONE, length);
    }
  }

  @Test
  void zerosFromAnyByteOfTheLastCommandAreATornTail() throws IOException {
    section(SET, 0);
    for (String before : List.of(file, SET, "")) {
      for (int kept = 0; kept < SET.length(); kept++) {
        String torn = before + overwrite(SET, kept, SET.length(), '\0');
        expect(plain(torn), Fault.ZERO_TAIL, before.length());
        expect(asVoter(torn), Fault.ZERO_TAIL, before.length());
        expect(asServer(torn), Fault.ZERO_TAIL, before.length());
      }
      expect(plain(before + "#TS:\0\0"), Fault.ZERO_TAIL, before.length());
    }
  }

  @Test
  void aChangedByteIsDamageOnceALaterTrailerReportsItFsynced() throws IOException {
    int first = section(SET, 0);
    int second = section(SET, first);
    String unsynced = file;
    section(SET, first + 1);
    for (int at = first; at < second - 1; at++) {
      expect(asVoter(overwrite(file, at, at + 1, 'z')), Fault.DAMAGE, first);
      expect(asServer(overwrite(file, at, at + 1, 'z')), Fault.DAMAGE, first);
      expect(asVoter(overwrite(file, at, at + 1, '\0')), Fault.DAMAGE, first);
      if (at < first + SET.length()) {
        expect(plain(overwrite(unsynced, at, at + 1, 'z')), Fault.DAMAGE, first);
        expect(asVoter(overwrite(unsynced, at, at + 1, 'z')), Fault.GARBLED_TAIL, first);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "junk",
        "\r",
        "\n",
        "\n*1",
        "*1x",
        "*1\rx",
        "*:\r\n",
        "*1\r\nx",
        "*1\r\n$1\r\nax\n",
        "*1\r\n$1\r\na\rx",
        "#\u007f\r\n",
        "#no return\n",
        "*99999999999999999999\r\n"
      })
  void aStartCutsOffWhatNoWriterProduces(String garbage) throws IOException {
    int end = section(SET, 0);
    expect(asVoter(file + SET + garbage), Fault.GARBLED_TAIL, end);
    assertThat(plain(file + garbage).fault()).isEqualTo(Fault.NONE);
    assertThat(asVoter(SET + garbage).fault())
        .as("Redis may have written it")
        .isEqualTo(Fault.NONE);
    expect(scan(SET + garbage, scan -> scan.findGarbledTail(true, true)), Fault.GARBLED_TAIL, 0);
    expect(asServer(file + garbage), Fault.GARBLED_TAIL, end);
    expect(asServer(file + LONG_SET + garbage), Fault.GARBLED_TAIL, end + LONG_SET.length());
    expect(scan(garbage, scan -> scan.findGarbledTail(true, false)), Fault.GARBLED_TAIL, 0);
    assertThat(asServer(garbage + SET).fault()).as("a file of Redis").isEqualTo(Fault.NONE);
  }

  @Test
  void anEditOfUnsyncedWritesIsNoGarbage() throws IOException {
    String flush = encode("FLUSHALL");
    int first = section(SET, 0);
    section(flush, 0);
    section(SET, 0);
    expect(asServer(file.replace(flush, "")), Fault.DAMAGE, first);
  }

  @ParameterizedTest
  @ValueSource(chars = {'\0', 'z'})
  void garbageReachesTheEndOfItsSector(char with) throws IOException {
    int first = section(SET, 0);
    for (int i = 0; i < 20; i++) {
      section(SET, first);
    }
    expect(asServer(overwrite(file, first, 512, with)), Fault.GARBLED_TAIL, first);
    expect(asServer(overwrite(file, first, first + 20, with)), Fault.DAMAGE, first);
  }

  @Test
  void aStaleSectionOfAnotherFileIsGarbage() throws IOException {
    int end = section(SET, 0);
    expect(asServer(file + SET + "#CRC:0008:0:00000000\r\n"), Fault.GARBLED_TAIL, end);
  }

  @Test
  void aZeroedSectorBeforeGarbageIsNotLoaded() throws IOException {
    section(SET, 0);
    expect(asServer(overwrite(file + LONG_SET, 512, 1024, '\0') + "x"), Fault.GARBLED_TAIL, 512);
  }

  @Test
  void aFileOfGarbageHasNothingToLose() throws IOException {
    expect(asVoter("junk"), Fault.GARBLED_TAIL, 0);
  }

  @Test
  void irregularBytesAreFineOnceAChecksumCoversThem() throws IOException {
    int end = section("\r\n" + LONG_SET + "#no return\n", 0);
    expect(asVoter(file + "*"), Fault.NONE, end + 1);
  }

  @ParameterizedTest
  @CsvSource({"511, NONE", "512, GARBLED_TAIL"})
  void aTornSectionMayHideAForeignSectorInAValue(int valueBytes, Fault expected)
      throws IOException {
    section(SET, 0);
    String torn = encode("SET", "v".repeat(valueBytes), "v") + "*3";
    assertThat(asVoter(file + torn).fault()).isEqualTo(expected);
    assertThat(scan(torn, scan -> scan.findGarbledTail(true, true)).fault()).isEqualTo(Fault.NONE);
    assertThat(asServer(file + torn).fault()).as("Redis may have appended").isEqualTo(Fault.NONE);
  }

  @ParameterizedTest
  @ValueSource(chars = {'\0', 'z'})
  void aSectorInAValueIsGarbageUntilItIsFsynced(char with) throws IOException {
    int first = section(SET, 0);
    int second = section(LONG_SET, first);
    expect(asServer(overwrite(file, 512, 1024, with)), Fault.GARBLED_TAIL, first);
    expect(plain(overwrite(file, 512, 1024, with)), Fault.DAMAGE, first);
    section(SET, second);
    expect(asServer(overwrite(file, 512, 1024, with)), Fault.DAMAGE, first);
  }

  @Test
  void zerosBeforeLaterBytesAreCutOnlyFromAFileWithChecksums() throws IOException {
    int first = section(SET, 0);
    expect(plain(file + "\0x"), Fault.ZERO_TAIL, first);
    expect(asVoter(file + "\0x"), Fault.GARBLED_TAIL, first);
    assertThat(plain(SET + "\0x").fault()).isEqualTo(Fault.NONE);
    expect(plain(overwrite(file + LONG_SET, 512, 1024, '\0') + "\0"), Fault.ZERO_TAIL, 512);
    expect(plain(overwrite(LONG_SET, 512, 1024, '\0') + "\0"), Fault.ZERO_TAIL, LONG_SET.length());
    section(SET, first);
    expect(asVoter(overwrite(file, first, first + 3, '\0')), Fault.GARBLED_TAIL, first);
  }

  @Test
  void aLengthThatSwallowsATrailerIsNoTornTail() throws IOException {
    int first = section(SET, 0);
    expect(plain(file.replace("$10", "$99")), Fault.DAMAGE, 0);
    section(LONG_SET, first);
    expect(asVoter(file.replace("$1990", "$9990")), Fault.GARBLED_TAIL, first);
  }

  @Test
  void aTrailerInACompleteValueProvesNothing() throws IOException {
    section(SET, 0);
    assertThat(plain(file + encode("SET", "copy", file) + "*3").fault()).isEqualTo(Fault.NONE);
  }

  @Test
  void aTrailerOfAnotherFileBreaksTheChain() throws IOException {
    int first = section(SET, 0);
    section(SET, first);
    int tag = file.lastIndexOf("#CRC:") + 5;
    expect(plain(overwrite(file, tag, tag + 1, 'f')), Fault.DAMAGE, first);
  }

  @Test
  void aBaseMustReachItsEndMark() throws IOException {
    section(SET + "#BEGIN\r\n", 0);
    int cut = section("#TS:1\r\n" + SET, 0);
    expect(plain(file), Fault.DAMAGE, cut);
    int end = section("#END\r\n", 0);
    expect(plain(file), Fault.NONE, end);
  }

  @Test
  void onlyAVerifiedFirstSectionStatesThePreviousLength() throws IOException {
    assertThat(plain("#PREV:0\r\n").problemOfPrevious(5)).isNull();
    section("#PREV:0\r\n#OFF:15\r\n", 0);
    section("#PREV:5\r\n", 0);
    assertThat(plain(file).problemOfPrevious(0)).isNull();
    assertThat(plain(file).problemOfPrevious(5)).isEqualTo("it ends at offset 5 instead of 0");
  }

  @Test
  void aLongFileIsVerifiedInSteps() throws IOException {
    int end = section(LONG_SET.repeat(300) + SET.repeat(15_000), 0);
    AofScan scan = new AofScan(new StrictDisk(Map.of("aof", file + "\0")).open("aof"));
    assertThat(scan.step()).isNull();
    expect(scan.step(), Fault.ZERO_TAIL, end);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 15, 16, (1L << 60) - 1})
  void aTrailerIsReadBackUnlessAByteIsForeign(long unsyncedBytes) {
    Trailer trailer = new Trailer(0, unsyncedBytes, 0);
    byte[] line = trailer.encode();
    assertThat(Trailer.parse(line, line.length)).isEqualTo(trailer);
    for (int at = 0; at < line.length - 1; at++) {
      byte[] changed = line.clone();
      changed[at] = 'z';
      assertThat(Trailer.parse(changed, line.length)).isNull();
      assertThat(Trailer.hasPrefix(line, at)).isEqualTo(at >= "#CRC:".length());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 16})
  void aTrailerHasOneToFifteenDigitsOfUnsyncedBytes(int digits) {
    byte[] line = Latin1.bytes("#CRC:0000:" + "1".repeat(digits) + ":00000000\r\n");
    assertThat(Trailer.parse(line, line.length)).isNull();
  }
}
