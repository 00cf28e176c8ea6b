package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory that a shard reserves for slots. */
class ImportRoomTest {
  private static final int MIB = 1 << 20;
  private static final String VALUE = "v".repeat(8_000);

  private final CommandTester tester = new CommandTester("maxmemory 8mb\nrepl-backlog-size 16kb");
  private final Session source;
  private int written;

  ImportRoomTest() {
    tester.connect();
    List<Session> sessions = new ArrayList<>();
    tester.node().sessions().forEach(sessions::add);
    source = sessions.getLast();
    source.becomeSlotSource(null);
  }

  private ImportRoom room(long bytes, boolean drains) {
    return tester.node().eviction.roomFor(source, bytes, drains);
  }

  /** As a client; returns the last reply. */
  private String write(int bytes) {
    String reply = "";
    for (int i = 0; i < bytes / 8192; i++) {
      reply = tester.text("SET", "session" + written++, VALUE, "EX", "3600");
    }
    return reply;
  }

  private String apply(ImportRoom room, String... command) {
    String shortage = room.enter(String.join("", command).length());
    if (shortage != null) {
      return shortage;
    }
    byte[][] words = Arrays.stream(command).map(Ascii::bytes).toArray(byte[][]::new);
    assertThat(tester.node().core.apply(source, Arguments.of(words))).isTrue();
    return room.leave();
  }

  private String take(ImportRoom room, int bytes) {
    String shortage = null;
    for (int i = 0; i < bytes / 8192 && shortage == null; i++) {
      shortage = apply(room, "SET", "moved" + i, VALUE);
      tester.run("PING");
    }
    return shortage;
  }

  private long evicted() {
    return tester.node().keyspace().stats().evictedKeys;
  }

  @ParameterizedTest
  @ValueSource(strings = {"noeviction", "volatile-lru", "allkeys-lru"})
  void slotsThatDoNotFitAreRefusedOrFailWithoutEviction(String policy) {
    tester.configure("maxmemory-policy", policy);
    write(4 * MIB);

    assertThat(room(5 * MIB, false).reserve()).startsWith("The slots need 5.");

    ImportRoom unannounced = room(0, false);
    assertThat(unannounced.reserve()).isNull();
    assertThat(take(unannounced, 5 * MIB)).startsWith("The target ran out of memory after 3.");
    unannounced.release();
    assertThat(tester.text("SET", "small", "v")).isEqualTo("+OK\r\n");
    assertThat(tester.node().memory.countedBytes()).isLessThan(8 * MIB);
    assertThat(evicted()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"noeviction", "volatile-lru"})
  void clientsCannotTakeTheReservedRoom(String policy) {
    tester.configure("maxmemory-policy", policy);
    ImportRoom room = room(4 * MIB, false);
    assertThat(room.reserve()).isNull();

    assertThat(write(8 * MIB)).startsWith(policy.equals("noeviction") ? "-OOM" : "+OK");
    tester.run("PING");
    long byClients = evicted();

    assertThat(take(room, 4 * MIB)).isNull();
    assertThat(evicted()).isEqualTo(byClients);
  }

  @Test
  void oneLargeWriteCannotTakeItEitherUntilItIsReleased() {
    ImportRoom room = room(6 * MIB, false);
    assertThat(room.reserve()).isNull();
    assertThat(tester.text("SET", "large", "v".repeat(2 * MIB))).startsWith("-OOM");

    room.release();

    assertThat(tester.text("SET", "large", "v".repeat(2 * MIB))).isEqualTo("+OK\r\n");
  }

  @Test
  void aShortCommandThatPassesTheLimitEvictsNothingWhileItsKeyAwaitsDeletion() {
    tester.configure("maxmemory-policy", "volatile-lru");
    write(4 * MIB);
    ImportRoom room = room(0, false);
    assertThat(room.reserve()).isNull();

    assertThat(apply(room, "SETRANGE", "moved", "" + 6 * MIB, "x")).contains("ran out of memory");
    room.release();
    tester.run("PING");
    assertThat(evicted()).isZero();

    tester.run("DEL", "moved");
    write(5 * MIB);
    assertThat(tester.node().memory.countedBytes()).isLessThan(8 * MIB + 20_000);
  }

  @Test
  void aLoweredLimitEndsTheImportInsteadOfEvicting() {
    tester.configure("maxmemory-policy", "allkeys-lru");
    write(2 * MIB);
    ImportRoom room = room(4 * MIB, false);
    assertThat(room.reserve()).isNull();

    tester.configure("maxmemory", "4mb");

    assertThat(take(room, 4 * MIB)).contains("ran out of memory");
    assertThat(evicted()).isZero();
  }

  @Test
  void aDrainEvictsFromAFullCacheOnlyForSlotsThatCanFit() {
    tester.configure("maxmemory-policy", "volatile-lru");
    write(9 * MIB);
    assertThat(room(2 * MIB, true).reserve()).isNotNull();
    tester.configure("maxmemory-policy", "allkeys-lru");
    assertThat(room(2 * MIB, false).reserve()).isNotNull();
    assertThat(room(9 * MIB, true).reserve()).isNotNull();

    ImportRoom room = room(2 * MIB, true);

    assertThat(room.reserve()).isNull();
    assertThat(take(room, 2 * MIB)).isNull();
    assertThat(tester.node().memory.countedBytes()).isLessThan(8 * MIB + 20_000);
  }
}
