package io.vigil.server;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Log;
import io.vigil.core.session.ClientSettings;

/**
 * Fits {@code maxclients} to the descriptors this process may open. The JVM has raised the soft
 * limit to the hard one already, so there is nothing left to raise.
 */
final class DescriptorLimit {
  private DescriptorLimit() {}

  /** False when not even one client would fit, which has been logged. */
  static boolean adjust(Log log, Settings settings, long limit) {
    long asked = settings.maxClients.get();
    long reserved = ClientSettings.reservedFiles(settings, limit);
    long needed = asked + reserved;
    if (limit >= needed) {
      return true;
    }
    if (limit <= reserved) {
      log.warning(
          "Your current 'ulimit -n' of "
              + limit
              + " is not enough for the server to start. Please increase your open file limit to at"
              + " least "
              + needed
              + ". Exiting.");
      return false;
    }
    settings.maxClients.adjust(limit - reserved);
    log.warning(
        "You requested maxclients of "
            + asked
            + " requiring at least "
            + needed
            + " max file descriptors.");
    log.warning(
        "Server can't set maximum open files to "
            + needed
            + " because of OS error: Operation not permitted.");
    log.warning(
        "Current maximum open files is "
            + limit
            + ". maxclients has been reduced to "
            + settings.maxClients.get()
            + " to compensate for low ulimit. If you need higher maxclients increase 'ulimit -n'.");
    return true;
  }
}
