package io.vigil.it.security;

import org.junit.jupiter.api.Tag;

/** Repeats the TLS tests with the fallback provider. */
@Tag("slow")
class JdkTlsIT extends TlsIT {
  @Override
  boolean forcesJdk() {
    return true;
  }
}
