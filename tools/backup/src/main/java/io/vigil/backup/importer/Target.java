package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.Numbers;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.ImportState;
import io.vigil.core.shared.ImportState.Phase;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The group or shards that receive the data, and the {@link ImportState} that they keep. */
final class Target implements AutoCloseable {
  static final String MORE_MEMORY = "Raise maxmemory or the heap, or add shards";
  private static final long FROZEN_MS = 5000;

  final Side side;
  private final Report report;

  /** Begins the id of each attempt of this process, and tells a later one when it started. */
  private final String idPrefix =
      System.currentTimeMillis() / 1000 + "-" + UUID.randomUUID().toString().substring(24) + "-";

  private long copiedSinceSeconds;
  private int connections;
  private boolean hasClaimed;
  private boolean isSharded;
  private Map<String, String> lossEpochs;
  private volatile long answeredMs;
  volatile TargetWriter writer;

  /** As last read or written; null if there has been no import. */
  ImportState state;

  Target(Connector connector, Report report) {
    this.report = report;
    side = new Side("the target", connector, null);
    side.listener = this::observe;
  }

  /** A frozen node does not close its connections. */
  private void observe(List<Primary> primaries) {
    TargetWriter current = writer;
    if (current == null || primaries.isEmpty()) {
      return;
    }
    Primary first = primaries.getFirst();
    if (first.members().stream().anyMatch(each -> each.address().equals(current.address))) {
      answeredMs = Report.nowMs();
      current.keepAlive();
    } else if (first.sample() != null && Report.nowMs() - answeredMs > FROZEN_MS) {
      current.close();
    }
  }

  /** Opens a new connection and reads the state. Changes nothing. */
  void connect() throws IOException {
    Primary first = primaries().getFirst();
    state = ImportState.parse(first.sample().info().text(ImportState.FIELD));
    if (hasClaimed && !isOwn()) {
      throw new Refused(
          "another vigil import has taken over or aborted, or the target has lost its files");
    }
    if (!hasClaimed && state != null) {
      copiedSinceSeconds = Numbers.leadingLong(state.id());
    }
    if (writer != null) {
      writer.close();
    }
    answeredMs = Report.nowMs();
    writer = new TargetWriter(side.connector, first.address());
    connections++;
    isSharded = first.routes();
  }

  private List<Primary> primaries() throws IOException {
    List<Primary> primaries = side.primaries();
    for (Primary primary : primaries) {
      if (!primary.sample().isSelfManaged()) {
        throw new Refused(
            "the target must be a Vigil group or shards, and "
                + primary.address()
                + " is in neither");
      }
      for (Sample node : primary.members()) {
        if (node.isSelfManaged() && !node.info().has(ImportState.FIELD)) {
          throw new Refused(
              side.describe(node.address()) + " is too old for an import. Upgrade it first");
        }
      }
    }
    return primaries;
  }

  boolean isOwn() {
    return state != null && state.id().startsWith(idPrefix);
  }

  boolean isIn(Phase phase) {
    return state != null && state.phase() == phase;
  }

  boolean isClosed() {
    return state != null && state.isClosed();
  }

  /** True if all its data are those of an unfinished import, and so may be deleted. */
  boolean holdsCopy() {
    return isIn(Phase.COPYING) || isIn(Phase.CUTOVER);
  }

  /**
   * Changes the state unless somebody else has, and thereby locks out all earlier connections.
   *
   * @param phase null for no import
   */
  void enter(Phase phase) throws IOException {
    setState(phase, isClosed() || isOwn() ? state.fence() : WriteLimits.newTag());
  }

  /** Returns the tag with which to close the source. */
  int beginCutover() throws IOException {
    setState(Phase.CUTOVER, WriteLimits.nextTag(state.fence()));
    return state.fence();
  }

  /** True if an unfinished import has begun a cut-over, now or earlier. */
  boolean mayHaveClosedSource() {
    return isIn(Phase.CUTOVER) || (holdsCopy() && WriteLimits.hasBegunCutover(state.fence()));
  }

  /** True if all nodes are known to have RESTORE-BATCH. */
  boolean takesBatches() throws IOException {
    return primaries().stream()
        .allMatch(primary -> primary.allNodes(node -> node.info().has(ImportState.CLOSED_FIELD)));
  }

  /** The names in COMMAND LIST, in lower case. */
  Set<String> commands(String... filter) throws IOException {
    String[] command =
        Stream.concat(Stream.of("COMMAND", "LIST"), Stream.of(filter)).toArray(String[]::new);
    return side.require(writer.address, command).elements().stream()
        .map(each -> each.asText().toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  private void setState(Phase phase, int fence) throws IOException {
    ImportState next = phase == null ? null : new ImportState(idPrefix + connections, phase, fence);
    writer.call("IMPORT-RUN", ImportState.text(state), ImportState.text(next));
    state = next;
    hasClaimed = next != null;
    awaitShards();
    if (isClosed()) {
      side.admission =
          List.of(
              RedisConnection.words("CLIENT", "SETNAME", state.clientName()),
              RedisConnection.words("CLIENT", "IMPORT-SOURCE", "ON"));
      for (List<byte[]> command : side.admission) {
        writer.send(0, command);
      }
      writer.sync();
    }
  }

  private void awaitShards() throws IOException {
    if (isSharded) {
      side.call(writer.address, "SHARDS", "AWAIT"); // It hastens the copy; INFO is the proof.
    }
    long deadlineMs = Report.nowMs() + Side.TIMEOUT_MS;
    while (!side.primaries().stream()
        .allMatch(each -> each.sample().info().is(ImportState.FIELD, ImportState.text(state)))) {
      if (Report.nowMs() > deadlineMs) {
        throw new IOException("a shard of the target has not received the state of the import");
      }
      Pause.forMs(20);
    }
  }

  /** No slot moves during an import, so new shards get theirs first. */
  void awaitBalance() throws IOException {
    while (!isClosed()
        && primaries().getFirst().sample().info().is("vigil_shards_state", "moving")) {
      report.sayOnce("Waiting until the target's shards have their slots.");
      Pause.forMs(200);
    }
  }

  /** What it holds, in words; null if nothing. */
  private String contents() throws IOException {
    for (Primary primary : primaries()) {
      InfoFields info = side.info(primary.address(), "everything");
      Map<String, Long> counts = new TreeMap<>();
      addCounts(info, counts);
      if (!counts.isEmpty() || info.number("search_number_of_indexes") > 0) {
        return counts.isEmpty() ? "search indexes" : "keys";
      }
      if (info.number("number_of_libraries") > 0) {
        return "functions";
      }
    }
    return null;
  }

  /** With {@code releases}, a claim on a target that turns out to have data is given up. */
  void requireEmpty(boolean releases) throws IOException {
    String contents = holdsCopy() ? null : contents();
    if (contents != null && releases && isIn(Phase.CLAIMED)) {
      enter(null);
    }
    if (contents != null) {
      throw new Refused(
          isIn(Phase.DONE)
              ? "an earlier import has been cut over: the target is open, and has data.\n"
                  + Fence.HOW_TO_REOPEN
              : "the target has " + contents + ". Import into a new group");
    }
  }

  /** Checks that the data can go here. Changes nothing. */
  void check(Inventory inventory, Findings findings) throws IOException {
    List<Primary> primaries = primaries();
    findings.check(
        () ->
            Refused.ifError(
                "the target refuses the database " + inventory.lastDatabase,
                side.call(writer.address, "SELECT", "" + inventory.lastDatabase)));
    if (inventory.definitions.hasIndexes()
        && primaries.getFirst().sample().info().is("vigil_shards_database", "0")) {
      findings.add(
          "the source has search indexes, which need a group, or another vigil-shards-database than"
              + " 0");
    }
    for (Primary primary : primaries) {
      long need = inventory.bytesFor(primary);
      for (Sample node : primary.members()) {
        InfoFields memory = side.info(node.address(), "memory");
        if (findings.check(() -> requireRoom(node.address(), memory, need))
            && node.address().equals(primary.address())) {
          report.say(
              "The data fit: they need at least %s on %s, whose limit is %s."
                  .formatted(
                      Units.size(need),
                      side.describe(node.address()),
                      Units.size(memory.number("vigil_maxmemory_effective"))));
        }
      }
    }
  }

  private void requireRoom(Address node, InfoFields memory, long need) throws Refused {
    long limit = memory.number("vigil_maxmemory_effective");
    if (limit > 0 && need > limit) {
      throw new Refused(
          "the data need at least %s on %s, whose limit is %s. %s"
              .formatted(Units.size(need), side.describe(node), Units.size(limit), MORE_MEMORY));
    }
  }

  /** A source that has restarted without its data must not erase the copy of them. */
  void requireNoLastCopy(Images source, long sourceKeys) throws IOException {
    long keys = 0;
    for (Primary primary : holdsCopy() ? primaries() : List.<Primary>of()) {
      InfoFields keyspace = side.info(primary.address(), "keyspace");
      keys +=
          keyspace.all().keySet().stream().mapToLong(db -> keyspace.parts(db).number("keys")).sum();
    }
    long age = System.currentTimeMillis() / 1000 - copiedSinceSeconds;
    boolean restarted =
        source.all.stream()
            .anyMatch(
                each ->
                    each.primary != null
                        && each.primary.sample().info().number("uptime_in_seconds") <= age);
    long halfShard = keys / (2L * source.all.size());
    if ((restarted || sourceKeys == 0) && keys - sourceKeys > halfShard) {
      throw new Refused(
          "the source has only %s now, so the target's %s may be the last copy"
              .formatted(Units.count(sourceKeys, "key"), Units.count(keys, "key")));
    }
  }

  String howToKeepCopy() {
    return "If the source is lost, this opens the target as it is, perhaps incomplete: IMPORT-RUN "
        + ImportState.text(state)
        + " none";
  }

  /** Closes it to other clients, and deletes what an earlier attempt has left. */
  void claim() throws IOException {
    if (!holdsCopy()) {
      enter(Phase.CLAIMED);
      requireEmpty(true); // A client may have written since the first check.
    }
    enter(Phase.COPYING);
    lossEpochs = lossEpochs();
    copiedSinceSeconds = System.currentTimeMillis() / 1000;
    clear();
  }

  void clear() throws IOException {
    writer.call("FLUSHALL", "SYNC");
    writer.call("FUNCTION", "FLUSH");
    for (Reply index : writer.call("FT._LIST").elements()) {
      writer.call("FT.DROPINDEX", index.asText());
    }
  }

  private Map<String, String> lossEpochs() throws IOException {
    Map<String, String> epochs = new TreeMap<>();
    for (Primary primary : primaries()) {
      InfoFields info = primary.sample().info();
      epochs.put(info.text("vigil_group_id"), info.text("vigil_group_last_loss_epoch"));
    }
    return epochs;
  }

  /** At a relaxed durability level, a group may go on without writes that it has acknowledged. */
  boolean hasLostWrites() throws IOException {
    return !lossEpochs().entrySet().containsAll(lossEpochs.entrySet());
  }

  /**
   * Waits for all writes, checks that none was lost or would be evicted, and returns the counts.
   */
  Map<String, Long> settle() throws IOException {
    writer.sync();
    Map<String, Long> counts = new TreeMap<>();
    for (Primary primary : primaries()) {
      InfoFields info = side.info(primary.address(), "default");
      requireRoom(
          primary.address(),
          info,
          info.number("used_memory") - info.number("mem_not_counted_for_evict"));
      addCounts(info, counts);
    }
    if (hasLostWrites()) {
      throw new IOException("the target has lost writes");
    }
    return counts;
  }

  /** Adds a node's numbers of keys and of TTLs in each database. */
  static void addCounts(InfoFields info, Map<String, Long> counts) {
    for (String field : info.all().keySet()) {
      if (field.matches("db\\d+") && info.parts(field).number("keys") > 0) {
        counts.merge(field + " keys", info.parts(field).number("keys"), Long::sum);
        counts.merge(field + " TTLs", info.parts(field).number("expires"), Long::sum);
      }
    }
  }

  @Override
  public void close() {
    side.close();
    if (writer != null) {
      writer.close();
    }
  }
}
