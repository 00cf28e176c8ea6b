package io.vigil.backup.capture;

import io.vigil.transport.SystemErrors;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/** A queue on the local disk. Its files have no names, so a crash leaves nothing behind. */
public final class Spool implements Closeable {
  private static final long FILE_BYTES = 64L << 20;

  private final Space space;
  private final Deque<Part> parts = new ArrayDeque<>();
  private long bytes;
  private boolean finished;

  /** Disk space that several spools may share. */
  public record Space(Path directory, long limitBytes, AtomicLong usedBytes) {
    public Space(Path directory, long limitBytes) {
      this(directory, limitBytes, new AtomicLong());
    }
  }

  private static final class Part {
    final FileChannel file;
    long read;
    long written;

    Part(FileChannel file) {
      this.file = file;
    }
  }

  public Spool(Space space) {
    this.space = space;
  }

  /** Throws if there is no room, and then holds nothing of the entry. */
  public synchronized void add(byte[] entry) throws IOException {
    int length = Integer.BYTES + entry.length;
    if (finished || space.usedBytes.get() + length > space.limitBytes) {
      throw new IOException("the spool is full, because the destination is too slow or absent");
    }
    try {
      if (parts.isEmpty() || parts.getLast().written >= FILE_BYTES) {
        parts.add(new Part(newFile(space.directory)));
      }
      Part part = parts.getLast();
      ByteBuffer buffer = ByteBuffer.allocate(length).putInt(entry.length).put(entry).flip();
      while (buffer.hasRemaining()) {
        part.file.write(buffer, part.written + buffer.position());
      }
      part.written += length;
    } catch (IOException e) {
      throw new IOException(
          "cannot spool to " + space.directory + ": " + SystemErrors.reason(e), e);
    }
    count(length);
    notifyAll();
  }

  /** A temporary file without a name. */
  public static FileChannel newFile(Path directory) throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory, "vigil-spool-", ""),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Waits for the oldest entry; null once the spool is finished and empty. */
  synchronized byte[] take() throws IOException {
    while (bytes == 0 && !finished) {
      awaitEntry(Integer.MAX_VALUE);
    }
    return poll();
  }

  /** Waits up to {@code ms} for an entry; false once none will be added. */
  public synchronized boolean awaitEntry(long ms) throws IOException {
    long startNanos = System.nanoTime();
    long leftMs = ms;
    while (bytes == 0 && !finished && leftMs > 0) {
      try {
        wait(leftMs);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
      leftMs = ms - (System.nanoTime() - startNanos) / 1_000_000;
    }
    return !finished;
  }

  /** The oldest entry, or null. */
  public synchronized byte[] poll() throws IOException {
    if (bytes == 0) {
      return null;
    }
    Part part = parts.getFirst();
    byte[] entry = read(part, read(part, Integer.BYTES).getInt(0)).array();
    count(-Integer.BYTES - entry.length);
    if (part.read == part.written) {
      parts.removeFirst().file.close();
    }
    return entry;
  }

  private static ByteBuffer read(Part part, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    while (buffer.hasRemaining()) {
      if (part.file.read(buffer, part.read + buffer.position()) < 0) {
        throw new EOFException("a spool file was truncated");
      }
    }
    part.read += length;
    return buffer;
  }

  synchronized boolean isEmpty() {
    return bytes == 0;
  }

  private void count(long change) {
    bytes += change;
    space.usedBytes.addAndGet(change);
  }

  /** Nothing more will be added. */
  public synchronized void finish() {
    finished = true;
    notifyAll();
  }

  /** Discards what is left. */
  @Override
  public synchronized void close() throws IOException {
    finish();
    count(-bytes);
    while (!parts.isEmpty()) {
      parts.removeFirst().file.close();
    }
  }
}
