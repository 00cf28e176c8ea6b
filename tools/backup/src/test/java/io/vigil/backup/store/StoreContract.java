package io.vigil.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.backup.store.Store.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every store must do. */
abstract class StoreContract {
  Store store;

  /** Opens an empty store. */
  abstract Store open() throws Exception;

  @BeforeEach
  void openStore() throws Exception {
    store = open();
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  static byte[] randomBytes(int length) {
    byte[] content = new byte[length];
    new Random(length).nextBytes(content);
    return content;
  }

  static byte[] read(Store store, String name) throws IOException {
    try (InputStream content = store.get(name)) {
      return content.readAllBytes();
    }
  }

  @Test
  void returnsWhatWasPut() throws IOException {
    for (int length : new int[] {5, 4 << 20, 0}) {
      store.put("a/b/" + length, randomBytes(length));
      assertThat(read(store, "a/b/" + length)).isEqualTo(randomBytes(length));
    }
  }

  @Test
  void neverReplacesAnObject() throws IOException {
    store.put("object", bytes("first"));
    assertThatThrownBy(() -> store.put("object", bytes("second"))).isInstanceOf(IOException.class);
    assertThat(read(store, "object")).isEqualTo(bytes("first"));
  }

  @Test
  void tellsAMissingObjectFromAFailure() throws IOException {
    assertThat(store.list("")).isEmpty();
    assertThatThrownBy(() -> store.get("a/missing"))
        .isInstanceOf(NoSuchObjectException.class)
        .hasMessage(store + "/a/missing does not exist");
  }

  @Test
  void putIfAbsentKeepsTheFirstContentAndCanBeRepeated() throws IOException {
    assertThat(store.putIfAbsent("lock", bytes("first"))).isTrue();
    assertThat(store.putIfAbsent("lock", bytes("firs"))).isFalse();
    assertThat(store.putIfAbsent("lock", bytes("first"))).isTrue();
    assertThat(read(store, "lock")).isEqualTo(bytes("first"));
  }

  @Test
  void oneOfManyRivalsCreatesAnObject() throws Exception {
    List<Callable<Boolean>> rivals = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      byte[] content = bytes("rival " + i);
      rivals.add(() -> store.putIfAbsent("race/lock", content));
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      assertThat(threads.invokeAll(rivals)).map(Future::get).containsOnlyOnce(true);
    }
  }

  @Test
  void listsByPrefixInOrder() throws IOException {
    for (String name : List.of("b", "a/2/x", "a/10", "a-1", "a/1", "ab/1")) {
      store.put(name, bytes(name));
    }
    assertThat(store.list(""))
        .map(Entry::name)
        .containsExactly("a-1", "a/1", "a/10", "a/2/x", "ab/1", "b");
    assertThat(store.list("a/")).map(Entry::name).containsExactly("a/1", "a/10", "a/2/x");
    assertThat(store.list("a/1")).containsExactly(new Entry("a/1", 3), new Entry("a/10", 4));
    assertThat(store.list("ab")).map(Entry::name).containsExactly("ab/1");
    assertThat(store.list("c/d")).isEmpty();
  }

  @Test
  void deletingIsIdempotent() throws IOException {
    store.put("a/1", bytes("1"));
    store.put("a/b/2", bytes("2"));
    store.delete("a/b/2");
    store.delete("a/b/2");
    assertThat(store.list("")).map(Entry::name).containsExactly("a/1");
  }

  @Test
  void refusesNamesThatCouldLeaveTheDestination() {
    for (String name : List.of("../x", "/x", "a/../../x", "a//b", ".hidden", "a b")) {
      assertThatIllegalArgumentException().isThrownBy(() -> store.put(name, bytes("x")));
      assertThatIllegalArgumentException().isThrownBy(() -> store.get(name));
      assertThatIllegalArgumentException().isThrownBy(() -> store.list(name));
      assertThatIllegalArgumentException().isThrownBy(() -> store.delete(name));
    }
  }
}
