package io.vigil.admin.tool;

import io.vigil.core.base.Numbers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code redis[s]://[[user]:password@][host[:port]][/database]}, with percent escapes in user and
 * password. The scheme may also be {@code valkey[s]}, and the host an IPv6 address in brackets.
 */
final class ServerUri {
  private static final Pattern SCHEME = Pattern.compile("(?i)(?:redis|valkey)(s)?://");
  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([^\\]]+)]|([^:\\[]*))(?::([^:]*))?");

  /** SNI takes neither an IP address nor a name with an underscore. */
  private static final Pattern DNS_NAME =
      Pattern.compile("(?i)([a-z\\d]+[.-]+)*\\d*[a-z][a-z\\d]*(-+\\d+)*");

  private ServerUri() {}

  /** Sets what the URI names; what it leaves out keeps its value. */
  static void apply(String uri, ConnectionOptions options) {
    Matcher scheme = SCHEME.matcher(uri);
    if (!scheme.lookingAt()) {
      throw new CliExit(1, "Invalid URI scheme");
    }
    options.tls |= scheme.group(1) != null;
    String rest = uri.substring(scheme.end());
    int at = rest.lastIndexOf('@');
    if (at >= 0) {
      credentials(rest.substring(0, at), options);
      rest = rest.substring(at + 1);
    }
    int slash = rest.indexOf('/');
    String hostAndPort = slash >= 0 ? rest.substring(0, slash) : rest;
    if (!hostAndPort.isEmpty()) {
      address(hostAndPort, options);
    }
    if (scheme.group(1) != null && DNS_NAME.matcher(options.host).matches()) {
      options.uriServerName = options.host;
    }
    if (slash >= 0 && slash + 1 < rest.length()) {
      options.database = (int) Numbers.leadingLong(rest.substring(slash + 1));
    }
  }

  private static void address(String text, ConnectionOptions options) {
    Matcher parts = ADDRESS.matcher(text);
    if (text.contains(",") && (!parts.matches() || parts.start(3) < text.lastIndexOf(','))) {
      options.host = text; // A list as for -h. A single port at its end applies to all hosts.
      return;
    }
    if (!parts.matches()) {
      throw new CliExit(
          1, "Invalid address in the URI. Write an IPv6 address in brackets: redis://[::1]:6379");
    }
    // The % before a zone is itself escaped.
    options.host = parts.group(1) != null ? parts.group(1).replace("%25", "%") : parts.group(2);
    if (parts.group(3) != null) {
      options.port = (int) Numbers.leadingLong(parts.group(3));
    }
  }

  private static void credentials(String text, ConnectionOptions options) {
    int colon = text.indexOf(':');
    if (colon >= 0) {
      options.user = new String(percentDecoded(text.substring(0, colon)), StandardCharsets.UTF_8);
    }
    options.password = percentDecoded(text.substring(colon + 1));
  }

  private static byte[] percentDecoded(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] != '%') {
        out.write(bytes[i]);
        continue;
      }
      int high = i + 2 < bytes.length ? Character.digit(bytes[i + 1], 16) : -1;
      int low = i + 2 < bytes.length ? Character.digit(bytes[i + 2], 16) : -1;
      if (high < 0 || low < 0) {
        throw new CliExit(1, "Illegal character in URI encoding");
      }
      out.write(high * 16 + low);
      i += 2;
    }
    return out.toByteArray();
  }
}
