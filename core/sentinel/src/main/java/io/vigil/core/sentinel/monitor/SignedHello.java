package io.vigil.core.sentinel.monitor;

import io.vigil.core.sentinel.net.HelloMessage;

/**
 * A hello with a signature by the group's {@code auth-pass}, for a stranded Sentinel. That one
 * reaches no data node, so it knows no other Sentinel's address. Stock Sentinels ignore the
 * message.
 *
 * <pre>
 *   vigil-direct signature hello
 * </pre>
 */
public record SignedHello(String signature, String hello) {
  private static final String PREFIX = "vigil-direct ";

  /** Null if the group has no password. */
  static SignedHello of(MonitoredPrimary primary, HelloMessage hello) {
    String password = primary.options().authPassword();
    return password == null || password.isEmpty()
        ? null
        : new SignedHello(primary.sentinel().signer.sign(password, hello.encode()), hello.encode());
  }

  /** Any other message is a hello with an empty signature. */
  public static SignedHello parse(String message) {
    String[] parts = message.split(" ", 3);
    return message.startsWith(PREFIX) && parts.length == 3
        ? new SignedHello(parts[1], HelloChannel.decode(parts[2]))
        : new SignedHello("", message);
  }

  String encode() {
    return PREFIX + signature + " " + HelloChannel.encode(hello);
  }

  /** True if it was signed with the password of this group, which must have one. */
  public boolean isValidFor(MonitoredPrimary primary) {
    return primary.sentinel().signer.verifies(primary.options().authPassword(), hello, signature);
  }
}
