package io.vigil.server;

import io.vigil.core.config.ConfigError;
import io.vigil.core.env.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs a self-managed group inside the server whose work is recorded for the AOT cache. That server
 * cannot be in a group itself, and a first failover in code that the cache lacks is many times
 * slower. {@code dev/Train.java} drives the group.
 */
final class TrainingGroup {
  private TrainingGroup() {}

  /**
   * Starts a node for each loopback address in {@code VIGIL_TRAIN_GROUP}, only in a training run.
   */
  static void startIfAsked(Log log, Path directory, boolean allowsIoUring) {
    String list = System.getenv("VIGIL_TRAIN_GROUP");
    if (list == null || System.getenv("VIGIL_TRAIN") == null) {
      return;
    }
    for (String address : list.split(" ", -1)) {
      String port = address.substring(address.lastIndexOf(':') + 1);
      String configuration = "bind 127.0.0.1\nport " + port + "\nvigil-group " + list;
      Thread.ofPlatform()
          .daemon()
          .name("vigil-training-" + port)
          .start(() -> serve(log, directory.resolve(port), configuration, allowsIoUring));
    }
  }

  private static void serve(Log log, Path directory, String configuration, boolean allowsIoUring) {
    ScratchNode node =
        new ScratchNode(failure -> log.warning("A training node failed: " + failure));
    try {
      node.open(Files.createDirectory(directory), configuration, allowsIoUring);
    } catch (IOException | ConfigError e) {
      log.warning("A training node did not start: " + e.getMessage());
      node.stop();
    }
    node.run();
  }
}
