package io.vigil.core.group;

import io.vigil.core.consensus.Status;
import io.vigil.core.group.FoundingVerdict.Kind;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.replica.Lineage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** Tells other nodes of this one's list and data, and collects what {@link Founders} decides by. */
final class Founding {
  /** Enough of a random id to tell histories apart. */
  private static final int HISTORY_CHARS = 16;

  /** Members of an existing group redial several times within this. */
  private static final long DISCOVERY_MS = 250;

  private static final long SOUGHT_MS = 5_000;

  private final Group group;
  private final String listDigest;

  /** A member of an existing group that has lately dialed this node, which need not list it. */
  private String seeker = "";

  private long soughtMs = Long.MIN_VALUE / 2;

  Founding(Group group) {
    this.group = group;
    String sorted =
        group.settings.vigilGroup.get().stream()
            .map(each -> each.toString().toLowerCase(Locale.ROOT))
            .sorted()
            .collect(Collectors.joining(" "));
    CRC32C crc = new CRC32C();
    crc.update(sorted.getBytes(StandardCharsets.ISO_8859_1));
    this.listDigest = Long.toHexString(crc.getValue());
  }

  String listDigest() {
    return listDigest;
  }

  void askedBy(Status sender) {
    if (sender.has(Status.ACTIVE) && sender.has(Status.FORMED)) {
      seeker = sender.nodeId();
      soughtMs = group.nowMs();
    }
  }

  /** Null if this node is empty, or its data are a group's. */
  Heartbeat.Data ownData() {
    boolean inGroup = !group.controls().rememberedGroup().isEmpty();
    return inGroup || !group.hasData.getAsBoolean() ? null : history();
  }

  /** What a primary tells, so that a latecomer with a copy of its first data can join. */
  Heartbeat.Data history() {
    ReplicationStream stream = group.replication.primary.stream();
    Lineage lineage = group.replication.lineage;
    List<String> ids = new ArrayList<>();
    for (String id : List.of(stream.id(), stream.secondId(), lineage.announced().group())) {
      if (id.length() >= HISTORY_CHARS && !id.equals(ReplicationStream.NO_ID)) {
        ids.add(id.substring(0, HISTORY_CHARS));
      }
    }
    if (!group.view().isActive() && lineage.restore().fingerprint() != 0) {
      ids.add(Long.toHexString(lineage.restore().fingerprint())); // The same preload-file.
    }
    return new Heartbeat.Data(lineage.epoch(), ids);
  }

  /** False if joining that peer's group would destroy data that it does not descend from. */
  boolean mayJoin(Status peer, Heartbeat said) {
    // A founder has compared the data before it asked for votes, and may have renamed them since.
    boolean voted =
        group.controls().status().promised() > 0 && listDigest.equals(said.listDigest());
    return mayJoin(ownData(), voted, peer, said);
  }

  static boolean mayJoin(Heartbeat.Data own, boolean voted, Status peer, Heartbeat said) {
    return own == null
        || voted
        || peer.group().isEmpty()
        || (said.data() != null && own.isRelatedTo(said.data().histories()));
  }

  Founders founders() {
    var self =
        new Founders.Founder(
            group.self(), ownData(), group.offset(), group.priority(), group.outside.address());
    return new Founders(
        self,
        group.controls().status(),
        group.runId,
        group.settings.vigilGroup.get(),
        group.settings.linkPort(),
        listDigest,
        group.roster.peers(),
        peer -> mayJoin(peer.status(), peer.heartbeat()),
        exclusion(),
        !group.controls().rememberedGroup().isEmpty(),
        group.nowMs() - soughtMs < SOUGHT_MS ? seeker.replaceAll("[^ -~]", "?") : null,
        group.nowMs() - group.watch.lostMs() < DISCOVERY_MS,
        group.outside.wasPromoted());
  }

  private FoundingVerdict exclusion() {
    if (group.provenance.problem() != null) {
      return Kind.APART.with(group.provenance.problem());
    }
    for (Peer peer : group.roster.peers()) {
      boolean refused = peer.replies() && peer.contact().isStranger();
      String objection = refused ? group.identities.objectionToReply(peer.status()) : null;
      if (objection != null) {
        return Kind.STRANGER.with(peer.address(), objection);
      }
    }
    return Kind.READY.with();
  }
}
