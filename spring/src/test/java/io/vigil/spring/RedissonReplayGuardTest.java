package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.client.DefaultNettyHook;
import org.redisson.client.RedisConnection;
import org.redisson.client.RedisException;
import org.redisson.client.RedisTryAgainException;
import org.redisson.client.handler.CommandsQueue;
import org.redisson.client.handler.ErrorsLoggingHandler;
import org.redisson.client.protocol.CommandData;
import org.redisson.client.protocol.CommandsData;
import org.redisson.client.protocol.RedisCommand;
import org.redisson.client.protocol.RedisCommands;

class RedissonReplayGuardTest {
  @AutoClose private final Warnings warnings = new Warnings();
  private final RedissonReplayGuard guard = new RedissonReplayGuard(new DefaultNettyHook(), true);
  private EmbeddedChannel channel = connect();
  private final CompletableFuture<Void> reply = new CompletableFuture<>();
  private ChannelPromise written;

  private EmbeddedChannel connect() {
    var next = new EmbeddedChannel(new CommandsQueue(), new ErrorsLoggingHandler());
    guard.afterChannelInitialization(next);
    next.pipeline().fireChannelActive();
    return next;
  }

  /** Attempts with the same {@code arguments} are retries of one call. */
  private CompletableFuture<Object> attempt(RedisCommand<?> command, Object[] arguments) {
    var result = new CompletableFuture<Object>();
    channel.writeAndFlush(new CommandData<>(result, null, command, arguments));
    return result;
  }

  @Test
  void onlyAReadIsRetriedAfterATimeout() {
    Object[] read = {"a"};
    Object[] write = {"a"};
    attempt(RedisCommands.GET, read).cancel(false);
    attempt(RedisCommands.INCR, write).cancel(false);
    assertThat(attempt(RedisCommands.GET, read)).isNotDone();
    assertThatThrownBy(() -> attempt(RedisCommands.INCR, write).getNow(null))
        .hasMessageContaining("INDOUBT");
  }

  @Test
  void aRefusalAfterTheClientTimeoutIsNotRetried() {
    Object[] read = {"a"};
    attempt(RedisCommands.GET, read).completeExceptionally(new RedisException("MASTERDOWN"));
    assertThat(attempt(RedisCommands.GET, read)).isCompletedExceptionally();
  }

  @Test
  void runningOutOfMemoryClosesTheConnectionAndFailsItsCommands() {
    var read = attempt(RedisCommands.GET, new Object[0]);
    var write = attempt(RedisCommands.INCR, new Object[0]);
    channel.pipeline().fireExceptionCaught(new DecoderException("a codec has failed"));
    assertThat(channel.isOpen()).isTrue();
    channel.pipeline().fireExceptionCaught(new OutOfMemoryError());
    channel.runPendingTasks();
    assertThatThrownBy(() -> read.getNow(null)).hasCauseInstanceOf(RedisTryAgainException.class);
    assertThatThrownBy(() -> write.getNow(null)).hasMessageContaining("INDOUBT");
  }

  @Test
  void aWatchIsRefusedAndFailsNoOtherTransaction() {
    var watch = attempt(RedisCommands.WATCH, new Object[0]);
    assertThatThrownBy(() -> watch.getNow(null)).hasMessageContaining("WATCH is refused");
    assertThat(attempt(RedisCommands.MULTI, new Object[0])).isNotDone();
    discard();
    assertThat(reply).isNotDone();
  }

  private CompletableFuture<Object> poll(RedisCommand<?> command) {
    new RedisConnection(null, channel, CompletableFuture.completedFuture(null));
    return attempt(command, new Object[0]);
  }

  /** Completes the oldest command as Redisson's decoder does. */
  private void decode(Object value) {
    CommandData<?, Object> sent = channel.readOutbound();
    sent.getPromise().complete(value);
  }

  /** In these races the loser acts before the guard's callback, since the newest one runs first. */
  @Test
  void anAbandonedPollWarnsAlthoughTheNextCommandClosesItsConnection() {
    var result = poll(RedisCommands.BLPOP_VALUE);
    result.thenRun(() -> attempt(RedisCommands.GET, new Object[0]));
    result.complete(null);
    assertThat(channel.isOpen()).isFalse();
    assertThat(warnings.text().lines()).singleElement().asString().contains("given up waiting");
  }

  @Test
  void anAbandonedPollWarnsAlthoughItsReplyIsBeingDecoded() {
    var result = poll(RedisCommands.BLPOP_VALUE);
    result.thenRun(() -> decode("job"));
    result.complete(null);
    assertThat(warnings.text()).containsOnlyOnce("given up waiting for the reply to BLPOP");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "job")
  void anAnsweredPollDoesNotWarnAlthoughTheTimerFires(String element) {
    var result = poll(RedisCommands.BLPOP_VALUE);
    result.thenRun(() -> CompletableFuture.runAsync(() -> result.complete(null)).join());
    decode(element);
    assertThat(result).isCompletedWithValue(element);
    assertThat(warnings.text()).isEmpty();
  }

  @Test
  void anAbandonedReadDoesNotWarn() {
    poll(RedisCommands.XREAD_BLOCKING_SINGLE).complete(null);
    assertThat(warnings.text()).isEmpty();
  }

  @Test
  void aPopThatLosesItsConnectionFailsWithOneWarning() {
    var result = poll(RedisCommands.BLPOP_VALUE);
    channel.close();
    assertThat(result.exceptionNow()).hasMessageContaining("INDOUBT");
    assertThat(warnings.text().lines()).singleElement().asString().contains("closed during BLPOP");
  }

  @Test
  void aGroupReadThatLosesItsConnectionEndsEmptyWithOneWarning() {
    var result = poll(RedisCommands.XREADGROUP_BLOCKING_SINGLE);
    channel.close();
    assertThat(result).isCompletedWithValue(Map.of());
    assertThat(warnings.text().lines()).singleElement().asString().contains("returns no entries");
  }

  /** Ends a transaction whose MULTI went to an earlier channel. */
  private void discard() {
    var command = new CommandData<>(reply, null, RedisCommands.DISCARD, new Object[0]);
    written = channel.newPromise();
    channel.writeAndFlush(
        new CommandsData(new CompletableFuture<>(), List.of(command), true, false), written);
  }

  @Test
  void anOpenChannelRefusesTheRestOfATransaction() {
    discard();
    assertThat(reply.exceptionNow()).hasMessage(Replay.DISCARDED);
  }

  /** Redisson then keeps the connection until it has reconnected. */
  @Test
  void aChannelThatHasJustClosedFailsTheWriteInstead() {
    channel.closeFuture().addListener(unused -> discard());
    channel.close();
    assertThat(written.cause()).isNotNull();
    assertThat(reply).isNotDone();
  }
}
