package io.vigil.backup.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP proxy on loopback that applies planned faults, one to each request. */
final class FaultyProxy implements AutoCloseable {
  enum Fault {
    NONE,
    /** Closes both connections after half of the request's body. */
    CUT_REQUEST,
    /** Flips a bit of the request's body. */
    DAMAGE_REQUEST,
    /** Closes the connection after three quarters of the response. */
    CUT_RESPONSE,
    /** Closes the connection once the server has replied. */
    LOSE_RESPONSE,
    /** Stops reading after the request's header. */
    STALL,
    SERVER_ERROR,
    NOT_IMPLEMENTED
  }

  private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: (\\d+)");

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Queue<Fault> plan = new ConcurrentLinkedQueue<>();
  private final List<Socket> clients = new CopyOnWriteArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final int serverPort;
  private volatile Fault afterPlan = Fault.NONE;

  FaultyProxy(int serverPort) throws IOException {
    this.serverPort = serverPort;
    Thread.startVirtualThread(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  void next(Fault... faults) {
    plan.addAll(List.of(faults));
  }

  void always(Fault fault) {
    afterPlan = fault;
  }

  /** The first line of each request so far. */
  List<String> requests() {
    return requests;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        clients.add(client);
        Thread.startVirtualThread(() -> serve(client));
      } catch (IOException e) {
        return; // Closed.
      }
    }
  }

  private void serve(Socket client) {
    try {
      InputStream in = new BufferedInputStream(client.getInputStream());
      String header = readHeader(in);
      requests.add(header.lines().findFirst().orElseThrow());
      Fault planned = plan.poll();
      Fault fault = planned == null ? afterPlan : planned;
      if (fault != Fault.STALL) {
        try (client) {
          client.getOutputStream().write(respond(header, readBody(header, in), fault));
        }
      }
    } catch (IOException e) {
      requests.add("failed: " + e);
    }
  }

  static String readHeader(InputStream in) throws IOException {
    return readThrough("\r\n\r\n", in);
  }

  private static byte[] readBody(String header, InputStream in) throws IOException {
    if (header.contains("\r\nTransfer-Encoding: chunked")) {
      return readThrough("0\r\n\r\n", in).getBytes(ISO_8859_1);
    }
    Matcher length = LENGTH.matcher(header);
    return in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
  }

  private static String readThrough(String end, InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end, text.length() - end.length()) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      text.append((char) next);
    }
    return text.toString();
  }

  private byte[] respond(String header, byte[] body, Fault fault) throws IOException {
    if (fault == Fault.SERVER_ERROR || fault == Fault.NOT_IMPLEMENTED) {
      return fault == Fault.SERVER_ERROR
          ? error(500, "InternalError")
          : error(501, "NotImplemented");
    }
    if (fault == Fault.DAMAGE_REQUEST && body.length > 0) {
      body[body.length / 2] ^= 1;
    }
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      String once = header.replaceFirst("(?i)connection: keep-alive", "Connection: close");
      server.getOutputStream().write(once.getBytes(ISO_8859_1));
      server.getOutputStream().write(body, 0, body.length / (fault == Fault.CUT_REQUEST ? 2 : 1));
      if (fault == Fault.CUT_REQUEST) {
        server.shutdownOutput();
      }
      // SeaweedFS sometimes leaves the connection open after its response.
      InputStream in = new BufferedInputStream(server.getInputStream());
      String head = readHeader(in);
      byte[] response = (head + new String(readBody(head, in), ISO_8859_1)).getBytes(ISO_8859_1);
      return switch (fault) {
        case CUT_REQUEST, LOSE_RESPONSE -> new byte[0];
        case CUT_RESPONSE -> Arrays.copyOf(response, response.length * 3 / 4);
        default -> response;
      };
    }
  }

  private static byte[] error(int status, String code) {
    String body = "<Error><Code>" + code + "</Code><Message>Planned</Message></Error>";
    return "HTTP/1.1 %d Error\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(status, body.length(), body)
        .getBytes(ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket client : clients) {
      client.close();
    }
  }
}
