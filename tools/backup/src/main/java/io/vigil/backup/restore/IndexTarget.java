package io.vigil.backup.restore;

import io.vigil.admin.discovery.Connector;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.Quote;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.search.schema.RedisDefinitions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Restores the search indexes of a dataset around its keys, or says how to create them. */
final class IndexTarget {
  private final Router router;
  private boolean isAccepted;

  IndexTarget(Router router) {
    this.router = router;
  }

  /** Changes nothing. If that is allowed, a target without search still gets the keys. */
  void check(Dataset dataset, Losses losses) throws IOException {
    List<String> commands = new ArrayList<>();
    dataset.forEachIndexRecord(record -> describe(record, commands));
    if (commands.isEmpty()) {
      return;
    }
    Reply reply = router.call(router.owner(0), 0, List.of(command(new byte[0]))).getFirst();
    // A full server has room once it is flushed.
    String refusal =
        reply instanceof Reply.Failure failure && !failure.code().equals("OOM")
            ? failure.text()
            : null;
    isAccepted = refusal == null;
    if (!isAccepted && new Connector.Refusal(refusal).isPassing()) {
      throw new Connector.Refusal(refusal);
    } else if (!isAccepted) {
      losses.require(
          Losses.Kind.OMISSIONS,
          "the search indexes cannot be restored: "
              + refusal
              + "\nThese commands create them:\n"
              + String.join("\n", commands));
    }
  }

  private static void describe(byte[] record, List<String> commands) throws IOException {
    try {
      for (RedisDefinitions.Definition each : RecordReader.definitions(record)) {
        commands.add(
            line(each.schema().toArguments()).replace(" " + line(List.of("SEPARATOR", "\0")), ""));
        each.aliases()
            .forEach(
                alias -> commands.add(line(List.of("FT.ALIASADD", alias, each.schema().name()))));
      }
    } catch (RdbException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static String line(List<String> command) {
    return command.stream().map(Quote::ifNeeded).collect(Collectors.joining(" "));
  }

  /** Before the keys. A definition replaces its index, so this can start over. */
  void begin(Dataset dataset) throws IOException {
    if (isAccepted) {
      router.retry(() -> dataset.forEachIndexRecord(this::send));
    }
  }

  void end() throws IOException {
    if (isAccepted) {
      router.retry(() -> send(new byte[] {IndexRecord.END}));
    }
  }

  private void send(byte[] record) throws IOException {
    router.send(null, 0, List.of(new Router.Command(0, command(record), "a search index")));
  }

  private static List<byte[]> command(byte[] record) {
    return List.of(Ascii.bytes("FT._RESTORE"), record);
  }
}
