package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One process, and what it has reported. Used by one thread at a time. */
final class Member implements AutoCloseable {
  private static final InfoFields NONE = new InfoFields(Map.of());

  final Address address;
  InfoFields info = NONE;
  InfoFields config = NONE;
  List<Watch> watches = List.of();
  List<ClusterEntry> clusterView = List.of();

  /** The other nodes of its self-managed group, as SENTINEL SENTINELS describes them. */
  List<InfoFields> peers = List.of();

  /** The Sentinels that publish on this node, with the names of their groups. */
  final Map<Address, Set<String>> hellos = new LinkedHashMap<>();

  /** What could not be read from it, and why. */
  final Set<String> gaps = new LinkedHashSet<>();

  /** Why it is unreachable; null if it replied, even with an error. */
  String failure;

  /** Null unless it has reported its time. */
  ClockChecks.Offset clock;

  long firstOffset;
  long firstTimeMs;
  long writtenBytesPerSecond;
  private boolean adopted;
  private long sampledNanos;
  private RedisConnection connection;
  private final Map<List<String>, Reply> replies = new LinkedHashMap<>();

  Member(Address address) {
    this.address = address;
  }

  void read(Access access, boolean expectSentinel) {
    if (!access.mayDial(address)) {
      gaps.add("This console does not log in there.");
      return;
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
    if (insider == null && gaps.removeIf(gap -> gap.startsWith("INFO failed: NOAUTH"))) {
      gaps.add("INFO failed: NOAUTH. " + access.loginProblem());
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
      config = fields(ask("CONFIG", "GET", "*"));
      if (isClustered() && insider == null) {
        clusterView = ClusterEntry.parse(askText("CLUSTER", "NODES"), address);
      } else if (isSelfManaged()) {
        // A node that forwards commands to its primary then answers for itself. Others refuse this.
        call(RedisConnection.words("READONLY"));
        peers =
            ask("SENTINEL", "SENTINELS", groupName()).elements().stream()
                .map(Member::fields)
                .toList();
      }
    }
    if (view != null) {
      addPeers(view);
    }
  }

  private void addPeers(LocalView view) {
    clusterView = ClusterEntry.parse(view.clusterNodes(), address);
    if (isSelfManaged() && peers.isEmpty()) {
      peers =
          view.peers().logins().keySet().stream()
              .filter(each -> !each.equals(view.peers().self()))
              .map(each -> new InfoFields(Map.of("ip", each.host(), "port", "" + each.port())))
              .toList();
    }
  }

  /** A node whose own login has too few rights still knows itself. */
  private void adopt(LocalView view) {
    if (failure != null) {
      gaps.add("It could not connect to itself: " + failure + ".");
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
    InfoFields fields = reply instanceof Reply.Bulk ? InfoFields.parse(reply.utf8()) : NONE;
    if (fields.has("server_time_usec")) {
      long itsMs = fields.number("server_time_usec") / 1000;
      clock = new ClockChecks.Offset(itsMs - System.currentTimeMillis(), itsMs - askedMs);
    }
    if (fields.has("run_id")) {
      info = fields;
    } else {
      gaps.add("INFO failed: " + reply.utf8());
    }
  }

  /** Reads INFO again, to measure the write rate. */
  void resample() {
    if (adopted) {
      return;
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
  Reply ask(String... words) {
    return askFor("", words);
  }

  /** {@code loss} introduces the gap. */
  Reply askFor(String loss, String... words) {
    return replies.computeIfAbsent(
        List.of(words),
        any -> noteError(loss + words[0] + " " + words[1], call(RedisConnection.words(words))));
  }

  Reply noteError(String command, Reply reply) {
    if (reply instanceof Reply.Failure) {
      gaps.add(command + " failed: " + reply.utf8());
    }
    return reply;
  }

  String askText(String... words) {
    return ask(words) instanceof Reply.Bulk bulk ? bulk.utf8() : "";
  }

  /** A flat map reply; nested lists are joined with spaces. */
  static InfoFields fields(Reply reply) {
    Map<String, String> fields = new LinkedHashMap<>();
    List<Reply> elements = reply.elements();
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      Reply value = elements.get(i + 1);
      fields.put(
          elements.get(i).utf8(),
          value.utf8() != null
              ? value.utf8()
              : value.elements().stream().map(Reply::utf8).collect(Collectors.joining(" ")));
    }
    return new InfoFields(fields);
  }

  /** An invalid port becomes 0, which is unreachable. */
  static Address address(String host, long port) {
    return new Address.Tcp(host, port < 0 || port > 65_535 ? 0 : (int) port);
  }

  static Address address(InfoFields fields) {
    return address(fields.text("ip"), fields.number("port"));
  }

  Address source() {
    return address(info.text("master_host"), info.number("master_port"));
  }

  boolean isReachable() {
    return failure == null;
  }

  /** Unlike {@link #isReachable}, false if it was never dialled. */
  boolean hasReplied() {
    return connection != null && isReachable();
  }

  /** It is reachable and has allowed INFO. */
  boolean isKnown() {
    return isReachable() && info.has("run_id");
  }

  boolean isSentinel() {
    return info.has("sentinel_masters");
  }

  boolean isDataNode() {
    return isKnown() && !isSentinel();
  }

  boolean isReplica() {
    return info.has("master_host");
  }

  boolean isLinked() {
    return info.is("master_link_status", "up");
  }

  /** Its settings forbid its promotion. */
  boolean isBarred() {
    return isClustered()
        ? config.is("cluster-replica-no-failover", "yes")
        : info.is("slave_priority", "0");
  }

  /** Empty if it has none. */
  String zone() {
    return info.all().getOrDefault("availability_zone", config.text("availability-zone"));
  }

  boolean isClustered() {
    return info.is("cluster_enabled", "1");
  }

  boolean isSelfManaged() {
    return info.has("vigil_group_name");
  }

  String groupName() {
    return info.text("vigil_group_name");
  }

  /** Its address in its self-managed group; null if it has none. */
  Address groupAddress() {
    io.vigil.core.base.Address own =
        io.vigil.core.base.Address.parse(info.text("vigil_group_self"));
    return own == null ? null : address(own.host(), own.port());
  }

  /** The addresses in its {@code vigil-group}. */
  List<Address> listed() {
    return Stream.of(config.text("vigil-group").split(" ", -1))
        .map(io.vigil.core.base.Address::parse)
        .filter(Objects::nonNull)
        .map(each -> address(each.host(), each.port()))
        .toList();
  }

  boolean isVigil() {
    return info.has("vigil_version");
  }

  boolean isStock() {
    return isKnown() && !isVigil();
  }

  long offset() {
    return info.number("master_repl_offset");
  }

  String role() {
    if (!isKnown()) {
      return isReachable() ? "unknown" : "unreachable";
    }
    if (isSentinel()) {
      return "sentinel";
    }
    return isReplica() ? "replica" : "primary";
  }

  String version() {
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
