package io.vigil.backup.store;

import static io.vigil.backup.store.StoreContract.bytes;
import static io.vigil.backup.store.StoreContract.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.backup.store.MockBucket.Fault;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What providers do and SeaweedFS does not. */
@Tag("extended")
class S3ProtocolTest {
  private static final Fault NONE = new Fault(0, "", false);

  private MockBucket bucket;
  private Store store;

  @BeforeEach
  void open() throws IOException {
    bucket = new MockBucket(null);
    store = Aws.open("s3://b", bucket.environment());
  }

  @AfterEach
  void close() {
    store.close();
    bucket.close();
  }

  @ParameterizedTest
  @CsvSource({"503, SlowDown", "429, TooManyRequests", "200, InternalError"})
  void everyRequestOutlastsAPassingError(int status, String code) throws IOException {
    Fault fault = new Fault(status, code, false);
    bucket.next(fault);
    store.put("a", bytes("1"));
    assertThat(bucket.objects).containsOnlyKeys("a");
    bucket.next(fault);
    assertThat(read(store, "a")).isEqualTo(bytes("1"));
    bucket.next(fault);
    assertThat(store.list("")).hasSize(1);
    bucket.next(fault);
    store.delete("a");
    assertThat(bucket.objects).isEmpty();
  }

  @Test
  void aLastingErrorInsideA200IsNoSuccess() {
    Fault fault = new Fault(200, "InternalError", false);
    bucket.next(fault, NONE, fault, NONE, fault, NONE, fault, NONE);
    assertThatIOException()
        .isThrownBy(() -> store.put("a", bytes("1")))
        .withMessageContaining("InternalError");
  }

  @Test
  void anUploadWhoseReplyFailedIsNotRepeated() throws IOException {
    bucket.next(new Fault(500, "InternalError", true));
    store.put("a", bytes("1"));
    assertThat(bucket.requests).containsExactly("PUT a", "GET a");
  }

  @Test
  void aListingOfSeveralPagesIsWhole() throws IOException {
    List<String> names = IntStream.range(10, 20).mapToObj(i -> "n/" + i).toList();
    names.forEach(name -> bucket.objects.put(name, new byte[0]));
    bucket.next(NONE, new Fault(200, "InternalError", false));
    assertThat(store.list("n/")).map(Store.Entry::name).isEqualTo(names);
  }

  @Test
  void aLockedObjectIsARefusal() {
    bucket.locked = name -> true;
    assertThatIOException()
        .isThrownBy(() -> store.delete("a"))
        .isInstanceOf(RefusedException.class);
    assertThat(bucket.requests).hasSize(1);
  }
}
