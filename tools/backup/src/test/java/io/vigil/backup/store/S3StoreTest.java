package io.vigil.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.backup.store.FaultyProxy.Fault;
import io.vigil.backup.store.Store.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The S3 store against SeaweedFS, through a proxy that injects faults. */
@Tag("slow")
@Tag("peer")
class S3StoreTest extends StoreContract {
  private static final byte[] CONTENT = randomBytes(1 << 20);

  @TempDir static Path directory;
  private static SeaweedFs server;

  private final String destination = "s3://" + SeaweedFs.BUCKET + "/a b/" + UUID.randomUUID();
  private FaultyProxy proxy;
  private Map<String, String> environment;

  @BeforeAll
  static void startServer() throws Exception {
    server = new SeaweedFs(directory);
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  Store open() throws IOException {
    proxy = new FaultyProxy(server.port());
    environment = SeaweedFs.environment(proxy.port());
    return Aws.open(destination + "/", environment);
  }

  @AfterEach
  void stopProxy() throws IOException {
    proxy.close();
  }

  @Test
  void retriesInterruptedAndRefusedTransfers() throws IOException {
    // Each failed upload is followed by a read.
    proxy.next(Fault.CUT_REQUEST, Fault.NONE, Fault.SERVER_ERROR, Fault.NONE, Fault.LOSE_RESPONSE);
    store.put("object", CONTENT);
    proxy.next(Fault.CUT_RESPONSE, Fault.SERVER_ERROR, Fault.CUT_RESPONSE);
    assertThat(read(store, "object")).isEqualTo(CONTENT);
    assertThat(proxy.requests()).filteredOn(line -> line.startsWith("PUT")).hasSize(3);
    proxy.next(Fault.CUT_RESPONSE);
    assertThat(store.list("")).hasSize(1);
  }

  @Test
  void aFailedUploadLeavesTheOldObject() throws IOException {
    store.put("old", bytes("old"));
    for (Fault fault : List.of(Fault.CUT_REQUEST, Fault.DAMAGE_REQUEST)) {
      proxy.always(fault);
      for (String name : List.of("old", "new")) {
        assertThatIOException()
            .isThrownBy(() -> store.put(name, CONTENT))
            .withMessageStartingWith("cannot write " + destination + "/" + name + ": ");
      }
    }
    proxy.always(Fault.NONE);
    assertThat(store.list("")).containsExactly(new Entry("old", 3));
  }

  @Test
  void aTruncatedDownloadOrListingIsAFailure() throws IOException {
    for (int i = 0; i < 20; i++) {
      store.put("object" + i, i == 0 ? CONTENT : bytes("x"));
    }
    proxy.always(Fault.CUT_RESPONSE);
    assertThatIOException()
        .isThrownBy(() -> store.get("object0"))
        .withMessageContaining("broke off");
    assertThatIOException().isThrownBy(() -> store.list(""));
  }

  @Test
  void givesUpAfterFourAttempts() {
    proxy.always(Fault.SERVER_ERROR);
    assertThatIOException()
        .isThrownBy(() -> store.delete("object"))
        .withMessageEndingWith("HTTP 500 InternalError: Planned");
    assertThat(proxy.requests()).hasSize(4);
  }

  @Test
  void aStalledServerEndsInATimeout() throws IOException {
    proxy.always(Fault.STALL);
    try (Store hasty = new S3Store(destination, Duration.ofMillis(300), line -> {})) {
      assertThatIOException().isThrownBy(() -> hasty.put("object", new byte[24 << 20]));
      assertThatIOException()
          .isThrownBy(() -> hasty.get("object"))
          .withMessageContaining("timeout");
    }
  }

  @Test
  void putIfAbsentSurvivesALostReplyAndAProviderWithoutConditions() throws IOException {
    proxy.next(Fault.NONE, Fault.LOSE_RESPONSE);
    assertThat(store.putIfAbsent("a", CONTENT)).isTrue();
    proxy.next(Fault.NONE, Fault.NOT_IMPLEMENTED);
    assertThat(store.putIfAbsent("b", CONTENT)).isTrue();
    assertThat(store.list("")).map(Entry::name).containsExactly("a", "b");
  }

  @Test
  void followsThePagesOfAListing() throws IOException {
    List<String> names = IntStream.range(1000, 2050).mapToObj(i -> i / 100 + "/" + i).toList();
    try (Store direct = Aws.open(destination, SeaweedFs.environment(server.port()));
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      names.forEach(name -> threads.submit(() -> putEmpty(direct, name)));
    }
    proxy.next(Fault.NONE, Fault.SERVER_ERROR);
    assertThat(store.list("")).map(Entry::name).isEqualTo(names);
    assertThat(proxy.requests()).filteredOn(line -> line.contains("continuation")).hasSize(2);
  }

  private static Void putEmpty(Store target, String name) throws IOException {
    target.put(name, new byte[0]);
    return null;
  }

  @Test
  void aMissingBucketIsNotAMissingObject() throws IOException {
    try (Store absent = Aws.open("s3://absent", environment)) {
      assertThatIOException()
          .isThrownBy(() -> absent.list(""))
          .withMessageContaining("NoSuchBucket");
      assertThatIOException()
          .isThrownBy(() -> absent.get("a"))
          .withMessageContaining("NoSuchBucket");
    }
  }

  @Test
  void reportsWrongCredentialsAndTakesCorrectedOnesFromTheFile(@TempDir Path home)
      throws IOException {
    Path file = home.resolve("credentials");
    String profile = "[backup]\naws_access_key_id = %s\naws_secret_access_key = %s\n";
    Files.writeString(file, profile.formatted(SeaweedFs.KEY, "wrong-secret"));
    environment.keySet().removeIf(name -> name.contains("ACCESS_KEY"));
    environment.put("AWS_SHARED_CREDENTIALS_FILE", file.toString());
    environment.put("AWS_PROFILE", "backup");
    try (Store rotating = Aws.open(destination, environment)) {
      assertThatIOException()
          .isThrownBy(() -> rotating.get("object"))
          .withMessageContaining("HTTP 403 SignatureDoesNotMatch")
          .withMessageNotContaining("wrong-secret");
      Files.writeString(file, profile.formatted(SeaweedFs.KEY, SeaweedFs.SECRET));
      rotating.put("object", CONTENT);
    }
  }
}
