package io.vigil.core.session;

/** What INFO says of clients and their traffic since the start or the last CONFIG RESETSTAT. */
public final class SessionCounters {
  public long connectionsReceived;
  private long connectionsReported;
  public long connectionsRejected;
  public long inputBytes;
  public long replicationInputBytes;

  /** Sent to clients that are gone by now. */
  public long departedOutputBytes;

  /** Sent to replicas and a primary that are gone by now. */
  public long departedReplicationOutputBytes;

  /** Times that bytes came in, and times that output was handed over. */
  public long reads;

  public long writes;
  public long outputLimitDisconnections;

  /** Clients that were closed with a write in doubt, and could get no error. */
  public long unansweredCloses;

  public final AbandonedWrites abandonedWrites = new AbandonedWrites();
  public long queryLimitDisconnections;

  /** Closed since clients held more memory than they may. */
  public long evictedClients;

  /** Times that a client had to wait for memory. */
  public long memoryWaits;

  /** Commands from a primary or the AOF that failed. */
  public long unexpectedErrorReplies;

  /** Takes back the count of a connection that has turned out to be a peer's health test. */
  public void uncountConnection() {
    connectionsReceived = Math.max(0, connectionsReceived - 1);
  }

  /** Never less than before, which monitoring would take for a restart. */
  public long reportConnections() {
    connectionsReported = Math.max(connectionsReported, connectionsReceived);
    return connectionsReported;
  }

  /** Zeroes every counter, as CONFIG RESETSTAT does. */
  public void reset() {
    connectionsReceived = 0;
    connectionsReported = 0;
    connectionsRejected = 0;
    inputBytes = 0;
    replicationInputBytes = 0;
    departedOutputBytes = 0;
    departedReplicationOutputBytes = 0;
    reads = 0;
    writes = 0;
    outputLimitDisconnections = 0;
    unansweredCloses = 0;
    abandonedWrites.reset();
    queryLimitDisconnections = 0;
    evictedClients = 0;
    memoryWaits = 0;
    unexpectedErrorReplies = 0;
  }

  /** Clients closed because a command failed in a way it never should: any is a bug. */
  public long unexpectedFailures;
}
