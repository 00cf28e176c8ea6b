package io.vigil.admin.client;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.env.IoError;
import io.vigil.core.relay.Failures;
import io.vigil.core.resp.Reply;
import io.vigil.core.session.InDoubt;
import io.vigil.transport.SystemErrors;
import io.vigil.transport.TlsClient;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import jdk.net.ExtendedSocketOptions;

/**
 * A blocking connection to one server: the tools have no use for anything faster. One thread sends
 * and reads; {@link #close()} may come from any thread and ends a waiting read with an IOException.
 */
public final class RedisConnection implements Closeable {
  private static final int KEEP_ALIVE_SECONDS = 15;
  private static final int MARK_BYTES = 40;
  private static final int TLS_PROBE_MS = 3000;
  private static final int PLAIN_PROBE_MS = 1000;

  private final Closeable transport;
  private final ReplyStream replies;
  private final OutputStream out;
  private final ByteArrayOutputStream request = new ByteArrayOutputStream(256);

  /** Looks for a cause in TLS if the connection fails. Null after the first reply. */
  private volatile Diagnosis diagnosis;

  private boolean closesInDoubt;

  /** Null without TLS, and once the name in the server's certificate has been checked. */
  private Diagnosis unverified;

  /** {@code tls} is null for a plain connection. */
  private record Diagnosis(Address.Tcp address, TlsClient tls) {}

  private RedisConnection(Closeable transport, InputStream in, OutputStream out) {
    this.transport = transport;
    this.replies = new ReplyStream(in);
    this.out = out;
  }

  /** Connects without a limit on any wait but the system's own. */
  public static RedisConnection open(Address address) throws IOException {
    return open(address, 0);
  }

  /**
   * Connects.
   *
   * @param timeoutMs longest wait for the connection and for each read of a TCP socket; 0 for no
   *     limit
   * @throws IOException whose message says what a C program's {@code strerror} would say
   */
  public static RedisConnection open(Address address, int timeoutMs) throws IOException {
    // A pattern switch would generate a class at every start of vigil-cli.
    return address instanceof Address.Tcp tcp
        ? over(connect(tcp, timeoutMs))
        : openUnix((Address.Unix) address);
  }

  /**
   * As {@link #open(Address, int)}, for a tool with a {@code --tls} option that was not given. If
   * that is why the first reply fails, it does so with {@link IoError#TLS}.
   */
  public static RedisConnection openWithoutTls(Address address, int timeoutMs) throws IOException {
    RedisConnection connection = open(address, timeoutMs);
    connection.diagnosis = address instanceof Address.Tcp tcp ? new Diagnosis(tcp, null) : null;
    return connection;
  }

  /**
   * Connects over TLS.
   *
   * @throws IOException as {@link #open(Address)}, or saying why there was no agreement
   */
  public static RedisConnection open(Address.Tcp address, TlsClient tls) throws IOException {
    return open(address, tls, 0);
  }

  /** Connects over TLS, with a timeout for connecting and for each read. */
  public static RedisConnection open(Address.Tcp address, TlsClient tls, int timeoutMs)
      throws IOException {
    // A plain server may wait for ever for the end of what it takes for a command.
    return negotiate(
        address, tls, timeoutMs, timeoutMs == 0 ? TLS_PROBE_MS : Math.min(timeoutMs, TLS_PROBE_MS));
  }

  /** Lets replies take any time, so that the timeout has limited only the connecting. */
  public RedisConnection withoutReadTimeout() throws IOException {
    if (transport instanceof Socket socket) {
      socket.setSoTimeout(0);
    }
    return this;
  }

  /**
   * Checks the name in the server's certificate, and closes the connection if it is wrong. Without
   * this call, that is done before a login: redis-cli checks no name, and its scripts rely on that.
   */
  public RedisConnection verifyName() throws IOException {
    if (unverified != null) {
      try {
        unverified.tls.verifyName((Socket) transport, unverified.address.host());
      } catch (IOException e) {
        close();
        throw IoError.TLS.exception("Could not negotiate a TLS connection: " + e.getMessage(), e);
      }
      unverified = null;
    }
    return this;
  }

  private static boolean logsIn(List<byte[]> command) {
    String name =
        command.isEmpty() ? "" : new String(command.getFirst(), StandardCharsets.ISO_8859_1);
    return name.equalsIgnoreCase("AUTH") || (name.equalsIgnoreCase("HELLO") && command.size() > 4);
  }

  /** Makes INDOUBT end the connection, for a tool that takes other errors to mean "not applied". */
  public RedisConnection closingInDoubt() {
    closesInDoubt = true;
    return this;
  }

  private static RedisConnection negotiate(
      Address.Tcp address, TlsClient tls, int timeoutMs, int handshakeMs) throws IOException {
    Socket socket = connect(address, timeoutMs);
    try {
      socket.setSoTimeout(handshakeMs);
      RedisConnection connection = over(tls.over(socket));
      socket.setSoTimeout(timeoutMs);
      connection.diagnosis = new Diagnosis(address, tls);
      connection.unverified = connection.diagnosis;
      return connection;
    } catch (IOException e) {
      socket.close();
      boolean speaksTls = e instanceof SSLPeerUnverifiedException || IoError.of(e) == IoError.TLS;
      boolean plain = !speaksTls && repliesInPlain(address, e);
      if (!plain && e instanceof SocketTimeoutException && handshakeMs != timeoutMs) {
        return negotiate(address, tls, timeoutMs, timeoutMs);
      }
      throw new IOException(
          "Could not negotiate a TLS connection: "
              + (plain ? "the server does not use TLS on this port" : e.getMessage()),
          e);
    }
  }

  private static boolean repliesInPlain(Address.Tcp address, IOException failure) {
    try (RedisConnection probe = open(address, PLAIN_PROBE_MS)) {
      probe.call(Failures.WHY); // A proxy without a primary would not answer PING.
      return true;
    } catch (IOException e) {
      failure.addSuppressed(e);
      return false;
    }
  }

  private static RedisConnection over(Socket socket) throws IOException {
    return new RedisConnection(socket, socket.getInputStream(), socket.getOutputStream());
  }

  private static Socket connect(Address.Tcp address, int timeoutMs) throws IOException {
    InetAddress[] candidates;
    try {
      candidates = InetAddress.getAllByName(address.host());
    } catch (UnknownHostException e) {
      throw new IOException("Name or service not known", e);
    }
    IOException last = null;
    for (InetAddress candidate : candidates) {
      Socket socket = new Socket(Proxy.NO_PROXY); // Looking for one costs every start.
      long startNanos = System.nanoTime();
      try {
        socket.connect(new InetSocketAddress(candidate, address.port()), timeoutMs);
        socket.setTcpNoDelay(true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
        socket.setSoTimeout(timeoutMs);
        return socket;
      } catch (IOException e) {
        socket.close();
        last = SystemErrors.ofConnect(e, System.nanoTime() - startNanos);
      }
    }
    throw last;
  }

  private static RedisConnection openUnix(Address.Unix address) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.connect(UnixDomainSocketAddress.of(address.path()));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    return new RedisConnection(
        channel, Channels.newInputStream(channel), Channels.newOutputStream(channel));
  }

  /** The words of a command, in UTF-8. */
  public static List<byte[]> words(String... words) {
    byte[][] arguments = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      arguments[i] = words[i].getBytes(StandardCharsets.UTF_8);
    }
    return List.of(arguments);
  }

  /** The words of a command, from strings that hold one byte per character. */
  public static List<byte[]> rawWords(String... words) {
    return Stream.of(words).map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }

  /** The command that says who the client is; {@code user} is null for the default user. */
  public static List<byte[]> authentication(String user, byte[] password) {
    return user == null
        ? List.of(Ascii.bytes("AUTH"), password)
        : List.of(Ascii.bytes("AUTH"), user.getBytes(StandardCharsets.UTF_8), password);
  }

  /** Sends a command of UTF-8 words and waits for its reply. */
  public Reply call(String... words) throws IOException {
    return call(words(words));
  }

  /** Sends a command and waits for its reply. */
  public Reply call(List<byte[]> arguments) throws IOException {
    send(arguments);
    return read();
  }

  /** Sends a command and waits for nothing. */
  public void send(List<byte[]> arguments) throws IOException {
    sendAll(List.of(arguments));
  }

  /** Sends commands in one piece and waits for nothing. */
  public void sendAll(List<List<byte[]>> commands) throws IOException {
    request.reset();
    for (List<byte[]> arguments : commands) {
      if (unverified != null && logsIn(arguments)) {
        verifyName();
      }
      append(arguments);
    }
    try {
      request.writeTo(out);
    } catch (IOException e) {
      throw explained(e);
    }
  }

  private void append(List<byte[]> arguments) {
    header('*', arguments.size());
    for (byte[] argument : arguments) {
      header('$', argument.length);
      request.write(argument, 0, argument.length);
      request.write('\r');
      request.write('\n');
    }
  }

  /** Sends bytes that are RESP already. */
  public void sendRaw(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      throw explained(e);
    }
  }

  /** Waits for the next reply. */
  public Reply read() throws IOException {
    try {
      Reply reply = replies.read();
      diagnosis = null;
      if (closesInDoubt && reply.isError(InDoubt.CODE)) {
        close();
        throw new EOFException(reply.asText());
      }
      return reply;
    } catch (IOException e) {
      throw explained(e);
    }
  }

  private IOException explained(IOException failure) {
    Diagnosis pending = diagnosis;
    if (pending == null || failure instanceof SocketTimeoutException) {
      return failure;
    }
    if (pending.tls != null) {
      return pending.tls.explain((Socket) transport, failure);
    }
    Address.Tcp address = pending.address;
    if (failure instanceof EOFException && repliesInPlain(address, failure)) {
      return failure;
    }
    try (Socket socket = connect(address, TLS_PROBE_MS)) {
      return TlsClient.isSpokenOn(socket)
          ? IoError.TLS.exception(
              address + " requires TLS. Add --tls, and --cacert with its CA's certificate", failure)
          : failure;
    } catch (IOException probe) {
      failure.addSuppressed(probe);
      return failure;
    }
  }

  /**
   * Asks for the data, as a replica does. Returns what stands in front of them: {@code $} and their
   * length, or a mark; or why there are none. The server sends empty lines while it makes them.
   */
  public String sync() throws IOException {
    send(words("SYNC"));
    return nextLine();
  }

  /** Waits for a line of the replication handshake that is not empty. */
  public String nextLine() throws IOException {
    String line = "";
    try {
      while (line.isEmpty()) {
        line = replies.readLine();
      }
    } catch (IOException e) {
      throw explained(e);
    }
    diagnosis = null;
    return line;
  }

  /** Passes on an RDB file. {@code header} is what followed its $: a length, or EOF and a mark. */
  public void copyPayload(String header, OutputStream to) throws IOException {
    if (!header.startsWith("EOF:")) {
      copyRaw(Numbers.leadingLong(header), to);
      return;
    }
    byte[] mark = header.substring(4).getBytes(StandardCharsets.ISO_8859_1);
    byte[] block = new byte[64 * 1024];
    // The last bytes of what has come may be the mark, so they are held back.
    int held = 0;
    while (held < MARK_BYTES
        || !Arrays.equals(block, held - MARK_BYTES, held, mark, 0, MARK_BYTES)) {
      int ready = Math.max(0, held - MARK_BYTES);
      to.write(block, 0, ready);
      System.arraycopy(block, ready, block, 0, held - ready);
      held -= ready;
      held += readRaw(block, held, block.length - held);
    }
    to.write(block, 0, held - MARK_BYTES);
  }

  /** Passes on so many bytes of what comes. */
  public void copyRaw(long bytes, OutputStream to) throws IOException {
    byte[] block = new byte[64 * 1024];
    for (long left = bytes; left > 0; ) {
      int count = readRaw(block, 0, (int) Math.min(left, block.length));
      to.write(block, 0, count);
      left -= count;
    }
  }

  /** Waits for bytes as they come, at most {@code length}; returns how many there were. */
  public int readRaw(byte[] target, int offset, int length) throws IOException {
    return replies.readRaw(target, offset, length);
  }

  @Override
  public void close() throws IOException {
    diagnosis = null;
    transport.close();
  }

  private void header(char type, int count) {
    request.write(type);
    byte[] digits = Integer.toString(count).getBytes(StandardCharsets.ISO_8859_1);
    request.write(digits, 0, digits.length);
    request.write('\r');
    request.write('\n');
  }
}
