package io.vigil.core.lifecycle;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Address;
import io.vigil.core.cluster.Cluster;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.backup.Backup;
import io.vigil.core.persist.load.DataLoader;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.role.Replication;

/**
 * Starts and stops a server's subsystems in order: users, role, data, then timers and links.
 *
 * @param cluster null unless cluster mode is enabled
 */
public record Lifecycle(
    Env env,
    Settings settings,
    AccessControl access,
    Keyspace keyspace,
    DataLoader loader,
    AppendOnlyFile appendOnlyFile,
    Backup backup,
    Propagation propagation,
    ReplicationStream stream,
    Replication replication,
    Cluster cluster,
    RoleEffects role,
    Eviction eviction,
    Housekeeper housekeeper)
    implements DataLoader.Owner {

  public void start(Runnable ready) {
    access.ensureLoaded();
    eviction.logLimit(env.log());
    if (settings.replicaOf.host() != null) {
      replication.role.startAsReplica(
          new Address(settings.replicaOf.host(), settings.replicaOf.port()));
    }
    if (cluster != null) {
      try {
        cluster.open();
      } catch (ConfigError e) {
        throw new IllegalStateException(e.getMessage(), e);
      }
      cluster.restoreRole();
    }
    role.start();
    loader.loadAtStart(replication.role.isReplica(), this, ready);
  }

  @Override
  public void expired(int database, byte[] key) {
    stream.activate();
    propagation.also(database, Propagation.deletion("DEL", key));
    propagation.flushOutsideUnit();
  }

  @Override
  public Position restoring(RestoreId id) {
    return cluster == null || fitsCluster() ? replication.lineage.restoring(id) : null;
  }

  @Override
  public boolean hasPeers(boolean managed) {
    return replication.role.isReplica()
        || isVoter()
        || (cluster == null ? managed : cluster.hasReplicas());
  }

  @Override
  public boolean isVoter() {
    return replication.member.wasVoter();
  }

  @Override
  public void repair(Runnable done) {
    replication.member.beginRepair(done);
  }

  @Override
  public boolean loaded(Position position, DataLoader.Origin origin) {
    replication.member.loaded(position, origin);
    housekeeper.start();
    replication.member.start();
    return cluster == null || joinCluster();
  }

  private boolean joinCluster() {
    if (!fitsCluster()) {
      return false;
    }
    cluster.start();
    return true;
  }

  /** Stops the node if it does not. */
  private boolean fitsCluster() {
    if (hasMisplacedKeys()) {
      env.log()
          .warning(
              "You can't have keys in a DB different than DB 0 when in Cluster mode. Exiting.");
      env.host().exit(1);
      return false;
    }
    return true;
  }

  /** A node of a cluster has keys in one database. */
  private boolean hasMisplacedKeys() {
    for (int i = 1; i < keyspace.databaseCount(); i++) {
      if (keyspace.database(i).size() > 0) {
        return true;
      }
    }
    return false;
  }

  public void stop() {
    housekeeper.stop();
    eviction.stop();
    if (cluster != null) {
      cluster.stop();
    }
    replication.member.stop();
    appendOnlyFile.turnOff();
    replication.backlogFile.close();
    backup.stop();
  }
}
