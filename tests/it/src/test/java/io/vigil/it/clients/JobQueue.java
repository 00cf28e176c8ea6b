package io.vigil.it.clients;

import java.io.IOException;
import java.util.Set;

/** A running producer and worker of numbered jobs, built on one client library. */
interface JobQueue extends AutoCloseable {
  Set<String> acknowledged() throws IOException;

  Set<String> done() throws IOException;

  /** Fails if the producer or the worker has died. */
  void assertAlive() throws IOException;

  /** Returns once the producer has ended. */
  void stopProducing() throws IOException;

  @Override
  void close();
}
