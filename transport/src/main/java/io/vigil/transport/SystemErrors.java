package io.vigil.transport;

import io.vigil.core.env.IoError;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import javax.net.ssl.SSLException;

/**
 * Classifies and words the system's errors. The JDK hides errno, and its messages are in the user's
 * language, so a kind comes from the exception's class or from a second look at the system.
 */
public final class SystemErrors {
  /** No system gives up on a connection sooner. */
  private static final long MIN_CONNECT_TIMEOUT_NANOS = 3_000_000_000L;

  private SystemErrors() {}

  /** The kind of an error, or else of its cause. */
  public static IoError classify(IOException error) {
    IoError kind =
        switch (error) {
          case ConnectException unused -> IoError.REFUSED;
          case SocketTimeoutException unused -> IoError.TIMED_OUT;
          case NoRouteToHostException unused -> IoError.UNREACHABLE;
          case UnknownHostException unused -> IoError.UNKNOWN_HOST;
          case SSLException unused -> IoError.TLS;
          case NoSuchFileException unused -> IoError.NOT_FOUND;
          case NotDirectoryException unused -> IoError.NOT_FOUND;
          case FileSystemException e when isBelowFile(e.getFile()) -> IoError.NOT_FOUND;
          default -> IoError.of(error);
        };
    return kind == IoError.OTHER && error.getCause() instanceof IOException cause
        ? classify(cause)
        : kind;
  }

  private static boolean isBelowFile(String path) {
    File parent = path == null ? null : new File(path).getParentFile();
    return parent != null && (parent.isFile() || isBelowFile(parent.getPath()));
  }

  /** Tells the system's own timeout from a refusal, for which the JDK has the same class. */
  public static IOException ofConnect(IOException error, long elapsedNanos) {
    return error instanceof ConnectException && elapsedNanos >= MIN_CONNECT_TIMEOUT_NANOS
        ? IoError.TIMED_OUT.exception(reason(error), error)
        : error;
  }

  /** The JDK has one class for a missing address, a taken port and a privileged one. */
  static IoError classifyBind(IOException error, InetAddress address) {
    if (!(error instanceof BindException)) {
      return classify(error);
    }
    try (ServerSocketChannel first = ServerSocketChannel.open();
        ServerSocketChannel second = ServerSocketChannel.open()) {
      first.bind(new InetSocketAddress(address, 0));
      return failsAlike(error, () -> second.bind(first.getLocalAddress()))
          ? IoError.ADDRESS_IN_USE
          : IoError.OTHER;
    } catch (IOException onAnyPort) {
      return onAnyPort instanceof BindException ? IoError.ADDRESS_UNAVAILABLE : IoError.OTHER;
    }
  }

  /** True if the reader of a pipe, such as the standard output, has gone. */
  public static boolean isBrokenPipe(IOException error) {
    return !(error instanceof SocketException)
        && failsAlike(
            error,
            () -> {
              Pipe pipe = Pipe.open();
              try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                sink.write(ByteBuffer.allocate(1));
              }
            });
  }

  private interface SystemCall {
    void run() throws IOException;
  }

  /** Compares an error with one that {@code sample} provokes, which is in the same language. */
  private static boolean failsAlike(IOException error, SystemCall sample) {
    try {
      sample.run();
      return false;
    } catch (IOException provoked) {
      return reason(provoked).equals(reason(error));
    }
  }

  /** The system's words, which the JDK replaces with the file's name for some classes. */
  public static String reason(IOException error) {
    return switch (error) {
      case NoSuchFileException unused -> "No such file or directory";
      case AccessDeniedException e ->
          "Permission denied"
              + (e.getFile() == null ? "" : Permissions.explain(Path.of(e.getFile())));
      case FileAlreadyExistsException unused -> "File exists";
      case DirectoryNotEmptyException unused -> "Directory not empty";
      case NotDirectoryException unused -> "Not a directory";
      case FileSystemException e when e.getReason() != null -> e.getReason();
      default -> error.getMessage() == null ? error.toString() : error.getMessage();
    };
  }

  /** The reason, after the file's name if the error has one. */
  public static String describe(IOException error) {
    return (error instanceof FileSystemException e && e.getFile() != null ? e.getFile() + ": " : "")
        + reason(error);
  }

  /** The same error, classified, with the system's reason and then the file as its message. */
  static IOException about(Path file, IOException error) {
    String reason = reason(error);
    String name = file.toAbsolutePath().normalize().toString();
    String message = reason.contains(name) ? reason : reason + " (" + name + ")";
    return classify(error).exception(SystemText.encoded(message), error);
  }
}
