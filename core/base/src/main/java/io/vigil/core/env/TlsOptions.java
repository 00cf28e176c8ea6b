package io.vigil.core.env;

import java.util.List;

/**
 * What connections over TLS are made with. Files are PEM; what is not wanted is null.
 *
 * @param own certificate and key of what listens, and of what connects unless {@code asClient} says
 *     otherwise; null in a process that only connects
 * @param asClient certificate and key of what connects; may be null
 * @param authorityFile certificates of those that sign peers' certificates
 * @param authorityDirectory a folder of such files
 * @param parametersFile a group for the exchange of keys by Diffie and Hellman
 * @param protocols names such as {@code TLSv1.3}, by blanks; null for TLS 1.2 and 1.3
 * @param ciphers of TLS 1.2, as OpenSSL writes them
 * @param cipherSuites of TLS 1.3, by colons
 * @param clients whether who connects must show a certificate
 * @param prefersOwnOrder the first of our ciphers that both know is taken, not of the peer's
 * @param cachedSessions sessions kept so that their peers come back quickly; -1 for none
 * @param cacheSeconds how long they are kept
 * @param peerNames what a dialed peer's certificate may name instead of its address; null if it may
 *     have any name
 */
public record TlsOptions(
    KeyPair own,
    KeyPair asClient,
    String authorityFile,
    String authorityDirectory,
    String parametersFile,
    String protocols,
    String ciphers,
    String cipherSuites,
    Clients clients,
    boolean prefersOwnOrder,
    int cachedSessions,
    int cacheSeconds,
    List<String> peerNames) {
  /** Whether who connects must show a certificate. */
  public enum Clients {
    NEED_NONE,
    MAY_SHOW_ONE,
    MUST_SHOW_ONE
  }

  /** Files of a certificate, with its chain, and of its key; {@code password} opens the key. */
  public record KeyPair(String certificateFile, String keyFile, String password) {}
}
