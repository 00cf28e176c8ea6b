package io.vigil.core.node;

import io.vigil.core.env.Disk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Files in memory, which fail only where a test says so. */
public final class MemoryDisk implements Disk {
  private final Map<String, Content> files = new TreeMap<>();
  private IOException writeFailure;
  private IOException syncFailure;
  private long roomBytes = Long.MAX_VALUE;
  private boolean truncates = true;
  private Runnable changed = () -> {};

  private static final class Content {
    byte[] buffer = {};
    int size;

    /** May be the same array as the buffer, until a write changes what was synced. */
    byte[] synced = {};

    int syncedSize;

    byte[] bytes() {
      return Arrays.copyOf(buffer, size);
    }

    void replace(byte[] bytes) {
      buffer = bytes;
      size = bytes.length;
    }

    void write(int at, byte[] source, int offset, int length) {
      if (at + length > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.max(at + length, size + size / 2));
      } else if (buffer == synced && at < syncedSize) {
        buffer = buffer.clone();
      }
      System.arraycopy(source, offset, buffer, at, length);
      size = Math.max(size, at + length);
    }
  }

  /** The files as they are now, as a process that was killed leaves them. */
  public MemoryDisk copy() {
    MemoryDisk copy = new MemoryDisk();
    files.forEach((path, content) -> copy.put(path, content.bytes()));
    return copy;
  }

  /** Runs {@code action} after each step that changes something. */
  public void onChange(Runnable action) {
    changed = action;
  }

  /** What of a file would survive a loss of power for certain. */
  public byte[] synced(String path) {
    Content content = files.get(path);
    return Arrays.copyOf(content.synced, content.syncedSize);
  }

  /** Takes so many bytes more; of what is too much, the part that has room is written. */
  public void roomBytes(long bytes) {
    roomBytes = bytes;
  }

  /** Whether files can be made shorter. */
  public void truncates(boolean value) {
    truncates = value;
  }

  /** From now on every sync fails with {@code reason}; null ends that. */
  public void failSyncs(IOException reason) {
    syncFailure = reason;
  }

  /** The bytes of a file, or null. */
  public byte[] bytes(String path) {
    Content content = files.get(path);
    return content == null ? null : content.bytes();
  }

  /** Puts a file in place. */
  public void put(String path, byte[] bytes) {
    Content content = new Content();
    content.replace(bytes.clone());
    files.put(path, content);
  }

  /** From now on every write and creation fails with {@code reason}; null ends that. */
  public void failWrites(IOException reason) {
    writeFailure = reason;
  }

  private void mayWrite() throws IOException {
    if (writeFailure != null) {
      throw writeFailure;
    }
  }

  private final class Handle implements DiskFile {
    private final Content content;
    private final boolean appends;
    private int position;

    Handle(Content content) {
      this(content, false);
    }

    Handle(Content content, boolean appends) {
      this.content = content;
      this.appends = appends;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      int left = content.size - position;
      if (left == 0) {
        return -1;
      }
      int count = Math.min(left, length);
      System.arraycopy(content.buffer, position, target, offset, count);
      position += count;
      return count;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      mayWrite();
      int end = appends ? content.size : position;
      int part = (int) Math.min(length, roomBytes);
      roomBytes -= part;
      content.write(end, source, offset, part);
      position = end + part;
      changed.run();
      if (part < length) {
        throw new IOException("No space left on device");
      }
    }

    @Override
    public void seek(long target) {
      position = Math.toIntExact(target);
    }

    @Override
    public void sync() throws IOException {
      if (syncFailure != null) {
        throw syncFailure;
      }
      content.synced = content.buffer;
      content.syncedSize = content.size;
    }

    @Override
    public long size() {
      return content.size;
    }

    @Override
    public void truncate(long size) throws IOException {
      if (!truncates) {
        throw new IOException("Operation not permitted");
      }
      content.replace(Arrays.copyOf(content.buffer, (int) size));
      position = Math.min(position, (int) size);
    }

    @Override
    public void close() {}
  }

  @Override
  public DiskFile create(String path) throws IOException {
    mayWrite();
    put(path, new byte[0]);
    changed.run();
    return new Handle(files.get(path));
  }

  @Override
  public DiskFile append(String path) {
    return new Handle(files.computeIfAbsent(path, absent -> new Content()), true);
  }

  @Override
  public DiskFile update(String path) throws IOException {
    return open(path);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    Content content = files.get(path);
    if (content == null) {
      throw new IOException("no such file: " + path);
    }
    return new Handle(content);
  }

  @Override
  public boolean exists(String path) {
    return files.containsKey(path);
  }

  @Override
  public void rename(String from, String to) {
    files.put(to, files.remove(from));
    changed.run();
  }

  @Override
  public void delete(String path) {
    files.remove(path);
    changed.run();
  }

  @Override
  public void createDirectory(String path) throws IOException {
    mayWrite();
  }

  @Override
  public List<String> list(String directory) {
    String prefix = directory.equals(".") ? "" : directory + "/";
    return files.keySet().stream()
        .filter(path -> path.startsWith(prefix) && path.indexOf('/', prefix.length()) < 0)
        .map(path -> path.substring(prefix.length()))
        .toList();
  }

  @Override
  public void syncDirectory(String directory) {}
}
