package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The turn that a job's thread takes while the event loop sleeps. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobCompletionTest {
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private Transport transport;
  private Env env;
  private Thread loop;

  private void start(int loops) {
    Log silent =
        new Log() {
          @Override
          public boolean isEnabled(Level level) {
            return false;
          }

          @Override
          public void log(Level level, String message) {}
        };
    transport =
        new Transport(
            new SystemHost(_ -> {}), silent, loops, failure::complete, EpollProvider.orElseOfJdk());
    env = transport.env();
    loop = new Thread(transport::run, "loop 0");
    loop.start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    transport.stop();
    loop.join();
  }

  /** Repeats a job until its own thread completes it, and runs {@code action} in that turn. */
  private void onJobThread(Runnable action) {
    transport.execute(() -> submitUntilLoopSleeps(action));
  }

  private void submitUntilLoopSleeps(Runnable action) {
    env.offload()
        .submit(
            "lane",
            () -> {
              TimeUnit.MILLISECONDS.sleep(1);
              return Thread.currentThread();
            },
            (worker, _) -> {
              if (worker == Thread.currentThread()) {
                action.run();
              } else {
                submitUntilLoopSleeps(action);
              }
            });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itsOutputIsWrittenAfterTheGate(int loops) throws Exception {
    start(loops);
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Connection connection = connect(server.getLocalPort());
      onJobThread(
          () -> {
            connection.output().write((byte) 'a');
            connection.flush();
            env.network()
                .beforeOutput(
                    () -> {
                      if (connection.output().writtenBytes() == 1) {
                        connection.output().write((byte) 'b');
                      }
                    });
          });
      try (Socket peer = server.accept()) {
        assertThat(peer.getInputStream().readNBytes(2)).asString().isEqualTo("ab");
      }
    }
  }

  private Connection connect(int port) {
    CompletableFuture<Connection> opened = new CompletableFuture<>();
    ConnectTarget target = new ConnectTarget("127.0.0.1", port, "127.0.0.1", 20_000, false);
    transport.execute(
        () ->
            new ConnectionEvents() {
              final Connection own = env.network().connect(target, this);

              @Override
              public void opened() {
                opened.complete(own);
              }

              @Override
              public void received(byte[] buffer, int offset, int length) {}

              @Override
              public void closed(String reason) {
                opened.completeExceptionally(new IOException(reason));
              }
            });
    return opened.join();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itsStepsAndTimersRunOnTheLoop(int loops) {
    start(loops);
    CompletableFuture<Thread> step = new CompletableFuture<>();
    onJobThread(() -> env.timers().afterOutput(() -> step.complete(Thread.currentThread())));
    assertThat(step.join()).isSameAs(loop);

    CompletableFuture<Thread> timer = new CompletableFuture<>();
    onJobThread(() -> env.timers().schedule(1, () -> timer.complete(Thread.currentThread())));
    assertThat(timer.join()).isSameAs(loop);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itsFailureEndsTheLoopBeforeAnythingElseRuns(int loops) {
    start(loops);
    RuntimeException bug = new IllegalStateException("a bug");
    CompletableFuture<Void> later = new CompletableFuture<>();
    onJobThread(
        () -> {
          transport.execute(() -> later.complete(null));
          throw bug;
        });
    assertThat(failure.join()).isSameAs(bug);
    assertThat(later).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aStalledJobThatItSubmitsBlocksNeitherTheLoopNorOtherLanes(int loops) {
    start(loops);
    CountDownLatch stalled = new CountDownLatch(1);
    CompletableFuture<String> other = new CompletableFuture<>();
    onJobThread(
        () -> {
          env.offload().submit("lane", () -> stalled.await(1, TimeUnit.HOURS), (_, _) -> {});
          env.timers()
              .schedule(
                  1,
                  () -> env.offload().submit("other", () -> "done", (r, _) -> other.complete(r)));
        });
    assertThat(other.join()).isEqualTo("done");
  }
}
