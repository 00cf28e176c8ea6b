package io.vigil.backup.capture;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Branch;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.function.Predicate;

/** Keeps a replication link to one primary, on a thread of its own. */
final class Follower {
  private static final long RETRY_MS = 100;
  private static final long REFUSED_RETRY_MS = 1000;

  /** A link that delivers nothing for this long, while the primary is ahead, is broken. */
  private static final long SILENT_MS = 3000;

  private final Run run;
  private final Journal journal;
  private final Address address;
  private final Predicate<String> followed;
  private Primary primary;
  private RedisConnection connection;
  private SyncLink link;
  private Track track;
  private long attachedMs;
  private boolean closed;

  /** The end of what a follower has received. */
  record Position(String history, long offset) {}

  /** {@code followed} tells whether another shard's primary has a given history. */
  Follower(Run run, Journal journal, Primary primary, Predicate<String> followed) {
    this.followed = followed;
    this.run = run;
    this.journal = journal;
    this.address = primary.address();
    this.primary = primary;
  }

  void run() throws IOException {
    while (!isClosed()) {
      long pauseMs = RETRY_MS;
      if (mayAttach()) {
        try (RedisConnection opened = run.connector.open(address)) {
          attach(opened);
          read(opened);
        } catch (IOException e) {
          pauseMs = e instanceof Connector.Refusal ? REFUSED_RETRY_MS : RETRY_MS;
          if (!isClosed()) {
            run.log.warning("No stream from " + address + ": " + e.getMessage());
          }
        }
        disconnect();
      }
      Pause.forMs(pauseMs);
    }
  }

  private synchronized boolean mayAttach() {
    return primary.sample() != null && !primary.sample().isShuttingDown();
  }

  private void attach(RedisConnection opened) throws IOException {
    String reply = Connector.checked(opened.call("INFO", "server", "replication")).utf8();
    Sample now = new Sample(address, run.nowMs(), InfoFields.parse(reply), "", null);
    Resumption resumption = resumption(opened, now);
    InfoFields info = now.info();
    boolean hasBacklog = info.is("repl_backlog_active", "1");
    boolean resumes =
        resumption != null
            && resumption.offset() + 1 >= info.number("repl_backlog_first_byte_offset");
    long offset = resumes ? resumption.offset() : now.offset();
    SyncLink started = new SyncLink(opened);
    SyncLink.Start start = started.stream(hasBacklog ? now.history() : "?", offset);
    if (!start.hasPayload() && !start.history().equals(now.history())) {
      throw new IOException("its history has just changed");
    }
    boolean resumed = resumes && !start.hasPayload();
    if (resumption != null && !resumed) {
      journal.gap(
          "the backlog of " + address + " no longer had the writes that the archive lacked");
    }
    if (!resumed) {
      run.timeline(start.history()).restart();
    }
    begin(started, start, resumption);
    run.log.notice(
        (resumed ? "Resumed" : "Started") + " the stream of " + address + " at " + start.offset());
    if (info.has("min_slaves_good_slaves") && !info.has("vigil_version")) {
      run.log.warning(address + " counts this tool as a replica for min-replicas-to-write");
    }
  }

  private synchronized Resumption resumption(RedisConnection opened, Sample now)
      throws IOException {
    if (closed || !now.isPrimary()) {
      throw new IOException("it is not the primary any more");
    }
    connection = opened;
    if (track != null) {
      track.flush(run.nowMs());
    }
    journal.seal();
    // A cluster's replica that was reset also descends from its shard's history.
    boolean detached = primary.slots().isEmpty() || followed.test(now.previousHistory());
    Resumption found = journal.withCatalog(catalog -> Resumption.find(catalog, now, !detached));
    Branch branch = found == null ? null : found.branch();
    if (branch != null) {
      journal.branch(run.branchOff(branch));
      run.log.notice(
          (branch.failover() ? "Failover to " : "New history on ")
              + address
              + " at "
              + branch.offset());
    }
    return found;
  }

  private synchronized void begin(SyncLink started, SyncLink.Start start, Resumption known)
      throws IOException {
    if (closed) {
      throw new IOException("it is not the primary any more");
    }
    boolean same = track != null && track.history().equals(start.history());
    boolean hadReplicas = known != null && known.branch() == null && known.tip().nodes().size() > 1;
    boolean atTip = known != null && start.offset() == known.tip().boundary();
    attachedMs = run.nowMs();
    track =
        new Track(
            run,
            journal,
            start,
            same ? track.confirmation() : new Confirmation(hadReplicas ? attachedMs : 0),
            atTip ? known.tip().database() : -1,
            hadReplicas ? known.tip().nodes() : List.of(address.toString()),
            attachedMs);
    track.observe(primary, attachedMs);
    link = started;
  }

  private void read(RedisConnection opened) throws IOException {
    byte[] buffer = new byte[64 << 10];
    while (true) {
      int length;
      try {
        length = opened.readRaw(buffer, 0, buffer.length);
      } catch (SocketTimeoutException idle) {
        continue; // The polls tell whether silence means trouble.
      }
      synchronized (this) {
        if (closed) {
          return;
        }
        track.received(buffer, length, run.nowMs());
      }
    }
  }

  /** Takes the result of a poll, and passes what has arrived to the journal. */
  synchronized void observe(Primary latest) {
    primary = latest;
    if (track == null) {
      return;
    }
    long nowMs = run.nowMs();
    track.observe(latest, nowMs);
    if (link == null) {
      return;
    }
    try {
      if (latest.sample() != null && isUseless(latest.sample(), nowMs)) {
        disconnect();
      } else if (latest.sample() != null) {
        link.acknowledge();
      }
    } catch (IOException e) {
      disconnect(); // The reading thread reports it.
    }
  }

  private boolean isUseless(Sample sample, long nowMs) {
    if (!sample.history().equals(track.history())) {
      return sample.ms() > attachedMs;
    }
    return sample.offset() > track.offset()
        ? nowMs - track.progress().currentMs() > SILENT_MS && nowMs - track.arrivedMs() > SILENT_MS
        : sample.isShuttingDown();
  }

  private synchronized void disconnect() {
    Connector.closeQuietly(connection);
    connection = null;
    link = null;
  }

  synchronized void close() {
    closed = true;
    disconnect();
    if (track != null) {
      track.flush(run.nowMs());
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  Address address() {
    return address;
  }

  synchronized boolean isRequired() {
    return primary.required();
  }

  /** Null without a link. */
  synchronized Position position() {
    return link == null ? null : new Position(track.history(), track.offset());
  }

  synchronized Timeline.Progress progress() {
    return track == null ? Timeline.Progress.NONE : track.progress();
  }

  synchronized long writtenMs() {
    return track == null ? 0 : track.writtenMs();
  }
}
