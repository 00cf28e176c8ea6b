package io.vigil.spring;

import static io.lettuce.core.protocol.CommandType.GET;
import static io.lettuce.core.protocol.CommandType.SET;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;

/** Which connection the {@link ReadSplitter} chooses. No command is answered unless a test says. */
@Timeout(60)
class ReadRoutingTest {
  @AutoClose("shutdown")
  private static final ClientResources RESOURCES = ClientResources.create();

  private final List<Object> shared = new CopyOnWriteArrayList<>();
  private final List<Object> separate = new CopyOnWriteArrayList<>();
  private final ReadConnections readers = new ReadConnections(this::connect, 1);
  private final ReadSplitter splitter = new ReadSplitter(recording(shared), readers, null);
  private volatile RedisChannelHandler<?, ?> reader;

  @BeforeEach
  @Timeout(60)
  void openReader() {
    while (readers.choose(true) == null) {
      assertThat(Thread.interrupted()).as("timed out").isFalse();
    }
  }

  private RedisChannelHandler<?, ?> connect() {
    reader = new RedisChannelHandler<String, String>(recording(separate), Duration.ZERO) {};
    return reader;
  }

  private static RedisChannelWriter recording(List<Object> commands) {
    MethodInterceptor record =
        call -> {
          if (call.getMethod().getName().equals("write")) {
            commands.add(call.getArguments()[0]);
          }
          return call.getMethod().getName().equals("getClientResources") ? RESOURCES : null;
        };
    return ProxyFactory.getProxy(RedisChannelWriter.class, record);
  }

  private AsyncCommand<String, String, String> send(CommandType type, String key) {
    var arguments = new CommandArgs<>(StringCodec.UTF8);
    var command =
        new AsyncCommand<>(
            new Command<>(
                type,
                new StatusOutput<>(StringCodec.UTF8),
                type == CommandType.CLIENT ? arguments.add(key) : arguments.addKey(key)));
    splitter.write(command);
    return command;
  }

  private AsyncCommand<String, String, String> sendFromOtherThread(CommandType type, String key) {
    return CompletableFuture.supplyAsync(() -> send(type, key), task -> new Thread(task).start())
        .join();
  }

  @Test
  void aReadPassesAnotherThreadsWriteUnlessItHasTheSameKey() {
    var write = sendFromOtherThread(SET, "a");
    var passing = sendFromOtherThread(GET, "b");
    var following = sendFromOtherThread(GET, "a");
    write.complete();
    var later = send(GET, "a");
    assertThat(shared).containsExactly(write, following);
    assertThat(separate).containsExactly(passing, later);
  }

  @Test
  void aReadFollowsItsThreadsWrite() {
    var write = send(SET, "a");
    var read = send(GET, "b");
    assertThat(shared).containsExactly(write, read);
  }

  @Test
  void aWriteThatHasTimedOutMayStillRunBeforeItsThreadsRead() {
    var write = send(SET, "a");
    write.completeExceptionally(new RedisCommandTimeoutException());
    var read = send(GET, "a");
    assertThat(shared).containsExactly(write, read);
  }

  @Test
  void writesWaitForTheirThreadsRead() {
    var read = send(GET, "a");
    var first = send(SET, "a");
    var second = send(SET, "b");
    assertThat(shared).isEmpty();
    read.complete();
    assertThat(shared).containsExactly(first, second);
  }

  @ParameterizedTest
  @CsvSource({
    "SELECT, 1, true",
    "AUTH, secret, true",
    "WATCH, a, true",
    "MULTI, '', true",
    "CLIENT, TRACKING, true",
    "CLIENT, ID, false"
  })
  void aConnectionWithStateKeepsItsReads(CommandType type, String argument, boolean keeps) {
    send(type, argument).complete();
    var read = sendFromOtherThread(GET, "b");
    assertThat(keeps ? shared : separate).contains(read);
  }

  @Test
  void aReadAvoidsAConnectionThatIsReconnecting() {
    reader.deactivated();
    var read = send(GET, "a");
    assertThat(shared).containsExactly(read);
  }

  @Test
  void aPipelineKeepsItsReads() {
    splitter.setAutoFlushCommands(false);
    var read = send(GET, "a");
    assertThat(shared).containsExactly(read);
  }
}
