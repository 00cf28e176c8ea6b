package io.vigil.core.node;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.CertificateLogin;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.common.AclCommands;
import io.vigil.core.command.common.AuditedCommands;
import io.vigil.core.command.common.ClientCommands;
import io.vigil.core.command.common.ConnectionCommands;
import io.vigil.core.command.common.IntrospectionCommands;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Monitors;
import io.vigil.core.command.common.PubSubCommands;
import io.vigil.core.command.common.ServerRole;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.common.ShutdownCommand;
import io.vigil.core.command.common.ShutdownRequest;
import io.vigil.core.command.common.StatusCommands;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.execution.Conditions;
import io.vigil.core.execution.Guards;
import io.vigil.core.info.ClientsSection;
import io.vigil.core.info.ProcessSections;
import io.vigil.core.info.TlsSection;
import io.vigil.core.keyspace.BlockedKeys;
import io.vigil.core.lifecycle.ShutdownEnd;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.observe.InfoRegistry;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.store.FileWatch;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.sentinel.SentinelService;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import io.vigil.core.sentinel.configfile.SentinelConfigFile;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Dispatcher;
import io.vigil.core.spec.Guard;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Refusal;
import io.vigil.core.tracking.Tracking;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One Sentinel process: sessions and common commands as in a server, the state machines of {@code
 * core.sentinel} in the place of data.
 */
public final class SentinelNode implements ServerRole {
  private final Sessions sessions;
  private final AccessControl access;
  private final SentinelService sentinel;
  private final Services services;
  private final Observations observed;
  private ShutdownSequence shutdown;

  /**
   * @param config the directives that are not about watching
   * @param configPath the configuration file, which this Sentinel rewrites
   * @param fileLines its lines as they were read
   */
  public SentinelNode(Env env, ConfigRegistry config, String configPath, List<String> fileLines) {
    Settings settings = config.settings();
    CommandClock clock = new CommandClock(env.clock());
    this.sessions = new Sessions(settings, env.clock(), env.timers(), env.log());
    PubSub pubSub = new PubSub();
    Monitors monitors = new Monitors();
    CommandTable table = new CommandTable(guard());
    this.access = new AccessControl(env, settings, table, sessions);
    config.afterChange("requirepass", access::applyRequiredPassword);
    sessions.onSecured(new CertificateLogin(settings, access)::attempt);
    this.services =
        new Services(
            env,
            clock,
            table,
            sessions,
            access,
            pubSub,
            new Tracking(env.timers(), 0),
            monitors,
            this,
            env.entropy().nextId());
    SentinelConfigFile store = new SentinelConfigFile(env, configPath, fileLines);
    store.users(access::configurationLines);
    config.afterChange("loglevel", () -> store.logLevel(settings.logLevel.get()));
    ChannelPublisher publisher = new ChannelPublisher(pubSub);
    this.sentinel =
        new SentinelService(
            env,
            store,
            publisher,
            settings.linkPort(),
            new SentinelService.Links(
                settings.bindSourceAddr::orNull, settings.tlsReplication::get));
    sentinel.requiredPassword(settings.requirePass.get());
    access.alsoAccept(this::logsInByAuthPass);
    sessions.onDeparture(sentinel.remoteAccess()::forget);
    Dispatcher dispatcher = new Dispatcher(table, clock, List.of(), command -> {});
    sessions.runner(new Runner(dispatcher, new Invocation(services)));
    sessions.onDeparture(pubSub::forget);
    sessions.onDeparture(services.tracking()::disable);
    sessions.onDeparture(monitors::remove);
    this.observed = new Observations(config, InfoRegistry.ofSentinel());
    registerInfo();
    FileWatch.startForSentinel(env, observed, configPath);
    commands().stream().map(new AuditedCommands(in -> false)::adapt).forEach(table::add);
  }

  private Guard guard() {
    Guards common = new Guards(new Conditions() {}, (in, spec) -> null);
    return (context, flags) -> {
      Refusal refusal = common.check(context, flags);
      return refusal == null ? sentinel.remoteAccess().check((Invocation) context) : refusal;
    };
  }

  /** The Sentinel's own password and users come first. */
  private boolean logsInByAuthPass(Session session, String name, String password) {
    boolean accepted =
        !access.needsPassword()
            && (name.equals("default") || access.user(name) == null)
            && sentinel.remoteAccess().accepts(name, password);
    if (accepted) {
      sentinel.remoteAccess().admit(session);
    }
    return accepted;
  }

  public AccessControl access() {
    return access;
  }

  private void registerInfo() {
    ProcessSections process = new ProcessSections(services, observed);
    observed.info.section("server", process::server);
    observed.info.section(
        "clients",
        new ClientsSection(sessions, services.tracking(), new BlockedKeys(), observed.settings)
            ::write);
    observed.info.section("cpu", process::cpu);
    new TlsSection(services.env()).register(observed.info);
    observed.info.section("stats", process::sentinelStats);
    observed.info.section("sentinel", out -> sentinel.writeInfo(out::field));
  }

  /** What is observed of this Sentinel, for whoever starts it to complete. */
  public Observations observed() {
    return observed;
  }

  /**
   * The common commands that a Sentinel has, and its own, which take the place of those with the
   * same name.
   */
  private List<CommandSpec> commands() {
    Map<String, CommandSpec> commands = new LinkedHashMap<>();
    List<CommandSpec> common = new ArrayList<>(ConnectionCommands.all());
    common.addAll(AclCommands.all());
    common.add(ClientCommands.ofSentinel());
    common.addAll(IntrospectionCommands.all());
    common.addAll(PubSubCommands.all());
    common.add(ShutdownCommand.SHUTDOWN);
    common.add(new StatusCommands(observed).sentinelInfo());
    for (CommandSpec spec : common) {
      if (spec.has(CommandFlag.SENTINEL)) {
        commands.put(spec.name(), spec);
      }
    }
    sentinel.commands(observed.config).forEach(spec -> commands.put(spec.name(), spec));
    return List.copyOf(commands.values());
  }

  /** Takes the {@code sentinel} statements of the configuration file. */
  public void configure(List<Statement> statements) throws Refused {
    sentinel.configure(statements);
  }

  /** Makes the users that the configuration or the ACL file has. */
  public void loadUsers() throws ConfigError {
    access.loadAtStart();
  }

  /** Starts watching. */
  public void start() {
    access.ensureLoaded();
    sentinel.start();
  }

  public Sessions sessions() {
    return sessions;
  }

  public SentinelService sentinel() {
    return sentinel;
  }

  @Override
  public String roleName() {
    return "master";
  }

  @Override
  public String mode() {
    return "sentinel";
  }

  @Override
  public int databases() {
    return 1;
  }

  /** Binds what SHUTDOWN asks for. */
  public void shutdownSequence(ShutdownSequence sequence) {
    shutdown = sequence;
  }

  @Override
  public void shutdown(ShutdownRequest request, Invocation in) {
    ShutdownEnd.of(shutdown, request, in);
  }

  /** Publishes events to the clients of this Sentinel. */
  private record ChannelPublisher(PubSub pubSub) implements SentinelService.Publisher {
    @Override
    public void publish(String channel, String message) {
      byte[] payload = message.getBytes(StandardCharsets.ISO_8859_1);
      pubSub.publish(ByteString.of(channel), payload, 0, payload.length);
    }
  }

  /** Runs the commands of sessions in one reused context. */
  private static final class Runner implements CommandRunner {
    private final Dispatcher dispatcher;
    private final Invocation invocation;

    Runner(Dispatcher dispatcher, Invocation invocation) {
      this.dispatcher = dispatcher;
      this.invocation = invocation;
    }

    @Override
    public long beginBurst() {
      dispatcher.beginBurst();
      return dispatcher.boundaryNanos() / 1_000_000;
    }

    @Override
    public void run(Session session, Arguments arguments) {
      invocation.begin(session, arguments, Origin.CLIENT);
      invocation.services().clock().advance(dispatcher.boundaryNanos());
      dispatcher.dispatch(invocation);
      session.lastCommand(invocation.command());
    }

    @Override
    public void endBurst(Session session) {}
  }
}
