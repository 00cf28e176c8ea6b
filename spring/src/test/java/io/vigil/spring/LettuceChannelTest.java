package io.vigil.spring;

import static io.lettuce.core.protocol.CommandType.EXEC;
import static io.lettuce.core.protocol.CommandType.GET;
import static io.lettuce.core.protocol.CommandType.INCR;
import static io.lettuce.core.protocol.CommandType.MULTI;
import static io.lettuce.core.protocol.CommandType.UNWATCH;
import static io.lettuce.core.protocol.CommandType.WATCH;
import static io.lettuce.core.protocol.CommandType.XREADGROUP;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandEncoder;
import io.lettuce.core.protocol.CommandHandler;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.ConnectionFacade;
import io.lettuce.core.protocol.DefaultEndpoint;
import io.lettuce.core.protocol.TransactionalCommand;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.test.util.ReflectionTestUtils;

/** Lettuce's own handlers with the starter's guards, on channels without a socket. */
class LettuceChannelTest {
  @AutoClose("shutdown")
  private static final ClientResources RESOURCES = ClientResources.create();

  @AutoClose private final Warnings warnings = new Warnings();
  private final DefaultEndpoint endpoint = new DefaultEndpoint(ClientOptions.create(), RESOURCES);
  private NettyCustomizer guard = new LettuceReplayGuard(new NettyCustomizer() {}, false);
  private EmbeddedChannel channel;

  LettuceChannelTest() {
    MethodInterceptor ignore = call -> null;
    endpoint.setConnectionFacade(ProxyFactory.getProxy(ConnectionFacade.class, ignore));
    connect();
  }

  private void connect() {
    if (channel != null) {
      channel.close();
    }
    channel =
        new EmbeddedChannel(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel next) {
                var commands = new CommandHandler(ClientOptions.create(), RESOURCES, endpoint);
                next.pipeline().addLast(new CommandEncoder(), commands);
                guard.afterChannelInitialized(next);
              }
            });
  }

  private static AsyncCommand<String, String, String> command(CommandType type) {
    return new AsyncCommand<>(new Command<>(type, new StatusOutput<>(StringCodec.UTF8)));
  }

  private AsyncCommand<String, String, String> send(CommandType type) {
    var command = command(type);
    endpoint.write(command);
    channel.runPendingTasks();
    return command;
  }

  private void receive(String text) {
    channel.pipeline().fireChannelRead(Unpooled.copiedBuffer(text, US_ASCII));
    channel.pipeline().fireChannelReadComplete();
    channel.runPendingTasks();
  }

  /** The names of the commands that have reached the socket since the last call. */
  private String sent() {
    channel.runPendingTasks();
    StringBuilder text = new StringBuilder();
    for (ByteBuf bytes; (bytes = channel.readOutbound()) != null; bytes.release()) {
      text.append(bytes.toString(US_ASCII));
    }
    return text.toString().replaceAll("[^A-Z]+", " ").strip();
  }

  /** Receives bytes that cannot be copied, as when Lettuce's buffer cannot grow. */
  private void runOutOfMemory() {
    ByteBuf lost =
        new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 2, 2) {
          @Override
          public int readableBytes() {
            throw new OutOfMemoryError("no room for the reply");
          }
        };
    channel.pipeline().fireChannelRead(lost.writerIndex(2));
    channel.runPendingTasks();
  }

  /** The control for the next test. */
  @Test
  void lettuceAloneGivesAReplyToTheNextCommandAfterRunningOutOfMemory() {
    guard = new NettyCustomizer() {};
    connect();
    send(GET);
    var second = send(GET);
    receive("$5\r\nfir");
    runOutOfMemory();
    receive("st\r\n");
    assertThat(second).isCompletedWithValue("first");
  }

  @Test
  void runningOutOfMemoryFailsOneReadAndResendsTheOthers() {
    var first = send(GET);
    var second = send(GET);
    receive("$5\r\nfir");
    runOutOfMemory();
    receive("st\r\n");
    assertThatThrownBy(() -> first.getNow(null)).hasCauseInstanceOf(OutOfMemoryError.class);
    assertThat(second).isNotDone();
    assertThat(channel.isOpen()).isFalse();
    assertThat(warnings.text()).contains("lost a connection");

    connect();
    assertThat(sent()).isEqualTo("GET");
    receive("$6\r\nsecond\r\n");
    assertThat(second).isCompletedWithValue("second");
  }

  @Test
  void aWriteWhoseReplyDoesNotFitIsInDoubt() {
    var write = send(INCR);
    runOutOfMemory();
    assertThatThrownBy(() -> write.getNow(null)).hasMessageContaining("INDOUBT");
  }

  @Test
  void runningOutOfMemoryWhileSendingClosesTheConnection() {
    var failing =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object command, ChannelPromise sent) {
            throw new OutOfMemoryError("no room for the command");
          }
        };
    String commands = channel.pipeline().context(CommandHandler.class).name();
    channel.pipeline().addBefore(commands, null, failing);
    assertThat(send(GET)).isCompletedExceptionally();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aLargeReplyTakesOnlyHeapAndGivesItBack() {
    String value = "v".repeat(3 << 20);
    var read = send(GET);
    receive("$" + value.length() + "\r\n" + value);
    receive("\r\n");
    assertThat(read).isCompletedWithValue(value);
    var commands = channel.pipeline().get(CommandHandler.class);
    ByteBuf buffer = (ByteBuf) ReflectionTestUtils.getField(commands, "readBuffer");
    assertThat(buffer.isDirect()).isFalse();
    assertThat(buffer.capacity()).isLessThanOrEqualTo(1 << 20);
  }

  @Test
  void commandsWaitOnTheHeapWhileTheSocketIsFull() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    send(INCR);
    assertThat(sent()).isEmpty();
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    send(GET);
    assertThat(channel.outboundMessages()).noneMatch(bytes -> ((ByteBuf) bytes).isDirect());
    assertThat(sent()).isEqualTo("INCR GET");
  }

  @Test
  void aWriteThatNeverReachedTheSocketIsSentOnTheNextConnection() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    var write = send(INCR);
    connect();
    assertThat(write).isNotDone();
    assertThat(sent()).isEqualTo("INCR");
  }

  @Test
  void afterAResetOnlyReadsAreResent() {
    var read = send(GET);
    var write = send(INCR);
    var poll = send(XREADGROUP);
    channel.pipeline().fireExceptionCaught(new IOException("Connection reset"));
    connect();
    assertThat(sent()).isEqualTo("GET");
    assertThat(read).isNotDone();
    assertThatThrownBy(() -> write.getNow(null)).hasMessageContaining("INDOUBT");
    assertThat(poll).isCompletedWithValue(null);
    assertThat(warnings.text()).contains("XREADGROUP").doesNotContain("lost a connection");
  }

  private AsyncCommand<String, String, String> queue(CommandType type) {
    var command = command(type);
    endpoint.write(new TransactionalCommand<>(command));
    channel.runPendingTasks();
    return command;
  }

  @Test
  void aTransactionIsResentOnlyWithoutItsExec() {
    send(MULTI);
    queue(INCR);
    connect();
    assertThat(sent()).isEqualTo("MULTI INCR");
    var exec = send(EXEC);
    connect();
    assertThat(sent()).isEmpty();
    assertThatThrownBy(() -> exec.getNow(null)).hasMessageContaining("INDOUBT");
  }

  @Test
  void theRestOfATransactionDoesNotRunSingly() {
    send(MULTI);
    receive("+OK\r\n");
    connect();
    assertThat(queue(INCR)).isCompletedExceptionally();
    assertThat(sent()).isEmpty();
  }

  @Test
  void aLostWatchFailsOneTransaction() {
    send(WATCH);
    receive("+OK\r\n");
    connect();
    send(MULTI);
    queue(INCR);
    var exec = send(EXEC);
    assertThatThrownBy(() -> exec.getNow(null)).hasMessageContaining(Replay.DISCARDED);
    send(MULTI);
    assertThat(sent()).isEqualTo("UNWATCH MULTI");
  }

  @Test
  void aRefusedWatchIsNotLost() {
    send(WATCH);
    receive("-NOPERM\r\n");
    connect();
    send(MULTI);
    assertThat(sent()).isEqualTo("MULTI");
  }

  @Test
  void aWatchThatHasEndedIsNotLost() {
    send(WATCH);
    send(UNWATCH);
    receive("+OK\r\n+OK\r\n");
    connect();
    send(MULTI);
    assertThat(sent()).isEqualTo("MULTI");
  }
}
