package io.vigil.cli.cluster;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import java.io.IOException;

/**
 * How servers are reached, all in the same way.
 *
 * @param user who to be; null for the default user
 * @param password null for none
 */
public record Access(Connector connector, String user, byte[] password) {
  /** Makes connections. */
  public interface Connector {
    RedisConnection open(Address.Tcp address) throws IOException;
  }
}
