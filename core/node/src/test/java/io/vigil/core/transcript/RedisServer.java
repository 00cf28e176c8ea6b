package io.vigil.core.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A real Redis for recording. {@code clock.c} stops its clock, and its AOF shows the effects. */
final class RedisServer implements Server, AutoCloseable {
  private static final int CONTROL = CLIENTS;

  private final Path directory = Files.createTempDirectory("vigil-transcript");
  private final List<Socket> sockets = new ArrayList<>();
  private final List<InputStream> inputs = new ArrayList<>();
  private final BitSet waiting = new BitSet();
  private Process process;
  private InputStream aof = InputStream.nullInputStream();
  private long nowMs = START_MS;

  private interface Io<T> {
    T run() throws IOException;
  }

  RedisServer() throws IOException {}

  /** Starts Redis 7.0 or 8.8, or with 9, Valkey 9.1. */
  void start(int version) throws IOException, InterruptedException {
    String library = directory.resolve("clock.so").toString();
    String source = Family.DIRECTORY.resolve("clock.c").toString();
    ProcessBuilder compiler = new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library, source);
    assertThat(compiler.inheritIO().start().waitFor()).as("gcc").isZero();
    Files.writeString(directory.resolve("clock"), Long.toString(nowMs));
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Files.writeString(
        directory.resolve("redis.conf"),
        "bind 127.0.0.1\nsave \"\"\ndatabases 3\nenable-debug-command yes\nappendonly yes\n"
            + "appendfsync no\nauto-aof-rewrite-percentage 0\nport "
            + port);
    String variable = version == 8 ? "REDIS8_BIN" : "VALKEY9_BIN";
    String bin = version == 7 ? "" : System.getenv(variable);
    assertThat(bin).as(variable + ", the directory of the server's programs").isNotNull();
    ProcessBuilder builder =
        new ProcessBuilder(Path.of(bin, "redis-server").toString(), "redis.conf");
    builder.environment().putAll(Map.of("LD_PRELOAD", library, "LC_ALL", "C"));
    process = builder.directory(directory.toFile()).start();
    try (BufferedReader log = process.inputReader()) {
      assertThat(log.lines().anyMatch(line -> line.contains("Ready to accept"))).isTrue();
    }
    for (int i = 0; i <= CONTROL; i++) {
      sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
      sockets.getLast().setSoTimeout(10_000);
      inputs.add(new BufferedInputStream(sockets.getLast().getInputStream()));
    }
    assertThat(call(CONTROL, "INFO"))
        .contains("_version:" + List.of("7.0.", "8.8.", "9.1.").get(version - 7));
    aof = Files.newInputStream(directory.resolve("appendonlydir/appendonly.aof.1.incr.aof"));
  }

  @Override
  public String call(int client, String... command) {
    return io(
        () -> {
          sockets
              .get(client)
              .getOutputStream()
              .write(TestClient.encode(command).getBytes(ISO_8859_1));
          waiting.set(client, command[0].matches("B[LRZ].*") || List.of(command).contains("BLOCK"));
          return waiting.get(client) ? poll(client) : read(inputs.get(client));
        });
  }

  @Override
  public List<String> pipeline(int client, List<String[]> commands) {
    String request = commands.stream().map(TestClient::encode).collect(Collectors.joining());
    return io(
        () -> {
          sockets.get(client).getOutputStream().write(request.getBytes(ISO_8859_1));
          return commands.stream().map(unused -> io(() -> read(inputs.get(client)))).toList();
        });
  }

  long nowMs() {
    return nowMs;
  }

  byte[] saved() throws IOException {
    assertThat(call(CONTROL, "SAVE")).isEqualTo("+OK\r\n");
    return Files.readAllBytes(directory.resolve("dump.rdb"));
  }

  /** With all the checks that the server has. */
  void load(byte[] file) throws IOException {
    call(CONTROL, "CONFIG", "SET", "sanitize-dump-payload", "yes");
    Files.write(directory.resolve("dump.rdb"), file);
    assertThat(call(CONTROL, "DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
  }

  @Override
  public String poll(int client) {
    while (field(call(CONTROL, "INFO", "clients"), "blocked_clients")
        != waiting.stream().filter(this::isSilent).count()) {
      Thread.yield(); // A command or a reply is still on its way.
    }
    if (isSilent(client)) {
      return "";
    }
    waiting.clear(client);
    return io(() -> read(inputs.get(client)));
  }

  private boolean isSilent(int client) {
    return io(inputs.get(client)::available) == 0;
  }

  private static String read(InputStream in) throws IOException {
    StringBuilder out = new StringBuilder();
    int next;
    do {
      next = in.read();
      if (next < 0) {
        throw new EOFException("Redis closed the connection");
      }
      out.append((char) next);
    } while (next != '\n');
    char type = out.charAt(0);
    int size = "$=*~>%".indexOf(type) < 0 ? -1 : Integer.parseInt(out.substring(1).strip());
    if (size >= 0 && (type == '$' || type == '=')) {
      return out + new String(in.readNBytes(size + 2), ISO_8859_1);
    }
    // Messages and invalidations come before the reply; a push of three confirms a subscription.
    for (int left = type == '%' ? 2 * size : type == '>' && size != 3 ? size + 1 : size;
        left > 0;
        left--) {
      out.append(read(in));
    }
    return out.toString();
  }

  @Override
  public long[] counters() {
    String info = call(CONTROL, "INFO", "stats", "persistence");
    return COUNTERS.stream().mapToLong(name -> field(info, name)).toArray();
  }

  private static long field(String info, String name) {
    int at = info.indexOf("\n" + name + ":");
    return at < 0 ? 0 : Long.parseLong(info, at + name.length() + 2, info.indexOf('\r', at), 10);
  }

  @Override
  public String takeEffects() {
    return new String(io(() -> aof.readNBytes(aof.available())), ISO_8859_1);
  }

  @Override
  public void clear() {
    call(CONTROL, "FLUSHALL");
  }

  @Override
  public void advanceMs(long ms) {
    nowMs += ms;
    io(() -> Files.writeString(directory.resolve("clock"), "" + nowMs, StandardOpenOption.WRITE));
    call(CONTROL, "PING"); // Redis handles timeouts before it replies.
  }

  private static <T> T io(Io<T> action) {
    try {
      return action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
    aof.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }
}
