package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Units;
import io.vigil.backup.restore.Losses;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.core.shared.ImportState.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs an import: check, copy, verify, follow, cut over. It keeps no state of its own, and resolves
 * every doubt by starting over.
 */
public final class Importer implements AutoCloseable {
  /** The source is reopened if its last writes take longer than this to reach the target. */
  private static final long STALL_MS = 10_000;

  /** How long the process outlives a signal, to reopen the source. */
  private static final long EXIT_MS = 15_000;

  private static final long STABLE_MS = 60_000;
  private static final long RETRY_MS = 500;
  private static final long FOLLOW_MS = 20;

  /** The lag is known only to the last poll. */
  private static final long CAUGHT_UP_MS = 1000;

  /** How long a source that cannot be closed must have been without writes. */
  private static final long QUIET_MS = 1000;

  /**
   * @param from null for {@code files}
   * @param cutoverFile null to ask
   */
  public record Request(
      Connector from,
      String groupName,
      List<Path> files,
      Connector to,
      boolean scans,
      boolean writersStopped,
      boolean withUsers,
      boolean checksOnly,
      Path cutoverFile,
      Path spool,
      VersionCheck versionCheck,
      Set<Losses.Kind> allowed) {
    boolean isLive() {
      return from != null && !scans;
    }
  }

  private final Request request;
  private final InputStream in;
  private final Report report;
  private final Target target;

  // Null for files.
  private final Side side;
  private final Fence fence;
  private final SourceChecks checks;

  private final Signal signal;
  private final Retries retries = new Retries();
  private boolean fences;
  private long stoppedMs;

  /** The latest that closes the source; null before the first. */
  private volatile Cutover cutover;

  public Importer(Request request, InputStream in, PrintStream out, boolean terminal) {
    this.request = request;
    this.in = in;
    report = new Report(out, terminal);
    target = new Target(request.to, report);
    signal = new Signal(request.cutoverFile, request.isLive(), terminal, report, Report::nowMs);
    side = request.from == null ? null : new Side("the source", request.from, request.groupName);
    fence = side == null ? null : new Fence(side, report);
    checks = side == null ? null : new SourceChecks(side, target.side, report);
  }

  /** Throws unless an import could begin. Changes neither side. */
  public void check() throws IOException {
    target.connect();
    Preflight preflight = preflight();
    if (target.isIn(Phase.CUTOVER)) {
      preflight.findings.add(
          "a cut-over is running or was interrupted, so the source may refuse writes. If no import"
              + " is running, run it again, or with --abort");
    } else if (target.isClosed()) {
      report.say("Warning: the target has an unfinished import, which a new one would replace.");
    }
    preflight.findings.check(
        () -> {
          try (Source source = openSource(preflight.primaries);
              Images images = new Images(request.versionCheck)) {
            preflight.checkData(source, images);
          }
        });
    preflight.findings.requireNone();
    report.say("The check has passed. Nothing was changed.");
  }

  /** Returns only once the target is open and has the source's data. */
  public void run() throws IOException {
    signal.listen(in);
    recoverOrExplain();
    if (target.isClosed()) {
      report.say("Starting over: the target has an unfinished import.");
    }
    while (!isDone()) {
      try {
        attempt();
      } catch (IOException e) {
        afterFailure(e);
      }
    }
    long pauseMs = Report.nowMs() - stoppedMs;
    if (target.hasLostWrites()) {
      throw new Refused(
          "the target is open, but has just lost writes. The source still has its data");
    }
    report.say(
        "Cut over"
            + (fences && request.isLive() ? ": writes stopped for " + Report.seconds(pauseMs) : "")
            + ". Point your clients to the target.");
    if (fences) {
      fence.explain();
    } else {
      report.say("Warning: the source was not closed. Keep its writers stopped.");
    }
  }

  private boolean isDone() {
    return target.isOwn() && target.isIn(Phase.DONE);
  }

  private void afterFailure(IOException failure) throws IOException {
    String reason = String.valueOf(failure.getMessage());
    try {
      recover();
    } catch (IOException e) {
      String also = reason.equals(e.getMessage()) ? "" : "\nThen: " + e.getMessage();
      throw new IOException(reason + also + "\n" + outcome(), e);
    }
    if (isDone()) {
      report.say("Going on: the target had opened before this failure: " + reason);
    } else if (!retries.allowsAnother(failure)) {
      throw new IOException(reason + "\n" + outcome(), failure);
    } else {
      report.say("Starting over: " + reason);
      Pause.forMs(retries.delayMs());
    }
  }

  private String outcome() {
    boolean isRaised = fence != null && fence.isRaised();
    if (isRaised) {
      fence.explain();
    }
    if (isRaised || isDone() || (target.isIn(Phase.CUTOVER) && cutover == null)) {
      return "The cut-over was interrupted, and both sides may refuse writes. Run the import again,"
          + " or with --abort: either tells whether the target has opened. Reopen the source"
          + " yourself only if the target is lost.";
    }
    return target.isClosed()
        ? "The target stays closed. Run the import again, or with --abort; either deletes its"
            + " copy.\n"
            + target.howToKeepCopy()
        : "Nothing was written to either side.";
  }

  private void recoverOrExplain() throws IOException {
    try {
      recover();
    } catch (IOException e) {
      throw target.isIn(Phase.CUTOVER) && fence != null
          ? new IOException(e.getMessage() + "\n" + outcome() + "\n" + target.howToKeepCopy(), e)
          : e;
    }
  }

  /**
   * Connects anew, and settles an interrupted cut-over: the target has opened, or the source does.
   */
  private void recover() throws IOException {
    long deadlineMs = Report.nowMs() + Side.TIMEOUT_MS;
    while (true) {
      try {
        target.connect();
        if (isDone()) {
          target.enter(Phase.DONE); // What INFO shows may not have committed yet.
        } else if (target.isIn(Phase.CUTOVER)) {
          if (fence == null) {
            throw new Refused(
                "an interrupted cut-over may have closed the source. Name it with --from URI.\n"
                    + target.howToKeepCopy());
          }
          target.enter(Phase.CUTOVER); // No earlier attempt can open the target after this.
          fence.lift(target.state.fence());
          target.enter(Phase.COPYING);
        } else if (target.mayHaveClosedSource() && fence != null) {
          target.enter(Phase.COPYING);
          fence.liftOnce(target.state.fence()); // A node that was down may be back.
        }
        return;
      } catch (IOException e) {
        if (e instanceof Refused || Report.nowMs() > deadlineMs) {
          throw e;
        }
        Pause.forMs(RETRY_MS);
      }
    }
  }

  private Preflight preflight() throws IOException {
    Preflight preflight = new Preflight(request, target, report);
    if (side == null) {
      preflight.checkTarget();
    } else {
      checks.requireDistinct();
      preflight.checkServers(side, checks, fence);
    }
    return preflight;
  }

  private void attempt() throws IOException {
    if (target.isIn(Phase.DONE)) {
      target.requireEmpty(false); // This explains the closed source too.
    }
    Preflight preflight = preflight();
    preflight.findings.requireNone();
    fences = preflight.fences;
    target.awaitBalance();
    signal.beginAttempt();
    retries.beforeReading(
        Stream.concat(preflight.primaries.stream(), target.side.primaries().stream())
            .map(each -> each.sample().runId() + each.slots().hashCode())
            .collect(Collectors.toSet()));
    try (Source source = openSource(preflight.primaries)) {
      try {
        copy(source, preflight);
        verify(source);
        follow(source);
      } catch (Refused e) {
        source.requireSameLayout();
        throw e;
      }
      cutOver(source);
    }
  }

  private Source openSource(List<Primary> primaries) throws IOException {
    if (side == null) {
      return new Source.Exports(request.files, request.spool);
    }
    return request.scans
        ? new ScannedSource(
            side, primaries, checks, new WriteWatch(side, primaries, target), request.spool, report)
        : new LiveSource(side, primaries, target, request, report);
  }

  private void copy(Source source, Preflight preflight) throws IOException {
    long startMs = Report.nowMs();
    try (Images images = new Images(request.versionCheck)) {
      Inventory inventory = preflight.checkData(source, images);
      preflight.findings.requireNone();
      target.claim();
      report.begin("Copying", images.size());
      for (List<String> command : inventory.definitions.commands.values()) {
        target.writer.call(command.toArray(String[]::new));
      }
      for (Image image : images.all) {
        Copier.copy(image, target, report);
      }
      target.settle();
      source.copied(images, inventory.definitions);
      report.say(
          "Copied %s from %s in %s."
              .formatted(
                  Units.count(inventory.keys, "key"),
                  Units.count(images.all.size(), side == null ? "file" : "shard"),
                  Report.seconds(Report.nowMs() - startMs)));
    }
  }

  private void verify(Source source) throws IOException {
    try (Images theirs = new Images(request.versionCheck);
        Images ours = new Images(request.versionCheck)) {
      report.begin("Reading both sides to verify", 0);
      source.read(theirs);
      Comparison comparison = source.advanceTo(theirs);
      target.writer.sync();
      ours.take(
          target.side.primaries(), request.spool, image -> image.download(target.side, report));
      report.begin("Comparing", theirs.size() + ours.size());
      List<String> differences = comparison.differences(theirs, ours, report);
      target.settle();
      Comparison.requireNone(
          differences, request.files.size() > 1 ? "\nNo key may be in two files." : "");
    }
    report.say("Verified: no differences.");
  }

  /** Returns once the word is given, the target has caught up, and the source can be closed. */
  private void follow(Source source) throws IOException {
    long startMs = Report.nowMs();
    long nextTryMs = startMs;
    boolean hasAsked = false;
    while (true) {
      long lagMs = source.catchUp();
      if (lagMs <= CAUGHT_UP_MS) {
        signal.ready();
      }
      boolean given = signal.isGiven();
      hasAsked &= !given;
      String lag = request.isLive() ? "At most " + Report.seconds(lagMs) + " behind. " : "";
      if (lagMs > CAUGHT_UP_MS) {
        report.status(lag + "Catching up.");
      } else if (given && Report.nowMs() >= nextTryMs) {
        if ((!fences || fence.prepare()) && signal.isGiven()) {
          return;
        }
        nextTryMs = Report.nowMs() + 2 * RETRY_MS;
      } else if (!given && !hasAsked) {
        hasAsked = true;
        report.prompt(lag + signal.prompt());
      } else if (request.isLive()) {
        report.status(lag.strip());
      }
      if (Report.nowMs() - startMs > STABLE_MS) {
        retries.reset();
      }
      Pause.forMs(FOLLOW_MS);
    }
  }

  private void cutOver(Source source) throws IOException {
    report.begin("Cutting over", 0);
    target.settle();
    if (request.withUsers) {
      new Users(side, target, report).copy();
    }
    if (fences) {
      closeAndFinish(source);
    } else {
      WriteWatch watch = request.isLive() ? awaitQuiet() : null;
      source.finish();
      source.copyInexact();
      if (watch != null) {
        watch.requireNoWrites();
      }
    }
    report.say("Opening the target.");
    target.enter(Phase.DONE);
  }

  private WriteWatch awaitQuiet() throws IOException {
    WriteWatch watch = new WriteWatch(side, side.primaries(), target);
    Pause.forMs(QUIET_MS);
    return watch;
  }

  /** Returns if the target may open. Otherwise it reopens the source before anything else. */
  private void closeAndFinish(Source source) throws IOException {
    List<Primary> primaries = side.primaries();
    requireNoLeak(primaries);
    int tag = target.beginCutover();
    cutover = new Cutover(() -> fence.undo(tag));
    source.catchUp();
    if (!signal.isGiven()) {
      throw new IOException("the request to cut over no longer holds");
    }

    try {
      stoppedMs = Report.nowMs();
      cutover.closeSource(() -> fence.raise(tag));
      report.say("The source is closed to writes.");
      // Older versions still run a transaction that was queued before they were closed.
      boolean mayLeak = primaries.stream().anyMatch(each -> each.sample().isBeforeRedis7());
      WriteWatch watch = mayLeak && request.isLive() ? awaitQuiet() : null;
      cutover.within(STALL_MS, report::doneBytes, source::finish);
      cutover.within(Side.TIMEOUT_MS, report::doneBytes, source::copyInexact);
      if (watch != null) {
        watch.requireNoWrites();
      }
      fence.confirm(tag, primaries);
      cutover.commit();
    } catch (IOException e) {
      throw cutover.cancel(e);
    }
  }

  private void requireNoLeak(List<Primary> primaries) throws IOException {
    List<String> leaks = checks.fenceLeaks(primaries);
    if (!leaks.isEmpty()) {
      throw new Refused(
          leaks.getFirst()
              + ". Pass --writers-stopped, and stop the writers yourself before the cut-over");
    }
  }

  /** For a shutdown hook: reopens the source if a cut-over can still be cancelled. */
  public void onExit() {
    Cutover latest = cutover;
    if (latest != null) {
      CompletableFuture.runAsync(
              () -> latest.cancel(new Refused("the import was interrupted")),
              Thread::startVirtualThread)
          .completeOnTimeout(null, EXIT_MS, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  /** Undoes an import that has not been cut over. */
  public void abort() throws IOException {
    try {
      target.side.primaries();
    } catch (Refused e) {
      throw new Refused(
          e.getMessage()
              + "\n"
              + "Only the target knows whether it has opened, so the source was left as it is. If"
              + " the target is lost: "
              + Fence.HOW_TO_REOPEN);
    }
    recoverOrExplain();
    if (target.isIn(Phase.DONE)) {
      throw new Refused(
          "the import has been cut over: the target is open. Nothing was changed.\n"
              + Fence.HOW_TO_REOPEN);
    }
    if (target.isClosed()) {
      deleteCopy();
    } else {
      report.say("The target has no unfinished import. Nothing was changed.");
    }
    if (fence != null) {
      fence.requireOpen();
    }
  }

  /** The target forgets the tag, so the source must be confirmed open first. */
  private void deleteCopy() throws IOException {
    if (target.holdsCopy()) {
      try {
        if (side != null) {
          side.primaries();
          Set<Address> down =
              target.mayHaveClosedSource() ? fence.lift(target.state.fence()) : Set.of();
          if (!down.isEmpty()) {
            throw new Refused(
                "the source takes writes, but these nodes are down and may come back closed: "
                    + down
                    + ". Start them, and abort again");
          }
        }
      } catch (Refused e) {
        throw new Refused(
            e.getMessage()
                + "\nTo delete what may be the last copy, leave out --from. "
                + target.howToKeepCopy());
      }
      target.enter(Phase.COPYING);
      target.clear();
    }
    target.enter(null);
    report.say("Aborted: the copy is deleted, and the target is open.");
  }

  @Override
  public void close() {
    report.erase();
    signal.close();
    target.close();
    if (side != null) {
      fence.close();
      side.close();
    }
  }
}
