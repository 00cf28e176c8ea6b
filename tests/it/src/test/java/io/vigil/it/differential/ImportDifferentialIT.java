package io.vigil.it.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.ImportTool;
import io.vigil.it.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a source propagates for generated commands must replay to the same data. */
@Tag("peer")
@Tag("slow")
class ImportDifferentialIT {
  private static final int CALLS = DifferentialIT.setting("VIGIL_DIFFERENTIAL_CALLS", 20_000);
  private static final int CALLS_PER_KEY_SET = 200;

  @TempDir Path folder;

  @Test
  void generatedCommandsReplay() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder, 1).withoutPassword();
        DataNode redis7 = DataNode.stock(folder, DifferentialIT.OPTIONS);
        DataNode redis8 = DataNode.of(Peer.REDIS_8, folder, DifferentialIT.OPTIONS);
        DataNode valkey = DataNode.of(Peer.VALKEY_9, folder, DifferentialIT.OPTIONS)) {
      group.start();
      int port = group.awaitWhole();
      assertAll(
          Stream.of(redis7, redis8, valkey)
              .map(
                  source ->
                      () -> {
                        new ImportTool(folder, port)
                            .at("Copied", () -> write(source))
                            .expect(0, source);
                        try (Client target = new Client(port)) {
                          assertThat(Integer.parseInt(target.call("DBSIZE")))
                              .isGreaterThan(CALLS / CALLS_PER_KEY_SET);
                          target.call("FLUSHALL");
                        }
                      }));
    }
  }

  private static void write(DataNode source) throws IOException {
    Random random = new Random(DifferentialIT.SEED);
    CallGenerator generator = new CallGenerator(random, false);
    try (RawClient client = new RawClient(source.port())) {
      List<Grammar> all =
          Grammar.of(client).stream()
              .filter(each -> Redis8Rules.isCompared(each) && !each.group().equals("transactions"))
              .toList();
      for (int set = 0; set < CALLS / CALLS_PER_KEY_SET; set++) {
        List<String> groups = List.of(all.get(random.nextInt(all.size())).group());
        List<Grammar> chosen =
            all.stream()
                .filter(each -> groups.contains(each.group()) && DifferentialIT.isFit(each, groups))
                .toList();
        List<List<String>> calls = new ArrayList<>();
        Redis8DifferentialIT.INITIAL_DATA.forEach(call -> calls.add(call.words()));
        for (int i = 0; i < CALLS_PER_KEY_SET; i++) {
          calls.add(generator.call(chosen.get(random.nextInt(chosen.size()))));
        }
        String keyName = "$0:" + set;
        calls.stream()
            .filter(call -> !Redis8Rules.diverges(call))
            // Only Valkey takes field TTLs of many thousand years, at which an import fails.
            .filter(call -> !String.join(" ", call).matches("(?s)h\\w*ex\\w* .* \\d{14,} .*"))
            .forEach(
                call ->
                    client.call(
                        call.stream()
                            .map(word -> word.replaceFirst("^[a-z-]+:\\d$", keyName))
                            .toList()));
      }
    }
  }
}
