package io.vigil.core.sentinel.net;

import io.vigil.core.base.Address;
import io.vigil.core.base.NumericAddress;
import io.vigil.core.env.Dns;
import io.vigil.core.env.Timers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What host names stand for, so that a node which one Sentinel knows by name and another by address
 * is one node. A name is looked up when it is first met; each connection to it tells anew.
 *
 * <p>Names move, so one that is in use is looked up again every second.
 */
public final class HostNames {
  private static final int ASK_AGAIN_MS = 1_000;

  private final Dns dns;
  private final Timers timers;
  private final BooleanSupplier allowed;
  private final Map<String, String> numeric = new LinkedHashMap<>();
  private final Set<String> underWay = new HashSet<>();

  /** The last DNS answer. A name with several addresses may have been reached at another one. */
  private final Map<String, String> resolved = new HashMap<>();

  /** Names whose last known address may by now belong to another host. */
  private final Set<String> doubtful = new HashSet<>();

  /** Names are looked up only while {@code allowed} says so. */
  public HostNames(Dns dns, Timers timers, BooleanSupplier allowed) {
    this.dns = dns;
    this.timers = timers;
    this.allowed = allowed;
  }

  /** {@code host} has been reached at {@code address}. */
  public void found(String host, String address) {
    if (!NumericAddress.isValid(host)) {
      moved(key(host), address);
    }
  }

  private void moved(String name, String address) {
    String before = numeric.put(name, address);
    if (before != null && !before.equals(address)) {
      numeric.forEach(
          (other, known) -> {
            if (known.equals(address)) {
              doubtful.add(other);
            }
          });
    }
    doubtful.remove(name);
  }

  /** The numeric address of {@code host}; while that is not known, {@code host} itself. */
  public String numeric(String host) {
    return isKnown(host) ? numeric.getOrDefault(key(host), host) : host;
  }

  /** False for a name that is yet to be looked up: that begins now, if it may. */
  public boolean isKnown(String host) {
    if (NumericAddress.isValid(host)) {
      return true;
    }
    if (allowed.getAsBoolean() && underWay.add(key(host))) {
      dns.resolve(host, (address, unused) -> answered(host, address));
    }
    return numeric.containsKey(key(host)); // an answer may come at once
  }

  private void answered(String host, String address) {
    String name = key(host);
    timers.schedule(ASK_AGAIN_MS, () -> underWay.remove(name));
    if (address == null) {
      doubtful.add(name);
      return;
    }
    String before = resolved.put(name, address);
    boolean unchanged = before == null || before.equals(address);
    moved(name, unchanged ? numeric.getOrDefault(name, address) : address);
  }

  private static String key(String host) {
    return host.toLowerCase(Locale.ROOT);
  }

  /** True when both are one place, by all that is known of names. */
  public boolean areSame(Address one, Address other) {
    return one.port() == other.port()
        && (one.host().equalsIgnoreCase(other.host())
            || (numeric(one.host()).equalsIgnoreCase(numeric(other.host()))
                && !mayDiffer(one.host(), other.host())));
  }

  /** Two names are aliases only while both are known to resolve to their common address. */
  private boolean mayDiffer(String one, String other) {
    return !NumericAddress.isValid(one)
        && !NumericAddress.isValid(other)
        && (doubtful.contains(key(one)) || doubtful.contains(key(other)));
  }
}
