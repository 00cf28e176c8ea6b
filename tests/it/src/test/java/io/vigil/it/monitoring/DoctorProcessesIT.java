package io.vigil.it.monitoring;

import static io.vigil.it.Diagnosis.expect;
import static io.vigil.it.Diagnosis.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.it.Certificates;
import io.vigil.it.DataNode;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.SentinelProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The doctor's command line, stock servers, and the findings that need real files or signals. */
@Tag("slow")
@Tag("peer")
class DoctorProcessesIT {
  @TempDir Path folder;

  private static String monitor(int port, int quorum) {
    return "sentinel monitor g 127.0.0.1 " + port + " " + quorum;
  }

  private Tool doctor(int port, Object... options) throws IOException {
    return Tool.run(
        folder,
        Stream.concat(Stream.of(Programs.cli(), "--doctor", "-p", port), Stream.of(options))
            .toArray());
  }

  @Test
  void aStockGroup() throws IOException {
    try (DataNode primary = DataNode.stock(folder);
        DataNode replica = DataNode.stock(folder)) {
      replica.follow(primary);
      expect(replica.port(), "CRITICAL no-sentinels");
      String monitor = monitor(primary.port(), 2);
      try (SentinelProcess sentinel = SentinelProcess.stock(folder, monitor);
          SentinelProcess _ = SentinelProcess.stock(folder, monitor);
          SentinelProcess last = SentinelProcess.stock(folder, monitor)) {
        expect(sentinel.port());
        assertThat(doctor(primary.port()).expect(0))
            .contains("No problems found", ":" + last.port(), "overwrites its replicas");

        ok(primary.port(), "CONFIG SET masterauth needless");
        JSONObject json = new JSONObject(doctor(sentinel.port(), "--json").expect(1));
        assertThat(json.query("/findings/0/code")).isEqualTo("masterauth");
        assertThat(json.getJSONArray("nodes")).hasSize(5);

        ok(replica.port(), "ACL SETUSER default -config|rewrite");
        assertThat(doctor(sentinel.port()).expect(2)).contains("lacks: CONFIG REWRITE");

        ok(last.port(), "ACL SETUSER default >own");
        assertThat(doctor(last.port()).expect(2)).contains("NOAUTH");
        assertThat(
                Tool.run(
                        folder,
                        "env",
                        "VIGIL_SENTINEL_AUTH=own",
                        Programs.cli(),
                        "--doctor",
                        "-p",
                        last.port())
                    .output())
            .contains("Guarantee for g")
            .doesNotContain("unchecked");
      }
    }
  }

  @Test
  void stockNodesThatDiffer() throws IOException {
    try (DataNode primary = DataNode.stock(folder);
        DataNode replica = DataNode.stock(folder, "--databases", "4")) {
      replica.follow(primary);
      ok(primary.port(), "ACL SETUSER app on >s3cret");
      assertThat(
              expect(
                  replica.port(),
                  "CRITICAL no-sentinels",
                  "WARNING databases-differ",
                  "WARNING users-differ"))
          .contains("4 on 127.0.0.1:" + replica.port(), "lacks user app");
    }
  }

  @Test
  void nodesThatCannotSave() throws IOException {
    try (DataNode primary = DataNode.ours(folder, "--stop-writes-on-bgsave-error", "no");
        SentinelProcess sentinel = SentinelProcess.ours(folder, monitor(primary.port(), 1))) {
      sentinel.awaitOutput("configuration saved");
      Files.move(sentinel.folder(), folder.resolve("moved"));
      Files.createFile(sentinel.folder()); // Or the Sentinel would create its directory again.
      Files.createDirectories(primary.folder().resolve("dump.rdb/obstacle"));
      primary.call("BGSAVE");
      expect(
          sentinel.port(),
          "WARNING sentinel-cannot-save",
          "WARNING files-lost",
          "WARNING persistence-failing",
          "CRITICAL no-quorum",
          "CRITICAL no-majority",
          "CRITICAL no-promotable-replica");
    }
  }

  @Test
  void aTiltedStockSentinelInAStrongGroup() throws IOException {
    try (VigilGroup group =
            VigilGroup.builder().name("g").downAfterMs(30_000).strongConsistency().start();
        SentinelProcess stock =
            SentinelProcess.stock(
                folder, monitor(group.primary().port(), 2), "sentinel failover-timeout g 10000")) {
      expect(stock.port(), "WARNING stock-sentinel");
      ok(stock.port(), "SENTINEL DEBUG tilt-trigger 1");
      expect(
          stock.port(),
          "WARNING stock-sentinel",
          "WARNING sentinel-tilt",
          "WARNING no-spare-sentinel");
    }
  }

  @Test
  void certificates() throws IOException {
    Certificates.openssl(
        folder, "req -new -newkey rsa:2048 -nodes -keyout key -out csr -subj /CN=node");
    for (int days : new int[] {365, 5, -1}) {
      Certificates.openssl(folder, "x509 -req -in csr -key key -days " + days + " -out crt" + days);
    }
    int port = Ports.block(1);
    try (DataNode node =
        DataNode.stock(
            folder,
            "--tls-port",
            "" + port,
            "--tls-auth-clients",
            "no",
            "--tls-key-file",
            folder + "/key",
            "--tls-cert-file",
            folder + "/crt365")) {
      assertThat(doctor(port, "--tls", "--cacert", "crt365", "--sni", "node").output())
          .contains("Guarantee")
          .doesNotContain("certificate");
      ok(node.port(), "CONFIG SET tls-cert-file " + folder + "/crt5");
      assertThat(doctor(node.port()).output())
          .contains("WARNING certificate-expiry", "CN=node expires at");
      ok(node.port(), "CONFIG SET tls-cert-file " + folder + "/crt-1");
      assertThat(doctor(port, "--tls", "--cacert", "crt-1").expect(2))
          .contains("CRITICAL certificate-expiry");
    }
  }

  @Test
  void whatCannotBeExaminedIsNotAWarning() throws IOException {
    int unused = Ports.block(1);
    assertThat(new JSONObject(doctor(unused, "--json").expect(2)).query("/findings/0/code"))
        .isEqualTo("unreachable");
    assertThat(doctor(unused, "extra").expect(2)).contains("takes no arguments");
    assertThat(doctor(unused, "--tls", "--cacert", "missing").expect(2))
        .contains("CA certificate", "No such file");
  }
}
