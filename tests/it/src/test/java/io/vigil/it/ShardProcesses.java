package io.vigil.it;

import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Groups of real processes with the same {@code vigil-shards} line. */
public final class ShardProcesses implements AutoCloseable {
  private final Path folder;
  private final String[] options;
  private final List<GroupProcesses> shards = new ArrayList<>();

  /** A node of the first group that is always a replica. */
  public final int entry;

  /** {@code options} are for the nodes of all shards. */
  public ShardProcesses(Path folder, String... options) throws IOException {
    this.folder = folder;
    this.options = options.clone();
    entry = prepare().neverElectLast();
  }

  private GroupProcesses prepare() throws IOException {
    GroupProcesses group = new GroupProcesses(folder).with(options).with("--vigil-shards");
    shards.add(group);
    shard(0).ports.forEach(port -> group.with("127.0.0.1:" + port));
    return group;
  }

  /** Starts the first group. */
  public void start() throws IOException {
    shard(0).start();
    awaitBalanced(1);
  }

  /** Starts all shards with another server program, such as that of a {@link PreviousRelease}. */
  public void start(int count, String program) throws IOException {
    for (int i = 0; i < count; i++) {
      GroupProcesses group = i == 0 ? shard(0) : prepare();
      for (int port : group.ports) {
        group.start(port, program);
      }
      group.awaitWhole();
      awaitBalanced(i + 1);
    }
  }

  /** Starts another group, and does not wait for it. */
  public GroupProcesses add() throws IOException {
    GroupProcesses group = prepare();
    for (int port : group.ports) {
      group.start(port);
    }
    return group;
  }

  public GroupProcesses shard(int index) {
    return shards.get(index);
  }

  /** Orders a shard's removal, and does not wait for it. */
  public void remove(GroupProcesses shard) throws IOException {
    String reply = ask("SHARDS", "REMOVE", "127.0.0.1:" + shard.ports.getFirst());
    if (!reply.equals("OK")) {
      throw new AssertionError("SHARDS REMOVE: " + reply);
    }
  }

  private String ask(String... words) throws IOException {
    return GroupProcesses.ask(entry, words).utf8();
  }

  /** Returns the first reply to SHARDS STATUS that meets the condition. */
  public InfoFields await(String what, Predicate<InfoFields> condition) {
    String[] last = {""};
    Await.until(
        () -> what + " in " + folder + ":\n" + last[0],
        Await.PATIENCE,
        () -> {
          last[0] = ask("SHARDS", "STATUS");
          return condition.test(InfoFields.parse(last[0]));
        });
    return InfoFields.parse(last[0]);
  }

  public InfoFields awaitBalanced(int count) {
    return await(
        count + " balanced shards",
        status -> status.is("state", "balanced") && status.number("shards") == count);
  }

  /**
   * Kills the primary at one end of a move, "from" or "to", and restarts it once it is replaced.
   */
  public void killDuringMove(String end) throws IOException {
    InfoFields status = await("a move", each -> each.parts("move").has(end));
    InfoFields victim =
        status.numbered("shard").stream()
            .filter(each -> each.is("nodes", status.parts("move").text(end)))
            .findFirst()
            .orElseThrow();
    int port = Integer.parseInt(victim.text("primary").replaceFirst(".*:", ""));
    GroupProcesses group =
        shards.stream().filter(each -> each.ports.contains(port)).findFirst().orElseThrow();
    group.process(port).process().destroyForcibly();
    group.awaitSuccessor(port);
    group.restart(port);
    group.awaitWhole();
  }

  @Override
  public void close() throws IOException {
    for (GroupProcesses shard : shards) {
      shard.close();
    }
  }
}
