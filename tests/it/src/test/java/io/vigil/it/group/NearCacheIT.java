package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Diagnosis;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.manual.Page;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The near cache of {@code vigil proxy}, turned on as the manual says. */
@Tag("extended")
class NearCacheIT {
  private static final String KEY = "products::tea";
  private static final int READS_PER_WRITE = 20;

  @TempDir Path folder;

  @Test
  void hitsAreFreshAndShowInTheMetricsAndTheConsole() throws IOException {
    String line =
        Page.read("docs/clients/near-cache.md#turn-it-on").blocks("conf").getFirst().lines();
    int port = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder)) {
      group.with(("--" + line.strip()).split(" ")).start();
      try (ServerProcess _ = group.startProxy(port).awaitReady();
          Client reader = new Client(port)) {
        assertThat(reader.call("AUTH", PASSWORD)).isEqualTo("OK");
        awaitPositive(
            group,
            reader,
            "/metrics",
            "(?m)^vigil_near_cache_%s [1-9]",
            "hits_total",
            "misses_total",
            "entries",
            "bytes",
            "delayed_writes_total");
        awaitPositive(
            group,
            reader,
            "/console/status",
            "\"near%s\":[1-9]",
            "HitsPerMinute",
            "MissesPerMinute",
            "Bytes",
            "DelayedPerMinute");
      }
    }
  }

  @Test
  void theDoctorAndAMetricSayThatAClientHasTurnedItOff() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder, 1).withoutPassword()) {
      group.with("--vigil-group-near-cache", "products::").start();
      int primary = group.awaitWhole();
      assertThat(Diagnosis.of(primary, null).text()).doesNotContain("near-cache-off");
      try (Client listener = new Client(primary)) {
        listener.call("CLIENT", "SETNAME", "flags");
        listener.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "flags:");
        assertThat(Diagnosis.of(primary, null).text())
            .contains(
                "WARNING near-cache-off",
                "client " + listener.call("CLIENT", "ID") + " named flags");
        assertThat(get(GroupProcesses.httpPort(primary), "/metrics").lines())
            .contains("vigil_near_cache_off 1");
      }
    }
  }

  /** Writes and reads until the primary's page matches the pattern for each field. */
  private static void awaitPositive(
      GroupProcesses group, Client reader, String path, String pattern, String... fields) {
    Await.until(
        "the near cache in " + path,
        Await.PATIENCE,
        () -> {
          int primary = group.namedPrimary();
          String price = Client.text(ask(primary, "INCR", KEY));
          for (int i = 0; i < READS_PER_WRITE; i++) {
            assertThat(reader.call("GET", KEY)).isEqualTo(price);
          }
          String page = get(GroupProcesses.httpPort(primary), path);
          return Stream.of(fields)
              .allMatch(
                  field -> Pattern.compile(pattern.replace("%s", field)).matcher(page).find());
        });
  }

  private static String get(int port, String path) throws IOException {
    try (InputStream in = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
