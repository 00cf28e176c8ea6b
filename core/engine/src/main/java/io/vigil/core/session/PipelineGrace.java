package io.vigil.core.session;

/**
 * Decides for how long a node keeps a refused client that may be in the middle of a pipeline, which
 * some libraries resend whole after a close. The protocol does not mark its end, and a pause may
 * only mean lost packets. So the client is closed only for what it sends later.
 */
public final class PipelineGrace {
  /** Neither libraries nor networks split a pipeline into smaller parts. */
  static final int PART_BYTES = 1024;

  static final long PAUSE_MS = 500;
  private static final int MAX_PAUSES = 2;
  static final long MAX_FLOW_MS = 10_000;

  private boolean pipelines;
  private int pauses;

  /** A batch since the last pause was large enough for a part. */
  private boolean bulk;

  // The first refusal since a pause, the last of a part, and the last of all.
  private long flowMs;
  private long partMs;
  private long lastMs;

  /**
   * Commands that are refused together.
   *
   * @param hasMore some of a further command has been read
   */
  record Batch(int commands, long bytes, boolean hasMore) {
    boolean mayBePart() {
      return hasMore || bytes >= PART_BYTES;
    }

    boolean isPipelined() {
      return hasMore || commands > 1;
    }
  }

  enum Verdict {
    KEEP,
    CLOSE,
    /** The pipeline still goes on, but a client that never pauses has to move on too. */
    CUT
  }

  PipelineGrace(Batch first, long nowMs) {
    pipelines = first.isPipelined();
    bulk = first.bytes >= PART_BYTES;
    flowMs = nowMs;
    partMs = nowMs;
    lastMs = nowMs;
  }

  Verdict after(Batch batch, long nowMs) {
    if (nowMs - lastMs >= PAUSE_MS) {
      pauses++;
      bulk = false;
      flowMs = nowMs;
      partMs = nowMs;
    }
    lastMs = nowMs;
    pipelines |= batch.isPipelined();
    bulk |= batch.bytes >= PART_BYTES;
    if (pipelines && batch.mayBePart()) {
      partMs = nowMs;
    }
    if (!(bulk || batch.hasMore) || pauses > MAX_PAUSES || nowMs - partMs >= PAUSE_MS) {
      return Verdict.CLOSE;
    }
    return nowMs - flowMs >= MAX_FLOW_MS ? Verdict.CUT : Verdict.KEEP;
  }
}
