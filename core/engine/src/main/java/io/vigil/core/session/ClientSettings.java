package io.vigil.core.session;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Host;

/** What the configuration says of clients, for servers and Sentinels alike. */
public final class ClientSettings {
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
        + Arithmetic.clamp((limit - Host.FILES_BESIDE_CLIENTS) / 2, 0, forGroup);
  }

  /** Why {@code maxclients} cannot be what it has just been set to; null if it can. */
  public static String tooManyClients(Settings settings, Host host) {
    long most = host.openFilesLimit() - reservedFiles(settings, host.openFilesLimit());
    return settings.maxClients.get() <= most
        ? null
        : "The operating system is not able to handle the specified number of clients, try with "
            + most;
  }

  /** A share of {@code maxmemory} is given as a number below zero; of none it is no limit. */
  static long memoryLimitBytes(Settings settings) {
    long limit = settings.maxMemoryClients.get();
    long whole = settings.maxMemoryBytes.get();
    if (limit == 0 || limit < 0 && whole == 0) {
      return 0;
    }
    long bytes = limit > 0 ? limit : (long) ((double) whole * -limit / 100);
    return Math.max(bytes, LEAST_CLIENT_MEMORY_BYTES);
  }
}
