package io.vigil.core.replication.verify;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.Fingerprint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's part in comparing replicas with their primary. A client sends:
 *
 * <pre>
 *   REPLCONF VERIFY PREPARE id buckets   to every node; the reply is {@link Fingerprint#VERSION}
 *   REPLCONF VERIFY START                to the primary; the reply is the offset
 *   REPLCONF VERIFY RESULT               to every node, until it is not waiting or running
 * </pre>
 *
 * <p>START opens a snapshot and appends {@code REPLCONF GETACK verify:id:time} to the stream. A
 * prepared replica opens its snapshot on reaching that marker. Every other replica, of any version
 * or server, ignores GETACK's argument. A round ends with its client's connection.
 */
public final class Verification {
  private static final Pattern MARKER = Pattern.compile("verify:(\\w+):(\\d{1,18})");
  private static final Pattern ID = Pattern.compile("\\w{1,40}");
  private static final CommandError BUSY =
      new CommandError("TRYAGAIN The node is saving, loading or paused");

  /** An element of a collection is held whole, and may take this share of the data limit. */
  private static final int ELEMENT_SHARE = 32;

  private enum State {
    WAITING,
    RUNNING,
    DONE,
    /** The node needed its snapshot for something else. */
    INTERRUPTED
  }

  private static final class Round {
    final String id;
    final BitSet buckets;
    State state = State.WAITING;
    long offset;
    FingerprintTarget target;
    IOException failure;

    Round(String id, BitSet buckets) {
      this.id = id;
      this.buckets = buckets;
    }
  }

  private final Env env;
  private final Sessions sessions;
  private final Propagation propagation;
  private final ReplicationStream stream;
  private final Persistence persistence;
  private final DataSet data;
  private final LoadState loading;
  private final Map<Session, Round> rounds = new LinkedHashMap<>();

  public Verification(
      Env env,
      Sessions sessions,
      Propagation propagation,
      ReplicationStream stream,
      Persistence persistence,
      DataSet data,
      LoadState loading) {
    this.env = env;
    this.sessions = sessions;
    this.propagation = propagation;
    this.stream = stream;
    this.persistence = persistence;
    this.data = data;
    this.loading = loading;
    sessions.onDeparture(this::end);
  }

  /** Handles REPLCONF VERIFY. */
  public void replconf(Invocation in) {
    if (in.count() == 5 && in.is(2, "PREPARE")) {
      prepare(in);
    } else if (in.count() == 3 && in.is(2, "START")) {
      start(in);
    } else if (in.count() == 3 && in.is(2, "RESULT")) {
      result(in);
    } else {
      throw CommandError.SYNTAX;
    }
  }

  private void prepare(Invocation in) {
    byte[] buckets = in.text(4).getBytes(StandardCharsets.ISO_8859_1);
    if (!ID.matcher(in.text(3)).matches() || buckets.length > KeyPrint.BUCKETS / Byte.SIZE) {
      throw CommandError.SYNTAX;
    }
    end(in.session());
    if (!maySnapshot()) {
      throw BUSY;
    }
    rounds.put(in.session(), new Round(in.text(3), BitSet.valueOf(buckets)));
    in.reply().integer(Fingerprint.VERSION);
  }

  private void start(Invocation in) {
    Round round = rounds.get(in.session());
    if (round == null || round.state != State.WAITING) {
      throw new CommandError("ERR No comparison is prepared");
    }
    if (!propagation.isPrimary() || !stream.isActive()) {
      throw new CommandError("ERR This node is not a primary with replicas");
    }
    // A pause promises that the offset stays as it is.
    if (!maySnapshot() || propagation.isSealed() || sessions.pause().isActive()) {
      throw BUSY;
    }
    long nowMs = in.nowMs();
    begin(round, nowMs);
    propagation.control("REPLCONF", "GETACK", "verify:" + round.id + ":" + nowMs);
    in.reply().integer(round.offset);
  }

  /** The primary's stream has reached a GETACK with this argument. */
  public void markerReceived(String argument) {
    if (rounds.isEmpty()) {
      return;
    }
    Matcher marker = MARKER.matcher(argument);
    for (Round round : marker.matches() ? List.copyOf(rounds.values()) : List.<Round>of()) {
      if (round.state == State.WAITING && round.id.equals(marker.group(1))) {
        if (maySnapshot()) {
          begin(round, Long.parseLong(marker.group(2)));
        } else {
          round.state = State.INTERRUPTED;
        }
      }
    }
  }

  private boolean maySnapshot() {
    return persistence.mayStart() && !propagation.isInUnit() && !loading.isActive();
  }

  /** All nodes judge expiry by the primary's clock, {@code nowMs}. */
  private void begin(Round round, long nowMs) {
    round.state = State.RUNNING;
    round.offset = stream.offset();
    round.target =
        new FingerprintTarget(
            persistence.types(), round.buckets, nowMs, env.host().dataLimitBytes() / ELEMENT_SHARE);
    round.target.expect(data.size());
    persistence.startVerify(
        round.target,
        (failure, cancelled) -> {
          round.state = cancelled ? State.INTERRUPTED : State.DONE;
          round.failure = cancelled ? null : failure;
        });
  }

  /** Replies with the state and an offset; once done, also with keys, sums and listing. */
  private void result(Invocation in) {
    Round round = rounds.get(in.session());
    if (round == null) {
      throw new CommandError("ERR No comparison is prepared");
    }
    if (round.failure != null) {
      end(in.session());
      throw new CommandError("ERR Cannot read the data: " + round.failure.getMessage());
    }
    ReplyWriter reply = in.reply();
    reply.array(round.state == State.DONE ? 5 : 2);
    reply.bulk(round.state.name());
    reply.integer(round.state == State.WAITING ? stream.offset() : round.offset);
    if (round.state == State.DONE) {
      reply.integer(round.target.keys());
      reply.bulk(round.target.sums());
      byte[] listing = round.target.listing();
      if (listing == null) {
        reply.nil();
      } else {
        reply.bulk(listing);
      }
      end(in.session());
    }
  }

  private void end(Session session) {
    Round round = rounds.remove(session);
    if (round != null && round.state == State.RUNNING) {
      persistence.cancel();
    }
  }
}
