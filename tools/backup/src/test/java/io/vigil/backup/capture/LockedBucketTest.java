package io.vigil.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.store.Aws;
import io.vigil.backup.store.MockBucket;
import io.vigil.backup.store.MockBucket.Fault;
import io.vigil.backup.store.Store;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bucket that keeps objects which the tool would delete. */
class LockedBucketTest {
  @TempDir Path folder;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private MockBucket bucket;
  private Store store;
  private long nowMs;
  private long laterMs;

  @BeforeEach
  void open() throws IOException {
    bucket = new MockBucket(null);
    store = Aws.open("s3://b", bucket.environment());
  }

  @AfterEach
  void nothingWasOverwritten() {
    store.close();
    bucket.close();
    assertThat(bucket.overwritten).isEmpty();
  }

  private Run run() {
    return new Run(store, null, new RunLog(new PrintStream(log, true)), () -> nowMs + laterMs);
  }

  private void record(long mergeMs) throws IOException {
    try (Recording recording = new Recording(store, folder, Long.MAX_VALUE, mergeMs)) {
      Recording.Feed feed = recording.follow('a', 100).snapshot();
      for (int i = 0; i < 8; i++) {
        if (i == 6) {
          feed.snapshot("n", "6");
        }
        feed.write("INCR n");
        nowMs = recording.tick(30_000);
      }
    }
  }

  private void expire() throws IOException {
    Run run = run();
    new Upkeep(run, new Journal(run, null, new Catalog()), 1000).expire();
  }

  private void assertSound() throws IOException {
    Archive archive = Archive.open(store);
    assertThat(archive.problems()).isEmpty();
    assertThat(archive.catalog().ranges()).map(Interval::to).endsWith(nowMs);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1-1-", "manifest", "part-"})
  void aRefusalSparesOnlyWhatItMust(String part) throws IOException {
    record(Long.MAX_VALUE);
    Set<String> names = bucket.objects.keySet();
    String kept = names.stream().filter(each -> each.contains(part)).findFirst().orElseThrow();
    bucket.locked = kept::equals;
    expire();
    assertSound();
    assertThat(log.toString()).contains("keeps " + (part.equals("manifest") ? 2 : 1), kept);
    assertThat(names).contains(kept).noneMatch(each -> each.matches(".*-(0-0|2-2|3-3)-.$"));

    bucket.locked = name -> false;
    laterMs = 86_400_000; // Until then, a part without a manifest may be an upload.
    expire();
    assertSound();
    assertThat(names).doesNotContain(kept);
    bucket.objects.remove(bucket.objects.lowerKey(bucket.objects.lastKey()));
    assertThat(Archive.open(store).problems()).as("a later hole is still damage").isNotEmpty();
  }

  @Test
  void archivingGoesOnWhenNothingCanBeDeleted() throws IOException {
    bucket.locked = name -> true;
    Upkeep.openWritable(run());
    record(70_000);
    Upkeep.openWritable(run());
    expire();
    expire();
    assertSound();
    assertThat(Archive.open(store).segments()).hasSizeLessThan(8);

    bucket.locked = name -> false;
    expire();
    assertSound();
    assertThat(bucket.objects.keySet()).noneMatch(each -> each.startsWith("probe/"));
  }

  @Test
  void anUploadThatMayHaveArrivedIsReadBeforeItIsRepeated() throws IOException {
    bucket.next(new Fault(500, "InternalError", true), new Fault(403, "ExpiredToken", false));
    assertThat(run().upload("a", new byte[1], () -> true)).isTrue();
    assertThat(bucket.requests).isEqualTo(List.of("PUT a", "GET a", "GET a"));
    assertThat(log.toString()).contains("Cannot write to s3://b", "works again");
  }
}
