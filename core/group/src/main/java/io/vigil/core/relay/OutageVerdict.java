package io.vigil.core.relay;

/** What becomes of a client once its relay has had no primary for the client timeout. */
enum OutageVerdict {
  WAIT,

  /** Its unanswered commands get errors, or it is closed. */
  GIVE_UP;

  /** How far the relay goes to keep a client. */
  enum Policy {
    /** The client has left, or its cache or MONITOR output would be wrong. */
    DISMISS,

    /** Its commands have a deadline, which may have been set, or be the longest wait. */
    EXPIRE,

    /** It may wait as it would on its own connection to Redis. */
    OUTLAST
  }

  /** What the client waits for. */
  enum Work {
    NOTHING,

    /** Nothing, but a primary has to keep its WATCH, subscriptions or the like. */
    IDLE_WITH_STATE,

    UNSENT,

    /** A read that has been sent, a blocking command, or a subscriber's command. */
    READING,

    SENT_WRITE
  }

  /**
   * @param onProxy unlike a node's client, it has no other node to try
   * @param silent the primary is out of reach, but is not known to be gone
   * @param leased a primary may still start the commands that it has been sent
   */
  record Snapshot(
      Policy policy, Work work, Worker worker, boolean onProxy, boolean silent, boolean leased) {}

  static OutageVerdict of(Snapshot client) {
    boolean outlasts = client.policy == Policy.OUTLAST;
    boolean waits =
        switch (client.work) {
          case NOTHING -> client.policy != Policy.DISMISS;
          case IDLE_WITH_STATE -> client.policy != Policy.DISMISS && client.onProxy;
          case UNSENT ->
              outlasts && client.silent && client.onProxy && client.worker != Worker.NONE;
          case READING -> outlasts && client.silent && client.onProxy;
          case SENT_WRITE ->
              client.leased
                  || (outlasts
                      && client.silent
                      && (client.onProxy || client.worker != Worker.NONE));
        };
    boolean isPatient = client.worker == Worker.WAITS || client.worker == Worker.LISTENS;
    return waits || (outlasts && isPatient) ? WAIT : GIVE_UP;
  }
}
