package io.vigil.core.script;

import java.util.List;

/** The form in which FUNCTION DUMP hands libraries out: that of a data file. */
public interface LibraryPayload {
  /** A payload of these sources. */
  byte[] of(List<byte[]> sources);

  /**
   * The sources in a payload.
   *
   * @throws io.vigil.core.spec.CommandError when it is none, or unpacks to more than {@code
   *     mostBytes}
   */
  List<byte[]> read(byte[] payload, long mostBytes);
}
