package io.vigil.core.persist.aof;

import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import java.io.IOException;

/**
 * The lock that keeps a second server in a directory from using the first one's AOF.
 *
 * <p>A server takes it after it has bound its ports, and releases it before it closes them. So the
 * next process of the same server always gets it, however closely it follows.
 */
public final class AofLock {
  private final Env env;
  private final String path;
  private boolean denied;

  AofLock(Env env, String fileName) {
    this.env = env;
    this.path = fileName + ".lock";
  }

  /** False if another server has the lock. A directory that cannot be locked counts as free. */
  public boolean take() {
    try {
      env.disk().lock(path);
      return true;
    } catch (IOException e) {
      env.log().verbose("Cannot lock " + path + ": " + e.getMessage());
      return !String.valueOf(e.getMessage()).contains(Disk.LOCKED);
    }
  }

  /** This server neither reads nor writes the AOF until it is restarted. */
  public void deny() {
    denied = true;
  }

  public boolean isDenied() {
    return denied;
  }

  void requireNotDenied() throws IOException {
    if (denied) {
      throw new IOException("another server in this directory uses that AOF");
    }
  }

  public void release() {
    try {
      env.disk().unlock(path);
    } catch (IOException e) {
      env.log().notice("Cannot unlock " + path + ": " + e.getMessage());
    }
  }
}
