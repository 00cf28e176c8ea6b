package io.vigil.core.lifecycle;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.persist.backup.Backup;
import io.vigil.core.persist.load.DataLoader;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.role.Replication;

/** Starts a server's subsystems in order: users, role, data, then timers and links. */
public record Lifecycle(
    Env env,
    Settings settings,
    AccessControl access,
    DataLoader loader,
    Backup backup,
    Propagation propagation,
    ReplicationStream stream,
    Replication replication,
    Mode mode,
    RoleEffects role,
    Eviction eviction,
    Housekeeper housekeeper)
    implements DataLoader.Owner {

  public void start(Runnable ready) {
    access.ensureLoaded();
    eviction.logLimit();
    takeRole();
    try {
      mode.open();
    } catch (ConfigError e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    mode.restoreRole();
    role.start();
    replication.restart.loadBegins();
    loader.loadAtStart(replication.role.isReplica(), this, ready);
  }

  private void takeRole() {
    String host = settings.replicaOf.host();
    Address source =
        replication.roleRecord.sourceAtStart(
            host == null ? null : new Address(host, settings.replicaOf.port()));
    if (source == null) {
      settings.replicaOf.adjust(null, 0);
    } else {
      settings.replicaOf.adjust(source.host(), source.port());
      replication.role.startAsReplica(source);
    }
  }

  @Override
  public void expired(int database, byte[] key) {
    stream.activate();
    propagation.also(database, Propagation.deletion("DEL", key));
    propagation.flushOutsideUnit();
  }

  @Override
  public Position restoring(RestoreId id) {
    return acceptsData() ? replication.lineage.restoring(id) : null;
  }

  @Override
  public boolean hasPeers(boolean managed) {
    return replication.role.isReplica() || isVoter() || mode.hasReplicas(managed);
  }

  @Override
  public boolean isVoter() {
    return replication.member.wasVoter();
  }

  @Override
  public boolean remembersGroup() {
    return replication.member.wasInGroup();
  }

  @Override
  public boolean keepsVote(Position data) {
    return replication.member.keepsVote(data);
  }

  @Override
  public void seeded(Position position, String formerView) {
    replication.member.seeded(position, formerView);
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
    if (!acceptsData()) {
      return false;
    }
    mode.start();
    return true;
  }

  /** Stops the node if its mode does not. */
  private boolean acceptsData() {
    String objection = mode.objectionToData();
    if (objection != null) {
      env.log().warning(objection + " Exiting.");
      env.host().exit(1);
    }
    return objection == null;
  }
}
