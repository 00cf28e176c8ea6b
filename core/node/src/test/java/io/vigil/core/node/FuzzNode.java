package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Host;
import io.vigil.core.env.Network;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.service.Served;
import io.vigil.core.service.ServedNode;
import io.vigil.core.service.ServedSentinel;
import io.vigil.core.service.StartedFrom;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A server or Sentinel started from in-memory files, with a data limit that fits a small heap. */
public final class FuzzNode {
  public static final String CONFIG_FILE = "/data/vigil.conf";

  private final ManualEnv world = new ManualEnv();
  private final Served served;
  private boolean ready;

  /** Starts from {@link #CONFIG_FILE} and the data files on {@code disk}. */
  public FuzzNode(MemoryDisk disk, boolean sentinel) throws ConfigError {
    // An input may start a script that never ends.
    world.eachLookTakes(10_000);
    world.mostTurns(200);
    Env base = world.env(disk);
    Host host = new SmallHost();
    Env env =
        new Env(world, world, base.entropy(), world, disk, base.dns(), world, null, host, world);
    ConfigRegistry registry = new ConfigRegistry(new Settings(host));
    ConfigLoader loader = new ConfigLoader(registry, disk, host, world, sentinel);
    loader.load(CONFIG_FILE, null, "");
    StartedFrom from = new StartedFrom(registry, loader, CONFIG_FILE, "vigil-server", null);
    try {
      served = sentinel ? new ServedSentinel(env, from) : new ServedNode(env, from);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    served.start(new ShutdownSequence(env, served.owner(() -> {})), () -> ready = true);
    world.runTurns();
  }

  /** Starts a server with a configuration that must be accepted. */
  public static FuzzNode start(String config, MemoryDisk disk) {
    disk.put(CONFIG_FILE, ("enable-debug-command yes\n" + config).getBytes(ISO_8859_1));
    try {
      return new FuzzNode(disk, false);
    } catch (ConfigError e) {
      throw new AssertionError(e);
    }
  }

  /** Whether the node has loaded its files and has not exited. */
  public boolean isRunning() {
    return ready && world.exitStatus() < 0;
  }

  public ManualEnv world() {
    return world;
  }

  public Node node() {
    return ((ServedNode) served).node();
  }

  public TestClient connect() {
    return connect(served.acceptor());
  }

  public TestClient connect(Network.Acceptor acceptor) {
    TestClient client = new TestClient(world, "127.0.0.1:50000");
    client.connect(acceptor.accepted(client));
    return client;
  }

  /** Fails if a command threw: the server only logs that and closes the client. */
  public void assertNoUnexpectedFailure() {
    for (String line : world.logged()) {
      if (line.startsWith("Unexpected failure")) {
        throw new AssertionError(line);
      }
    }
    world.logged().clear();
  }

  private final class SmallHost implements Host {
    @Override
    public long processId() {
      return world.processId();
    }

    @Override
    public long dataLimitBytes() {
      return 32L << 20;
    }

    @Override
    public long physicalMemoryBytes() {
      return 256L << 20;
    }

    @Override
    public long residentBytes() {
      return 0;
    }

    @Override
    public long[] processorMicros() {
      return world.processorMicros();
    }

    @Override
    public String operatingSystem() {
      return world.operatingSystem();
    }

    @Override
    public String workingDirectory() {
      return world.workingDirectory();
    }

    @Override
    public void changeDirectory(String path) throws IOException {
      if (!path.equals(workingDirectory())) {
        throw new IOException("No such file or directory");
      }
    }

    @Override
    public void exit(int status) {
      world.exit(status);
    }
  }
}
