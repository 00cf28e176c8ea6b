package io.vigil.core.relay;

import io.vigil.core.base.Invariant;
import io.vigil.core.resp.ByteQueue;

/** A channel's progress on one link. Each link starts anew from the last checkpoint. */
final class Transfer {
  final Channel channel;
  final Uplink link;
  private final Unanswered commands;
  private final ReplyBuffer output;

  long sent;
  boolean inBacklog;

  /** It began with subscriptions or unanswered commands, and has had no checkpoint since. */
  boolean resuming;

  /** The subscriber gets the replayed messages from this offset on. */
  long replayFrom = Long.MAX_VALUE;

  /** Its output window if it was in the middle of a reply at the last tick; otherwise 0. */
  int longReplyWindow;

  private long taken;

  /** Up to here the primary has reserved memory for a long request. */
  private long reservedEnd;

  /** Its part of the link's {@link SendWindow}. */
  private long windowBytes;

  private long acknowledged;
  private long outputLimit;

  Transfer(Channel channel, Uplink link) {
    this.channel = channel;
    this.link = link;
    commands = channel.unanswered;
    output = channel.output;
    resuming = channel.subscribes() || commands.wasSent();
    sent = commands.input.start();
    taken = sent;
    acknowledged = output.received;
    outputLimit = output.received;
  }

  void credit(long takenEnd, long reservedBytes) {
    taken = Math.max(taken, takenEnd);
    reservedEnd = taken + Math.min(reservedBytes, Frame.INPUT_WINDOW_BYTES);
  }

  void checkpoint() {
    resuming = false;
    sent = Math.max(sent, commands.keepFrom);
    taken = Math.max(taken, commands.keepFrom);
  }

  /** Output that the primary may send without a further grant. */
  long grantedBytes() {
    return outputLimit - output.end();
  }

  /** Sends what the primary has room for; false if the link has had too little. */
  boolean send(boolean wantsOutput, int window) {
    long allowed = Math.max(reservedEnd, taken + link.window.bytesFor(windowBytes));
    long limit = Math.min(commands.input.end(), allowed);
    boolean owesFrame = wantsOutput && grantedBytes() < window / 2;
    if (owesFrame || (wantsOutput && sent < limit && link.hasRoom())) {
      outputLimit = Math.max(outputLimit, output.end() + window);
    }
    // Only a command can wait for an acknowledgement, and the next one brings its own.
    owesFrame |= channel.isBusy() && output.received - acknowledged >= Frame.ACKNOWLEDGED_BYTES;
    while (sent < limit && link.hasRoom()) {
      sendInput((int) Math.min(limit - sent, Frame.CHUNK_BYTES));
      owesFrame = false;
    }
    if (owesFrame) {
      sendInput(0);
    }
    useWindow(Math.max(0, sent - taken));
    return sent >= limit;
  }

  void acknowledge() {
    if (acknowledged < output.received) {
      sendInput(0);
    }
  }

  private void sendInput(int length) {
    ByteQueue input = commands.input;
    Invariant.check(input.start() <= sent && sent + length <= input.end(), "unkept input is sent");
    Invariant.check(acknowledged <= output.received, "received output has been taken back");
    if (length > 0) {
      commands.sent(sent + length, link.welcome().epoch());
    }
    acknowledged = output.received;
    begin().number(commands.done).number(acknowledged).number(outputLimit).number(sent);
    link.send(Frame.INPUT, input.array(), input.indexOf(sent), length);
    sent += length;
  }

  /** Begins a frame of this channel. */
  ByteQueue begin() {
    return link.begin().number(channel.number);
  }

  void useWindow(long bytes) {
    link.window.use(bytes - windowBytes);
    windowBytes = bytes;
  }
}
