package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.GroupFixture.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares what clients receive when their commands cannot be finished with a recording, for each
 * kind of connection, cause and sequence of commands. {@code VIGIL_WRITE_PAGES=yes} records anew.
 */
@Tag("extended")
class RefusalTranscriptTest {
  private static final String LARGE = "SET {k}v " + "x".repeat(6_000);

  /** The commands that are sent before the fault, as it begins, and after the client timeout. */
  private static final List<String> SEQUENCES =
      List.of(
          "|GET k|GET k",
          "|INCR k|INCR k",
          "||INCR k",
          "|GET k;INCR k;GET k|",
          "|MULTI;INCR k;EXEC|",
          "|INCR k;MULTI;INCR k|INCR k;EXEC",
          "|INCR k;MULTI;INCR k;DISCARD;GET k|",
          "|INCR k;BLPOP {k}q 0;MULTI;INCR k;RESET;GET k|",
          "|INCR k;BLPOP {k}q 0;MULTI;INCR k|EXEC",
          "MULTI;INCR k|EXEC|",
          "MULTI;INCR k||INCR k;EXEC",
          "||MULTI;INCR k;EXEC",
          "WATCH k|INCR k;GET k|GET k",
          "CLIENT REPLY OFF|INCR k;CLIENT REPLY ON;INCR k|",
          "|CLIENT REPLY SKIP;INCR k;INCR k|",
          "|INCR k;SELECT 1|GET k",
          "|INCR k;LARGE|INCR k;LARGE",
          "WATCH k|INCR k;LARGE|INCR k;LARGE",
          "BLPOP {k}q 0||",
          "||BLPOP {k}q 0",
          "SUBSCRIBE c||",
          "||SUBSCRIBE c");

  enum Cause {
    /** Nothing reaches the client's node or proxy from the other nodes. */
    LOST_PACKETS,
    LOST_MAJORITY,
    /** The client's user is deleted while its writes wait for the replicas. */
    DELETED_USER
  }

  @ParameterizedTest
  @EnumSource
  void clientsReceiveTheRecordedReplies(Cause cause) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Entry entry : Entry.values()) {
      record(lines, entry.name(), cause, entry, "");
    }
    for (Entry entry : Entry.values()) {
      record(lines, entry + " with errors", cause, entry, OutageTest.ERRORS_IN_TIME);
    }
    Path recording = Path.of("src/test/resources/refusals", cause + ".txt");
    if ("yes".equals(System.getenv("VIGIL_WRITE_PAGES"))) {
      Files.write(recording, lines);
    }
    assertThat(lines).containsExactlyElementsOf(Files.readAllLines(recording));
  }

  private static void record(
      List<String> lines, String title, Cause cause, Entry entry, String config) {
    lines.add("# " + title);
    lines.addAll(play(new GroupFixture() {}, cause, entry, config));
    lines.add("# " + title + " with shards");
    lines.addAll(play(new GroupFixture.Routed() {}, cause, entry, config));
  }

  private static List<String> play(GroupFixture fixture, Cause cause, Entry entry, String config) {
    Scenario scenario = new Scenario(1);
    scenario.network.splitsMessages = false;
    OneLineGroup group = fixture.startGroup(scenario, config);
    SimMachine primary = group.primary();
    primary.require("ACL", "SETUSER", "app", "on", ">p", "~*", "&*", "+@all");
    SimMachine machine = entry.of(scenario, group, config);
    RawClient operator = new RawClient(scenario, primary);
    List<Transcript> clients =
        SEQUENCES.stream().map(each -> new Transcript(scenario, machine, each)).toList();
    clients.forEach(client -> client.send(0));
    scenario.run(200);
    clients.forEach(Transcript::listen);

    switch (cause) {
      case LOST_PACKETS -> dropPackets(scenario, group.others(machine), machine, 30_000);
      case LOST_MAJORITY ->
          group.others(entry == Entry.REPLICA ? machine : primary).forEach(SimMachine::kill);
      case DELETED_USER -> dropPackets(scenario, group.others(primary), primary, 300);
    }
    clients.forEach(client -> client.send(1));
    scenario.run(50);
    if (cause == Cause.DELETED_USER) {
      operator.send("ACL DELUSER app");
    }
    scenario.run(config.isEmpty() && cause == Cause.LOST_PACKETS ? 23_000 : 10_000);
    clients.forEach(Transcript::listen);
    clients.forEach(client -> client.send(2));
    scenario.run(2_000);
    clients.forEach(Transcript::listen);
    return clients.stream().map(Transcript::line).toList();
  }

  private static void dropPackets(
      Scenario scenario, List<SimMachine> senders, SimMachine receiver, long durationMs) {
    for (SimMachine sender : senders) {
      scenario.network.cut(
          SimNetwork.ways(sender.id(), List.of(receiver.id()), true, false), durationMs);
    }
  }

  /** One client, with the replies that it has received after each part of its sequence. */
  private static final class Transcript {
    private final RawClient client;
    private final String sequence;
    private final String key;
    private final List<String> parts = new ArrayList<>();

    Transcript(Scenario scenario, SimMachine machine, String sequence) {
      this.client = new RawClient(scenario, machine);
      this.sequence = sequence;
      this.key = "key" + SEQUENCES.indexOf(sequence);
      client.call("AUTH app p", "GET k");
    }

    void send(int part) {
      String commands = sequence.split("\\|", -1)[part];
      if (!commands.isEmpty() && !client.isClosed()) {
        client.send(commands.replace("LARGE", LARGE).replace("k", key).split(";"));
      }
    }

    /** An error keeps its code, and loses the reason. */
    void listen() {
      String replies = client.readBytes(0).replaceAll("(?m)^(-[A-Z]+) .*$", "$1");
      parts.add((replies.replace("\r\n", " ") + (client.isClosed() ? "closed" : "")).strip());
    }

    String line() {
      return sequence + " => " + String.join("|", parts);
    }
  }
}
