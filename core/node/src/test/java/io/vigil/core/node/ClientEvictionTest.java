package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import org.junit.jupiter.api.Test;

/** {@code maxmemory-clients}: clients are closed when all together hold too much. */
class ClientEvictionTest {
  private final CommandTester tester = new CommandTester("maxmemory-clients 1mb\n");

  private TestClient named(String name) {
    TestClient client = tester.connect();
    client.raw("CLIENT", "SETNAME", name);
    return client;
  }

  private boolean isThere(String name) {
    return list().contains(" name=" + name + " ");
  }

  private String list() {
    return ((Reply.Bulk) tester.run("CLIENT", "LIST")).text();
  }

  private static void sendHalf(TestClient client, int bytes) {
    client.sendRaw("*2\r\n$" + bytes + "\r\n" + "v".repeat(bytes));
  }

  @Test
  void aClientThatSendsMuchGoes() {
    TestClient small = named("small");
    sendHalf(small, 300_000);
    assertThat(isThere("small")).isTrue();
    TestClient large = named("large");
    sendHalf(large, 900_000);
    assertThat(isThere("large")).isFalse();
    assertThat(isThere("small")).isTrue();
    assertThat(large.isClosed()).isTrue();
    assertThat(tester.text("INFO", "stats")).contains("evicted_clients:1\r\n");
  }

  @Test
  void aClientThatQueuesMuchGoes() {
    TestClient client = named("queues");
    client.raw("MULTI");
    for (int i = 0; i < 5; i++) {
      client.send("SET", "k", "v".repeat(300_000));
    }
    assertThat(isThere("queues")).isFalse();
  }

  @Test
  void aClientThatDoesNotReadGoes() {
    tester.run("SET", "k", "v".repeat(200_000));
    TestClient client = named("silent");
    client.stopReading();
    for (int i = 0; i < 10; i++) {
      client.send("GET", "k");
    }
    assertThat(isThere("silent")).isFalse();
  }

  @Test
  void aClientThatIsToldMuchGoesThoughItOnlyListens() {
    TestClient client = named("listens");
    client.raw("SUBSCRIBE", "c");
    client.stopReading();
    for (int i = 0; i < 10; i++) {
      tester.run("PUBLISH", "c", "v".repeat(200_000));
    }
    assertThat(isThere("listens")).isFalse();
  }

  @Test
  void longListsCount() {
    tester.configure("maxmemory-clients", "200000");
    TestClient watches = named("watches");
    TestClient listens = named("listens");
    for (int i = 0; i < 5000 && !watches.isClosed(); i++) {
      watches.send("WATCH", "k" + i);
    }
    for (int i = 0; i < 5000 && !listens.isClosed(); i++) {
      listens.send("SUBSCRIBE", "c" + i);
    }
    assertThat(isThere("watches")).isFalse();
    assertThat(isThere("listens")).isFalse();
  }

  @Test
  void theLargestGoFirstAndNoMoreThanNeeded() {
    tester.configure("maxmemory-clients", "0");
    for (int i = 0; i < 3; i++) {
      sendHalf(named("small" + i), 100_000);
      sendHalf(named("large" + i), 600_000);
    }
    tester.configure("maxmemory-clients", "1mb");
    tester.run("PING");
    assertThat(list()).contains("small0", "small1", "small2", "large2");
    assertThat(list()).doesNotContain("large0", "large1");
  }

  @Test
  void whoMayNotBeEvictedStays() {
    tester.run("CLIENT", "NO-EVICT", "on");
    TestClient client = named("stays");
    client.raw("CLIENT", "NO-EVICT", "on");
    sendHalf(client, 3_000_000);
    assertThat(isThere("stays")).isTrue();
    assertThat(named("other").isClosed()).isTrue();
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void aSentinelStays() {
    TestClient sentinel = named("sentinel-0123abcd-cmd");
    sendHalf(sentinel, 3_000_000);
    assertThat(sentinel.isClosed()).isFalse();
  }

  @Test
  void aShareOfAllMemory() {
    tester.configure("maxmemory-clients", "5%");
    sendHalf(named("free"), 1_500_000);
    assertThat(isThere("free")).isTrue();
    tester.configure("maxmemory", "20mb");
    tester.run("PING");
    assertThat(isThere("free")).isFalse();
  }

  @Test
  void whatClientsHoldTakesRoomFromTheDataAndEndsWithTheHeap() {
    CommandTester small = new CommandTester("");
    small.node().keyspace().memory().setLimitBytes(32L << 20);
    small.run("SET", "k", "v".repeat(1_000_000));
    String large = "v".repeat(16_000_000);
    TestClient silent = small.connect();
    silent.stopReading();
    for (int i = 0; i < 18; i++) {
      silent.send("GET", "k");
    }
    assertThat(silent.isClosed()).isFalse();
    assertThat(small.text("SET", "large", large)).as("waits for memory").isEmpty();
    for (int i = 0; i < 18; i++) {
      silent.send("GET", "k");
      small.world().advanceMs(200);
    }
    assertThat(small.client().takeText()).contains("OOM command not allowed");
    small.world().advanceMs(11_000);
    assertThat(silent.isClosed()).isTrue();
    assertThat(small.text("INFO", "stats")).contains("evicted_clients:1\r\n");
    assertThat(small.run("SET", "large", large).toString()).doesNotContain("OOM");
  }

  /** A client counts with what it has announced, before the bytes are here, as in Redis. */
  @Test
  void announcedBytesCount() {
    TestClient small = tester.connect();
    small.sendRaw("*2\r\n$3\r\nGET\r\n$500000\r\nx");
    assertThat(tester.text("CLIENT", "LIST", "ID", "2")).contains(" tot-mem=500");
    TestClient large = tester.connect();
    large.sendRaw("*2\r\n$3\r\nGET\r\n$2000000\r\nx");
    assertThat(large.isClosed()).isTrue();
    assertThat(small.isClosed()).isFalse();
  }

  /** Who asks for the clients hears of bytes that are read in the same turn, but after it asked. */
  @Test
  void theListIsMadeOnceAllInputIsRead() {
    TestClient other = tester.connect();
    tester.client().arrives(TestClient.encode("CLIENT", "LIST") + TestClient.encode("PING"));
    other.arrives("*2\r\n$3\r\nGET\r\n$500000\r\n");
    tester.world().runTurns();
    assertThat(tester.client().takeText()).contains(" tot-mem=500").endsWith("\r\n+PONG\r\n");
  }
}
