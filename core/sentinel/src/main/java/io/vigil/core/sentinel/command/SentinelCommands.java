package io.vigil.core.sentinel.command;

import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Glob;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.NumericAddress;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.ConfigRegistry.SetContext;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.sentinel.config.SentinelException;
import io.vigil.core.sentinel.config.SentinelSettings;
import io.vigil.core.sentinel.events.ScriptRunner;
import io.vigil.core.sentinel.failover.QuorumCheck;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.group.Groups;
import io.vigil.core.sentinel.members.MemberReport;
import io.vigil.core.sentinel.members.Membership;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.Instance;
import io.vigil.core.sentinel.monitor.InstanceReply;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The SENTINEL command of one Sentinel: its subcommands, declaration above handler. Orders that
 * must survive a crash are answered once the configuration file holds them.
 */
public final class SentinelCommands {
  private static final String SAVE_FAILED = "ERR Failed to save config file";
  private static final String LOG_LEVEL = "loglevel";
  private static final SetContext ANY_CLIENT = new SetContext(false, false);

  private final LocalSentinel sentinel;
  private final Groups groups;
  private final ConfigRegistry registry;
  private final RemoteAccess access;
  private final VoteReplies voteReplies = new VoteReplies();

  public SentinelCommands(
      LocalSentinel sentinel, Groups groups, ConfigRegistry registry, RemoteAccess access) {
    this.access = access;
    this.registry = registry;
    this.groups = groups;
    this.sentinel = sentinel;
  }

  public CommandSpec declaration() {
    List<CommandSpec> subcommands = new ArrayList<>(stateCommands());
    subcommands.addAll(groupCommands());
    subcommands.addAll(controlCommands());
    subcommands.addAll(valkeyAliases());
    return command("sentinel")
        .group(CommandGroup.SENTINEL)
        .since("2.8.4")
        .arity(-2)
        .flags(CommandFlag.ADMIN, CommandFlag.SENTINEL, CommandFlag.ONLY_SENTINEL)
        .summary("Inspects and manages a Sentinel.")
        .complexity("That of the subcommand")
        .container(subcommands.toArray(CommandSpec[]::new));
  }

  private List<CommandSpec> valkeyAliases() {
    return List.of(
        sub("primaries", "8.0.0", 2, "Same as SENTINEL MASTERS.", this::masters),
        sub("primary", "8.0.0", 3, "Same as SENTINEL MASTER.", this::master, groupName()),
        sub(
            "get-primary-addr-by-name",
            "8.0.0",
            3,
            "Same as SENTINEL GET-MASTER-ADDR-BY-NAME.",
            this::address,
            groupName()),
        downQuery("is-primary-down-by-addr", "8.0.0"));
  }

  private CommandSpec downQuery(String name, String since) {
    return sub(
        name,
        since,
        6,
        "Reports whether a primary is down and handles a vote request. Sent by Sentinels.",
        this::isPrimaryDown,
        ArgumentSpec.arg("ip", Type.STRING),
        ArgumentSpec.arg("port", Type.INTEGER),
        ArgumentSpec.arg("current-epoch", Type.INTEGER),
        ArgumentSpec.arg("runid", Type.STRING));
  }

  private static CommandSpec sub(
      String name,
      String since,
      int arity,
      String summary,
      Handler<Invocation> handler,
      ArgumentSpec... arguments) {
    return command(name)
        .group(CommandGroup.SENTINEL)
        .since(since)
        .arity(arity)
        .flags(CommandFlag.ADMIN, CommandFlag.SENTINEL, CommandFlag.ONLY_SENTINEL)
        .audit(audit(name))
        .arguments(arguments)
        .summary(summary)
        .complexity(complexity(name))
        .handler(handler);
  }

  /** The others are the lookups of clients and the messages between Sentinels. */
  private static Audit audit(String subcommand) {
    return switch (subcommand) {
      case "monitor", "remove", "reset", "failover", "flushconfig", "simulate-failure" ->
          Audit.ALWAYS;
      case "set" -> Audit.beforeRun(1); // Each option logs itself, as +set.
      case "config" -> Audit.showing(2).onlyIf(words -> words.is(2, "SET"));
      case "debug" -> Audit.ALWAYS.onlyIf(words -> words.count() > 2);
      default -> Audit.NEVER;
    };
  }

  private static String complexity(String subcommand) {
    return switch (subcommand) {
      case "masters",
          "primaries",
          "replicas",
          "slaves",
          "sentinels",
          "ckquorum",
          "info-cache",
          "reset" ->
          "O(N) for N instances examined";
      case "pending-scripts" -> "O(N) for N scripts";
      default -> "O(1)";
    };
  }

  private static ArgumentSpec groupName() {
    return ArgumentSpec.arg("master-name", Type.STRING);
  }

  private static ArgumentSpec pairs(String name, String first, String second) {
    return ArgumentSpec.block(
            name, ArgumentSpec.arg(first, Type.STRING), ArgumentSpec.arg(second, Type.STRING))
        .multiple();
  }

  private Group group(CommandContext context) {
    Group group = groups.find(context.arguments().text(2));
    if (group == null) {
      throw new CommandError("ERR No such master with that name");
    }
    return group;
  }

  private static long number(Arguments words, int index, String error) {
    OptionalLong value = Numbers.parseLong(words.text(index));
    if (value.isEmpty()) {
      throw error == null ? CommandError.NOT_INTEGER : new CommandError("ERR " + error);
    }
    return value.getAsLong();
  }

  // ---- what is known

  private List<CommandSpec> stateCommands() {
    return List.of(
        sub("masters", "2.8.4", 2, "Describes the primaries of all groups.", this::masters),
        sub("master", "2.8.4", 3, "Describes the primary of a group.", this::master, groupName()),
        sub(
            "replicas",
            "5.0.0",
            3,
            "Describes the replicas of a group.",
            this::replicas,
            groupName()),
        sub(
            "slaves",
            "2.8.0",
            3,
            "Describes the replicas of a group.",
            this::replicas,
            groupName()),
        sub(
            "sentinels",
            "2.8.4",
            3,
            "Describes the other Sentinels of a group.",
            this::sentinels,
            groupName()),
        sub("myid", "6.2.0", 2, "Returns the id of this Sentinel.", this::myId),
        sub(
            "get-master-addr-by-name",
            "2.8.4",
            3,
            "Returns the address of the primary of a group.",
            this::address,
            groupName()),
        sub(
            "info-cache",
            "3.2.0",
            -3,
            "Returns the last INFO replies of the nodes of groups.",
            this::infoCache,
            ArgumentSpec.arg("nodename", Type.STRING).multiple()),
        sub(
            "pending-scripts",
            "2.8.4",
            2,
            "Lists running and queued scripts.",
            this::pendingScripts),
        sub(
            "ckquorum",
            "2.8.4",
            3,
            "Checks whether enough Sentinels can be reached for a failover.",
            this::checkQuorum,
            groupName()),
        helpDeclaration());
  }

  private void masters(Invocation call) {
    describe(groups.primaries(), call.reply());
  }

  private static void describe(Collection<? extends Instance> instances, ReplyWriter reply) {
    reply.array(instances.size());
    for (Instance instance : instances) {
      InstanceReply.write(instance, reply);
    }
  }

  private void master(Invocation call) {
    InstanceReply.write(group(call).primary(), call.reply());
  }

  private void replicas(Invocation call) {
    List<MonitoredReplica> announced = new ArrayList<>();
    for (MonitoredReplica replica : group(call).primary().replicas()) {
      if (replica.announced()) {
        announced.add(replica);
      }
    }
    describe(announced, call.reply());
  }

  private void sentinels(Invocation call) {
    describe(group(call).primary().sentinels(), call.reply());
  }

  private void myId(Invocation call) {
    call.reply().bulk(sentinel.myId());
  }

  private void address(Invocation call) {
    Group group = groups.find(call.arguments().text(2));
    if (group == null) {
      call.reply().nullArray();
      return;
    }
    Address address = sentinel.announced(group.primary().currentAddress());
    call.reply().array(2);
    call.reply().bulk(address.host());
    call.reply().bulkInteger(address.port());
  }

  private void infoCache(Invocation call) {
    Arguments words = call.arguments();
    Map<String, MonitoredPrimary> chosen = new LinkedHashMap<>();
    for (int i = 2; i < words.count(); i++) {
      Group group = groups.find(words.text(i));
      if (group != null) {
        chosen.put(words.text(i), group.primary());
      }
    }
    ReplyWriter reply = call.reply();
    reply.array(chosen.size() * 2L);
    for (MonitoredPrimary primary : chosen.values()) {
      reply.bulk(primary.name());
      reply.array(primary.replicas().size() + 1L);
      writeInfo(primary, reply);
      for (MonitoredReplica replica : primary.replicas()) {
        writeInfo(replica, reply);
      }
    }
  }

  private void writeInfo(DataNode node, ReplyWriter reply) {
    reply.array(2);
    reply.integer(node.infoRefreshMs() == 0 ? 0 : sentinel.nowMs() - node.infoRefreshMs());
    if (node.info() == null) {
      reply.nil();
    } else {
      reply.bulk(node.info());
    }
  }

  private void pendingScripts(Invocation call) {
    long nowMs = sentinel.nowMs();
    ReplyWriter reply = call.reply();
    reply.array(sentinel.scripts().jobs().size());
    for (ScriptRunner.Job job : sentinel.scripts().jobs()) {
      reply.map(5);
      reply.bulk("argv");
      reply.array(job.command().size());
      job.command().forEach(reply::bulk);
      reply.field("flags", job.running() ? "running" : "scheduled");
      reply.bulk("pid");
      reply.bulkInteger(job.processId());
      reply.bulk(job.running() ? "run-time" : "run-delay");
      long scheduledIn = job.starts() == 0 ? 0 : Math.max(0, job.startMs() - nowMs);
      reply.bulkInteger(job.running() ? nowMs - job.startMs() : scheduledIn);
      reply.bulk("retry-num");
      reply.bulkInteger(job.starts());
    }
  }

  private void checkQuorum(Invocation call) {
    QuorumCheck.Result result = group(call).quorumCheck().run();
    if (result.ok()) {
      call.reply().simple(result.text());
    } else {
      call.reply().error(result.text());
    }
  }

  private CommandSpec helpDeclaration() {
    return Help.command(CommandGroup.SENTINEL, "6.2.0")
        .flags(CommandFlag.SENTINEL, CommandFlag.ONLY_SENTINEL)
        .handler(Help.of(SentinelHelp.LINES));
  }

  // ---- orders about groups

  private List<CommandSpec> groupCommands() {
    return List.of(
        sub(
            "monitor",
            "2.8.4",
            6,
            "Starts monitoring a primary.",
            this::monitor,
            ArgumentSpec.arg("name", Type.STRING),
            ArgumentSpec.arg("ip", Type.STRING),
            ArgumentSpec.arg("port", Type.INTEGER),
            ArgumentSpec.arg("quorum", Type.INTEGER)),
        sub("remove", "2.8.4", 3, "Stops monitoring a primary.", this::remove, groupName()),
        sub(
            "set",
            "2.8.4",
            -5,
            "Changes the options of a group.",
            this::set,
            groupName(),
            pairs("option_value", "option", "value")),
        sub(
            "reset",
            "2.8.4",
            3,
            "Resets the discovered state of the groups that match a pattern.",
            this::reset,
            ArgumentSpec.arg("pattern", Type.PATTERN)),
        sub(
            "failover",
            "2.8.4",
            -3,
            "Starts a failover without asking the other Sentinels.",
            this::failover,
            groupName(),
            ArgumentSpec.flag("coordinated", "COORDINATED").optional()),
        downQuery("is-master-down-by-addr", "2.8.4"),
        sub(
            "sync-members",
            "7.0.0",
            4,
            "Exchanges a group's member list with another Sentinel.",
            this::syncMembers,
            groupName(),
            ArgumentSpec.arg("report", Type.STRING)),
        sub(
            "timeline",
            "7.0.0",
            4,
            "Sends another Sentinel the steps of a failover that this one led.",
            this::timeline,
            groupName(),
            ArgumentSpec.arg("epoch", Type.INTEGER)));
  }

  private void timeline(Invocation call) {
    long epoch = number(call.arguments(), 3, "Invalid epoch");
    call.reply().bulk(group(call).recorder().exchange().encode(epoch));
  }

  private void syncMembers(Invocation call) {
    Membership members = group(call).members();
    MemberReport report;
    try {
      report = MemberReport.parse(call.text(3));
    } catch (IllegalArgumentException malformed) {
      throw new CommandError("ERR Invalid member report");
    }
    if (access.speaksFor(group(call).primary(), call.session())) {
      members.receive(report);
    }
    call.reply().bulk(members.report().encode());
  }

  private void monitor(Invocation call) {
    Arguments words = call.arguments();
    long quorum = number(words, 5, "Invalid quorum");
    long port = number(words, 4, "Invalid port");
    String host = words.text(3);
    if (quorum <= 0) {
      throw new CommandError("ERR Quorum must be 1 or greater.");
    }
    if (hasLineBreak(words.text(2))) {
      throw new CommandError("ERR Master name must not contain a line break");
    }
    if (hasLineBreak(host)
        || !sentinel.settings().resolveHostnames() && !NumericAddress.isValid(host)) {
      throw new CommandError("ERR Invalid IP address or hostname specified");
    }
    try {
      int shownPort = port < 0 || port > 65_535 ? 0 : (int) port;
      int shownQuorum = (int) Math.min(quorum, Integer.MAX_VALUE);
      groups.add(words.text(2), new Address(host, shownPort), shownQuorum).start();
    } catch (SentinelException refused) {
      throw new CommandError("ERR " + refused.getMessage());
    }
    answerWhenSaved(call);
  }

  private static boolean hasLineBreak(String text) {
    return text.contains("\r") || text.contains("\n");
  }

  private void remove(Invocation call) {
    Group group = group(call);
    sentinel.events().warning("-monitor", group.primary(), "");
    groups.remove(group);
    answerWhenSaved(call);
  }

  private void set(Invocation call) {
    GroupSettingCommand setting =
        new GroupSettingCommand(sentinel, group(call).primary(), call.arguments());
    boolean wasOpen = !access.hasPassword();
    String error = setting.run(3);
    if (wasOpen && access.hasPassword()) {
      access.admit(call.session()); // It has just supplied the password.
    }
    if (error != null) {
      if (setting.changed()) {
        sentinel.saveConfiguration();
      }
      throw new CommandError(error);
    }
    answerWhenSaved(call);
  }

  private void reset(Invocation call) {
    String pattern = call.arguments().text(2);
    long count = 0;
    for (Group group : groups.all()) {
      if (Glob.matchesIgnoringCase(pattern, group.primary().name())) {
        group.reset();
        count++;
      }
    }
    sentinel.saveConfiguration();
    call.reply().integer(count);
  }

  private void failover(Invocation call) {
    Group group = group(call);
    MonitoredPrimary primary = group.primary();
    long nowMs = sentinel.nowMs();
    boolean together = call.count() == 4 && call.is(3, "COORDINATED");
    if (call.count() > 3 && !together) {
      throw CommandError.SYNTAX;
    }
    if (primary.failover().inProgress()) {
      throw new CommandError("INPROG Failover already in progress");
    }
    if (group.mode().policy().best(nowMs) == null) {
      throw new CommandError("NOGOODSLAVE No suitable replica to promote");
    }
    if (sentinel.isTilted()) {
      long leftSeconds = (sentinel.tiltEndsMs() - nowMs) / 1000 + 1;
      throw new CommandError(
          "ERR This Sentinel is in TILT mode for " + leftSeconds + " seconds: ask another one");
    }
    if (together && !primary.canHandOver()) {
      throw new CommandError(
          "ERR The master is unreachable, so a coordinated failover is not possible");
    }
    if (primary.inSync().binds() && primary.canHandOver() && !primary.canElect()) {
      throw new CommandError(
          "NOQUORUM Too few Sentinels are reachable, so the new master could not accept writes");
    }
    sentinel.log().warning("Executing user requested FAILOVER of '" + primary.name() + "'");
    group.failover().order(together, nowMs);
    call.reply().ok();
  }

  /**
   * The question and the request for a vote. A vote is told once it is durable; one that cannot be
   * saved is none, but the view of the primary is told all the same.
   */
  private void isPrimaryDown(Invocation call) {
    Arguments words = call.arguments();
    long port = number(words, 3, null);
    long epoch = number(words, 4, null);
    Address asked = new Address(words.text(2), Arithmetic.clamp(port, -1, Integer.MAX_VALUE));
    Group group = find(asked);
    boolean down = group != null && isDown(group.primary(), asked) && !sentinel.isTilted();
    String candidate = words.text(5);
    if (group == null || candidate.equals("*")) {
      writeNoVote(call.reply(), down);
      return;
    }
    group.failover().voter().vote(epoch, candidate, voteReplies.begin(call.session(), down));
  }

  /** The group whose primary is at this address, or will be when its failover has ended. */
  private Group find(Address asked) {
    for (Group group : groups.all()) {
      MonitoredPrimary primary = group.primary();
      if (sentinel.names().areSame(primary.address(), asked)
          || sentinel.names().areSame(primary.currentAddress(), asked)) {
        return group;
      }
    }
    return null;
  }

  private boolean isDown(MonitoredPrimary primary, Address asked) {
    return sentinel.names().areSame(primary.address(), asked)
        ? primary.subjectivelyDown()
        : primary.failover().promoted().subjectivelyDown();
  }

  private static void writeNoVote(ReplyWriter reply, boolean down) {
    reply.array(3);
    reply.integer(down ? 1 : 0);
    reply.bulk("*");
    reply.integer(0);
  }

  // ---- orders about this Sentinel

  private List<CommandSpec> controlCommands() {
    return List.of(
        sub(
            "config",
            "6.2.0",
            -3,
            "Reads or changes the settings of this Sentinel.",
            this::config,
            ArgumentSpec.oneOf(
                "set_or_get",
                pairs("set_param_value", "parameter", "value").token("SET"),
                ArgumentSpec.arg("parameter", Type.STRING).token("GET").multiple())),
        sub(
            "debug",
            "7.0.0",
            -2,
            "Returns or changes the time parameters of this Sentinel.",
            this::debug,
            pairs("parameter_value", "parameter", "value")),
        sub(
            "flushconfig",
            "2.8.4",
            2,
            "Writes the state of this Sentinel to its configuration file.",
            this::answerWhenSaved),
        sub(
            "simulate-failure",
            "3.2.0",
            -3,
            "Makes this Sentinel crash at a step of a failover.",
            this::simulateFailure,
            ArgumentSpec.oneOf(
                    "mode",
                    ArgumentSpec.flag("crash-after-election", "CRASH-AFTER-ELECTION"),
                    ArgumentSpec.flag("crash-after-promotion", "CRASH-AFTER-PROMOTION"),
                    ArgumentSpec.flag("help", "HELP"))
                .optional()
                .multiple()));
  }

  private void answerWhenSaved(Invocation call) {
    Deferred later = call.defer();
    sentinel.saveConfiguration(
        error ->
            later.complete(
                reply -> {
                  if (error == null) {
                    reply.ok();
                  } else {
                    reply.error(SAVE_FAILED);
                  }
                }));
  }

  private void config(Invocation call) {
    Arguments words = call.arguments();
    if (words.is(2, "SET") && words.count() >= 5) {
      setConfig(call);
    } else if (words.is(2, "GET") && words.count() >= 4) {
      getConfig(call);
    } else {
      throw new CommandError(
          "ERR Only SENTINEL CONFIG GET <param> [<param> <param> ...] / SET <param> <value>"
              + " [<param> <value> ...] are supported.");
    }
  }

  /** Sets several, all or none. */
  private void setConfig(Invocation call) {
    Map<String, String> values = new LinkedHashMap<>();
    Arguments words = call.arguments();
    for (int i = 3; i < words.count(); i += 2) {
      String option = words.text(i);
      boolean last = i + 1 == words.count();
      checkConfig(option, last ? null : words.text(i + 1));
      if (last) {
        throw new CommandError("ERR Missing argument '" + option + "' value");
      }
      if (values.put(option.toLowerCase(Locale.ROOT), words.text(i + 1)) != null) {
        throw new CommandError("ERR Duplicate argument '" + option + "' to SENTINEL CONFIG SET");
      }
    }
    String level = values.remove(LOG_LEVEL);
    String error = level == null ? null : registry.set(List.of(LOG_LEVEL, level), ANY_CLIENT);
    if (error != null) {
      throw new CommandError(error);
    }
    try {
      for (Map.Entry<String, String> value : values.entrySet()) {
        sentinel.settings().configure(value.getKey(), value.getValue());
      }
    } catch (SentinelException refused) {
      throw new IllegalStateException("the values were checked", refused);
    }
    answerWhenSaved(call);
    if (values.containsKey("sentinel-user") || values.containsKey("sentinel-pass")) {
      groups.primaries().forEach(MonitoredPrimary::reconnectSentinels);
    }
  }

  /** Refuses an unknown option, and a value that it cannot have; null for one that is missing. */
  private void checkConfig(String option, String value) {
    boolean valid =
        switch (option.toLowerCase(Locale.ROOT)) {
          case "announce-ip", "sentinel-user", "sentinel-pass" -> true;
          case "resolve-hostnames", "announce-hostnames" ->
              value == null || List.of("yes", "no").contains(value.toLowerCase(Locale.ROOT));
          case LOG_LEVEL ->
              value == null || registry.check(List.of(LOG_LEVEL, value), ANY_CLIENT) == null;
          case "announce-port" -> {
            long port = value == null ? 0 : Numbers.parseLong(value).orElse(-1);
            yield port >= 0 && port <= 65_535;
          }
          default ->
              throw new CommandError(
                  "ERR Invalid argument '" + option + "' to SENTINEL CONFIG SET");
        };
    if (!valid) {
      throw new CommandError(
          "ERR Invalid value '" + value + "' to SENTINEL CONFIG SET '" + option + "'");
    }
  }

  private void getConfig(Invocation call) {
    SentinelSettings settings = sentinel.settings();
    Map<String, String> all = new LinkedHashMap<>();
    all.put("resolve-hostnames", settings.resolveHostnames() ? "yes" : "no");
    all.put("announce-hostnames", settings.announceHostnames() ? "yes" : "no");
    all.put("announce-ip", settings.announceIp() == null ? "" : settings.announceIp());
    all.put("announce-port", Integer.toString(settings.announcePort()));
    all.put("sentinel-user", settings.sentinelUser() == null ? "" : settings.sentinelUser());
    all.put(
        "sentinel-pass", settings.sentinelPassword() == null ? "" : settings.sentinelPassword());
    Arguments words = call.arguments();
    if (registry.settings().redisVersion().listsSentinelLogLevel()
        || call.texts(3).stream().anyMatch(LOG_LEVEL::equalsIgnoreCase)) {
      all.put(LOG_LEVEL, registry.settings().logLevel.get());
    }
    all.keySet()
        .removeIf(
            name ->
                IntStream.range(3, words.count())
                    .noneMatch(i -> Glob.matchesIgnoringCase(words.text(i), name)));
    writePairs(call.reply(), all);
  }

  private static void writePairs(ReplyWriter reply, Map<String, String> pairs) {
    reply.map(pairs.size());
    for (Map.Entry<String, String> pair : pairs.entrySet()) {
      reply.bulk(pair.getKey());
      reply.bulk(pair.getValue());
    }
  }

  private void debug(Invocation call) {
    Arguments words = call.arguments();
    if (words.count() == 2) {
      Map<String, String> shown = new LinkedHashMap<>();
      sentinel.timings().all().forEach((name, value) -> shown.put(name, Long.toString(value)));
      writePairs(call.reply(), shown);
      return;
    }
    for (int i = 2; i < words.count(); i += 2) {
      setTiming(words, i);
    }
    // A shorter period makes replies stale sooner, so the next requests cannot keep their times.
    for (MonitoredPrimary primary : groups.primaries()) {
      primary.publishSoon();
      primary.step();
    }
    call.reply().ok();
  }

  private void setTiming(Arguments words, int at) {
    String name = words.text(at);
    String upper = name.toUpperCase(Locale.ROOT);
    if (at + 1 >= words.count() || !sentinel.timings().all().containsKey(upper)) {
      throw new CommandError(
          "ERR Unknown option or number of arguments for SENTINEL DEBUG '" + name + "'");
    }
    OptionalLong value = Numbers.parseLong(words.text(at + 1));
    if (value.isEmpty() || value.getAsLong() <= 0) {
      throw new CommandError(
          "ERR Invalid argument '" + words.text(at + 1) + "' for SENTINEL DEBUG '" + name + "'");
    }
    sentinel.timings().set(upper, value.getAsLong());
  }

  private void simulateFailure(Invocation call) {
    Arguments words = call.arguments();
    int failures = 0;
    for (int i = 2; i < words.count(); i++) {
      if (words.is(i, "CRASH-AFTER-ELECTION")) {
        failures |= LocalSentinel.CRASH_AFTER_ELECTION;
        tellSimulation("after being successfully elected as failover leader");
      } else if (words.is(i, "CRASH-AFTER-PROMOTION")) {
        failures |= LocalSentinel.CRASH_AFTER_PROMOTION;
        tellSimulation("after promoting the selected replica to master");
      } else if (words.is(i, "HELP")) {
        call.reply().array(2);
        call.reply().field("crash-after-election", "crash-after-promotion");
        return;
      } else {
        throw new CommandError("ERR Unknown failure simulation specified");
      }
    }
    sentinel.simulateFailures(failures);
    call.reply().ok();
  }

  private void tellSimulation(String when) {
    sentinel.log().warning("Failure simulation: this Sentinel will crash " + when);
  }
}
