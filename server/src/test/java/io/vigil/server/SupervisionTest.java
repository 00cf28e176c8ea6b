package io.vigil.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Log;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SupervisionTest {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;

  private final List<String> logged = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private final Log log =
      new Log() {
        @Override
        public boolean isEnabled(Level level) {
          return true;
        }

        @Override
        public void log(Level level, String message) {
          logged.add(message);
        }
      };

  private Supervision begin(String mode, Map<String, String> environment) throws IOException {
    return Supervision.begin(
        mode, environment::get, log, (socket, message) -> sent.add(socket + " " + message));
  }

  @Test
  void nobodySupervisesWithoutASocket() throws IOException {
    assertThat(begin("no", Map.of("NOTIFY_SOCKET", "/s")).isSupervised()).isFalse();
    assertThat(begin("auto", Map.of()).isSupervised()).isFalse();
    assertThat(logged).isEmpty();
    assertThat(begin("systemd", Map.of()).isSupervised()).isFalse();
    assertThat(begin("upstart", Map.of()).isSupervised()).isFalse();
    assertThat(logged)
        .containsExactly(
            "systemd supervision error: NOTIFY_SOCKET not found!",
            "upstart supervision requested, but UPSTART_JOB not found!");
    assertThat(sent).isEmpty();
  }

  @Test
  void systemdHearsOfStartAndEnd() throws IOException {
    Supervision systemd = begin("auto", Map.of("NOTIFY_SOCKET", "/run/s"));
    assertThat(systemd.isSupervised()).isTrue();
    for (int nowMs = 0; nowMs < 2; nowMs++) {
      systemd.status("Not ready: a peer says\nREADY");
      systemd.extendTimeout(nowMs);
      systemd.ready();
    }
    systemd.stopping();
    assertThat(sent)
        .containsExactly(
            "/run/s STATUS=Redis is loading...\n",
            "/run/s STATUS=Not ready: a peer says?READY\n",
            "/run/s EXTEND_TIMEOUT_USEC=90000000\n",
            "/run/s READY=1\n",
            "/run/s STOPPING=1\n");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aSocketThatNobodyReadsOnlyDelaysTheMessages() throws Throwable {
    String name = "vigil-test-" + UUID.randomUUID();
    int socket = (int) libc("socket", JAVA_INT, JAVA_INT, JAVA_INT).invoke(AF_UNIX, SOCK_DGRAM, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(128, 2);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      address.setString(3, name);
      MethodHandle bind = libc("bind", JAVA_INT, ADDRESS, JAVA_INT);
      assertThat((int) bind.invoke(socket, address, 3 + name.length())).isZero();
      Supervision systemd =
          Supervision.begin(
              "systemd",
              Map.of("NOTIFY_SOCKET", "@" + name)::get,
              log,
              (path, message) -> {
                new DatagramNotifier().send(path, message);
                sent.add(message);
              });
      logged.clear();
      while (logged.isEmpty()) {
        systemd.status("line " + sent.size());
      }
      systemd.ready();
      assertThat(sent).isNotEmpty().doesNotContain("READY=1\n");

      MethodHandle read = libc("read", JAVA_INT, ADDRESS, JAVA_LONG);
      assertThat((int) read.invoke(socket, arena.allocate(1), 1L)).isOne();
      systemd.ready();
      assertThat(sent).endsWith("READY=1\n");
      assertThat(logged).hasSize(1);

      systemd.stopping();
      assertThat(sent).endsWith("READY=1\n");
      for (int i = 0; i < 2; i++) {
        assertThat((int) read.invoke(socket, arena.allocate(1), 1L)).isOne();
        systemd.sendPendingStop();
      }
      assertThat(sent).endsWith("READY=1\n", "STOPPING=1\n");
    } finally {
      libc("close", JAVA_INT).invoke(socket);
    }
  }

  @SuppressWarnings("restricted") // The JDK has no Unix datagram sockets.
  private static MethodHandle libc(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }

  @Test
  void aSocketThatTakesNothingIsLoggedOnly() throws IOException {
    Supervision systemd =
        Supervision.begin(
            "systemd",
            Map.of("NOTIFY_SOCKET", "/s")::get,
            log,
            (_, _) -> {
              throw new IOException("nobody there");
            });
    systemd.ready();
    assertThat(logged).contains("systemd supervision error: sd_notify: nobody there");
  }
}
