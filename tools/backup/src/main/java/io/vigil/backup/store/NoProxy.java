package io.vigil.backup.store;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code NO_PROXY}: domains, addresses and CIDR ranges, or {@code *}. No name is resolved. */
final class NoProxy {
  private static final Pattern PORT = Pattern.compile("([^:]+|\\[.*]):(\\d{1,5})");
  private static final Pattern RANGE = Pattern.compile("(.+)/(\\d{1,3})");
  private static final String OCTET = "(25[0-5]|(2[0-4]|1\\d|[1-9])?\\d)";
  private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

  private NoProxy() {}

  static boolean covers(String list, URI target) {
    String host = target.getHost().toLowerCase(Locale.ROOT);
    int usualPort = target.getScheme().equals("https") ? 443 : 80;
    int port = target.getPort() < 0 ? usualPort : target.getPort();
    return Stream.of(list.toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .anyMatch(entry -> matches(entry, host, port));
  }

  private static boolean matches(String entry, String host, int port) {
    Matcher withPort = PORT.matcher(entry);
    if (withPort.matches()) {
      return Integer.parseInt(withPort.group(2)) == port && matches(withPort.group(1), host, port);
    }
    if (entry.equals("*")) {
      return true;
    }
    byte[] address = literal(host);
    if (address == null) {
      return ("." + host).endsWith("." + entry.replaceFirst("^\\*?\\.", ""));
    }
    Matcher range = RANGE.matcher(entry);
    byte[] network = literal(range.matches() ? range.group(1) : entry);
    int hostBits = range.matches() ? 8 * address.length - Integer.parseInt(range.group(2)) : 0;
    return network != null
        && network.length == address.length
        && new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= hostBits;
  }

  /** Null unless the text is an IP address. */
  private static byte[] literal(String text) {
    try {
      if (text.contains(":")) {
        return InetAddress.getByName(text.startsWith("[") ? text : "[" + text + "]").getAddress();
      }
      return IPV4.matcher(text).matches() ? InetAddress.getByName(text).getAddress() : null;
    } catch (UnknownHostException malformed) {
      return null;
    }
  }
}
