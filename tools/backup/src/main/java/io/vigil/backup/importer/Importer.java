package io.vigil.backup.importer;

import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Units;
import io.vigil.core.shared.ImportState.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs an import: check, copy, verify, follow, cut over. It keeps no state of its own, and resolves
 * every doubt by starting over.
 */
public final class Importer implements AutoCloseable {
  /** In a row, without a verified copy that was then followed for a while. */
  private static final int MOST_ATTEMPTS = 10;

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
      Path cutoverFile,
      Path spool) {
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

  private Signal signal;
  private boolean fences;
  private boolean missedNodes;
  private int attempts;
  private long stoppedMs;
  private String users = "";

  public Importer(Request request, InputStream in, PrintStream out, boolean terminal) {
    this.request = request;
    this.in = in;
    report = new Report(out, terminal);
    target = new Target(request.to, report);
    side = request.from == null ? null : new Side("the source", request.from, request.groupName);
    fence = side == null ? null : new Fence(side, report);
    checks = side == null ? null : new SourceChecks(side, target.side, report);
  }

  /** Returns only once the target is open and has the source's data. */
  public void run() throws IOException {
    signal = new Signal(request.cutoverFile, request.isLive() ? in : null, report);
    if (checks != null) {
      checks.requireDistinct();
    }
    recover();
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
    } else if (failure instanceof Refused || ++attempts == MOST_ATTEMPTS) {
      throw new IOException(reason + "\n" + outcome(), failure);
    } else {
      report.say("Starting over: " + reason);
      Pause.forMs(RETRY_MS * attempts);
    }
  }

  private String outcome() {
    boolean isRaised = fence != null && fence.isRaised();
    if (isRaised) {
      fence.explain();
    }
    if (isRaised || target.isIn(Phase.CUTOVER) || isDone()) {
      return "The cut-over was interrupted, and both sides may refuse writes. Run the import again,"
          + " or with --abort: either tells whether the target has opened. Reopen the source"
          + " yourself only if the target is lost.";
    }
    return target.isClosed()
        ? "The target stays closed. Run the import again, or with --abort; either deletes its"
            + " copy.\n"
            + target.howToKeepCopy()
        : "The source's data were not changed.";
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
          missedNodes |= !fence.lift(target.state.fence());
          target.enter(Phase.COPYING);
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

  private void attempt() throws IOException {
    target.requireEmpty();
    target.awaitBalance();
    try (Source source = openSource()) {
      signal.requirePossible();
      report.sayOnce(
          "Not copied: users"
              + users
              + ", settings, cached scripts, subscriptions, and the keys' LRU and LFU data.");
      copy(source);
      try {
        verify(source);
        follow(source);
      } catch (Refused e) {
        source.requireSameLayout();
        throw e;
      }
      cutOver(source);
    }
  }

  private Source openSource() throws IOException {
    if (side == null) {
      return new Source.Exports(request.files);
    }
    List<Primary> primaries = checks.awaitLayout();
    checks.check(primaries);
    users = checks.users(primaries.getFirst());
    String denial =
        request.writersStopped
            ? null
            : fence.denial(primaries, target.isClosed() ? target.state.fence() : -1);
    if (denial != null && request.isLive()) {
      throw new Refused(
          denial
              + ", so its writes cannot be stopped.\n"
              + "Pass --writers-stopped, and stop them yourself before the cut-over. If it refuses"
              + " PSYNC too, stop them now and pass --scan");
    }
    fences = !request.writersStopped && denial == null;
    return request.scans
        ? new ScannedSource(
            side, primaries, new WriteWatch(side, primaries, target), request.spool, report)
        : new LiveSource(side, primaries, target, request.spool, report);
  }

  private void copy(Source source) throws IOException {
    long startMs = Report.nowMs();
    try (Images images = new Images()) {
      report.begin("Reading the source", 0);
      source.read(images);
      report.begin("Checking the data", images.size());
      Inventory inventory = new Inventory(images, report);
      target.check(inventory);
      target.requireNoLastCopy(images, inventory.keys);
      if (side == null && inventory.gap() != null) {
        report.sayOnce(
            "Warning: no key is in the slots " + inventory.gap() + ". Is a shard's file missing?");
      }
      target.claim();
      report.begin("Copying", images.size());
      for (List<String> command : inventory.definitions.commands.values()) {
        target.writer.call(command.toArray(String[]::new));
      }
      for (Image image : images.all) {
        Copier.copy(image, target.writer, report);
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
    try (Images theirs = new Images();
        Images ours = new Images()) {
      report.begin("Reading both sides to verify", 0);
      source.read(theirs);
      Comparison comparison = source.advanceTo(theirs);
      target.writer.sync();
      ours.take(
          target.side.primaries(), request.spool, image -> image.download(target.side, report));
      report.begin("Comparing", theirs.size() + ours.size());
      List<String> differences = comparison.differences(theirs, ours, report);
      target.settle();
      if (!differences.isEmpty()) {
        throw new Refused(
            "the copy differs from the source in\n  "
                + String.join("\n  ", differences)
                + (request.files.size() > 1 ? "\nNo key may be in two files." : ""));
      }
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
      boolean given = signal.isGiven();
      String lag = request.isLive() ? "At most " + Report.seconds(lagMs) + " behind. " : "";
      if (lagMs > CAUGHT_UP_MS) {
        report.status(lag + "Catching up.");
      } else if (given && Report.nowMs() >= nextTryMs) {
        if (!fences || fence.prepare()) {
          return;
        }
        nextTryMs = Report.nowMs() + 2 * RETRY_MS;
      } else if (!given && !hasAsked) {
        hasAsked = true;
        report.prompt(lag + signal.prompt());
      } else if (request.isLive()) {
        report.status(lag.strip());
      }
      attempts = Report.nowMs() - startMs > STABLE_MS ? 0 : attempts;
      Pause.forMs(FOLLOW_MS);
    }
  }

  private void cutOver(Source source) throws IOException {
    report.begin("Cutting over", 0);
    target.settle();
    if (fences) {
      target.enter(Phase.CUTOVER);
      List<Primary> primaries = side.primaries();
      source.catchUp();
      stoppedMs = Report.nowMs();
      fence.raise(target.state.fence());
      report.say("The source is closed to writes.");
      source.finish();
      fence.confirm(target.state.fence(), primaries);
    } else if (request.isLive()) {
      WriteWatch watch = new WriteWatch(side, side.primaries(), target);
      Pause.forMs(QUIET_MS);
      source.finish();
      watch.requireNoWrites();
    } else {
      source.finish();
    }

    report.say("Opening the target.");
    target.enter(Phase.DONE);
  }

  /** Undoes an import that has not been cut over. */
  public void abort() throws IOException {
    recover();
    if (target.isIn(Phase.DONE)) {
      throw new Refused(
          "the import has been cut over: the target is open. Nothing was changed.\n"
              + Fence.HOW_TO_REOPEN);
    }
    if (!target.isClosed()) {
      report.say("The target has no unfinished import. Nothing was changed.");
      return;
    }
    if (target.holdsCopy()) {
      try {
        if (side != null) {
          side.primaries();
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
    if (missedNodes) {
      throw new Refused("a node of the source may still refuse writes: see the warning");
    }
  }

  @Override
  public void close() {
    report.erase();
    target.close();
    if (side != null) {
      fence.close();
      side.close();
    }
  }
}
