package io.vigil.it.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.Ports;
import io.vigil.server.ServerMain;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the heap of a JVM to the last byte, outside of any limit that the server enforces. */
@Tag("extended")
class OutOfMemoryIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  @TempDir Path folder;

  /** Runs in the JVM under test. */
  static final class Program {
    static volatile Object[] retained;

    private Program() {}

    public static void main(String[] args) throws Exception {
      if (args[0].equals("embedded")) {
        embedded();
        return;
      }
      Path log = Path.of(args[2], "log");
      String[] options = {
        "--bind",
        "127.0.0.1",
        "--port",
        args[1],
        "--io-threads",
        "2",
        "--dir",
        args[2],
        "--logfile",
        "log"
      };
      new Thread(() -> ServerMain.main(options)).start();
      Await.until(
          "the server is ready",
          TIMEOUT,
          () -> Files.exists(log) && Files.readString(log).contains("Ready to accept"));
      if (args[0].equals("blocked-log")) {
        Files.delete(log);
        new ProcessBuilder("mkfifo", log.toString()).start().waitFor();
      }
      fillHeap();
    }

    private static void fillHeap() {
      while (true) {
        Object[] next = new Object[30];
        next[0] = retained;
        retained = next;
      }
    }

    private static void embedded() throws IOException {
      VigilServer server =
          VigilServer.builder()
              .set("io-threads", "2")
              .log(
                  line -> {
                    if (line.contains("DB saved on disk")) {
                      fillHeap();
                    }
                  })
              .start();
      try (Socket socket = new Socket(server.host(), server.port())) {
        InputStream in = socket.getInputStream();
        byte[] reply = new byte[64];
        socket
            .getOutputStream()
            .write("MULTI\r\nSET a 1\r\nBGSAVE\r\nEXEC\r\n".getBytes(ISO_8859_1));
        while (in.read(reply) >= 0) {
          // Until the node closes the connection.
        }
      }
      retained = null;
      server.close();
      System.out.println("failure: " + server.failure().orElseThrow());
    }
  }

  private String run(String mode, int status) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:+UseG1GC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                mode,
                "" + Ports.block(1),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(ended).as(Files.readString(output)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(status);
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void aServerExitsWithAReport() throws Exception {
    assertThat(run("server", 134) + Files.readString(folder.resolve("log")))
        .contains("crashed: java.lang.OutOfMemoryError");
  }

  @Test
  @Tag("slow")
  void aServerExitsEvenIfItsLogBlocks() throws Exception {
    assertThat(run("blocked-log", 134)).doesNotContain("UncaughtExceptionHandler");
  }

  @Test
  @Tag("slow")
  void anEmbeddedNodeEndsAloneAndClosesItsConnections() throws Exception {
    assertThat(run("embedded", 0)).contains("failure: java.lang.OutOfMemoryError");
  }
}
