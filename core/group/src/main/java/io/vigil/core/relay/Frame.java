package io.vigil.core.relay;

import io.vigil.core.resp.Fields;

/**
 * The messages on a link between a relay and the primary. Each is a code, a length of four bytes,
 * and {@link Fields}. A channel is one client; its input and output are streams of bytes.
 */
public enum Frame {
  // From the relay.
  /** Channel, {@link Opening}. */
  OPEN(1),
  /** All channels of the previous link that still exist have been opened again. */
  RESUMED(2),
  /** Channel, input done, output received, output limit, position, input. */
  INPUT(3),
  /**
   * Channel. The relay shuts down or the client's input has ended, so a command must not wait for
   * keys. In the latter case the link's age follows until which commands that wait for the lease
   * may still start.
   */
  FINISH(4),
  /**
   * Channel, and a {@link Departure} if there is one. It closes once its input has been run, and is
   * never opened again.
   */
  CLOSE(5),
  /** The link's age in the last PONG or WELCOME, and the length of the lease from then on. */
  PING(6),
  /**
   * Channel. Its client has run a command on the relay's node, so it is not idle. If 1 follows, it
   * also withdraws a {@link #FINISH}.
   */
  ACTIVE(7),
  /** The proxy's time, a {@link CachedRead#bucket}. The next read of such a key is to be cached. */
  CACHE_WANT(8),
  /** The proxy's time, whether it asks for a lease, and its {@link NearCache.Statistics}. */
  CACHE_REPORT(9),
  /** How many invalidations and recalls the proxy has applied. */
  CACHE_CONFIRM(10),
  /** The proxy has emptied its cache, and ignores all further frames for it. */
  CACHE_RELEASE(11),
  /**
   * Channel or 0, age, idle time, READONLY; without a channel, last command and {@link Opening}.
   */
  CLIENT(13),
  /** An entry of the node's ACL log. */
  DENIAL(14),
  /** Ends the answer to {@link #ROLL_CALL}. */
  REPORTED(15),

  // From the primary.
  /** {@link Welcome}. */
  WELCOME(16),
  /** Channel, output that a checkpoint will complete. */
  OUTPUT(17),
  /** Channel, input done, length of the open transaction, state if changed, output. */
  CHECKPOINT(18),
  /**
   * Channel, input taken, how much more the session has room for outside the {@link SendWindow}.
   */
  CREDIT(19),
  /** Channel, resolved command or null. Its first unanswered command waits for keys or replicas. */
  WAITING(20),
  /** Channel, reason, the end of the input that may have run, {@link CloseCode}. */
  CLOSED(21),
  /**
   * The generation of the reply table, the link's age, whether the lease has lapsed, {@code
   * timeout}, the silence to tolerate, the offset of the stream, the {@link SendWindow}.
   */
  PONG(22),
  /**
   * Channel, {@link Opening#messagesFrom}, and the rest of a {@link #CHECKPOINT}. It is part of a
   * batch, and only a resumed subscriber's first has an offset.
   */
  SUBSCRIBER_CHECKPOINT(23),
  /**
   * The offset if it is replayed or else 0, the channel that must not get it or else 0, whether it
   * is for a shard channel, whether its payload was dropped, two lengths, the channel's name and
   * the payload. Further frames carry the rest of a long one.
   */
  MESSAGE(24),
  /** Later replayed messages are not for the subscribers that have been resumed so far. */
  REPLAY_END(25),
  /** The offset before which all messages have been sent, and the output limit of subscribers. */
  BATCH_END(26),
  /** Channel, the end of its command that occupies the primary, whether that has stopped it. */
  RUNNING(27),
  /** Channel, the end of its last input that has had an effect. It precedes the link's end. */
  SETTLED(28),
  /** Asks for every {@link #CLIENT} and {@link #DENIAL}. */
  ROLL_CALL(29),
  /** The id of a client that was reported without a channel. */
  KILL(30),
  RESET_ACL_LOG(31),
  /** The prefixes to cache from now on. All entries and the lease end. It precedes the others. */
  CACHE_RECALL(32),
  /** The time of the proxy's request, and the length of the lease from then on. */
  CACHE_LEASE(33),
  /** Channel, a time of the proxy, the lifetime from then on, scope, id, key, reply. */
  CACHE_FILL(34),
  /** Key. */
  CACHE_INVALIDATE(35),

  // From the relay.
  /** Database, key, and how many hits it has had since its last such frame. */
  CACHE_USE(36);

  /** Of the protocol. Either side refuses an earlier one, and ignores fields at a frame's end. */
  public static final long REVISION = 7;

  public static final String TOO_OLD = "runs a release before 0.9.0: upgrade it to 0.9.0 first";

  /** The most input or output in one frame, so that channels take turns. */
  public static final int CHUNK_BYTES = 32 * 1024;

  /** The most input that a relay sends beyond what the primary has taken. */
  public static final int INPUT_WINDOW_BYTES = 256 * 1024;

  /** What a channel may send even if its link's {@link SendWindow} is used up. */
  public static final int MIN_INPUT_WINDOW_BYTES = 2 * 1024;

  /** A busy channel acknowledges this much output at once; all else with its next frame or tick. */
  public static final int ACKNOWLEDGED_BYTES = 4 * 1024;

  /** Channels wait while a link has this much to send. */
  public static final int BACKLOG_BYTES = 256 * 1024;

  private static final Frame[] BY_CODE = new Frame[37];

  static {
    for (Frame each : values()) {
      BY_CODE[each.code] = each;
    }
  }

  final byte code;

  Frame(int code) {
    this.code = (byte) code;
  }

  /** Null for an unknown code. */
  static Frame of(byte code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
