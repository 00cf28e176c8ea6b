package io.vigil.core.proxy;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.relay.Drain;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.router.Directory;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Identity;
import java.util.ArrayList;
import java.util.List;

/** Runs every command of its clients on the primary, which also authenticates them. */
public final class Proxy implements Relay.Site {
  private static final long TICK_MS = 250;

  /** The reply table does not cover their effects, and a new primary must not repeat them. */
  private static final List<String> UNREPEATABLE =
      List.of("MIGRATE", "FAILOVER", "SENTINEL", "REPLICAOF", "SLAVEOF", "DEBUG");

  private final Env env;
  private final Settings settings;
  private final CommandTable commands;
  private final Dialer dialer;
  private final Sessions sessions;
  private final Relay relay;
  private final Directory directory;

  /** A command that is not in {@code commands} counts as a write. */
  public Proxy(Env env, Settings settings, List<Address> nodes, CommandTable commands) {
    this.env = env;
    this.settings = settings;
    this.commands = commands;
    dialer = new Dialer(env, settings.bindSourceAddr.orNull(), settings.tlsReplication.get());
    sessions = new Sessions(settings, env.clock(), env.timers(), env.log());
    settings.protectedMode.adjust(false); // The primary applies its own to each client.
    BufferMemory memory = new BufferMemory(sessions, env.host().dataLimitBytes());
    sessions.budget().bind(memory);
    sessions.backpressure().supply(memory);
    relay = new Relay(env, sessions, this, env.entropy().nextId());
    sessions.runner(relay);
    directory = new Directory(dialer, nodes);
    directory.onChange(relay::review);
  }

  public void start() {
    tick();
  }

  private void tick() {
    env.timers().schedule(TICK_MS, this::tick);
    directory.tick();
    sessions.forEach(sessions::inspect);
  }

  /** Closes the clients between commands, and then runs {@code done}. */
  public void drain(long timeoutMs, Runnable done) {
    List<Session> clients = new ArrayList<>();
    sessions.forEach(clients::add);
    Drain.start(env, clients, timeoutMs, done);
  }

  public Sessions sessions() {
    return sessions;
  }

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
  public String problem() {
    return directory.first().problem("proxy");
  }

  @Override
  public Route route(Session session, Arguments arguments) {
    Command command = commands.findTop(arguments, 0);
    if (command == null) {
      return UNREPEATABLE.stream().anyMatch(name -> arguments.is(0, name))
          ? Route.UNREPEATABLE
          : Route.WRITE;
    }
    CommandSpec spec = command.spec();
    boolean reads = spec.has(CommandFlag.READONLY) || spec.group() == CommandGroup.CONNECTION;
    return reads ? Route.READ : Route.WRITE;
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
