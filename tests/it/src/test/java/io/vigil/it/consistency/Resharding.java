package io.vigil.it.consistency;

import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Grows one shard to three and shrinks them to two. In each step a primary dies during a move. */
record Resharding(Deployment deployment, Clients clients, Consumer<String> report) {
  static final int FAILOVERS = 3;

  /** Enough slots that every step moves some. */
  static final List<String> TAGS = IntStream.range(0, 12).mapToObj(i -> "tag" + i).toList();

  void run() throws IOException {
    clients.awaitAll();
    List<Member> second = deployment.addShard();
    step("from", 2);
    deployment.addShard();
    step("to", 3);
    String leaving = second.getFirst().address();
    Poll.until(
        "the removal to start",
        () -> deployment.servers.getFirst().call("SHARDS", "REMOVE", leaving).utf8().equals("OK"));
    step("from", 2);
  }

  /** Kills the primary at one end of a move, and waits for so many balanced shards. */
  private void step(String end, int shards) throws IOException {
    InfoFields moving = await("a move", status -> primaryAt(end, status) != null);
    Member victim = primaryAt(end, moving);
    victim.kill();
    String name = moving.parts("move").text(end);
    await(
        "a successor of " + victim,
        status -> primaryOf(name, status) != null && primaryOf(name, status) != victim);
    victim.start();
    await(
        shards + " balanced shards",
        status -> status.is("state", "balanced") && status.number("shards") == shards);
    clients.awaitAll();
    report.accept("%d shards, after a KILL of %s in a move %s it".formatted(shards, victim, end));
  }

  /** Null if no move runs. */
  private Member primaryAt(String end, InfoFields status) {
    InfoFields move = status.parts("move");
    return move.has(end) ? primaryOf(move.text(end), status) : null;
  }

  /** Null if that shard has none. */
  private Member primaryOf(String name, InfoFields status) {
    return status.numbered("shard").stream()
        .filter(shard -> shard.is("nodes", name))
        .flatMap(
            shard ->
                deployment.members().stream().filter(each -> shard.is("primary", each.address())))
        .findFirst()
        .orElse(null);
  }

  private InfoFields await(String what, Predicate<InfoFields> condition) throws IOException {
    return Poll.value(
        what,
        () -> {
          Member node =
              deployment.servers.stream().filter(Member::isAlive).findFirst().orElseThrow();
          String text = node.call("SHARDS", "STATUS").utf8();
          InfoFields status = InfoFields.parse(text);
          if (!status.has("state") || !condition.test(status)) {
            throw new IOException(text);
          }
          return status;
        });
  }
}
