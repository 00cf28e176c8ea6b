package io.vigil.core.search.query;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.resp.ReplyWriter;

/** The elements of a reply, encoded over several slices before their number is known. */
final class StagedReply {
  private final OutputBuffer buffer;
  final ReplyWriter out;
  private final Slice slice;
  private long heldBytes;

  StagedReply(DataInvocation call, Slice slice) {
    this.slice = slice;
    buffer = call.reply().output().newStaging();
    out = new ReplyWriter(buffer);
    out.protocol(call.reply().protocol());
  }

  /** Counts what has been written. */
  void charge() {
    slice.hold(buffer.pendingBytes() - heldBytes);
    heldBytes = buffer.pendingBytes();
  }

  void moveTo(ReplyWriter reply) {
    slice.hold(-heldBytes);
    while (!buffer.isEmpty()) {
      int length = buffer.headLength();
      reply.raw(buffer.headArray(), buffer.headOffset(), length);
      buffer.consume(length);
    }
  }
}
