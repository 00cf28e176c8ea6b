package io.vigil.core.persist.store;

import io.vigil.core.config.Settings;
import io.vigil.core.env.FileKeeper.Protection;
import java.util.function.Function;

/**
 * The state files that a node keeps beside its data. {@link FileWatch} and the table in {@code
 * docs/reference/files.md} are derived from this list.
 */
public enum Sidecar {
  STATE(".state", Protection.EXACT),
  SHARED(".shared", Protection.EXACT),
  SHARED_CHANGES(SHARED::path, ".changes", Protection.EXACT),
  LAG(".lag", Protection.EXACT),
  VOTER(".voter", Protection.EXACT),
  ACKNOWLEDGED(VOTER::path, ".ack", Protection.EXACT),
  FOUNDED(VOTER::path, ".founded", Protection.EXACT),
  EPOCH(settings -> "vigil-epoch-" + settings.announcedPort(), "", Protection.EXACT),
  NODES(settings -> settings.clusterConfigFile.get(), "", Protection.EDITABLE),
  NODES_LOCK(NODES::path, ".lock", Protection.EXACT),
  REPAIR(".repair", Protection.EXACT),
  MEMBER(".member", Protection.EXACT),
  COPY(".copy", Protection.EXACT),
  LAST_HOLDER(".last-holder", Protection.EXACT),
  STOPPED(".stopped", Protection.EXACT),
  HANDOVER(".handover", Protection.EXACT),
  SUCCESSOR(".successor", Protection.EXACT),
  ROLE(".role", Protection.EXACT),
  REPLICAS(".replicas", Protection.EXACT),
  SOURCE(".source", Protection.EXACT),
  DISPUTED(".disputed", Protection.EXACT),
  RESTORED(".restored", Protection.EXACT),
  /** A save appends to it, which must not look like a foreign change. */
  SAVED(".saved", Protection.EDITABLE);

  /** Gives the name to which the suffix is added. */
  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Function<Settings, String> stem;

  public final String suffix;
  final Protection protection;

  Sidecar(String suffix, Protection protection) {
    this(settings -> settings.dbFilename.get(), suffix, protection);
  }

  Sidecar(Function<Settings, String> stem, String suffix, Protection protection) {
    this.stem = stem;
    this.suffix = suffix;
    this.protection = protection;
  }

  public String path(Settings settings) {
    return stem.apply(settings) + suffix;
  }

  static Protection protectionOf(String path, Settings settings) {
    for (Sidecar file : values()) {
      if (file.path(settings).equals(path)) {
        return file.protection;
      }
    }
    return Protection.NONE;
  }
}
