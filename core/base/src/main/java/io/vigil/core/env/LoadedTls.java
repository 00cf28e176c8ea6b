package io.vigil.core.env;

import java.io.IOException;
import java.util.List;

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

  /**
   * What this process needs of its certificates.
   *
   * @param asServer whether it accepts TLS connections
   * @param asClient whether a peer that it connects to may ask for one
   * @param hosts the names and addresses that it is known by
   * @param userField {@code CN} or {@code URI} if that logs it in to its peers; otherwise null
   */
  record Use(boolean asServer, boolean asClient, List<String> hosts, String userField) {}

  /** Fingerprints of the trusted CAs, and of those among them that the own certificates lead to. */
  record Trust(List<String> authorities, List<String> roots) {}

  /** Why changed files are not in use; {@code next} is null unless they only wait for peers. */
  record Refusal(String reason, Trust next) {}

  Certificates certificates();

  Trust trust();

  /** Null unless these files stay in use although they have changed. */
  Refusal refusal();

  void refusal(Refusal refusal);

  /** Identifies the contents that the files had when they were loaded. */
  String digest();

  /** The same for their present contents. It blocks, and may be called from any thread. */
  String readDigest();

  /**
   * Reads the files again, without using them yet. Nobody has asked for that, so it is stricter
   * than {@link Network#secure}.
   *
   * @throws IOException if a file is unusable or cut short, or peers would reject it
   */
  LoadedTls renewed(Use use) throws IOException;

  /** Makes new connections use these files. */
  void install() throws IOException;
}
