package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** {@code --scan}: every key of the database, one a line, by SCAN. */
record ScanMode(CliOptions options, RedisConnection connection, OutputStream out) {

  int run() throws IOException {
    KeyPages pages = new KeyPages(options, connection);
    do {
      for (byte[] key : pages.next()) {
        show(key);
      }
      out.flush();
      if (options.intervalMs > 0) {
        Timing.SYSTEM.pause(options.intervalMs);
      }
    } while (!pages.wasLast());
    return 0;
  }

  private void show(byte[] key) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    if (options.output == CliOptions.Output.STANDARD) {
      Quoting.quote(line, key);
    } else {
      line.writeBytes(key);
    }
    line.write('\n');
    line.writeTo(out);
  }
}
