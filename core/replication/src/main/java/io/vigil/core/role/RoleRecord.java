package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;

/**
 * Carries the outcome of REPLICAOF NO ONE, or of FAILOVER without a manager, through restarts. The
 * configuration may be read-only or on the command line, so the record names the configured role
 * that it overrides. It ends once the operator sets another role, by a command or in the
 * configuration.
 */
public final class RoleRecord {
  private static final String PRIMARY = "primary";

  private final Replication node;
  private String configured = PRIMARY;
  private boolean exists;

  RoleRecord(Replication node) {
    this.node = node;
  }

  /** Whom this node follows at its start. Null stands for the role of primary. */
  public Address sourceAtStart(Address inConfiguration) {
    configured = text(inConfiguration);
    String text = file().read();
    exists = text != null;
    if (!exists) {
      return inConfiguration;
    }
    String[] roles = text.split(" ", -1);
    boolean applies =
        roles.length == 2
            && roles[0].equals(configured)
            && (roles[1].equals(PRIMARY) || Address.parse(roles[1]) != null)
            && !node.settings.vigilGroup.isSet()
            && !node.settings.clusterEnabled.get();
    if (!applies) {
      clear();
      return inConfiguration;
    }
    Address source = Address.parse(roles[1]);
    node.log()
        .notice(
            (source == null
                    ? "FAILOVER or REPLICAOF NO ONE has made this node the primary"
                    : "FAILOVER has made this node a replica of " + source)
                + ", which overrides its configured role until the next REPLICAOF.");
    return source;
  }

  /**
   * One of those commands has given this node its present role. Managers record a FAILOVER
   * themselves, but a promotion by hand usually means that they are gone.
   */
  void save(boolean byHand) {
    String role = text(node.role.primary());
    if (role.equals(configured) || (!byHand && node.lineage.isManaged())) {
      clear();
    } else {
      exists = true;
      file().set(configured + " " + role);
    }
  }

  /** The configuration file names the present role now. */
  public void configurationRewritten() {
    if (!node.role.isFetching()) {
      configured = text(node.role.primary());
      clear();
    }
  }

  void clear() {
    if (exists) {
      exists = false;
      file().set(null);
    }
  }

  private static String text(Address source) {
    return source == null ? PRIMARY : source.joined();
  }

  private MarkerFile file() {
    return new MarkerFile(node.env, Sidecar.ROLE.path(node.settings));
  }
}
