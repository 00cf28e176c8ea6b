package io.vigil.it;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import java.io.IOException;

/** Single questions to a server on loopback, each on a connection of its own. */
public final class Resp {

  private Resp() {}

  /** Asks; an error is a reply as any other. */
  public static Reply ask(int port, String... words) throws IOException {
    try (RedisConnection connection = open(port)) {
      return connection.call(words);
    }
  }

  /** Asks with a password; null for none. */
  public static Reply askWith(String password, int port, String... words) throws IOException {
    try (RedisConnection connection = open(port)) {
      if (password != null) {
        connection.call("AUTH", password);
      }
      return connection.call(words);
    }
  }

  /** The text of a reply. */
  public static String text(int port, String... words) throws IOException {
    return ask(port, words).utf8();
  }

  /** A field of a node's INFO, "" if it is not there. */
  public static String info(int port, String field) throws IOException {
    return field(text(port, "INFO", "everything"), field);
  }

  public static String field(String info, String field) {
    for (String line : info.split("\r\n")) {
      if (line.startsWith(field + ":")) {
        return line.substring(field.length() + 1);
      }
    }
    return "";
  }

  private static RedisConnection open(int port) throws IOException {
    return RedisConnection.open(new Address.Tcp("127.0.0.1", port), Await.PATIENCE_MS);
  }
}
