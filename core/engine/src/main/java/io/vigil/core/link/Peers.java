package io.vigil.core.link;

import io.vigil.core.base.Address;
import java.util.Map;

/**
 * The processes that a node trusts with a password, and with which one.
 *
 * @param self as the others know this node; the host is empty if it does not know its own
 * @param secrets null outside a self-managed group, whose nodes send each other no password
 */
public record Peers(Address self, Map<Address, Credentials> logins, NodeProof.Secrets secrets) {
  public Peers(Address self, Map<Address, Credentials> logins) {
    this(self, logins, null);
  }
}
