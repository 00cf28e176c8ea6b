package io.vigil.core.service;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigLoader.SentinelLine;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.lifecycle.DatalessEnd;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.SentinelNode;
import io.vigil.core.observe.InfoText;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A Sentinel. */
public final class ServedSentinel implements Served {
  private final StartedFrom from;
  private final SentinelNode node;

  /**
   * Makes the Sentinel, with all that its configuration file says: it must have one.
   *
   * @throws ConfigError when something is wrong: the process must not start
   */
  public ServedSentinel(Env env, StartedFrom from) throws ConfigError, IOException {
    this.from = from;
    // With what the command line has changed: the next start may be without it.
    ConfigRewriter rewriter =
        new ConfigRewriter(from.registry(), env.disk(), env.entropy(), from.file(), true);
    // Not String.lines(): the loader does not end a line at a CR.
    String content = rewriter.content();
    List<String> lines = content.isEmpty() ? List.of() : List.of(content.split("\n"));
    node = new SentinelNode(env, from.registry(), from.file(), lines);
    node.observed().rewriter(rewriter);
    node.observed().executable = from.executable();
    node.loadUsers();
    List<SentinelLine> written = from.loader().sentinelLines();
    List<Statement> statements = new ArrayList<>();
    for (SentinelLine line : written) {
      statements.add(new Statement(line.place().number(), line.words()));
    }
    try {
      node.configure(statements);
    } catch (Refused e) {
      SentinelLine wrong = written.get(statements.indexOf(e.statement()));
      throw ConfigLoader.fatal(wrong.place(), e.getMessage());
    }
  }

  /** The Sentinel itself. */
  public SentinelNode node() {
    return node;
  }

  @Override
  public String mode() {
    return "sentinel";
  }

  @Override
  public Health health() {
    return new Health("sentinel", null);
  }

  /** The answer to INFO, of the sections that metrics are made of. */
  public String figures() {
    InfoText own = new InfoText();
    node.sentinel().writeProcessInfo(own::field);
    return node.observed().info.render(List.of("server", "tls", "clients", "stats", "cpu")) + own;
  }

  @Override
  public Acceptor acceptor() {
    return node.sessions()::accept;
  }

  @Override
  public char role() {
    return 'X';
  }

  @Override
  public ShutdownSequence.Owner owner(Runnable stopListening) {
    return new DatalessEnd(
        "Sentinel",
        from.registry().settings(),
        from.pidFile(),
        new ShutdownSequence.Departure() {},
        stopListening);
  }

  @Override
  public void start(ShutdownSequence shutdown, Runnable ready) {
    node.shutdownSequence(shutdown);
    node.start();
    ready.run();
  }
}
