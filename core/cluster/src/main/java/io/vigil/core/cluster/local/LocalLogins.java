package io.vigil.core.cluster.local;

import java.util.List;

/** The local server's passwords, as far as they decide who may join its cluster. */
public interface LocalLogins {
  /** True unless its clients can work without logging in. */
  boolean needsPassword();

  /** The hashes of the passwords that allow CLUSTER MEET, the default user's first. */
  List<String> meetPasswordHashes();

  /** True if an operator or a replica has lately logged in from this IP address. */
  boolean hasLoginFrom(String host);
}
