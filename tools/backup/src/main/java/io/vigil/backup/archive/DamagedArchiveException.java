package io.vigil.backup.archive;

import java.io.IOException;

/** An object is not what was written. The message names it. */
public final class DamagedArchiveException extends IOException {
  private static final long serialVersionUID = 1L;

  public DamagedArchiveException(String object, String problem) {
    super(object + " " + problem);
  }
}
