package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import io.vigil.transport.TlsClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * How the doctor connects.
 *
 * @param tls null for plain TCP
 * @param inspector accepts any certificate, so that an expired one can be read; carries no commands
 * @param authorityFile the CA certificates, or null
 * @param insider null for the command line; otherwise it has the logins
 */
public record Access(
    Login login,
    Login sentinelLogin,
    TlsClient tls,
    TlsClient inspector,
    String authorityFile,
    Insider insider) {
  public static final int TIMEOUT_MS = 3000;
  private static final int SILENT_TIMEOUT_MS = 300;

  /** Both may be null. */
  public record Login(String user, byte[] password) {}

  public Access(
      Login login, Login sentinelLogin, TlsClient tls, TlsClient inspector, String authorityFile) {
    this(login, sentinelLogin, tls, inspector, authorityFile, null);
  }

  public boolean mayDial(Address address) {
    return insider == null || insider.loginFor(address) != null;
  }

  /** Nodes that a console knows to be silent must not hold back its figures of the others. */
  public int timeoutMs(Address address) {
    return insider != null && insider.isSilent(address) ? SILENT_TIMEOUT_MS : TIMEOUT_MS;
  }

  public Address route(Address address) {
    return insider == null ? address : insider.route(address);
  }

  private List<Login> logins(Address address, boolean sentinel) {
    if (insider != null) {
      return List.of(insider.loginFor(address));
    }
    return sentinel ? List.of(sentinelLogin) : Stream.of(login, sentinelLogin).distinct().toList();
  }

  /** Why a node says NOAUTH, and what to do. */
  String loginProblem() {
    return login.password == null
        ? "It needs a password. Pass it with -a, --askpass or REDISCLI_AUTH."
        : "It refused the login. Check the password and --user.";
  }

  private RedisConnection connect(Address address, int timeoutMs) throws IOException {
    if (tls != null && address instanceof Address.Tcp tcp) {
      return RedisConnection.open(tcp, tls, timeoutMs).verifyName();
    }
    return insider == null
        ? RedisConnection.openWithoutTls(address, timeoutMs)
        : RedisConnection.open(address, timeoutMs);
  }

  /** A refused login shows at the first command, since some members may need no password. */
  public RedisConnection open(Address address, boolean sentinel) throws IOException {
    return open(address, sentinel, timeoutMs(address));
  }

  /** With another timeout for connecting and for each read. */
  public RedisConnection open(Address address, boolean sentinel, int timeoutMs) throws IOException {
    RedisConnection connection = connect(route(address), timeoutMs).closingInDoubt();
    try {
      if (insider != null && insider.proves(address, connection)) {
        return connection;
      }
      for (Login each : logins(address, sentinel)) {
        if (each.password != null
            && connection.call(RedisConnection.authentication(each.user, each.password))
                instanceof Reply.Simple) {
          break;
        }
      }
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }
}
