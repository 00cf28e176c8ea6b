package io.vigil.embed;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds this process's loopback connections in Linux's /proc. TCP has no peer credentials. */
final class OwnSockets {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/self/net/tcp6"), Path.of("/proc/self/net/tcp"));

  /** The kernel can skip a row of a table that changes while it is read. */
  private static final int ATTEMPTS = 3;

  /** 127.0.0.1, plain or mapped to IPv6, as the tables print it. */
  private static final String LOOPBACK =
      ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN
          ? "(?:0{16}FFFF0000)?0100007F"
          : "(?:0{20}FFFF)?7F000001";

  /** Captures the local port, the remote port and the inode. */
  private static final Pattern ROW =
      Pattern.compile(
          " *\\d+: " + LOOPBACK + ":(\\w{4}) " + LOOPBACK + ":(\\w{4})(?: +\\S+){6} +(\\d+)");

  private OwnSockets() {}

  static boolean areVisible() {
    return Files.isDirectory(DESCRIPTORS) && TABLES.stream().anyMatch(Files::isReadable);
  }

  /** Which of the {@code peers} of a loopback port, each as {@code ip:port}, this process holds. */
  static Set<String> among(List<String> peers, int port) throws IOException {
    Map<String, String> sockets = new HashMap<>();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      for (Path table : TABLES) {
        if (!sockets.keySet().containsAll(peers) && Files.exists(table)) {
          readClients(table, port, sockets);
        }
      }
    }
    sockets.values().retainAll(openFiles());
    return sockets.keySet();
  }

  private static void readClients(Path table, int port, Map<String, String> sockets)
      throws IOException {
    try (Stream<String> rows = Files.lines(table)) {
      rows.map(ROW::matcher)
          .filter(Matcher::lookingAt)
          .filter(row -> Integer.parseInt(row.group(2), 16) == port)
          .forEach(
              row ->
                  sockets.put(
                      Blueprint.LOOPBACK + ":" + Integer.parseInt(row.group(1), 16),
                      "socket:[" + row.group(3) + "]"));
    }
  }

  private static Set<String> openFiles() throws IOException {
    Set<String> files = new HashSet<>();
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
      for (Path descriptor : descriptors) {
        try {
          files.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException ignored) {
          // Another thread has closed it.
        }
      }
    }
    return files;
  }
}
