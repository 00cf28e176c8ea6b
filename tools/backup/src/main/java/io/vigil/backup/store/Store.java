package io.vigil.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;

/**
 * Where an archive is kept: named objects that are written whole. Safe for use by several threads.
 *
 * <p>A name is a path of segments joined by '/'. A segment consists of letters, digits, '.', '_'
 * and '-', and does not start with '.'. Any other name is an {@link IllegalArgumentException}. One
 * name must not be a folder of another.
 *
 * <p>A write that throws may still have happened, but never in part. {@code toString} is the
 * destination, without credentials.
 */
public interface Store extends Closeable {
  /** An object's full name and its size in bytes. */
  record Entry(String name, long size) {}

  /**
   * Creates an object, which is durable on return. The name must be new: some providers cannot
   * refuse a taken one. After a failure, use {@link #putIfAbsent}.
   */
  void put(String name, byte[] content) throws IOException;

  /**
   * Creates an object unless the name is taken.
   *
   * @return whether the object now has this content, so that repeating a call is safe
   */
  boolean putIfAbsent(String name, byte[] content) throws IOException;

  /**
   * Opens an object. A transfer that breaks off throws; it does not look like the object's end.
   *
   * @throws NoSuchObjectException if the destination says that there is no such object
   */
  InputStream get(String name) throws IOException;

  /** All objects whose names start with {@code prefix}, which may be empty, sorted by name. */
  List<Entry> list(String prefix) throws IOException;

  /** As {@link #list}, but in the destination's order, and without holding all entries. */
  default void scan(String prefix, Consumer<Entry> sink) throws IOException {
    list(prefix).forEach(sink);
  }

  /**
   * Deletes an object if it exists.
   *
   * @throws RefusedException if it is locked, or the right is missing
   */
  void delete(String name) throws IOException;

  @Override
  void close();
}
