package io.vigil.transport;

import io.vigil.core.env.Dns;
import io.vigil.core.env.Offload;
import java.net.InetAddress;
import java.security.Security;

/**
 * The system's resolver, asked outside the core since it may take seconds.
 *
 * <p>A node that comes back may have another address. The JDK would go on with the old one for half
 * a minute; under the launcher, where the process is ours alone, it asks anew each time. Inside an
 * application, an {@link UncachedResolver} does.
 */
final class SystemDns implements Dns {
  /** Set by the launcher: the setting behind it is one of the whole JVM. */
  private static final String ASKS_ANEW = "vigil.dns.asksAnew";

  private final Offload offload;
  private final boolean asksAnew = Boolean.getBoolean(ASKS_ANEW);

  SystemDns(Offload offload) {
    this.offload = offload;
    if (asksAnew) {
      // The JDK reads these once, at its first lookup, which may be for a bind address.
      Security.setProperty("networkaddress.cache.ttl", "0");
      Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
  }

  @Override
  public void resolve(String host, Answer answer) {
    InetAddress literal = Addresses.literal(host);
    if (literal != null) {
      answer.resolved(Addresses.numeric(literal), null);
      return;
    }
    // A lane per name: one that hangs does not hold up the others.
    offload.submit(
        "dns " + host,
        () ->
            Addresses.numeric(
                asksAnew ? InetAddress.getByName(host) : UncachedResolver.ofJvm().resolve(host)),
        (address, failure) -> answer.resolved(address, failure == null ? null : Dns.UNKNOWN_HOST));
  }
}
