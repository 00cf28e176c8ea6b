package io.vigil.core.session;

import io.vigil.core.config.OutputLimits.Limit;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Host;

/** What the configuration says of clients, for servers and Sentinels alike. */
public final class ClientSettings {
  /** The directives that {@link #apply} reads beside {@code maxclients}. */
  public static final String[] NAMES = {
    "timeout",
    "tcp-keepalive",
    "client-query-buffer-limit",
    "proto-max-bulk-len",
    "protected-mode",
    "availability-zone",
    "vigil-redis-version",
    "client-output-buffer-limit",
    "maxmemory-clients"
  };

  /** Less than this would leave nobody to set it right. */
  private static final long LEAST_CLIENT_MEMORY_BYTES = 128 * 1024;

  /** The connections that a group's node makes itself. */
  private static final int DIALED_LINKS = 24;

  private ClientSettings() {}

  /** The file descriptors that clients may not take. A group leaves them half of a low limit. */
  public static long reservedFiles(Settings settings, long limit) {
    long forGroup =
        settings.vigilGroup.isSet() ? ConnectionReserve.Share.total() + DIALED_LINKS : 0;
    return Host.FILES_BESIDE_CLIENTS
        + Math.clamp((limit - Host.FILES_BESIDE_CLIENTS) / 2, 0, forGroup);
  }

  /** Why {@code maxclients} cannot be what it has just been set to; null if it can. */
  public static String tooManyClients(Settings settings, Host host) {
    long most = host.openFilesLimit() - reservedFiles(settings, host.openFilesLimit());
    return settings.maxClients.get() <= most
        ? null
        : "The operating system is not able to handle the specified number of clients, try with "
            + most;
  }

  public static void apply(Settings settings, SessionLimits clients) {
    clients.maxClients = (int) Math.min(settings.maxClients.get(), Integer.MAX_VALUE);
    clients.idleTimeoutSeconds = settings.timeoutSeconds.get();
    clients.keepAliveSeconds = settings.tcpKeepaliveSeconds.getInt();
    clients.queryBufferBytes = settings.clientQueryBufferLimitBytes.get();
    clients.maxBulkBytes = settings.protoMaxBulkBytes.get();
    clients.availabilityZone = settings.availabilityZone.get();
    clients.protectedMode = settings.protectedMode.get();
    clients.redisVersion = settings.redisVersion();
    clients.clientMemoryBytes = clientMemoryBytes(settings);
    clients.output(ClientType.NORMAL, limits(settings.outputLimits.normal()));
    clients.output(ClientType.REPLICA, limits(settings.outputLimits.replica()));
    clients.output(ClientType.PUBSUB, limits(settings.outputLimits.pubsub()));
  }

  /** A share of {@code maxmemory} is given as a number below zero; of none it is no limit. */
  private static long clientMemoryBytes(Settings settings) {
    long limit = settings.maxMemoryClients.get();
    long whole = settings.maxMemoryBytes.get();
    if (limit == 0 || limit < 0 && whole == 0) {
      return 0;
    }
    long bytes = limit > 0 ? limit : (long) ((double) whole * -limit / 100);
    return Math.max(bytes, LEAST_CLIENT_MEMORY_BYTES);
  }

  private static OutputLimits limits(Limit limit) {
    return new OutputLimits(limit.hardBytes(), limit.softBytes(), limit.softSeconds());
  }
}
