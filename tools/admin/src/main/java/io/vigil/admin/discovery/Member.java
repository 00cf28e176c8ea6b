package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.core.service.LocalView;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** One process, and what it has reported. Used by one thread at a time. */
public final class Member implements NodeView, AutoCloseable {
  private static final InfoFields NONE = new InfoFields(Map.of());
  private static final NodeClient<Member, RuntimeException> CLIENT = Member::ask;

  public final Address address;
  public InfoFields info = NONE;
  public InfoFields config = NONE;
  public List<Watch> watches = List.of();
  public List<NodeLine> clusterView = List.of();

  /** The other nodes of its self-managed group, as SENTINEL SENTINELS describes them. */
  public List<InfoFields> peers = List.of();

  /** The Sentinels that publish on this node, with the names of their groups. */
  public final Map<Address, Set<String>> hellos = new LinkedHashMap<>();

  /** What could not be read from it, and why. */
  public final Set<Gap> gaps = new LinkedHashSet<>();

  /** Why it is unreachable; null if it replied, even with an error. */
  public String failure;

  /** Null unless it has reported its time. */
  public ClockOffset clock;

  public long firstOffset;
  public long firstTimeMs;
  public long writtenBytesPerSecond;
  private boolean adopted;
  private long sampledNanos;
  private RedisConnection connection;
  private final Map<List<String>, Reply> replies = new LinkedHashMap<>();

  /** How far a clock is ahead of ours; a round trip lies between the bounds. */
  public record ClockOffset(long minMs, long maxMs) {}

  public Member(Address address) {
    this.address = address;
  }

  @Override
  public InfoFields info() {
    return info;
  }

  Member read(Access access, boolean expectSentinel) {
    if (!access.mayDial(address)) {
      gaps.add(new Gap("", "This console does not log in there."));
      return this;
    }
    try {
      connection = access.open(address, expectSentinel);
      sample();
      firstOffset = offset();
      firstTimeMs = info.number("server_time_usec") / 1000;
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
    }
    Insider insider = access.insider();
    if (insider == null && gaps.removeIf(gap -> gap.reason().startsWith("NOAUTH"))) {
      gaps.add(new Gap("INFO", "NOAUTH. " + access.loginProblem()));
    }
    LocalView view = insider != null && address.equals(insider.self) ? insider.view : null;
    if (!isKnown() && view != null) {
      adopt(view);
    }
    if (isSentinel()) {
      watches =
          ask("SENTINEL", "MASTERS").elements().stream()
              .map(each -> Watch.read(this, each))
              .toList();
    } else if (isKnown() && !adopted) {
      config = Replies.fields(ask("CONFIG", "GET", "*"));
      if (isClustered() && insider == null) {
        readCluster(askText("CLUSTER", "NODES"));
      } else if (isSelfManaged()) {
        // A node that forwards commands to its primary then answers for itself. Others refuse this.
        call(RedisConnection.words("READONLY"));
        peers = CLIENT.instances(this, "SENTINELS", groupName());
      }
    }
    if (view != null) {
      addPeers(view);
    }
    return this;
  }

  private void readCluster(String nodes) {
    try {
      clusterView = NodeLine.members(nodes, address);
    } catch (IOException e) {
      gaps.add(new Gap("CLUSTER NODES", String.valueOf(e.getMessage())));
    }
  }

  private void addPeers(LocalView view) {
    readCluster(view.clusterNodes());
    if (isSelfManaged() && peers.isEmpty()) {
      List<Address> otherShards =
          shards().stream()
              .map(NodeView::nodesOf)
              .filter(nodes -> !nodes.contains(address))
              .flatMap(List::stream)
              .toList();
      peers =
          view.peers().logins().keySet().stream()
              .filter(each -> !each.equals(view.peers().self()))
              .filter(each -> !otherShards.contains(Address.of(each.host(), each.port())))
              .map(each -> new InfoFields(Map.of("ip", each.host(), "port", "" + each.port())))
              .toList();
    }
  }

  /** A node whose own login has too few rights still knows itself. */
  private void adopt(LocalView view) {
    if (failure != null) {
      gaps.add(new Gap("", "It could not connect to itself: " + failure + "."));
    }
    failure = null;
    adopted = true;
    info = InfoFields.parse(view.info());
    firstOffset = offset();
  }

  private void sample() throws IOException {
    long askedMs = System.currentTimeMillis();
    Reply reply = connection.call("INFO");
    sampledNanos = System.nanoTime();
    InfoFields fields = NodeView.of(reply).info();
    if (fields.has("server_time_usec")) {
      long itsMs = fields.number("server_time_usec") / 1000;
      clock = new ClockOffset(itsMs - System.currentTimeMillis(), itsMs - askedMs);
    }
    if (fields.has("run_id")) {
      info = fields;
    } else {
      gaps.add(new Gap("INFO", String.valueOf(reply.utf8())));
    }
  }

  /** Reads INFO again, to measure the write rate. */
  Member resample() {
    if (adopted) {
      return this;
    }
    long firstNanos = sampledNanos;
    String history = info.text("master_replid");
    try {
      sample();
      if (info.is("master_replid", history)) {
        writtenBytesPerSecond =
            (long) ((offset() - firstOffset) * 1e9 / (sampledNanos - firstNanos));
      }
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
    }
    return this;
  }

  /**
   * Errors are replies. After a timeout nothing more is sent, since replies would be mismatched.
   */
  Reply call(List<byte[]> words) {
    if (adopted) {
      return new Reply.Failure("NOPERM");
    }
    try {
      return failure == null ? connection.call(words) : Reply.NIL;
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
      return Reply.NIL;
    }
  }

  /** Sends a command and subcommand once. An error is noted as a gap. */
  public Reply ask(String... words) {
    return askFor("", words);
  }

  /** {@code loss} introduces the gap. */
  public Reply askFor(String loss, String... words) {
    return replies.computeIfAbsent(
        List.of(words),
        any -> noteError(loss + words[0] + " " + words[1], call(RedisConnection.words(words))));
  }

  Reply noteError(String command, Reply reply) {
    if (reply instanceof Reply.Failure) {
      gaps.add(new Gap(command, reply.utf8()));
    }
    return reply;
  }

  public String askText(String... words) {
    return ask(words) instanceof Reply.Bulk bulk ? bulk.utf8() : "";
  }

  public boolean isReachable() {
    return failure == null;
  }

  /** Unlike {@link #isReachable}, false if it was never dialled. */
  public boolean hasReplied() {
    return connection != null && isReachable();
  }

  /** It is reachable and has allowed INFO. */
  public boolean isKnown() {
    return isReachable() && info.has("run_id");
  }

  public boolean isSentinel() {
    return info.has("sentinel_masters");
  }

  /** True for any server that could be examined, and so for a witness too. */
  public boolean isDataNode() {
    return isKnown() && !isSentinel();
  }

  /** Its settings forbid its promotion. */
  public boolean isBarred() {
    return isClustered()
        ? config.is("cluster-replica-no-failover", "yes")
        : info.is("slave_priority", "0");
  }

  /** Empty if it has none. */
  public String zone() {
    return info.all().getOrDefault("availability_zone", config.text("availability-zone"));
  }

  public String groupName() {
    return info.text("vigil_group_name");
  }

  /** The addresses in its {@code vigil-group}. */
  public List<Address> listed() {
    return Stream.of(config.text("vigil-group").split(" ", -1))
        .map(Address::parse)
        .filter(Objects::nonNull)
        .toList();
  }

  public boolean isVigil() {
    return info.has("vigil_version");
  }

  public boolean isStock() {
    return isKnown() && !isVigil();
  }

  public String role() {
    if (!isKnown()) {
      return isReachable() ? "unknown" : "unreachable";
    }
    if (isSentinel()) {
      return "sentinel";
    }
    return isWitness() ? "witness" : isReplica() ? "replica" : "primary";
  }

  /**
   * The role for people to read. A group's node that follows nobody calls itself a master, even if
   * it is empty and was never elected.
   */
  public String shownRole() {
    boolean waits = isKnown() && !isWitness() && !info.is("vigil_group_waiting_for", "");
    return waits && !isReplica() && !isPrimary() ? "waiting" : role();
  }

  public String version() {
    for (String product : List.of("Vigil", "Valkey", "Redis")) {
      String version = info.text(product.toLowerCase(Locale.ROOT) + "_version");
      if (!version.isEmpty()) {
        return product + " " + version;
      }
    }
    return "";
  }

  @Override
  public void close() throws IOException {
    if (connection != null) {
      connection.close();
    }
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
