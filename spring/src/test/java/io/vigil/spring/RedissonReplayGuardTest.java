package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.redisson.client.DefaultNettyHook;
import org.redisson.client.handler.CommandsQueue;
import org.redisson.client.protocol.CommandData;
import org.redisson.client.protocol.CommandsData;
import org.redisson.client.protocol.RedisCommands;

class RedissonReplayGuardTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new CommandsQueue());
  private final CompletableFuture<Void> reply = new CompletableFuture<>();
  private final ChannelPromise written = channel.newPromise();

  RedissonReplayGuardTest() {
    new RedissonReplayGuard(new DefaultNettyHook(), false).afterChannelInitialization(channel);
    channel.pipeline().fireChannelActive();
  }

  /** Ends a transaction whose MULTI went to an earlier channel. */
  private void discard() {
    var command = new CommandData<>(reply, null, RedisCommands.DISCARD, new Object[0]);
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
