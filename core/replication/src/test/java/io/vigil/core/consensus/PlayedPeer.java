package io.vigil.core.consensus;

import static io.vigil.core.consensus.Status.ACTIVE;
import static io.vigil.core.consensus.Status.COMPLETE;
import static io.vigil.core.consensus.Status.FORMED;
import static io.vigil.core.consensus.Status.GRANTED;
import static io.vigil.core.consensus.Status.SETTLED;
import static io.vigil.core.consensus.Status.STRONG;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;

import io.vigil.core.env.IoError;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Another node of a {@link Trace}. It begins as a complete member at epoch 1 and offset 100, which
 * accepts connections. Once it is {@link #up}, it replies by itself and grants each new epoch.
 */
final class PlayedPeer {
  private record Dialed(TestClient connection, Deque<List<String>> unanswered) {}

  /** What it was asked, such as STATUS, RENEW or ELECT 2. */
  final List<String> requests = new ArrayList<>();

  String id;
  String nodeId;
  String origin = "";
  String group = GROUP;
  long leaseMs;
  Remembered remembered;
  Survival survival = Survival.NONE;
  boolean votes = true;
  boolean reachable = true;
  IoError dialError;

  /** If set, its reply to every request. */
  String error;

  /** Its reply to STATE, in RESP. */
  String sharedState = "*0\r\n";

  private final String name;
  private final List<Dialed> links = new ArrayList<>();
  private int accepted;
  private boolean up;
  private long promised = 1;
  private LogPosition position = new LogPosition(1, 100);
  private String flags = "";

  PlayedPeer(String name) {
    this.name = name;
    id = id(name);
    nodeId = address(name).toString();
    with(STRONG, ACTIVE, FORMED, COMPLETE);
  }

  PlayedPeer up() {
    up = true;
    return this;
  }

  PlayedPeer silent() {
    up = false;
    return this;
  }

  PlayedPeer at(long epoch, long offset) {
    position = new LogPosition(epoch, offset);
    promised = Math.max(promised, epoch);
    return this;
  }

  /** It has given that epoch to another node. */
  PlayedPeer promised(long epoch) {
    promised = epoch;
    return without(GRANTED);
  }

  PlayedPeer with(char... added) {
    flags += new String(added);
    return this;
  }

  PlayedPeer without(char... removed) {
    for (char flag : removed) {
      flags = flags.replace(String.valueOf(flag), "");
    }
    return this;
  }

  PlayedPeer amnesic() {
    remembered = new Remembered(VIEW, 0);
    return this;
  }

  PlayedPeer inOtherGroup() {
    group = id("0");
    return this;
  }

  /** It has never been in a group. */
  PlayedPeer fresh() {
    group = "";
    return at(0, 0).promised(0).without(ACTIVE, FORMED);
  }

  /** It has lost its files, and runs under a new id. */
  PlayedPeer wiped() {
    id = id.substring(1) + "2";
    return fresh().without(COMPLETE);
  }

  Status status() {
    return new Status(
        id,
        nodeId,
        origin,
        group,
        promised,
        position,
        leaseMs,
        flags,
        "",
        "",
        remembered,
        survival);
  }

  int dials() {
    return links.size();
  }

  /** The latest connection from the node. */
  TestClient connection() {
    return links.getLast().connection;
  }

  void dialed(TestClient connection) {
    links.add(new Dialed(connection, new ArrayDeque<>()));
  }

  void signalBusy() {
    connection().send("message", "busy", "");
  }

  /** Replies to the pending request. */
  void reply(Status status) {
    links.getLast().unanswered.remove();
    connection().sendRaw(bulk(status.encode()));
  }

  /** Accepts connections and reads requests; true if it has replied to any. */
  boolean exchange(Consumer<String> trace) {
    for (; reachable && accepted < links.size(); accepted++) {
      if (dialError == null) {
        links.get(accepted).connection.accept();
      } else {
        links.get(accepted).connection.fail(dialError);
      }
    }
    boolean replied = false;
    for (Dialed link : List.copyOf(links)) {
      while (link.connection.next() instanceof Reply.Array request) {
        List<String> args = request.elements().stream().map(Reply::asText).toList();
        link.unanswered.add(args);
        requests.add(verb(args) + (args.size() == 7 ? " " + args.getLast() : ""));
        trace.accept(name + " <- " + requests.getLast());
      }
      if (up && !link.unanswered.isEmpty() && !link.connection.isClosed()) {
        link.connection.sendRaw(
            error == null ? replyTo(link.unanswered.peek()) : "-" + error + "\r\n");
        link.unanswered.remove();
        replied = true;
      }
    }
    return replied;
  }

  private static String verb(List<String> request) {
    return request.size() > 3 ? request.get(3) : request.contains("RENEW") ? "RENEW" : "STATUS";
  }

  private String replyTo(List<String> request) {
    if (verb(request).equals("ELECT") && votes && Long.parseLong(request.getLast()) > promised) {
      promised(Long.parseLong(request.getLast())).with(GRANTED);
    }
    return switch (verb(request)) {
      case "STATE" -> sharedState;
      case "RENEW" -> status().has(SETTLED) ? "*3\r\n:100\r\n:1\r\n:100\r\n" : "*0\r\n";
      default -> bulk(status().encode());
    };
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }
}
