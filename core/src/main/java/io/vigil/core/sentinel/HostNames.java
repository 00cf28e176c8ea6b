package io.vigil.core.sentinel;

import io.vigil.core.base.NumericAddress;
import io.vigil.core.env.Dns;
import io.vigil.core.env.Timers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What host names stand for, so that a node which one Sentinel knows by name and another by address
 * is one node. A name is looked up when it is first met; each connection to it tells anew.
 */
final class HostNames {
  private static final int ASK_AGAIN_MS = 1_000;

  private final Dns dns;
  private final Timers timers;
  private final BooleanSupplier allowed;
  private final Map<String, String> numeric = new HashMap<>();
  private final Set<String> underWay = new HashSet<>();

  /** Names are looked up only while {@code allowed} says so. */
  HostNames(Dns dns, Timers timers, BooleanSupplier allowed) {
    this.dns = dns;
    this.timers = timers;
    this.allowed = allowed;
  }

  /** {@code host} has been reached at {@code address}. */
  void found(String host, String address) {
    if (!NumericAddress.isValid(host)) {
      numeric.put(key(host), address);
    }
  }

  /** The numeric address of {@code host}; while that is not known, {@code host} itself. */
  String numeric(String host) {
    return isKnown(host) ? numeric.getOrDefault(key(host), host) : host;
  }

  /** False for a name that is yet to be looked up: that begins now, if it may. */
  boolean isKnown(String host) {
    if (NumericAddress.isValid(host) || numeric.containsKey(key(host))) {
      return true;
    }
    if (allowed.getAsBoolean() && underWay.add(key(host))) {
      dns.resolve(host, (address, unused) -> answered(host, address));
    }
    return numeric.containsKey(key(host)); // an answer may come at once
  }

  private void answered(String host, String address) {
    if (address != null) {
      underWay.remove(key(host));
      numeric.putIfAbsent(key(host), address);
    } else {
      timers.schedule(ASK_AGAIN_MS, () -> underWay.remove(key(host)));
    }
  }

  private static String key(String host) {
    return host.toLowerCase(Locale.ROOT);
  }

  /** True when both are one place, by all that is known of names. */
  boolean areSame(Address one, Address other) {
    return one.port() == other.port()
        && (one.host().equalsIgnoreCase(other.host())
            || numeric(one.host()).equalsIgnoreCase(numeric(other.host())));
  }
}
