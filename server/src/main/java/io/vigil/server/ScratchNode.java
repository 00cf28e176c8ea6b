package io.vigil.server;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.service.Doors;
import io.vigil.core.service.Served;
import io.vigil.core.service.ServedNode;
import io.vigil.core.service.StartedFrom;
import io.vigil.transport.GuestHost;
import io.vigil.transport.SystemText;
import io.vigil.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A node that shares only the JVM with the real one, to run code ahead of time. It logs nothing.
 */
final class ScratchNode implements Log {
  static final long MAX_MEMORY_BYTES = 32L << 20;

  private final GuestHost host = new GuestHost(status -> stop());
  private final Transport transport;

  ScratchNode(Consumer<Throwable> onFailure) {
    transport =
        new Transport(
            host,
            this,
            1,
            failure -> {
              onFailure.accept(failure);
              stop();
            });
  }

  /** Listens as {@code configuration} says. {@link #run} must follow even if this fails. */
  void open(Path directory, String configuration, boolean allowsIoUring)
      throws IOException, ConfigError {
    host.maxMemory(MAX_MEMORY_BYTES);
    host.changeDirectory(SystemText.encoded(directory.toString()));
    if (allowsIoUring) {
      transport.allowIoUring();
    }
    Env env = transport.env();
    ConfigRegistry registry = new ConfigRegistry(new Settings(host));
    ConfigLoader loader = new ConfigLoader(registry, env.disk(), host, this, false);
    loader.load(null, null, configuration);
    Served served = new ServedNode(env, new StartedFrom(registry, loader, null, "", null));
    Doors doors = new Doors(registry, env, served);
    if (!doors.open()) {
      throw new IOException("the scratch node in " + directory + " cannot listen");
    }
    served.start(new ShutdownSequence(env, served.owner(doors::close)), () -> {});
  }

  /** Serves until {@link #stop} or SHUTDOWN. Once stopped, it only cleans up. */
  void run() {
    transport.run();
  }

  void stop() {
    transport.stop();
  }

  @Override
  public boolean isEnabled(Level level) {
    return false;
  }

  @Override
  public void log(Level level, String message) {}
}
