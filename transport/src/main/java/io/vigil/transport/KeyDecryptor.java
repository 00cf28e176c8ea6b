package io.vigil.transport;

import java.io.IOException;

/**
 * A service for key encryption schemes that the JDK lacks. The server provides it; embed does not.
 */
public interface KeyDecryptor {
  /** Turns a DER-encoded encrypted PKCS#8 key into a plain one. */
  byte[] decrypt(byte[] encrypted, String password) throws IOException;
}
