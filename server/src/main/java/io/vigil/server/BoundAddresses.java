package io.vigil.server;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** The local addresses that {@code bind} names. A wildcard socket of the JDK accepts more. */
final class BoundAddresses {
  private final List<InetAddress> addresses = new ArrayList<>();

  BoundAddresses(List<String> bind) throws UnknownHostException {
    for (String entry : bind) {
      String host = entry.startsWith("-") ? entry.substring(1) : entry;
      addresses.add(
          InetAddress.getByName(
              switch (host) {
                case "*" -> "0.0.0.0";
                case "::*" -> "::";
                default -> host;
              }));
    }
  }

  boolean contains(InetAddress local) {
    return addresses.stream()
        .anyMatch(
            each -> each.isAnyLocalAddress() ? isIpv4(each) == isIpv4(local) : each.equals(local));
  }

  private static boolean isIpv4(InetAddress address) {
    return address instanceof Inet4Address;
  }
}
