package io.vigil.it.differential;

import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A client that keeps the bytes of each reply. */
final class RawClient implements Closeable {
  private static final int TIMEOUT_MS = 20_000;

  private final Socket socket = new Socket();
  private final ReplyReader reader = new ReplyReader();
  private final byte[] buffer = new byte[65_536];

  /** A reply, and how it came over the wire. */
  record Answer(Reply reply, String bytes) {}

  RawClient(int port) throws IOException {
    socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MS);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
  }

  Answer call(List<String> words) {
    send(words);
    return receive(words);
  }

  void send(List<String> words) {
    StringBuilder request = new StringBuilder("*").append(words.size()).append("\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    try {
      socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException("after " + words, e);
    }
  }

  /** The bytes that have come and that nobody has taken, whole replies or not. */
  String received() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      while (socket.getInputStream().available() > 0) {
        bytes.write(buffer, 0, socket.getInputStream().read(buffer));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return comparable(bytes);
  }

  /** Blanks the indented descriptions in HELP replies, which Vigil words differently. */
  private static String comparable(ByteArrayOutputStream bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1).replaceAll("\r\n\\+ {4}[^\r]*", "\r\n+");
  }

  /** The next reply; {@code words} are what it answers, for the error. */
  Answer receive(List<String> words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      for (Reply reply = reader.next(); ; reply = reader.next()) {
        if (reply != null) {
          return new Answer(reply, comparable(bytes));
        }
        int count = socket.getInputStream().read(buffer);
        if (count < 0) {
          throw new EOFException("the server closed the connection");
        }
        bytes.write(buffer, 0, count);
        reader.feed(buffer, 0, count);
      }
    } catch (ReplyReader.MalformedReply e) {
      throw new IllegalStateException("no reply: " + bytes, e);
    } catch (IOException e) {
      throw new UncheckedIOException("no reply to " + words, e);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
