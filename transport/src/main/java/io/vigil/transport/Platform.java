package io.vigil.transport;

import java.io.File;
import java.lang.ProcessBuilder.Redirect;

/** The differences between Unix and Windows that matter to Vigil. */
public final class Platform {
  /** Whether there are POSIX permissions and signals, and directories can be fsynced. */
  public static final boolean POSIX = File.separatorChar == '/';

  private Platform() {}

  /** Standard input for a child process that is to read nothing. */
  public static Redirect noInput() {
    return Redirect.from(Redirect.DISCARD.file());
  }

  /** A path as {@code core} expects it: separated by slashes, one character per byte. */
  static String corePath(String path) {
    return SystemText.encoded(path.replace(File.separatorChar, '/'));
  }
}
