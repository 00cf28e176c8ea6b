package io.vigil.backup;

import io.vigil.admin.discovery.Connector;
import io.vigil.backup.capture.Archiver;
import io.vigil.backup.store.Store;
import io.vigil.core.base.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** {@code vigil backup run}. */
final class RunCommand {
  private RunCommand() {}

  static int run(BackupOptions options, Store store, Context context, CompletableFuture<Void> stop)
      throws IOException {
    Path spool = context.spool(options);
    Archiver.Settings settings =
        new Archiver.Settings(
            options.text("--name"),
            options.milliseconds("--retention", "7d"),
            options.milliseconds("--snapshot-interval", "24h"),
            uploadInterval(options),
            spool,
            options.has("--spool-size")
                ? options.size("--spool-size")
                : Files.getFileStore(spool).getUsableSpace() / 2,
            options.has("--once"),
            options.has("--new-source"));
    Address address = metricsAddress(options.text("--metrics"));
    Connector connector = context.connector(options);
    // Reading a large archive takes longer than a liveness probe waits.
    try (StatusServer status = new StatusServer(address)) {
      Archiver archiver = new Archiver(store, connector, settings, context.out());
      status.show(archiver);
      stop.thenRun(archiver::stop);
      archiver.run();
    }
    return 0;
  }

  private static long uploadInterval(BackupOptions options) {
    long ms = options.milliseconds("--upload-interval", "400ms");
    if (ms < 400 || ms > TimeUnit.HOURS.toMillis(1)) {
      throw BackupOptions.mistake("--upload-interval must be from 400ms to 1h");
    }
    return ms;
  }

  private static Address metricsAddress(String text) {
    if (text == null) {
      return null;
    }
    Address address = Address.parse(text.contains(":") ? text : "127.0.0.1:" + text);
    if (address == null) {
      throw BackupOptions.mistake("--metrics must be PORT or HOST:PORT, not '" + text + "'");
    }
    return address;
  }
}
