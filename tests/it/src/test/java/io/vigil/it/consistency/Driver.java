package io.vigil.it.consistency;

import java.io.IOException;
import java.util.List;

/**
 * A client library. Its automatic retries are not used: a command that is sent again after a lost
 * reply can run twice, whatever the server promises.
 */
interface Driver extends AutoCloseable {
  /** Lets the library find the primary. Under Sentinel, also checks the node's ROLE. */
  Link connect(int timeoutMs) throws IOException;

  @Override
  void close();

  /** One connection. */
  interface Link extends AutoCloseable {
    /** Pipelines the commands and returns their replies in the history's notation. */
    List<String> call(List<String[]> commands) throws IOException;

    @Override
    void close();
  }
}
