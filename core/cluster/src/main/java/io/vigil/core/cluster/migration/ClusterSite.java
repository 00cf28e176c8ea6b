package io.vigil.core.cluster.migration;

import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import io.vigil.core.session.ClientPause.Purpose;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/** A cluster's node as one end of slot migrations. */
record ClusterSite(ClusterContext context) implements MigrationSite {
  @Override
  public Env env() {
    return context.env();
  }

  @Override
  public Settings settings() {
    return context.settings();
  }

  @Override
  public SlotData server() {
    return context.server();
  }

  @Override
  public String selfId() {
    return context.myself().id();
  }

  @Override
  public boolean isPrimary() {
    return context.myself().isPrimary();
  }

  @Override
  public boolean isFree() {
    return context.isFree();
  }

  @Override
  public String ownerId(int slot) {
    ClusterNode owner = context.map().owner(slot);
    return owner == null ? null : owner.id();
  }

  @Override
  public long timeoutMs() {
    return context.timeoutMs();
  }

  @Override
  public Dialer dialer() {
    return new Dialer(env(), settings().bindSourceAddr.orNull(), settings().tlsReplication.get());
  }

  @Override
  public Credentials credentials() {
    return new Credentials(settings().masterUser.orNull(), settings().masterAuth.orNull());
  }

  @Override
  public String[] request(List<String> words) {
    return SlotMoves.sentence(words);
  }

  @Override
  public void hold(long forMs) {
    context.server().pauseWrites(Purpose.SLOTS, forMs);
  }

  @Override
  public void release() {
    context.server().resumeWrites(Purpose.SLOTS);
  }

  @Override
  public BitSet unserved() {
    return context.map().unserved();
  }

  @Override
  public boolean isForeign(int slot) {
    // A tool moves keys by hand into a slot that is marked as importing.
    return context.map().owner(slot) != context.myself()
        && context.map().importingFrom(slot) == null;
  }

  @Override
  public void saveUnserved(Consumer<String> then) {
    context.file().save(then::accept);
  }

  @Override
  public void unservedChanged() {
    context.changed();
  }

  @Override
  public void tellReplicas(List<String> words) {
    context.server().tellReplicas(SlotMoves.sentence(words));
  }
}
