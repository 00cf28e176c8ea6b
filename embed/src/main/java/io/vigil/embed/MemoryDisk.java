package io.vigil.embed;

import io.vigil.core.env.Disk;
import io.vigil.core.env.IoError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * The files of a node that was given no directory: they lie in the heap, within a limit, and
 * outlive the node until it is closed for good. So such a node can be killed and started again as
 * any other. Every folder is there. Safe for use by several threads.
 */
final class MemoryDisk implements Disk {
  private static final int LEAST_BYTES = 512;

  private final long limitBytes;
  private final TreeMap<String, Content> names = new TreeMap<>();
  private long usedBytes;

  /** The bytes of one file. */
  private static final class Content {
    byte[] bytes = {};
    int length;
    boolean deleted;
    boolean renamed;
  }

  /** At most {@code limitBytes} in all files together. */
  MemoryDisk(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  private static String normal(String path) {
    String name = path.startsWith("./") ? path.substring(2) : path;
    return name.startsWith("/") ? name.substring(1) : name;
  }

  @Override
  public synchronized DiskFile create(String path) {
    delete(path);
    return append(path);
  }

  @Override
  public synchronized DiskFile append(String path) {
    Content content = names.computeIfAbsent(normal(path), any -> new Content());
    return new Handle(content, content.length);
  }

  @Override
  public DiskFile update(String path) throws IOException {
    return open(path);
  }

  @Override
  public synchronized DiskFile open(String path) throws IOException {
    return new Handle(existing(path), 0);
  }

  private Content existing(String path) throws IOException {
    Content content = names.get(normal(path));
    if (content == null) {
      throw IoError.NOT_FOUND.exception("No such file or directory");
    }
    return content;
  }

  @Override
  public synchronized boolean exists(String path) {
    return names.containsKey(normal(path));
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    Content content = existing(from);
    names.remove(normal(from));
    delete(to);
    names.put(normal(to), content);
    content.renamed = true;
  }

  /** True if another file has been renamed to {@code path}, as by CONFIG REWRITE. */
  synchronized boolean wasReplaced(String path) {
    return exists(path) && names.get(normal(path)).renamed;
  }

  @Override
  public synchronized void delete(String path) {
    Content content = names.remove(normal(path));
    if (content != null) {
      content.deleted = true;
      usedBytes -= content.bytes.length;
    }
  }

  /** Puts lines of one byte per character at the end of a file. */
  synchronized void addLines(String path, List<String> lines) {
    byte[] added = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.ISO_8859_1);
    Content content = names.computeIfAbsent(normal(path), any -> new Content());
    int length = content.length + added.length;
    usedBytes += length - content.bytes.length;
    content.bytes = Arrays.copyOf(content.bytes, length);
    System.arraycopy(added, 0, content.bytes, content.length, added.length);
    content.length = length;
  }

  /** Deletes all files. */
  synchronized void clear() {
    List.copyOf(names.keySet()).forEach(this::delete);
  }

  @Override
  public void createDirectory(String path) {
    // Every folder is there.
  }

  @Override
  public synchronized List<String> list(String directory) {
    String folder = normal(directory);
    String prefix = folder.equals(".") || folder.isEmpty() ? "" : folder + "/";
    List<String> found = new ArrayList<>();
    for (String name : names.keySet()) {
      if (name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0) {
        found.add(name.substring(prefix.length()));
      }
    }
    return found;
  }

  @Override
  public void syncDirectory(String directory) {
    // Nothing outlives the heap.
  }

  /** An open file; one that was deleted can still be read and written, as with Linux. */
  private final class Handle implements DiskFile {
    private final Content content;
    private int position;

    Handle(Content content, int position) {
      this.content = content;
      this.position = position;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      synchronized (MemoryDisk.this) {
        if (position >= content.length) {
          return -1;
        }
        int count = Math.min(length, content.length - position);
        System.arraycopy(content.bytes, position, target, offset, count);
        position += count;
        return count;
      }
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      synchronized (MemoryDisk.this) {
        makeRoom((long) position + length);
        System.arraycopy(source, offset, content.bytes, position, length);
        position += length;
        content.length = Math.max(content.length, position);
      }
    }

    private void makeRoom(long end) throws IOException {
      if (end <= content.bytes.length) {
        return;
      }
      long others = usedBytes - (content.deleted ? 0 : content.bytes.length);
      long most = Math.min(limitBytes - others, Integer.MAX_VALUE - 8);
      if (end > most) {
        throw new IOException("No space left on device");
      }
      long wanted = Math.max(end, Math.max(LEAST_BYTES, content.bytes.length * 2L));
      content.bytes = Arrays.copyOf(content.bytes, (int) Math.min(wanted, most));
      usedBytes = others + (content.deleted ? 0 : content.bytes.length);
    }

    @Override
    public void seek(long target) {
      position = Math.toIntExact(target);
    }

    @Override
    public void sync() {
      // Nothing outlives the heap.
    }

    @Override
    public long size() {
      synchronized (MemoryDisk.this) {
        return content.length;
      }
    }

    @Override
    public void truncate(long size) {
      synchronized (MemoryDisk.this) {
        content.length = (int) Math.min(size, content.length);
        position = Math.min(position, content.length);
      }
    }

    @Override
    public void close() {
      // Nothing is held.
    }
  }
}
