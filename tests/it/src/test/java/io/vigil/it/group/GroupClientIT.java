package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.NAME;
import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are configured for Sentinel, and the HTTP routes, through a group's failovers. */
@Tag("extended")
class GroupClientIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static GroupProcesses group;

  private enum Fault {
    PLANNED,
    KILL,
    FREEZE
  }

  @BeforeAll
  static void startGroup() throws IOException {
    group = new GroupProcesses(folder);
    group.start();
  }

  @AfterAll
  static void stopGroup() throws IOException {
    group.close();
  }

  @Test
  void javaClientsFollowThePrimary() throws IOException {
    group.awaitWhole();
    try (GroupApplication jedis = GroupApplication.jedis(group.ports);
        GroupApplication lettuce = GroupApplication.lettuce(group.ports);
        GroupApplication redisson = GroupApplication.redisson(group.ports)) {
      run(List.of(jedis, lettuce, redisson), Fault.PLANNED, Fault.KILL);
    }
  }

  @Test
  @Tag("slow")
  void javaClientsSurviveEveryKindOfFailover() throws IOException {
    group.awaitWhole();
    try (GroupApplication jedis = GroupApplication.jedis(group.ports);
        GroupApplication lettuce = GroupApplication.lettuce(group.ports);
        GroupApplication redisson = GroupApplication.redisson(group.ports);
        GroupApplication masterReplica = GroupApplication.lettuceMasterReplica(group.ports)) {
      run(List.of(jedis, lettuce, redisson, masterReplica), Fault.values());
    }
  }

  @Test
  @Tag("slow")
  @Tag("peer")
  void nodeAndPythonClientsSurviveEveryKindOfFailover() throws IOException {
    group.awaitWhole();
    try (GroupApplication ioredis = script("node", "group_counter.js", "ioredis");
        GroupApplication nodeRedis = script("node", "group_counter.js", "node-redis");
        GroupApplication redisPy = script("/usr/bin/python3", "group_counter.py", "redis-py")) {
      run(List.of(ioredis, nodeRedis, redisPy), Fault.values());
    }
  }

  private static GroupApplication script(String interpreter, String file, String library)
      throws IOException {
    return GroupApplication.script(folder, interpreter, file, library, group.ports);
  }

  private static void run(List<GroupApplication> applications, Fault... faults) throws IOException {
    awaitWrites(applications, group.awaitWhole(), "the start");
    for (Fault fault : faults) {
      int old = group.awaitWhole();
      switch (fault) {
        case PLANNED -> handOver(old);
        case KILL -> group.process(old).close();
        case FREEZE -> ServerProcess.stop(group.process(old).pid());
      }
      int successor = group.awaitSuccessor(old);
      if (fault == Fault.FREEZE) {
        // Without timeouts, most of these clients wait for a frozen server, as under Sentinel.
        group.process(old).signal("CONT");
      }
      awaitWrites(applications, successor, fault.name());
      if (fault == Fault.KILL) {
        group.start(old);
      }
    }
  }

  private static void handOver(int primary) {
    Await.until(
        "a replica's SENTINEL FAILOVER is accepted",
        Await.PATIENCE,
        () -> ask(group.otherThan(primary), "SENTINEL", "FAILOVER", NAME).utf8().equals("OK"));
  }

  private static void awaitWrites(List<GroupApplication> applications, int primary, String after)
      throws IOException {
    long startNanos = System.nanoTime();
    Await.until(
        "the primary serves after " + after,
        Await.PATIENCE,
        () -> ask(primary, "SET", "probe", "1").utf8().equals("OK"));
    for (GroupApplication application : applications) {
      Reply before = ask(primary, "INCRBY", application.library(), "0");
      Await.until(
          () -> application.library() + " writes after " + after + application.errors().get(),
          Await.PATIENCE,
          () ->
              ask(primary, "INCRBY", application.library(), "0") instanceof Reply.Int now
                  && now.value() > ((Reply.Int) before).value());
      System.out.printf(
          "%s writes within %d ms of %s; errors so far: %s%n",
          application.library(),
          (System.nanoTime() - startNanos) / 1_000_000,
          after,
          application.errors().get());
    }
  }

  @Test
  void everyNodeAnnouncesAndShowsAFailover() throws IOException {
    int old = group.awaitWhole();
    int successor;
    try (Client first = subscriber(group.ports.get(0));
        Client second = subscriber(group.ports.get(1));
        Client third = subscriber(group.ports.get(2))) {
      handOver(old);
      successor = group.awaitSuccessor(old);
      assertThat(group.awaitWhole()).isEqualTo(successor);
      for (Client subscriber : List.of(first, second, third)) {
        assertThat(Client.text(subscriber.receive()))
            .contains(NAME + " 127.0.0.1 " + old + " 127.0.0.1 " + successor);
        assertThat(subscriber.call("PING")).as("one message, and still connected").contains("pong");
      }
    }
    for (int port : group.ports) {
      JSONObject status = new JSONObject(get(port, "/console/status"));
      assertThat(status.get("group")).isEqualTo(NAME);
      assertThat(status.getJSONArray("nodes")).hasSize(3);
      assertThat(status.query("/failovers/0/from")).isEqualTo("127.0.0.1:" + old);
      assertThat(status.query("/failovers/0/to")).isEqualTo("127.0.0.1:" + successor);
      assertThat(get(port, "/metrics"))
          .contains("vigil_group_has_primary{master_name=\"" + NAME + "\"} 1")
          .contains("vigil_group_failover_possible{master_name=\"" + NAME + "\"} 1");
      String own = port == successor ? "/primary" : "/replica";
      Await.until(
          own + " of " + port, Await.PATIENCE, () -> open(port, own).getResponseCode() == 200);
      assertThat(open(port, "/health").getResponseCode()).isEqualTo(200);
      assertThat(open(port, port == successor ? "/replica" : "/primary").getResponseCode())
          .isEqualTo(503);
    }
  }

  @Test
  void lookupsNeedNoPasswordAndAreAnsweredDuringAScript() throws IOException {
    int primary = group.awaitWhole();
    assertThat(Resp.text(primary, "SENTINEL", "CKQUORUM", NAME)).startsWith("OK");
    try (Client busy = new Client(primary)) {
      busy.call("AUTH", PASSWORD);
      busy.send("EVAL", "while true do end", "0");
      Await.until(
          "the script runs",
          Await.PATIENCE,
          () -> ask(primary, "FUNCTION", "KILL").utf8().startsWith("BUSY"));
      assertThat(GroupProcesses.primaryOf(primary)).isEqualTo(primary);
      assertThat(ask(primary, "SCRIPT", "KILL").utf8()).isEqualTo("OK");
    }
  }

  private static Client subscriber(int port) throws IOException {
    Client client = new Client(port);
    client.call("SUBSCRIBE", "+switch-master");
    return client;
  }

  private static HttpURLConnection open(int port, String path) throws IOException {
    String url = "http://127.0.0.1:" + GroupProcesses.httpPort(port) + path;
    return (HttpURLConnection) URI.create(url).toURL().openConnection();
  }

  private static String get(int port, String path) throws IOException {
    try (InputStream in = open(port, path).getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
