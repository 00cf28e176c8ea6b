package io.vigil.core.env;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Files. Calls block: they are made inside {@link Offload} jobs, at start, in exclusive commands
 * such as SAVE, and by the append-only file, which must be ahead of the replies. Relative paths are
 * resolved against the node's working directory by the implementation.
 */
public interface Disk {
  /** Part of the message with which {@link #lock} reports that somebody else has the lock. */
  String LOCKED = "locked by another";

  /** Creates or truncates a file for writing. */
  DiskFile create(String path) throws IOException;

  /** Opens an existing file for appending, or creates it. */
  DiskFile append(String path) throws IOException;

  /**
   * As {@link #create}, but may keep the old bytes until they are overwritten, and so frees none.
   */
  default DiskFile overwrite(String path) throws IOException {
    return create(path);
  }

  /** Opens an existing file for writing at any position. */
  DiskFile update(String path) throws IOException;

  /** Opens an existing file for reading. */
  DiskFile open(String path) throws IOException;

  boolean exists(String path);

  default FileStatus status(String path) {
    return FileStatus.UNKNOWN;
  }

  /** Null if no other program can change these files, or the platform cannot tell. */
  default FileKeeper keeper() {
    return null;
  }

  /** Replaces {@code to} atomically. */
  void rename(String from, String to) throws IOException;

  /**
   * Puts {@code content} in the place of a file, in one step that lasts: a crash leaves the old one
   * or the new one, as seen by {@link #readText}. Mode, owner and links are kept.
   *
   * @param temporary a name in the same directory that nobody else uses
   */
  default void replace(String path, String temporary, byte[] content) throws IOException {
    renameOver(path, temporary, FileContent.of(content));
  }

  private void renameOver(String path, String temporary, FileContent content) throws IOException {
    try {
      try (DiskFile file = create(temporary)) {
        content.writeTo(piece -> file.write(piece, 0, piece.length));
        file.sync();
      }
      rename(temporary, path);
    } catch (IOException e) {
      try {
        delete(temporary);
      } catch (IOException leftover) {
        e.addSuppressed(leftover);
      }
      throw e;
    }
    int slash = path.lastIndexOf('/');
    syncDirectory(slash < 0 ? "." : slash == 0 ? "/" : path.substring(0, slash));
  }

  /** As {@link #replace}, for a file that only its owner may read. */
  default void replacePrivate(String path, String temporary, byte[] content) throws IOException {
    replace(path, temporary, content);
  }

  /** The same for a file that may be large. */
  default void replacePrivate(String path, String temporary, FileContent content)
      throws IOException {
    renameOver(path, temporary, content);
  }

  /**
   * Durably appends to a file of {@link #replacePrivate}, and then overwrites its first bytes,
   * which lie within one sector. A crash may leave a part of the addition with the old head.
   *
   * @param presentBytes the file's length as this node has written it
   * @param whole the result, which replaces a file that is gone or has been changed
   */
  default void extendPrivate(
      String path, long presentBytes, FileContent addition, byte[] head, FileContent whole)
      throws IOException {
    if (exists(path)) {
      try (DiskFile file = update(path)) {
        if (file.size() == presentBytes) {
          file.seek(presentBytes);
          addition.writeTo(piece -> file.write(piece, 0, piece.length));
          file.sync();
          file.writeAt(0, head, head.length);
          file.sync();
          return;
        }
      }
    }
    replacePrivate(path, path + ".tmp", whole);
  }

  /** Reads a file that {@link #replace} may have written, one character per byte. */
  default String readText(String path) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    byte[] part = new byte[8192];
    try (DiskFile file = open(path)) {
      int length;
      while ((length = file.read(part, 0, part.length)) >= 0) {
        text.write(part, 0, length);
        if (text.size() > configLimitBytes() && text.size() > file.size()) {
          throw new IOException(path + " is a device or pipe whose content does not end");
        }
      }
    }
    return text.toString(StandardCharsets.ISO_8859_1);
  }

  /** The most text that this process can parse as its configuration or its ACL file. */
  default long configLimitBytes() {
    return 64L << 20;
  }

  /** False if {@link #replace} is likely to fail, as far as that shows without writing. */
  default boolean looksReplaceable(String path) {
    return true;
  }

  /**
   * Keeps other processes, and other nodes of this one, from locking the same path until this node
   * ends. The file is made where there is none. A disk that nobody else uses has nothing to do.
   *
   * @throws IOException when somebody else has locked it, or it cannot be made
   */
  default void lock(String path) throws IOException {}

  /** Undoes {@link #lock}, if this node has that lock. */
  default void unlock(String path) throws IOException {}

  /** True if a Redis process holds its kind of lock on this file. */
  default boolean isLockedByRedis(String path) throws IOException {
    return false;
  }

  /** Removes a file; no error when there is none. */
  void delete(String path) throws IOException;

  /** Makes a directory durably; no error when there is one. Its parent must exist. */
  void createDirectory(String path) throws IOException;

  /** As {@link #createDirectory}, but the caller has to sync the parent. */
  default void createUnsyncedDirectory(String path) throws IOException {
    createDirectory(path);
  }

  /** Names, not paths, of the entries of a directory, sorted. */
  List<String> list(String directory) throws IOException;

  /** Makes a rename or creation in {@code directory} durable. */
  void syncDirectory(String directory) throws IOException;

  /** What reading a file takes. */
  interface Seekable {
    /** Reads up to {@code length} bytes; -1 at the end. */
    int read(byte[] target, int offset, int length) throws IOException;

    /** Moves to {@code position}, within the file. Not for a file opened for appending. */
    void seek(long position) throws IOException;

    /** Length in bytes. */
    long size() throws IOException;
  }

  /**
   * An open file. Not safe for use by two threads at once, but for {@link #sync}, which may run
   * beside a write.
   */
  interface DiskFile extends Seekable, AutoCloseable {
    /** Reads {@code length} bytes, fewer only where the file ends; returns how many. */
    default int readFully(byte[] target, int offset, int length) throws IOException {
      int done = 0;
      while (done < length) {
        int got = read(target, offset + done, length - done);
        if (got <= 0) {
          break;
        }
        done += got;
      }
      return done;
    }

    /** Writes all the bytes. */
    void write(byte[] source, int offset, int length) throws IOException;

    /** Writes all the bytes at {@code position}. A {@link #write} then needs a seek first. */
    default void writeAt(long position, byte[] source, int length) throws IOException {
      seek(position);
      write(source, 0, length);
    }

    /** Forces what was written to the device. */
    void sync() throws IOException;

    /** Cuts the file to {@code size} bytes. */
    void truncate(long size) throws IOException;

    @Override
    void close() throws IOException;
  }
}
