package io.vigil.backup.importer;

import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.restore.Transfer;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tries, in a harmless form, each command that an import sends to a primary of the source. Services
 * word their errors as they like, so all that counts is whether it succeeds.
 */
record SourceRights(Side source, Primary primary, Findings findings, Report report) {
  /** Returns the commands that the primary has run. {@code watches} is for a {@link WriteWatch}. */
  Set<String> check(boolean scans, boolean watches) throws IOException {
    InfoFields info = NodeView.of(call("INFO", "all")).info();
    if (watches && !info.has("cmdstat_info")) {
      findings.add(
          node() + " has no INFO commandstats, which would show writes. Import its RDB files");
    }
    String key = Transfer.unusedKey(primary.slots()::get);
    if (scans) {
      checkScan(info, key);
    } else {
      if (call("REPLCONF", "capa", "psync2") instanceof Reply.Failure failure) {
        findings.add(
            node() + " refuses REPLCONF: " + failure.text().strip() + source.withoutPsync());
      }
      if (refuses("DUMP", key)) {
        warn("refuses DUMP, so the cut-over may need another snapshot.");
      }
    }
    return info.all().keySet().stream()
        .filter(field -> field.startsWith("cmdstat_") && WriteWatch.calls(info, field) > 0)
        .map(field -> field.substring("cmdstat_".length()).toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  private void checkScan(InfoFields info, String key) throws IOException {
    require("SCAN", "0", "COUNT", "1");
    require("DUMP", key);
    if (refuses("PEXPIRETIME", key)) {
      require("PTTL", key);
    }
    if (info.all().keySet().stream().anyMatch(field -> field.matches("db[1-9]\\d*"))) {
      require("SELECT", "0");
    }

    if (info.number("number_of_libraries") > 0) {
      require("FUNCTION", "DUMP");
    } else if (!info.has("number_of_libraries")
        && !primary.sample().isBeforeRedis7()
        && refuses("FUNCTION", "DUMP")) {
      warn("does not tell whether it has functions. None are copied.");
    }
    checkIndexes();
  }

  private void checkIndexes() throws IOException {
    Reply list = call("FT._LIST");
    String everything = String.valueOf(call("INFO", "everything").utf8());
    InfoFields info = InfoFields.parse(everything);
    String count = "search_number_of_indexes";
    if (!list.elements().isEmpty() || info.number(count) > 0) {
      findings.add(node() + " has search indexes, which --scan cannot read. Import its RDB files");
    } else if (list instanceof Reply.Failure failure && !info.has(count)) {
      if (everything.lines().anyMatch(line -> line.startsWith("module:name=search"))) {
        require("FT._LIST");
      } else if (failure.code().equals("NOPERM")) {
        warn("does not tell whether it has search indexes. None are copied.");
      }
    }
  }

  private void require(String... command) throws IOException {
    findings.check(() -> source.require(primary.address(), command));
  }

  private boolean refuses(String... command) throws IOException {
    return call(command) instanceof Reply.Failure;
  }

  private Reply call(String... command) throws IOException {
    return source.call(primary.address(), command);
  }

  private void warn(String text) {
    report.sayOnce("Warning: " + node() + " " + text);
  }

  private String node() {
    return source.describe(primary.address());
  }
}
