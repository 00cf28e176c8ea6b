package io.vigil.core.spec;

/** Where a command comes from: it decides which guards apply. */
public enum Origin {
  /** A client's connection: every guard applies. */
  CLIENT,
  /** The link to our primary: it must be obeyed. */
  PRIMARY_LINK,
  /** A node whose slots come here, with their keys: it must be obeyed. */
  SLOT_SOURCE,
  /** A file being loaded: it must be obeyed. */
  LOADING,
  /** A script. */
  SCRIPT;

  /** True for a stream from another server, which can be given up where it cannot be followed. */
  public boolean isLink() {
    return this == PRIMARY_LINK || this == SLOT_SOURCE;
  }

  /** True for the sources whose commands were accepted elsewhere and must not be refused here. */
  public boolean mustObey() {
    return isLink() || this == LOADING;
  }
}
