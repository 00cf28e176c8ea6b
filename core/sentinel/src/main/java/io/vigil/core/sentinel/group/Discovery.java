package io.vigil.core.sentinel.group;

import io.vigil.core.base.Address;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.net.HelloMessage;
import java.util.List;
import java.util.Locale;

/** Learns of other Sentinels, their epochs and their configurations from hello messages. */
public final class Discovery {
  private static final long WARNING_PERIOD_MS = 60_000;

  private final LocalSentinel sentinel;
  private final Groups groups;
  private long nextWarningMs = Long.MIN_VALUE;

  public Discovery(LocalSentinel sentinel, Groups groups) {
    this.sentinel = sentinel;
    this.groups = groups;
  }

  /**
   * A hello that is not {@code authorized} may be an application's. Its epochs and primary count
   * only if that node was seen being promoted. This delays no failover, since Sentinels send each
   * hello directly as well.
   */
  public void receivedHello(String text, boolean authorized) {
    HelloMessage hello = HelloMessage.parse(text);
    if (hello == null) {
      return;
    }
    if (hello.speakerId().equals(sentinel.myId())) {
      warnOfCopy(hello.speaker());
      return;
    }
    if (!sentinel.canBeReached(hello.speaker()) || !sentinel.canBeReached(hello.primary())) {
      sentinel.log().verbose("Ignored a hello message with an invalid address: " + text);
      return;
    }
    Group group = groups.find(hello.primaryName());
    if (group == null) {
      return;
    }
    // A replica that catches up replays the hellos of this Sentinel's predecessor.
    if (sentinel.isOwnAddress(hello.speaker())) {
      return;
    }
    group.members().heardHello(hello.speakerId());
    OtherSentinel speaker = knowSpeaker(group, hello);
    MonitoredReplica named = group.primary().findReplica(hello.primary());
    if (authorized || (named != null && named.wasSeenPromoted())) {
      sentinel.adoptEpoch(hello.currentEpoch(), group.primary());
      group.failover().reconcile(hello, speaker);
      speaker.heardHello();
    } else if (hello.configEpoch() == group.primary().configEpoch()) {
      speaker.heardHello();
    }
  }

  private void warnOfCopy(Address speaker) {
    if (!sentinel.hasAnnounced(speaker) && sentinel.nowMs() >= nextWarningMs) {
      nextWarningMs = sentinel.nowMs() + WARNING_PERIOD_MS;
      sentinel
          .log()
          .warning(
              "The Sentinel at "
                  + speaker
                  + " has the same ID as this one, so neither counts the other. Stop the one whose"
                  + " configuration file was copied, remove its 'sentinel myid' line, and start"
                  + " it.");
    }
  }

  private OtherSentinel knowSpeaker(Group group, HelloMessage hello) {
    MonitoredPrimary primary = group.primary();
    OtherSentinel known = primary.findSentinel(hello.speakerId());
    if (known != null && sentinel.names().areSame(known.address(), hello.speaker())) {
      return known;
    }
    if (known != null) {
      primary.forget(known);
      sentinel
          .events()
          .notice(
              "+sentinel-address-switch",
              primary,
              String.format(
                  Locale.ROOT,
                  " ip %s port %d for %s",
                  hello.speaker().host(),
                  hello.speaker().port(),
                  hello.speakerId()));
    }
    vacateAddress(group, hello, known == null);
    OtherSentinel added = groups.addSentinel(primary, hello.speakerId(), hello.speaker());
    if (known == null) {
      sentinel.events().notice("+sentinel", added, "");
    }
    sentinel.saveConfiguration();
    return added;
  }

  /**
   * Two ids at one address would count one process twice. A new Sentinel takes the place of the one
   * that was there. If a known one moved there, the other stays counted, with port 0 until its next
   * hello. Either way the number of known Sentinels does not shrink.
   */
  private void vacateAddress(Group group, HelloMessage hello, boolean isNew) {
    MonitoredPrimary primary = group.primary();
    boolean replaces = isNew;
    for (OtherSentinel other : List.copyOf(primary.sentinels())) {
      if (sentinel.names().areSame(other.address(), hello.speaker())) {
        sentinel.events().notice("+sentinel-invalid-addr", other, "");
        primary.forget(other);
        if (replaces) {
          group.members().displaced(other.runId(), hello.speakerId());
          replaces = false;
        } else {
          groups.addSentinel(primary, other.runId(), new Address(other.address().host(), 0));
        }
      }
    }
  }
}
