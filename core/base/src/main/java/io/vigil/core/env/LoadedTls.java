package io.vigil.core.env;

import java.io.IOException;

/** The TLS files that new connections use. */
public interface LoadedTls {
  /** {@code serial} is hexadecimal, and {@code expiryMs} a Unix time. */
  record Certificate(String serial, long expiryMs) {}

  /**
   * A certificate that is not configured is null.
   *
   * @param authority the CA certificate that expires first
   * @param ownExpiryMs when this node's certificates or one of their issuers first expires
   */
  record Certificates(
      Certificate server, Certificate client, Certificate authority, long ownExpiryMs) {}

  Certificates certificates();

  /** Identifies the contents that the files had when they were loaded. */
  String digest();

  /** The same for their present contents. It blocks, and may be called from any thread. */
  String readDigest();

  /**
   * Loads the files again. Nobody has asked for that, so it is stricter than {@link
   * Network#secure}.
   *
   * @throws IOException if a file is unusable or cut short, or a new certificate is not valid now;
   *     nothing changes then
   */
  void reload() throws IOException;
}
