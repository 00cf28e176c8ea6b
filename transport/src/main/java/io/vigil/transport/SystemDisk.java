package io.vigil.transport;

import io.vigil.core.env.Disk;
import io.vigil.core.env.FileContent;
import io.vigil.core.env.FileKeeper;
import io.vigil.core.env.FileStatus;
import io.vigil.core.env.Host;
import io.vigil.core.env.Offload.FileJob;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Files of the operating system. An exception's message has the system's reason and the file. Bytes
 * pass through pooled direct buffers of 64 KiB, because a channel copies a heap array into a hidden
 * direct buffer of the same size and keeps it.
 */
public final class SystemDisk implements Disk, Closeable {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final Host host;
  private final SystemFileKeeper keeper = new SystemFileKeeper(this);
  private final ConcurrentLinkedQueue<ByteBuffer> buffers = new ConcurrentLinkedQueue<>();

  /** Files in use, and locked ones: the system lets go of a lock with its channel. */
  private final Set<FileChannel> open = ConcurrentHashMap.newKeySet();

  /** Closing any descriptor of a file drops its lock, so a locked file is used through this one. */
  private final Map<Path, FileChannel> locked = new ConcurrentHashMap<>();

  /** {@code host} has the working directory against which relative paths are resolved. */
  public SystemDisk(Host host) {
    this.host = host;
  }

  Path path(String path) {
    return SystemHost.resolve(host, path);
  }

  @Override
  public DiskFile create(String path) throws IOException {
    return open(
        path,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE);
  }

  @Override
  public DiskFile overwrite(String path) throws IOException {
    return open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  @Override
  public DiskFile append(String path) throws IOException {
    return open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Override
  public DiskFile update(String path) throws IOException {
    return open(path, StandardOpenOption.WRITE);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return open(path, StandardOpenOption.READ);
  }

  private DiskFile open(String path, OpenOption... options) throws IOException {
    try {
      FileChannel channel = PrivateFiles.open(path(path), options);
      open.add(channel);
      return new ChannelFile(channel, path(path));
    } catch (IOException e) {
      throw SystemErrors.about(path(path), e);
    }
  }

  @Override
  public boolean exists(String path) {
    return Files.exists(path(path));
  }

  @Override
  public FileStatus status(String path) {
    try {
      BasicFileAttributes file = Files.readAttributes(path(path), BasicFileAttributes.class);
      long modified = file.lastModifiedTime().to(TimeUnit.NANOSECONDS);
      return file.fileKey() == null
          ? FileStatus.UNKNOWN
          : new FileStatus(file.fileKey(), file.size(), modified);
    } catch (IOException e) {
      boolean missing = e instanceof NoSuchFileException;
      for (Path above = path(path).getParent();
          above != null && !missing;
          above = above.getParent()) {
        missing = Files.isRegularFile(above); // ENOTDIR has no exception of its own.
      }
      return missing ? FileStatus.MISSING : FileStatus.UNKNOWN;
    }
  }

  @Override
  public FileKeeper keeper() {
    return Platform.POSIX ? keeper : null;
  }

  /** {@code content} is what the file has after the change, or null if it is gone. */
  private void change(String path, FileContent content, FileJob job) throws IOException {
    keeper.record(
        path,
        () -> {
          job.run();
          return content;
        });
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      change(from, null, () -> PrivateFiles.rename(path(from), path(to)));
    } catch (IOException e) {
      throw SystemErrors.about(path(from), e);
    }
  }

  @Override
  public void replace(String path, String temporary, byte[] content) throws IOException {
    change(path, FileContent.of(content), () -> replaceUnrecorded(path, temporary, content));
  }

  void replaceUnrecorded(String path, String temporary, byte[] content) throws IOException {
    FileChannel held = locked.get(path(path));
    try {
      if (held != null) {
        ConfigFiles.overwrite(held, content);
      } else {
        ConfigFiles.replace(path(path), path(temporary).getFileName(), content);
      }
    } catch (IOException e) {
      throw SystemErrors.about(path(path), e);
    }
  }

  @Override
  public void replacePrivate(String path, String temporary, byte[] content) throws IOException {
    replacePrivate(path, temporary, FileContent.of(content));
  }

  @Override
  public void replacePrivate(String path, String temporary, FileContent content)
      throws IOException {
    try {
      change(path, content, () -> ConfigFiles.replacePrivate(path(path), path(temporary), content));
    } catch (IOException e) {
      throw SystemErrors.about(path(path), e);
    }
  }

  @Override
  public void extendPrivate(
      String path, long presentBytes, FileContent addition, byte[] head, FileContent whole)
      throws IOException {
    if (keeper.isUntouched(path)) {
      change(
          path, whole, () -> Disk.super.extendPrivate(path, presentBytes, addition, head, whole));
    } else {
      replacePrivate(path, path + ".tmp", whole);
    }
  }

  @Override
  public String readText(String path) throws IOException {
    return keeper.read(path);
  }

  @Override
  public long configLimitBytes() {
    return Math.min(host.dataLimitBytes() / 8, 512L << 20);
  }

  String readUnrecorded(String path) throws IOException {
    FileChannel held = locked.get(path(path));
    return InPlaceJournal.recover(
        held != null ? ConfigFiles.read(held) : Disk.super.readText(path));
  }

  @Override
  public boolean looksReplaceable(String path) {
    return ConfigFiles.looksReplaceable(path(path));
  }

  @Override
  public void lock(String path) throws IOException {
    try {
      FileChannel channel =
          PrivateFiles.open(
              path(path),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      open.add(channel);
      if (channel.tryLock() == null) {
        throw new IOException(LOCKED + " process");
      }
      locked.put(path(path), channel);
    } catch (OverlappingFileLockException e) {
      throw new IOException(LOCKED + " node of this process", e);
    } catch (IOException e) {
      throw SystemErrors.about(path(path), e);
    }
  }

  @Override
  public void unlock(String path) throws IOException {
    FileChannel channel = locked.remove(path(path));
    if (channel != null) {
      open.remove(channel);
      channel.close();
    }
  }

  @Override
  public boolean isLockedByRedis(String path) throws IOException {
    return Flock.isHeld(path(path));
  }

  @Override
  public void delete(String path) throws IOException {
    try {
      change(path, null, () -> Files.deleteIfExists(path(path)));
    } catch (IOException e) {
      throw SystemErrors.about(path(path), e);
    }
  }

  @Override
  public void createDirectory(String path) throws IOException {
    makeDirectory(path, true);
  }

  @Override
  public void createUnsyncedDirectory(String path) throws IOException {
    makeDirectory(path, false);
  }

  private void makeDirectory(String path, boolean syncs) throws IOException {
    try {
      Path made = PrivateFiles.createDirectory(path(path));
      if (syncs) {
        DirectorySync.sync(made.toAbsolutePath().getParent());
      }
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(path(path))) {
        throw SystemErrors.about(path(path), e);
      }
    } catch (IOException e) {
      throw SystemErrors.about(path(path), e);
    }
  }

  @Override
  public List<String> list(String directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path(directory))) {
      for (Path entry : entries) {
        names.add(SystemText.encoded(entry.getFileName().toString()));
      }
    } catch (IOException e) {
      throw SystemErrors.about(path(directory), e);
    }
    Collections.sort(names);
    return names;
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    try {
      DirectorySync.sync(path(directory));
    } catch (IOException e) {
      throw SystemErrors.about(path(directory), e);
    }
  }

  /** Closes the files that are still open, and lets go of locks: the node has ended. */
  @Override
  public void close() throws IOException {
    for (FileChannel channel : open) {
      channel.close();
    }
    open.clear();
    locked.clear();
  }

  /** A file behind one pooled buffer; nothing stays in the buffer between calls. */
  private final class ChannelFile implements DiskFile {
    private final FileChannel channel;
    private final Path file;
    private final ByteBuffer buffer;

    ChannelFile(FileChannel channel, Path file) {
      this.file = file;
      this.channel = channel;
      ByteBuffer pooled = buffers.poll();
      buffer = pooled != null ? pooled : ByteBuffer.allocateDirect(BUFFER_BYTES);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      buffer.clear().limit(Math.min(length, BUFFER_BYTES));
      try {
        int count = channel.read(buffer);
        if (count > 0) {
          buffer.get(0, target, offset, count);
        }
        return count;
      } catch (IOException e) {
        throw SystemErrors.about(file, e);
      }
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      int done = 0;
      try {
        while (done < length) {
          int part = Math.min(length - done, BUFFER_BYTES);
          buffer.clear().put(source, offset + done, part).flip();
          while (buffer.hasRemaining()) {
            channel.write(buffer);
          }
          done += part;
        }
      } catch (IOException e) {
        throw SystemErrors.about(file, e);
      }
    }

    @Override
    public void writeAt(long position, byte[] source, int length) throws IOException {
      try {
        for (int done = 0; done < length; ) {
          buffer.clear().put(source, done, Math.min(length - done, BUFFER_BYTES)).flip();
          done += channel.write(buffer, position + done);
        }
      } catch (IOException e) {
        throw SystemErrors.about(file, e);
      }
    }

    @Override
    public void seek(long position) throws IOException {
      channel.position(position);
    }

    @Override
    public void sync() throws IOException {
      try {
        channel.force(false);
      } catch (IOException e) {
        throw SystemErrors.about(file, e);
      }
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      try {
        channel.truncate(size);
      } catch (IOException e) {
        throw SystemErrors.about(file, e);
      }
    }

    @Override
    public void close() throws IOException {
      if (channel.isOpen()) {
        channel.close();
        open.remove(channel);
        buffers.add(buffer);
      }
    }
  }
}
