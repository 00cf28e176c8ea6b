package io.vigil.it;

import java.io.IOException;
import java.nio.file.Path;

/** Makes TLS files with the openssl program. */
public final class Certificates {
  private Certificates() {}

  /** Writes NAME.crt, which is its own CA and names the given IP addresses, and NAME.key. */
  public static void selfSigned(Path folder, String name, String... ips) throws IOException {
    openssl(
        folder,
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
            + " -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt".formatted(name)
            + (ips.length == 0 ? "" : " -addext subjectAltName=IP:" + String.join(",IP:", ips)));
  }

  public static void openssl(Path folder, String arguments) throws IOException {
    Tool.run(folder, (Object[]) ("openssl " + arguments).split(" ", -1)).expect(0);
  }
}
