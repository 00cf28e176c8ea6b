package io.vigil.core.link;

import io.vigil.core.base.Address;
import java.util.Map;

/**
 * The processes that a node trusts with a password, and with which one.
 *
 * @param self as the others know this node; the host is empty if it does not know its own
 */
public record Peers(Address self, Map<Address, Credentials> logins) {}
