package io.vigil.cli.up;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.NodeLogin;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.NodeClient;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.NodeProof;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.SharedState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Short questions to members, each on a connection of its own that waits no longer than a moment.
 */
final class Admin implements NodeClient<Member, RuntimeException> {
  static final String MASTER_NAME = "mymaster";
  private static final int TIMEOUT_MS = 1000;

  private final String password;

  /**
   * Remembers how to authenticate.
   *
   * @param password of every member, or null
   */
  Admin(String password) {
    this.password = password;
  }

  /** An authenticated connection whose reads wait at most the given time (0: for ever). */
  RedisConnection connect(Member member, int timeoutMs) throws IOException {
    RedisConnection connection = RedisConnection.open(member.address(), timeoutMs);
    try {
      if (!acceptsOwnKey(member, connection)
          && password != null
          && connection.call("AUTH", password) instanceof Reply.Failure failure) {
        throw new IOException("AUTH failed: " + failure.utf8());
      }
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  /** A node that shares its users takes its own key, whatever the password has been changed to. */
  private static boolean acceptsOwnKey(Member member, RedisConnection connection)
      throws IOException {
    Path file = member.directory().resolve("dump.rdb.shared");
    String text = Files.isReadable(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    NodeProof.Secrets own = SharedState.ownLoginIn(text);
    if (own != null && member.address() instanceof Address.Tcp address) {
      return NodeLogin.prove(connection, address, own).isAdmitted();
    }
    String key = SharedState.nodeKeyIn(text);
    return key != null && "OK".equals(connection.call("AUTH", Credentials.NODE_USER, key).utf8());
  }

  /** True if the member runs, but with another password than this one. */
  boolean refusesPassword(Member member) {
    try (RedisConnection connection = RedisConnection.open(member.address(), TIMEOUT_MS)) {
      Reply reply = password == null ? connection.call("PING") : connection.call("AUTH", password);
      return reply instanceof Reply.Failure failure
          && failure.utf8().matches("(NOAUTH|WRONGPASS|ERR AUTH) .*");
    } catch (IOException e) {
      return false;
    }
  }

  /** Nil if the member does not answer. */
  @Override
  public Reply call(Member member, String... command) {
    try (RedisConnection connection = connect(member, TIMEOUT_MS)) {
      return connection.call(command);
    } catch (IOException down) {
      return Reply.NIL;
    }
  }

  /** The port of the primary that the first answering Sentinel names, 0 if none answers. */
  int primaryPort(List<Member> sentinels) {
    for (Member sentinel : sentinels) {
      Reply reply = call(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER_NAME);
      if (reply.elements().size() == 2) {
        return Integer.parseInt(reply.elements().get(1).utf8());
      }
    }
    return 0;
  }
}
