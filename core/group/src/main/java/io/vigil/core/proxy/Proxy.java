package io.vigil.core.proxy;

import io.vigil.core.acl.LoginWords;
import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.observe.ErrorStats;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.ConsumerDrain;
import io.vigil.core.relay.Drain;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.router.Directory;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.Router;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Runs every command of its clients on the primary, which also authenticates them. */
public final class Proxy implements Relay.Site, Router.Home {
  private static final long TICK_MS = 250;

  private final Env env;
  private final Settings settings;
  private final CommandTable commands;
  private final Dialer dialer;
  private final Sessions sessions;
  private final BufferMemory memory;
  private final Relay relay;
  private final Directory directory;
  private final ErrorStats errors = new ErrorStats();
  private final Supplier<CommandTable> routedCommands;

  /** Null until a node has reported that its group is a shard. */
  private Router router;

  private boolean spread;

  /** Null until a router or a failure needs all declarations. */
  private CommandTable allCommands;

  /**
   * @param commands a command that is not among them counts as a write
   * @param routedCommands supplies all that have keys or that a router treats specially
   */
  public Proxy(
      Env env,
      Settings settings,
      List<Address> nodes,
      CommandTable commands,
      Supplier<CommandTable> routedCommands) {
    this.routedCommands = routedCommands;
    this.env = env;
    this.settings = settings;
    this.commands = commands;
    dialer = new Dialer(env, settings.bindSourceAddr.orNull(), settings.tlsReplication.get());
    sessions = new Sessions(settings, env.clock(), env.timers(), env.log());
    settings.protectedMode.adjust(false); // The primary applies its own to each client.
    sessions.onError(errors::count);
    memory = new BufferMemory(sessions.budget(), env);
    sessions.budget().bind(memory);
    sessions.backpressure().supply(memory);
    relay = new Relay(env, sessions, this, env.entropy().nextId());
    relay.cache(memory.cache);
    sessions.runner(relay);
    directory = new Directory(dialer, nodes);
    directory.onChange(this::changed);
    directory.onLoginRule(this::requireLogin);
  }

  /** Like a node, the proxy keeps only small requests of a client that has yet to authenticate. */
  private void requireLogin(boolean required) {
    Identity anybody = required ? Identity.ANYTHING_AFTER_LOGIN : Identity.ANYTHING;
    if (anybody != sessions.defaultIdentity()) {
      sessions.defaultIdentity(anybody);
      sessions.forEach(
          session -> {
            if (session.attachment() == null && session.client() == null) {
              session.becomeDefault(); // The primary has not seen it yet.
            }
          });
    }
  }

  private void changed() {
    if (router == null && directory.isSharded()) {
      router = new Router(env, sessions, allCommands(), directory, this, 0);
      sessions.runner(router.before(relay));
      env.network().beforeOutput(router::collect);
      router.start();
      relay.channels().forEach(this::readAgainIfUnsent);
    }
    relay.review();
    if (router != null) {
      router.refresh();
    }
    if (!spread && directory.isSpread()) {
      spread = true;
      closeUnrouted();
    }
  }

  /** Gives the router a client that has waited for the first report. */
  private void readAgainIfUnsent(Channel channel) {
    Session session = channel.session();
    if (channel.servedEpoch != 0 || session.isClosing() || session.input().hasEnded()) {
      return;
    }
    ByteQueue input = channel.input();
    if (session.input().postponed() != null) {
      input.appendCommand(session.input().postponed(), null);
    }
    if (session.input().readAgain(input.array(), input.indexOf(input.start()), input.size())) {
      relay.remove(channel);
      session.attach(null);
    }
  }

  /** A client whose password or subscriptions the router lacks has to connect again. */
  private void closeUnrouted() {
    List<Session> clients = new ArrayList<>();
    for (Channel channel : relay.channels()) {
      if (channel.session().client() == null && !yields(channel.session())) {
        clients.add(channel.session());
      }
    }
    Drain.start(env, clients, timeoutMs(), () -> {});
  }

  @Override
  public boolean yields(Session session) {
    if (session.client() != null
        || !(session.attachment() instanceof Channel channel)
        || channel.isBusy()
        || channel.hasSentLogin
        || !channel.state().isPlain()) {
      return false;
    }
    relay.remove(channel);
    session.attach(null);
    return true;
  }

  @Override
  public Relay.Site site() {
    return this;
  }

  @Override
  public boolean is(KnownShard shard) {
    return shard == directory.first();
  }

  @Override
  public boolean routes(Session session) {
    return true;
  }

  public void start() {
    tick();
  }

  private void tick() {
    env.timers().schedule(TICK_MS, this::tick);
    directory.tick();
    memory.tick();
    sessions.forEach(sessions::inspect);
  }

  /** Closes the clients between commands, and then runs {@code done}. */
  public void drain(long timeoutMs, Runnable stopListening, Runnable done) {
    new ConsumerDrain(env, sessions)
        .start(
            timeoutMs,
            leftMs -> {
              stopListening.run();
              closeClients(leftMs, done);
            });
  }

  private void closeClients(long timeoutMs, Runnable done) {
    // The release of a lease is written when this turn of the event loop ends.
    Runnable end = memory.cache.isActive() ? () -> env.timers().schedule(1, done) : done;
    memory.cache.stop();
    List<Session> clients = new ArrayList<>();
    sessions.forEach(clients::add);
    clients.removeIf(session -> session.client() != null);
    Drain.start(env, clients, timeoutMs, end);
  }

  /** The shards, or the only group. */
  public List<KnownShard> shards() {
    return directory.shards();
  }

  /** Why some commands cannot reach their primary now, or null. */
  public String healthProblem() {
    if (primary() == null) {
      return problem();
    }
    for (KnownShard shard : shards()) {
      if (shard.primary() == null && shard.ownsSlots()) {
        return "the shard " + shard.name() + " is unavailable: " + shard.problem("proxy");
      }
    }
    return relay.welcome() == null ? primary() + " has not accepted this proxy's link" : null;
  }

  /** The errors that the proxy has written itself, and not passed on from a primary. */
  public ErrorStats errors() {
    return errors;
  }

  public Sessions sessions() {
    return sessions;
  }

  @Override
  public Relay relay() {
    return relay;
  }

  @Override
  public Address primary() {
    return directory.first().primary();
  }

  @Override
  public Dialer dialer() {
    return dialer;
  }

  @Override
  public long timeoutMs() {
    return settings.vigilGroupClientTimeoutMs.get();
  }

  @Override
  public boolean isPrimaryBusy() {
    return directory.first().isPrimaryBusy();
  }

  @Override
  public boolean isNetworkSilent() {
    return directory.first().isNetworkSilent();
  }

  @Override
  public boolean hearsNoNode() {
    return shards().stream().allMatch(KnownShard::isUnheard);
  }

  @Override
  public String problem() {
    return directory.first().problem("proxy");
  }

  @Override
  public Route route(Session session, Arguments arguments) {
    if (session.client() != null) {
      return router.route(session, arguments);
    }
    Command command = commands.find(arguments, 0);
    session.lastCommand(command);
    if (command != null
        && command.routing().kind() == Routing.Kind.LOGIN
        && session.attachment() instanceof Channel channel) {
      channel.hasSentLogin |= LoginWords.passwordIndex(command, arguments) > 0;
    }
    return Route.toPrimary(command);
  }

  private CommandTable allCommands() {
    allCommands = allCommands == null ? routedCommands.get() : allCommands;
    return allCommands;
  }

  @Override
  public Routing.Kind kindOf(Arguments arguments) {
    Command command = allCommands().find(arguments, 0);
    if (command != null) {
      return command.routing().kind();
    }
    // After a request that the relay has refused, the rest of the input may be ignored.
    return arguments.is(0, "VIGIL REFUSED") ? Routing.Kind.QUIT : Routing.Kind.NODE;
  }

  @Override
  public void runLocally(Session session, Arguments command) {
    throw new IllegalStateException("a proxy has no local routes");
  }

  @Override
  public Identity identity(String user) {
    return Identity.ANYTHING;
  }
}
