package io.vigil.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Container;
import io.vigil.backup.archive.DamagedArchiveException;
import io.vigil.backup.archive.EncryptedStore;
import io.vigil.backup.archive.Keys;
import io.vigil.backup.capture.Recording;
import io.vigil.backup.store.Store;
import io.vigil.backup.store.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptionTest {
  @TempDir Path folder;
  private final List<String> recipients = new ArrayList<>();
  private Restores tool;
  private EncryptedStore store;
  private String first;
  private String second;

  @BeforeEach
  void open() throws Exception {
    first = generate("first");
    second = generate("second");
    recipients.add(first);
    tool = new Restores(folder, folder.resolve("archive"));
    store =
        new EncryptedStore(
            Stores.open(tool.archive.toString()),
            () -> recipients,
            Keys.identities(List.of(folder.resolve("first"))));
  }

  private String generate(String name) throws Exception {
    KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
    Files.writeString(
        folder.resolve(name),
        "# a comment\n" + new String(pair.getPrivate().getEncoded(), ISO_8859_1) + "\n");
    return pair.getPublic().toString();
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  private Recording recording() {
    return new Recording(store, folder, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  @Test
  void onlyAMatchingKeyRestores() throws IOException {
    try (Recording recording = recording()) {
      Recording.Feed feed = recording.follow('a', 100).snapshot("old", "1");
      recording.settle();
      feed.write("SET new 2");
      recording.tick(10);
    }
    assertThat(tool.list()).contains("restorable");
    assertThat(tool.refusal("latest")).contains(first.substring(0, 16), "--identity FILE");
    assertThat(tool.run("verify", "--identity", file("second"))).isOne();
    assertThat(tool.output).contains("no --identity has a matching").doesNotContain("damaged");
    assertThat(tool.run("verify", "--identity", file("first"))).as(tool.output).isZero();
    assertThat(tool.restore("--at", "latest", "--identity", file("first")))
        .containsExactly("new=2", "old=1");

    try (Store plain =
        new EncryptedStore(
            Stores.open(tool.archive.toString()), List::of, Keys.identities(List.of()))) {
      Archive.open(plain);
      assertThatIOException()
          .isThrownBy(() -> plain.put("a", new byte[0]))
          .withMessageContaining("pass --recipient");
    }
  }

  @Test
  void aPlainArchiveIsContinuedAndKeysAreRotated() throws IOException {
    recipients.clear();
    try (Recording recording = recording()) {
      Recording.Feed feed = recording.follow('a', 100).snapshot("n", "0");
      long plainMs = recording.settle();
      recording.tick(20_000);
      recording.tick(20_000);
      Archive.open(store);
      for (String key : List.of(first, second)) {
        recipients.clear();
        recipients.add(key);
        feed.write("INCR n");
        recording.tick(20_000);
      }
      assertThat(store.keyChanges()).isEqualTo(2);
      assertThat(tool.at(plainMs)).containsExactly("n=0");
      assertThat(
              tool.restore(
                  "--at", "latest", "--identity", file("first"), "--identity", file("second")))
          .containsExactly("n=2");
      feed.snapshot("n", "2");
      recording.settle();
      assertThat(tool.restore("--at", "latest", "--identity", file("second")))
          .containsExactly("n=2");
    }
  }

  private static byte[] object(int header, int length) throws IOException {
    byte[] data = new byte[length];
    new Random(1).nextBytes(data);
    return Container.object("a", new byte[] {(byte) header}, List.of(data));
  }

  private byte[] read() throws IOException {
    try (InputStream in = store.get("a")) {
      return in.readAllBytes();
    }
  }

  /** Where a section's length is, in an object. */
  private static int section(byte[] object, int number) {
    int at = 8;
    for (int i = 0; i < number; i++) {
      at += 8 + ByteBuffer.wrap(object).getInt(at);
    }
    return at;
  }

  @Test
  void sizesAroundAChunkOfAgeSurviveAndAnUploadCanBeRepeated() throws IOException {
    int head = object(0, 0).length;
    for (int size : new int[] {head, 65_535, 65_536, 65_537, 131_072}) {
      byte[] object = object(0, size - head);
      store.put("a", object);
      assertThat(read()).isEqualTo(object);
      assertThat(store.putIfAbsent("a", object)).isTrue();
      assertThat(store.putIfAbsent("a", object(1, 0))).isFalse();
      store.delete("a");
    }
  }

  @Test
  void aChangeIsNoticedEvenWithMatchingChecksums() throws IOException {
    store.put("a", object(0, 100_000));
    Path file = tool.archive.resolve("a");
    byte[] good = Files.readAllBytes(file);
    int age = section(good, 2);
    List<byte[]> forgeries = new ArrayList<>();
    for (int at :
        new int[] {section(good, 0) + 12, age + 10, age + 50, age + 170, good.length - 1}) {
      forgeries.add(good.clone());
      forgeries.getLast()[at] ^= 1;
    }
    int payload = new String(good, ISO_8859_1).indexOf("\n--- ") + 49;
    for (int kept : new int[] {-20, 0, 16, 16 + 65_552, 16 + 65_560}) {
      forgeries.add(Arrays.copyOf(good, payload + kept));
      ByteBuffer.wrap(forgeries.getLast()).putInt(age, payload + kept - age - 8);
    }
    for (byte[] forged : forgeries) {
      for (int at : new int[] {section(good, 0), age}) {
        CRC32C crc = new CRC32C();
        crc.update(forged, at + 8, ByteBuffer.wrap(forged).getInt(at));
        ByteBuffer.wrap(forged).putInt(at + 4, (int) crc.getValue());
      }
      Files.write(file, forged);
      assertThatIOException()
          .as("forgery " + forgeries.indexOf(forged))
          .isThrownBy(this::read)
          .isInstanceOf(DamagedArchiveException.class);
    }
  }

  @Test
  void badKeysAreRefusedAndNotQuoted() throws IOException {
    String secret = Files.readAllLines(folder.resolve("first")).getLast();
    String mistyped = first.substring(0, 61) + (first.endsWith("q") ? "p" : "q");
    for (String key : List.of(secret, mistyped, "")) {
      assertThatIOException()
          .isThrownBy(() -> Keys.recipients(List.of(key), List.of()))
          .withMessageContaining("must be a public")
          .withMessageNotContaining(secret);
    }
    Files.writeString(folder.resolve("public"), first);
    Files.writeString(folder.resolve("empty"), "# nothing\n");
    for (String name : List.of(file("public"), file("empty"), secret)) {
      assertThat(tool.run("verify", "--identity", name)).isOne();
      assertThat(tool.output).contains("key").doesNotContain(secret);
    }
  }

  @Test
  @Tag("slow")
  @Tag("peer")
  void ageItselfMakesKeysAndDecrypts() throws Exception {
    assertThat(new ProcessBuilder("age-keygen", "-o", file("own")).start().waitFor()).isZero();
    Process printing = new ProcessBuilder("age-keygen", "-y", file("own")).start();
    recipients.addFirst(new String(printing.getInputStream().readAllBytes(), ISO_8859_1).strip());
    assertThat(Keys.identities(List.of(folder.resolve("own"))))
        .containsOnlyKeys(recipients.getFirst().substring(0, 16) + "...");
    int head = object(0, 0).length;
    for (int size : new int[] {1000, 65_536, 200_000}) {
      byte[] object = object(0, size - head);
      store.put("a", object);
      assertThat(read()).isEqualTo(object);
      byte[] stored = Files.readAllBytes(tool.archive.resolve("a"));
      Files.write(
          folder.resolve("a.age"),
          Arrays.copyOfRange(stored, section(stored, 2) + 8, stored.length));
      Process age = new ProcessBuilder("age", "-d", "-i", file("own"), file("a.age")).start();
      assertThat(age.getInputStream().readAllBytes()).isEqualTo(object);
      assertThat(age.waitFor()).isZero();
      store.delete("a");
    }
  }
}
