package io.vigil.admin.client;

import java.io.IOException;

/** A server has dropped a plain connection, and speaks TLS on that port. */
public final class TlsRequiredException extends IOException {
  private static final long serialVersionUID = 1L;

  TlsRequiredException(Address address, IOException cause) {
    super(address + " requires TLS. Add --tls, and --cacert with its CA's certificate", cause);
  }
}
