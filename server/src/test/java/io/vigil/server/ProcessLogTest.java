package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessLogTest {
  @TempDir Path folder;
  private final ProcessLog log = new ProcessLog();

  private List<String> lines(Path file) throws IOException {
    log.flush();
    return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
  }

  @Test
  void writesRedissPrefixAndOnlyWhatTheLevelAllows() throws IOException {
    Path file = folder.resolve("log");
    log.file(file.toString());
    log.role(() -> 'M');
    log.debug("dropped");
    log.notice("one");
    log.level("debug");
    log.role(() -> 'S');
    log.debug("two");
    log.verbose("three");
    log.warning("four \u00ff");
    log.level("warning");
    log.notice("dropped");
    log.level("nothing");
    log.warning("dropped");
    long pid = ProcessHandle.current().pid();
    String time = " \\d\\d [A-Z][a-z][a-z] 20\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d\\d\\d ";
    List<String> lines = lines(file);
    assertThat(lines).hasSize(4);
    assertThat(lines.get(0)).matches(pid + ":M" + time + "\\* one");
    assertThat(lines.get(1)).matches(pid + ":S" + time + "\\. two");
    assertThat(lines.get(2)).matches(pid + ":S" + time + "- three");
    assertThat(lines.get(3)).matches(pid + ":S" + time + "# four \u00ff");
  }

  @Test
  void comesBackAfterTheFileWasMovedAway() throws IOException {
    Path file = folder.resolve("log");
    log.file(file.toString());
    log.notice("before");
    log.flush();
    Files.move(file, folder.resolve("log.1"));
    log.notice("after");
    assertThat(lines(folder.resolve("log.1"))).hasSize(1);
    assertThat(lines(file)).hasSize(1);
    assertThat(lines(file).get(0)).endsWith("* after");
  }

  @Test
  void structuredRecordsAreOneLineOfUtf8() throws IOException {
    Path file = folder.resolve("log");
    log.file(file.toString());
    log.role(() -> 'S');
    log.format("json", "iso8601");
    log.raw("logo\n");
    log.notice("\"a\"\n\u00ff");
    log.format("logfmt", "milliseconds");
    log.fromSignalHandler("bye");
    log.flush();
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0))
        .containsPattern(
            "\"role\":\"replica\",\"timestamp\":\"[-\\d]{10}T[:.\\d]{12}[-+][:\\d]{5}\"")
        .endsWith("\"level\":\"notice\",\"message\":\"\\\"a\\\"\\u000a\u00ff\"}");
    assertThat(lines.get(1))
        .matches("pid=\\d+ role=replica timestamp=\"\\d{13}\" level=warning message=\"bye\"");
  }

  @Test
  void linesThatSyslogMissedAreCountedAndReportedOnce() throws IOException {
    Path file = folder.resolve("log");
    List<String> unread = new ArrayList<>();
    Supervision.Notifier socket =
        (_, message) -> {
          if (unread.size() == 2) {
            throw new IOException("full");
          }
          unread.add(message);
        };
    log.file(file.toString());
    log.syslog(new Syslog(socket, "cache", "user"));
    for (int i = 0; i < 5; i++) {
      log.notice("line " + i);
      log.reportDroppedLines();
    }

    unread.clear();
    log.reportDroppedLines();
    log.reportDroppedLines();

    assertThat(unread).singleElement().asString().endsWith("Lines dropped: 3");
    assertThat(lines(file)).hasSize(7).last().asString().endsWith("Lines dropped: 3");
  }

  @Test
  void syslogGetsEachMessageAndItsFailureIsLoggedOnce() throws IOException {
    Path file = folder.resolve("log");
    List<String> sent = new ArrayList<>();
    log.file(file.toString());
    log.syslog(new Syslog((_, message) -> sent.add(message), "cache", "local3"));
    log.warning("one");
    assertThat(sent)
        .singleElement()
        .asString()
        .matches("<156>\\w{3} [ \\d]\\d [:\\d]{8} cache\\[\\d+]: one");
    log.syslog(
        new Syslog(
            (_, _) -> {
              throw new IOException("down");
            },
            "cache",
            "user"));
    log.notice("two");
    log.notice("three");
    assertThat(lines(file)).hasSize(4).filteredOn(line -> line.endsWith("failed: down")).hasSize(1);
  }
}
