package io.vigil.spring;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Keeps one Lettuce channel's commands and replies on the heap, except while they cross the socket.
 * Otherwise each connection would hold direct memory for its largest reply, and a buildpack's image
 * has only 10 MB of it.
 *
 * <p>If the heap runs out, the call fails and its connection is replaced.
 */
final class LettuceBuffers extends AbstractByteBufAllocator {
  private static final int MAX_IDLE_BYTES = 1 << 20;

  private final ByteBufAllocator socket;
  private ByteBuf replies;

  LettuceBuffers(ByteBufAllocator socket) {
    this.socket = socket;
  }

  /** Lettuce asks for this once, to collect its replies. */
  @Override
  public ByteBuf buffer(int capacity) {
    ByteBuf buffer = heapBuffer(capacity);
    replies = replies == null ? buffer : replies;
    return buffer;
  }

  /** Gives back what a large reply has taken, once it is decoded. */
  void trim() {
    if (replies != null && !replies.isReadable()) {
      replies.clear().capacity(Math.min(replies.capacity(), MAX_IDLE_BYTES));
    }
  }

  /** For encoding a command. */
  @Override
  public ByteBuf ioBuffer() {
    return heapBuffer();
  }

  /** For reading from the socket. */
  @Override
  public ByteBuf ioBuffer(int capacity) {
    return socket.ioBuffer(capacity);
  }

  @Override
  protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
    return UnpooledByteBufAllocator.DEFAULT.heapBuffer(capacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
    return socket.directBuffer(capacity, maxCapacity);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return socket.isDirectBufferPooled();
  }

  /** Queues encoded commands while the socket is full. Netty would queue direct copies of them. */
  static final class Output extends ChannelDuplexHandler {
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private static boolean isFull(Channel channel) {
      return channel.isActive() && !channel.isWritable();
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
      if (waiting.isEmpty() && !isFull(context.channel())) {
        context.write(bytes, promise);
      } else {
        waiting.add(() -> context.write(bytes, promise));
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      drain(context);
      context.fireChannelWritabilityChanged();
    }

    /** The writes fail now, so Lettuce sends them on its next connection. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
      drain(context);
      context.fireChannelInactive();
    }

    private void drain(ChannelHandlerContext context) {
      while (!waiting.isEmpty() && !isFull(context.channel())) {
        waiting.remove().run();
      }
      context.flush();
    }
  }
}
