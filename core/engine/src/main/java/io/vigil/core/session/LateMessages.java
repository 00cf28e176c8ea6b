package io.vigil.core.session;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.ReplyWriter;

/**
 * What is published to a client while its own command runs: it follows the reply, so that it never
 * stands inside of it.
 */
public final class LateMessages {
  private final Session receiver;
  private final OutputBuffer buffer = new OutputBuffer();
  private final ReplyWriter writer = new ReplyWriter(buffer);

  public LateMessages(Session receiver) {
    this.receiver = receiver;
    buffer.bound(receiver.output());
  }

  /** Where the next message goes. */
  public ReplyWriter writer() {
    writer.protocol(receiver.protocol());
    return writer;
  }

  /** The command has been answered. */
  public void send() {
    receiver.output().pushed(buffer);
  }
}
