package io.vigil.core.service;

import io.vigil.core.acl.CertificateLogin;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.Node;
import io.vigil.core.node.NodeMode.BusDoor;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.Exposition;
import io.vigil.core.persist.load.DefaultAof;
import io.vigil.core.persist.load.StaleFiles;
import io.vigil.core.role.ServiceState;
import java.util.List;

/** A server with data. */
public final class ServedNode implements Served {
  /** An empty database, and its twin during a load. */
  private static final long DATABASE_BYTES = 12 * 1024;

  private static final long FREE_DATABASES = 64;

  private final StartedFrom from;
  private final Node node;
  private final StaleFiles staleFiles;

  final DeploymentStatus status;
  private final Env env;

  /** Null until the files are loaded. */
  private Long loadedMs;

  private boolean wasReady;

  /**
   * Makes the node, with all that its configuration says.
   *
   * @throws ConfigError when something is wrong: the process must not start
   */
  public ServedNode(Env env, StartedFrom from) throws ConfigError {
    this.from = from;
    this.env = env;
    from.loader().warnings().forEach(env.log()::warning);
    long tableBytes =
        Math.max(0, from.registry().settings().databases.get() - FREE_DATABASES) * DATABASE_BYTES;
    if (tableBytes > env.host().dataLimitBytes() / 4 * 3) {
      throw new ConfigError(
          "So many 'databases' need "
              + (tableBytes >> 20)
              + " MiB even when empty. Use fewer, or raise VIGIL_HEAP.");
    }
    this.node = new Node(env, from.registry());
    node.keyspace().memory().setLimitBytes(node.keyspace().memory().limitBytes() - tableBytes);
    this.staleFiles = new StaleFiles(env, from.registry().settings());
    this.status = node.mode().status();
    rename();
    node.access().loadAtStart();
    if (node.shared() != null) {
      node.shared().checkFiles(from.loader().fileText());
    }
    node.mode().open();
    node.observed().executable = from.executable();
    node.services()
        .sessions()
        .onSecured(new CertificateLogin(from.registry().settings(), node.access())::attempt);
    if (from.file() != null) {
      node.observed()
          .rewriter(
              new ConfigRewriter(from.registry(), env.disk(), env.entropy(), from.file(), false));
      node.observed().rewriter().add(node.access()::rewrite);
      if (!from.loader().isSetOutsideFile("replicaof")) {
        node.observed()
            .rewriter()
            .onRewritten(node.replication().roleRecord::configurationRewritten);
      }
      // A regenerated file is compared with the one before it, not with a rewrite of that.
      if (node.shared() != null && !from.loader().isFileRegenerated()) {
        node.shared().watch(node.observed().rewriter(), from.loader()::isSetOutsideFile);
      } else if (node.sharedUsers() != null && !from.loader().isFileRegenerated()) {
        node.sharedUsers().watch(node.observed().rewriter());
      }
    }
  }

  /** Renames commands as the configuration asks. */
  private void rename() throws ConfigError {
    for (ConfigLoader.Renaming renaming : from.loader().renamings()) {
      try {
        node.services().table().rename(renaming.from(), renaming.to());
      } catch (IllegalArgumentException e) {
        throw ConfigLoader.fatal(renaming.place(), e.getMessage());
      }
    }
  }

  /** The node itself. */
  public Node node() {
    return node;
  }

  @Override
  public String mode() {
    return node.mode().mode();
  }

  @Override
  public Health health() {
    ServiceState service = node.replication().service;
    return new Health(
        node.role().isReplica() ? "replica" : "primary", service.problem(), service.writeProblem());
  }

  @Override
  public boolean hasStarted() {
    long sinceLoadMs = loadedMs == null ? 0 : env.clock().monotonicMs() - loadedMs;
    boolean awaitsOthers = node.mode().awaitsOthers(sinceLoadMs);
    if (loadedMs == null) {
      return false;
    }
    wasReady = health().problem() == null || (wasReady && node.replication().lineage.hasItsShare());
    return wasReady || awaitsOthers;
  }

  @Override
  public String startProblem() {
    String awaited = node.mode().startWaitsFor();
    return awaited.isEmpty() ? health().problem() : awaited;
  }

  @Override
  public boolean isCatchingUp() {
    return node.replication().service.isCatchingUp();
  }

  /** The answer to INFO, of the sections that metrics are made of. */
  public String figures() {
    String info = node.observed().info.render(List.of("default", "tls", "commandstats"));
    return info
        + Exposition.SCRIPT_CODES
        + ":"
        + node.scripting().errorCodes().text()
        + "\r\n"
        + status.figures();
  }

  @Override
  public Acceptor acceptor() {
    return node.sessions()::accept;
  }

  @Override
  public BusDoor bus() {
    return node.mode().bus();
  }

  @Override
  public char role() {
    return node.role().isReplica() ? 'S' : 'M';
  }

  @Override
  public ShutdownSequence.Owner owner(Runnable stopListening) {
    return node.shutdownOwner(from.pidFile(), stopListening);
  }

  @Override
  public void start(ShutdownSequence shutdown, Runnable ready) {
    node.shutdownSequence(shutdown);
    DefaultAof.claim(env, from.registry().settings(), node.appendOnlyFile());
    staleFiles.remove(!node.appendOnlyFile().lock.isDenied());
    Runnable announce =
        () -> {
          loadedMs = env.clock().monotonicMs();
          ready.run();
        };
    node.start(
        () -> {
          // Whoever waits for the start may go on with a client whose timeout is short.
          long heldMs = node.replication().restart.discoveryMs();
          if (heldMs > 0) {
            env.timers().schedule(heldMs, announce);
          } else {
            announce.run();
          }
        });
  }
}
