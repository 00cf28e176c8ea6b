package io.vigil.core.lifecycle;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.execution.CommandCore;
import io.vigil.core.execution.NodeEffects;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.migrate.MigrateCommand;
import io.vigil.core.role.NodeRole;
import io.vigil.core.role.ServiceState;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandFlag;

/** Applies what follows from becoming a primary or a replica. */
public final class RoleEffects {
  private final Settings settings;
  private final Sessions sessions;
  private final CommandCore core;
  private final NodeEffects effects;
  private final MigrateCommand migrate;
  private final OutOfMemoryScore outOfMemoryScore;
  private final NodeRole role;
  private final ServiceState service;

  public RoleEffects(
      Settings settings,
      Sessions sessions,
      NodeRole role,
      ServiceState service,
      CommandCore core,
      NodeEffects effects,
      MigrateCommand migrate,
      OutOfMemoryScore outOfMemoryScore) {
    this.settings = settings;
    this.sessions = sessions;
    this.core = core;
    this.effects = effects;
    this.migrate = migrate;
    this.outOfMemoryScore = outOfMemoryScore;
    this.role = role;
    this.service = service;
    service.onImportChange(this::apply);
  }

  void start() {
    apply();
    outOfMemoryScore.apply();
  }

  public void changed() {
    apply();
    migrate.roleChanged();
    outOfMemoryScore.apply();
    effects.localDeadlines().clear();
    boolean follows = role.isReplica() && !role.isFetching();
    Address primary = follows ? role.primary() : new Address(null, 0);
    settings.replicaOf.adjust(primary.host(), primary.port());
    if (role.isReplica()) {
      sessions.forEach(RoleEffects::endWaitAtReplica);
      if (!role.isHandingOver()) {
        redirectBlocked();
      }
    }
  }

  /** Sends blocked clients to the primary, except those that have chosen to read from a replica. */
  public void redirectBlocked() {
    sessions.forEach(
        session -> {
          if (session.canBeRedirected() && awaitsPrimary(session) && !readsHere(session)) {
            session.unblockWithError(Invocation.REDIRECTION + role.primary());
          }
        });
  }

  private static boolean readsHere(Session session) {
    return session.isReadOnly() && session.lastCommand().spec().has(CommandFlag.READONLY);
  }

  /** Who waited for the writes of others, or for replicas, is better off at the new primary. */
  private static boolean awaitsPrimary(Session session) {
    BlockedReason reason = session.blockedReason();
    return reason == BlockedReason.KEYS || reason == BlockedReason.WAIT;
  }

  private static void endWaitAtReplica(Session session) {
    if (!session.canBeRedirected() && awaitsPrimary(session)) {
      session.unblockWithError(
          "UNBLOCKED force unblock from blocking operation, instance state changed (master ->"
              + " replica?)");
      session.closeAfterReply("became a replica");
    }
  }

  /** What follows from being a primary or a replica. */
  public void apply() {
    boolean isReplica = role.isReplica();
    effects.localDeadlines().active(isReplica);
    core.importing(!isReplica && service.isInImportMode());
    if (!isReplica) {
      core.clientExpiry(
          service.isInImportMode() ? ExpiryMode.HIDE_UNLESS_WRITTEN : ExpiryMode.DELETE);
    } else if (settings.replicaReadOnly.get()) {
      core.clientExpiry(ExpiryMode.HIDE);
    } else {
      core.clientExpiry(ExpiryMode.HIDE_UNLESS_WRITTEN);
    }
  }
}
