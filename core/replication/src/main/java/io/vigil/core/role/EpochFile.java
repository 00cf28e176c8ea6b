package io.vigil.core.role;

import io.vigil.core.base.Latin1;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;

/**
 * What a node has promised to its managers, as one line with the fields below. Its name has the
 * node's port, because several nodes may share a directory.
 */
final class EpochFile {
  /** No run publishes more in-sync sets than this. */
  private static final long VERSIONS_PER_RUN = 1 << 24;

  private final Env env;
  private final Settings settings;

  // The latest {@link Fence}: its epoch, its leader, and when it expires by the wall clock.
  long epoch;
  String leader = "";
  long expiryMs;

  /** How many Sentinels must store this node's in-sync set; 0 if none has bound it. */
  long quorum;

  /** Above the versions of all earlier runs, even if the clock has been set back. */
  long firstVersion;

  /** True while the file lacks what the last save was to write. */
  boolean hasFailed;

  EpochFile(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  void load() {
    firstVersion = env.clock().wallMs();
    String text = new MarkerFile(env, path()).read();
    if (text == null) {
      return;
    }
    String[] fields = text.strip().split(" ", -1);
    if (fields.length < 3 || Position.number(fields[0]) < 0) {
      env.log().warning("Ignoring " + path() + ": expected an epoch, a leader and an expiry time");
      return;
    }
    epoch = Position.number(fields[0]);
    leader = fields[1];
    expiryMs = Position.number(fields[2]);
    if (fields.length >= 5) {
      quorum = Math.max(0, Position.number(fields[3]));
      firstVersion = Math.max(firstVersion, Position.number(fields[4]) + VERSIONS_PER_RUN);
    }
  }

  /** {@code then} also runs after a failure: a full disk must not prevent a failover. */
  void save(Runnable then) {
    String path = path();
    byte[] line =
        Latin1.bytes(
            epoch + " " + leader + " " + expiryMs + " " + quorum + " " + firstVersion + "\n");
    env.offload()
        .run(
            "fence",
            () -> env.disk().replace(path, path + ".tmp", line),
            failure -> {
              if (failure != null && !hasFailed) {
                env.log().warning("Cannot save " + path + ": " + failure.getMessage());
              }
              hasFailed = failure != null;
              then.run();
            });
  }

  private String path() {
    return Sidecar.EPOCH.path(settings);
  }
}
