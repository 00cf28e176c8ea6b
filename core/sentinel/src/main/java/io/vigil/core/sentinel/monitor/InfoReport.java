package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import io.vigil.core.consensus.ConsensusState;
import io.vigil.core.propagation.Position;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields of an INFO reply that a Sentinel acts on. Fields that are missing keep the values
 * given here.
 */
public final class InfoReport {
  String runId;
  boolean roleKnown;
  boolean isPrimary;

  /** How long a replica's link has been down; 0 when it is up, negative when it never was. */
  long linkDownMs;

  String primaryHost;
  int primaryPort;
  boolean linkUp;
  int priority = 100;
  long offset;
  boolean announced = true;

  /** It takes writes only while Sentinels let it. */
  boolean needsLease;

  /** As a primary it holds replies until replicas acknowledge. */
  private boolean holdsReplies;

  private boolean publishesInSyncSet;
  private boolean isFailingOver;

  /** Only a Sentinel's user may publish a hello there. */
  boolean guardsHellos;

  String replicationId;

  /** Null while the node has no established group id. */
  String groupId;

  long epoch;

  /** The epoch of a fence that stands; 0 if there is none. */
  long fenceEpoch;

  private ConsensusState consensus = ConsensusState.OFF;
  private long voters;
  private long viewVersion;
  private long unavailableMs;
  private boolean isVoter;
  private boolean setToStrong;

  private long streamOffset;
  private boolean synced;
  private boolean hasKeys;
  private String restartCheck = "";

  /** It has restarted and loads the files of its last run. */
  boolean loadsOwnFiles;

  /** The offset at which those files end; -1 if unknown. */
  long loadingOffset = -1;

  /** A backup was restored on it that its group's primary lacks. */
  boolean holdsNewRestore;

  final List<Address> replicas = new ArrayList<>();

  public static InfoReport parse(String text) {
    InfoReport report = new InfoReport();
    for (String line : text.lines().toList()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        report.take(line.substring(0, colon), line.substring(colon + 1));
      }
    }
    return report;
  }

  /** False for stock nodes, which have no group id, epoch or fence. */
  public boolean knowsPositions() {
    return !restartCheck.isEmpty();
  }

  /** It has not loaded its files yet, so its group and position are unknown. */
  boolean isStarting() {
    return restartCheck.equals("loading");
  }

  public boolean isStrongMember() {
    return voters > 0 && consensus != ConsensusState.OFF;
  }

  public boolean servesAsynchronously() {
    return isPrimary
        && voters == 0
        && consensus == ConsensusState.OFF
        && !replicas.isEmpty()
        && !isBehind();
  }

  /** It is a primary in strong mode that serves no data. */
  boolean awaitsQuorum() {
    return consensus != ConsensusState.OFF
        && consensus != ConsensusState.FOLLOWING
        && consensus != ConsensusState.SERVING;
  }

  public boolean takesPartInElections() {
    return consensus != ConsensusState.OFF;
  }

  boolean isLearner() {
    return takesPartInElections() && !isVoter;
  }

  /** It still has a vote, but the operator has set it to {@code async}. */
  public boolean isLeavingVoter() {
    return isVoter && !setToStrong;
  }

  public boolean isElected() {
    return consensus == ConsensusState.SERVING;
  }

  /** It is collecting votes, fetching what it lacks or taking office. */
  public boolean isCatchingUp() {
    return consensus == ConsensusState.SYNCING;
  }

  /** True for a primary that replies but should be replaced. */
  boolean isStuck(long downAfterMs) {
    return consensus == ConsensusState.BEHIND
        || (consensus == ConsensusState.NO_QUORUM && unavailableMs > downAfterMs);
  }

  boolean awaitsReplicas() {
    return restartCheck.equals("unchecked") || restartCheck.equals("waiting");
  }

  /** It restarted as a primary with less data than a replica holds. */
  public boolean isBehind() {
    return restartCheck.equals("behind");
  }

  /** False for a node that has never completed a sync, as far as its INFO shows that. */
  public boolean isSynced() {
    return knowsPositions() ? synced : hasKeys || linkDownMs >= 0 || offset > 1;
  }

  /** How far its data reach. */
  public long dataOffset() {
    return knowsPositions() ? streamOffset : offset;
  }

  private void take(String field, String value) {
    hasKeys |= field.startsWith("db") && value.startsWith("keys=");
    switch (field) {
      case "run_id" -> runId = value.length() >= 40 ? value.substring(0, 40) : runId;
      case "role" -> {
        roleKnown = true;
        isPrimary = value.equals("master");
      }
      case "master_link_down_since_seconds" -> linkDownMs = Numbers.longOr(value, 0) * 1000;
      case "master_host" -> primaryHost = value;
      case "master_port" -> primaryPort = (int) Numbers.longOr(value, 0);
      case "master_link_status" -> linkUp = value.equals("up");
      case "slave_priority" -> priority = (int) Numbers.longOr(value, 100);
      case "slave_repl_offset" -> offset = Numbers.longOr(value, 0);
      case "vigil_min_sentinels_to_write" -> needsLease = true;
      case "vigil_version" -> guardsHellos = true;
      case "vigil_held_answers" -> holdsReplies = true;
      case "vigil_min_replicas_to_answer" -> publishesInSyncSet = value.equals("auto");
      case "master_failover_state" -> isFailingOver = !value.equals("no-failover");
      case "master_replid" -> replicationId = value;
      case "master_repl_offset" -> streamOffset = Numbers.longOr(value, 0);
      case "vigil_group_id" -> groupId = Position.isId(value) ? value : null;
      case "vigil_epoch" -> epoch = Numbers.longOr(value, 0);
      case "vigil_fence_epoch" -> fenceEpoch = Numbers.longOr(value, 0);
      case "vigil_consensus_state" -> consensus = ConsensusState.named(value);
      case "vigil_voters" -> voters = Numbers.longOr(value, 0);
      case "vigil_view_version" -> viewVersion = Numbers.longOr(value, 0);
      case "vigil_unavailable_ms" -> unavailableMs = Numbers.longOr(value, 0);
      case "vigil_consistency" -> setToStrong = value.equals("strong");
      case "vigil_is_voter" -> isVoter = value.equals("1");
      case "vigil_synced" -> synced = value.equals("1");
      case "vigil_restore_takeover" -> holdsNewRestore = value.equals("1");
      case "vigil_restart_check" -> restartCheck = value;
      case "vigil_loading_offset" -> {
        loadsOwnFiles = true;
        loadingOffset = Numbers.longOr(value, -1);
      }
      case "replica_announced" -> announced = !value.equals("0");
      default -> takeReplica(field, value);
    }
  }

  /** {@code slave0:ip=127.0.0.1,port=6380,state=online,...}. */
  private void takeReplica(String field, String value) {
    boolean replicaLine =
        field.length() > 5 && field.startsWith("slave") && Character.isDigit(field.charAt(5));
    if (!replicaLine) {
      return;
    }
    String host = null;
    int port = 0;
    for (String pair : value.split(",")) {
      if (pair.startsWith("ip=")) {
        host = pair.substring(3);
      } else if (pair.startsWith("port=")) {
        port = (int) Numbers.longOr(pair.substring(5), 0);
      }
    }
    if (host != null && !host.isEmpty() && port > 0 && port < 65_536) {
      replicas.add(new Address(host, port));
    }
  }

  public long epoch() {
    return epoch;
  }

  public long fenceEpoch() {
    return fenceEpoch;
  }

  public boolean holdsReplies() {
    return holdsReplies;
  }

  /** True if, as a primary, it says which replicas may take over. */
  public boolean publishesInSyncSet() {
    return publishesInSyncSet;
  }

  /** True for a primary that has no FAILOVER in progress. */
  public boolean keepsItsRole() {
    return isPrimary && !isFailingOver;
  }

  /** True for Redis and Valkey. */
  public boolean isStock() {
    return roleKnown && !knowsPositions();
  }

  public boolean isPrimary() {
    return isPrimary;
  }

  public boolean isReplica() {
    return roleKnown && !isPrimary;
  }

  public boolean isVoter() {
    return isVoter;
  }

  public boolean linkUp() {
    return linkUp;
  }

  public int priority() {
    return priority;
  }

  public List<Address> replicas() {
    return replicas;
  }

  public String replicationId() {
    return replicationId;
  }

  public long viewVersion() {
    return viewVersion;
  }

  public long voters() {
    return voters;
  }
}
