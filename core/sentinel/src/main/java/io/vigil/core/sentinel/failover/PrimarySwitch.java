package io.vigil.core.sentinel.failover;

import io.vigil.core.base.Address;
import io.vigil.core.env.Log.Level;
import io.vigil.core.sentinel.failover.HeardConfiguration.Verdict;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.net.HelloMessage;
import java.util.ArrayList;
import java.util.List;

/** Moves a group to another primary: after a failover, a hand-over or a newer configuration. */
final class PrimarySwitch {
  private final LocalSentinel sentinel;
  private final MonitoredPrimary primary;
  private final Failover failover;

  /** The address that another Sentinel named in the same epoch, and that was overruled. */
  private Address overruled;

  PrimarySwitch(MonitoredPrimary primary, Failover failover) {
    this.sentinel = primary.sentinel();
    this.primary = primary;
    this.failover = failover;
  }

  void reset() {
    overruled = null;
  }

  /** Compares the configuration in a hello message with this Sentinel's. */
  void reconcile(HelloMessage hello, OtherSentinel from) {
    Address current = primary.currentAddress();
    var heard =
        new HeardConfiguration(
            hello.configEpoch(),
            primary.configEpoch(),
            failover.epoch(),
            () -> sentinel.names().areSame(current, hello.primary()),
            !hello.primary().equals(overruled) && sentinel.myId().compareTo(hello.speakerId()) > 0,
            current != primary.address() || primary.looksSane(sentinel.nowMs()));
    Verdict verdict = heard.verdict();
    if (verdict == Verdict.OVERRULE) {
      overrule(hello);
    } else if (verdict != Verdict.IGNORE) {
      adoptConfiguration(verdict, hello, from);
    }
  }

  private void adoptConfiguration(Verdict verdict, HelloMessage hello, OtherSentinel from) {
    primary.configEpoch(hello.configEpoch());
    Address before = primary.currentAddress();
    if (verdict != Verdict.TAKE_EPOCH) {
      failover.giveWayTo(hello.primary(), sentinel.nowMs());
    }
    if (verdict != Verdict.SWITCH) {
      sentinel.saveConfiguration();
      return;
    }
    sentinel.events().warning("+config-update-from", from, "");
    if (primary.findReplica(hello.primary()) == null) {
      primary.groupId(null); // It may have been learnt from a node that was never the primary.
    }
    observeSwitch(before, hello.primary());
  }

  private void overrule(HelloMessage hello) {
    overruled = hello.primary();
    primary.configEpoch(sentinel.nextEpoch());
    sentinel.saveConfiguration();
    sentinel.announceEpoch(primary);
    primary.publishSoon();
  }

  /**
   * The group's primary has handed its role to {@code heir}, without a Sentinel that tells of it:
   * this one does.
   */
  void follow(MonitoredReplica heir, long epoch) {
    primary.confirmRoles(heir);
    for (MonitoredReplica replica : primary.replicas()) {
      if (replica != heir) {
        replica.reconfigure(heir, "+slave-reconf-sent", sentinel.nowMs());
      }
    }
    primary.configEpoch(epoch);
    sentinel.announceEpoch(primary);
    observeSwitch(primary.address(), heir.address());
    primary.publishSoon();
  }

  /** Names the present primary again in {@code epoch}, unless a later configuration is known. */
  void keep(long epoch) {
    if (Long.compareUnsigned(epoch, primary.configEpoch()) > 0) {
      primary.configEpoch(epoch);
      sentinel.saveConfiguration();
      primary.publishSoon();
    }
  }

  /** The failover is complete: the promoted replica is the group's primary. */
  void switchToPromoted() {
    Address target = failover.promoted().address();
    announceSwitch(primary.address(), target);
    moveTo(target);
  }

  /** The group has another primary, to which this Sentinel has not promoted it. */
  private void observeSwitch(Address from, Address target) {
    announceSwitch(from, target);
    runReconfigScript("observer", from, target);
    moveTo(target);
  }

  private void announceSwitch(Address from, Address target) {
    String text =
        primary.name()
            + " "
            + sentinel.announced(from).spaced()
            + " "
            + sentinel.announced(target).spaced();
    primary.observer().switched(target);
    sentinel.events().plain(Level.WARNING, "+switch-master", primary, text);
  }

  /**
   * Replicas stay known under the new address, and the old primary becomes one: it will be told
   * when it returns.
   */
  private void moveTo(Address target) {
    List<Address> replicas = new ArrayList<>();
    for (MonitoredReplica replica : primary.replicas()) {
      if (!sentinel.names().areSame(replica.address(), target)) {
        replicas.add(replica.address());
      }
    }
    if (!sentinel.names().areSame(primary.address(), target)) {
      replicas.add(primary.address());
    }
    primary.restart(target, replicas);
    sentinel.saveConfiguration();
    primary.step();
  }

  void runReconfigScript(String role, Address from, Address to) {
    if (primary.options().clientReconfigScript() != null) {
      sentinel
          .scripts()
          .schedule(
              primary.options().clientReconfigScript(),
              primary.name(),
              role,
              "start",
              sentinel.announced(from).host(),
              Integer.toString(from.port()),
              sentinel.announced(to).host(),
              Integer.toString(to.port()));
    }
  }
}
