package io.vigil.core.sentinel;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteText;
import io.vigil.core.base.JsonObject;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.observe.Metrics;
import io.vigil.core.sentinel.command.RemoteAccess;
import io.vigil.core.sentinel.command.SentinelCommands;
import io.vigil.core.sentinel.command.SentinelOverrides;
import io.vigil.core.sentinel.config.ConfigurationStore;
import io.vigil.core.sentinel.config.SentinelSettings;
import io.vigil.core.sentinel.configfile.ConfigurationLines;
import io.vigil.core.sentinel.configfile.ConfigurationReader;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import io.vigil.core.sentinel.configfile.GroupState;
import io.vigil.core.sentinel.failover.QuorumCheck;
import io.vigil.core.sentinel.group.Discovery;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.group.Groups;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.status.GroupMetrics;
import io.vigil.core.sentinel.status.GroupStatus;
import io.vigil.core.spec.CommandSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The door to this package: what a node that is a Sentinel needs of it. */
public final class SentinelService {
  private final LocalSentinel sentinel;
  private final Groups groups;
  private final RemoteAccess remoteAccess;
  private final ConfigurationStore store;

  /** Publishes an event to the clients that subscribed to its name. */
  @FunctionalInterface
  public interface Publisher {
    void publish(String channel, String message);
  }

  /**
   * How connections to other processes are made.
   *
   * @param source gives the address they come from, null for any
   * @param encrypted whether they are by TLS
   */
  public record Links(Supplier<String> source, BooleanSupplier encrypted) {}

  public SentinelService(
      Env env, ConfigurationStore store, Publisher publisher, int listenPort, Links links) {
    this.store = store;
    this.sentinel =
        new LocalSentinel(
            env,
            () -> new Dialer(env, links.source.get(), links.encrypted.getAsBoolean()),
            publisher::publish,
            store,
            new SentinelSettings(listenPort));
    this.groups = new Groups(sentinel);
    this.remoteAccess = new RemoteAccess(groups);
    sentinel.bind(
        new Discovery(sentinel, groups)::receivedHello,
        () -> ConfigurationLines.of(sentinel, groups));
  }

  /** The password this Sentinel asks of its clients, and offers to other Sentinels. */
  public void requiredPassword(String password) {
    sentinel.settings().requiredPassword(password);
  }

  /** Takes the {@code sentinel} statements of the configuration file, in any order. */
  public void configure(List<Statement> statements) throws Refused {
    new ConfigurationReader(sentinel, groups).read(statements);
    GroupState.restore(groups, sentinel.log(), store.groupStates());
  }

  public RemoteAccess remoteAccess() {
    return remoteAccess;
  }

  /** Starts watching. */
  public void start() {
    sentinel.start(() -> groups.all().forEach(Group::start));
  }

  /**
   * Where a group's clients are sent, as {@code host:port}; empty for a group that is not watched.
   */
  public String primaryAddress(String group) {
    Group found = groups.find(group);
    if (found == null) {
      return "";
    }
    Address address = found.primary().currentAddress();
    return address.host() + ":" + address.port();
  }

  /**
   * How a group stands in the eyes of this Sentinel.
   *
   * @param primary where its clients are sent, as {@code host:port}
   * @param primaryAnswers it does, and says that it is a primary
   * @param fitReplicas replicas that could take its place now
   * @param reachableSentinels other Sentinels that could agree to that
   * @param changing a failover is under way
   */
  public record GroupView(
      String primary,
      boolean primaryAnswers,
      int fitReplicas,
      int reachableSentinels,
      boolean changing) {}

  /** How a group that is watched stands. */
  public GroupView view(String group) {
    MonitoredPrimary primary = groups.find(group).primary();
    long nowMs = sentinel.nowMs();
    return new GroupView(
        primaryAddress(group),
        primary.looksSane(nowMs),
        groups.find(group).mode().policy().candidates(nowMs).size(),
        (int) primary.sentinels().stream().filter(OtherSentinel::isReachable).count(),
        primary.failover().inProgress());
  }

  /** Asks the servers of a group at once how they are, which is otherwise done in ten seconds. */
  public void lookNow(String group) {
    MonitoredPrimary primary = groups.find(group).primary();
    primary.requestInfo();
    primary.replicas().forEach(DataNode::requestInfo);
  }

  /** Takes a field of INFO. */
  @FunctionalInterface
  public interface FieldWriter {
    void field(String name, String value);
  }

  public void addMetrics(Metrics out) {
    out.gauge(
        "vigil_sentinel_config_writable",
        "1 if this Sentinel can save its configuration.",
        sentinel.saveFailure() == null ? 1 : 0);
    groups.all().forEach(group -> GroupMetrics.add(group, out));
  }

  /** The first group for which SENTINEL CKQUORUM fails, with the reason; null if there is none. */
  public String quorumProblem() {
    for (Group group : groups.all()) {
      QuorumCheck.Result quorum = group.quorumCheck().run();
      if (!quorum.ok()) {
        return group.primary().name() + ": " + quorum.text();
      }
    }
    return null;
  }

  /** Writes the web console's view of the group whose decoded name is given, or of the first. */
  public void writeStatus(JsonObject out, String name) {
    List<String> names =
        groups.primaries().stream().map(group -> ByteText.decode(group.name())).toList();
    out.put("nowMs", sentinel.nowMs()).put("groups", names).put("nodes", List.of());
    if (!names.isEmpty()) {
      new GroupStatus(groups.all().get(Math.max(0, names.indexOf(name)))).write(out);
    }
  }

  /** The groups, by their names as the console shows them. */
  public Map<String, MonitoredPrimary> groupsByName() {
    Map<String, MonitoredPrimary> byName = new LinkedHashMap<>();
    groups.primaries().forEach(group -> byName.putIfAbsent(ByteText.decode(group.name()), group));
    return byName;
  }

  /** Writes the fields of INFO's Sentinel section that belong to no group. */
  public void writeProcessInfo(FieldWriter out) {
    out.field("sentinel_masters", Integer.toString(groups.all().size()));
    out.field("sentinel_tilt", sentinel.isTilted() ? "1" : "0");
    out.field("sentinel_tilt_since_seconds", Long.toString(sentinel.tiltSeconds()));
    out.field("sentinel_total_tilt", Long.toString(sentinel.tiltCount()));
    out.field("sentinel_running_scripts", Integer.toString(sentinel.scripts().runningCount()));
    out.field("sentinel_scripts_queue_length", Integer.toString(sentinel.scripts().jobs().size()));
    out.field("sentinel_simulate_failure_flags", Integer.toString(sentinel.simulatedFailures()));
  }

  /** Writes INFO's Sentinel section. */
  public void writeInfo(FieldWriter out) {
    writeProcessInfo(out);
    int index = 0;
    for (MonitoredPrimary primary : groups.primaries()) {

      out.field(
          "master" + index++,
          String.format(
              Locale.ROOT,
              "name=%s,status=%s,address=%s:%d,slaves=%d,sentinels=%d",
              primary.name(),
              primary.status(),
              primary.address().host(),
              primary.address().port(),
              primary.replicas().size(),
              primary.sentinels().size() + 1));
    }
  }

  /** The commands that only a Sentinel has, and those that it answers in its own way. */
  public List<CommandSpec> commands(ConfigRegistry config) {
    SentinelOverrides overrides = new SentinelOverrides(sentinel, groups, remoteAccess);
    return List.of(
        new SentinelCommands(sentinel, groups, config, remoteAccess).declaration(),
        overrides.publish(),
        overrides.role());
  }
}
