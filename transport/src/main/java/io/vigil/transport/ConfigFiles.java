package io.vigil.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.vigil.core.env.FileContent;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/**
 * Rewrites files that an operator installed, keeping their mode, owner and links. A rename is
 * preferred, since other readers never see it half done; where it fails or would change the owner,
 * the file is rewritten through an {@link InPlaceJournal}.
 */
final class ConfigFiles {
  private static final int MAX_SYMLINKS = 40;

  private ConfigFiles() {}

  static void replace(Path path, Path temporaryName, byte[] content) throws IOException {
    Path file = followLinks(path);
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(Files.isDirectory(file) ? "Is a directory" : "Not a regular file");
    }
    boolean writable = Files.isWritable(file);
    if (writable && hasHardLinks(file)) {
      overwrite(file, content);
      return;
    }
    try {
      renameOver(file, file.resolveSibling(temporaryName), content, writable);
    } catch (IOException notReplaceable) {
      if (!writable) {
        throw notReplaceable;
      }
      overwrite(file, content);
      return;
    }
    DirectorySync.sync(file.getParent());
  }

  static void replacePrivate(Path path, Path temporary, FileContent content) throws IOException {
    Files.deleteIfExists(temporary);
    try (FileChannel channel = PrivateFiles.open(temporary, CREATE_NEW, WRITE)) {
      OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
      content.writeTo(out::write);
      out.flush();
      channel.force(true);
    }
    PrivateFiles.rename(temporary, path);
    DirectorySync.sync(path.toAbsolutePath().getParent());
  }

  /** A prediction from permissions and free space; writes nothing. */
  static boolean looksReplaceable(Path file) {
    // The file itself decides where there is one: it may be a mount of its own.
    Path subject = Files.exists(file) ? file : file.toAbsolutePath().getParent();
    return Files.isWritable(subject) && subject.toFile().getUsableSpace() > 0;
  }

  /** Unlike {@link Path#toRealPath}, also follows a link whose target does not exist yet. */
  private static Path followLinks(Path path) throws IOException {
    Path file = path.toAbsolutePath();
    for (int links = 0; Files.isSymbolicLink(file); links++) {
      if (links == MAX_SYMLINKS) {
        throw new IOException("Too many levels of symbolic links");
      }
      file = file.resolveSibling(Files.readSymbolicLink(file));
    }
    return file;
  }

  private static boolean isUnix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static boolean hasHardLinks(Path file) throws IOException {
    return isUnix(file) && (Integer) Files.getAttribute(file, "unix:nlink") > 1;
  }

  private static void renameOver(Path file, Path temporary, byte[] content, boolean needsOwner)
      throws IOException {
    boolean inherits = isUnix(file) && Files.exists(file);
    Files.deleteIfExists(temporary);
    try {
      try (FileChannel channel = PrivateFiles.open(temporary, CREATE_NEW, WRITE)) {
        if (inherits) {
          copyAttributes(file, temporary, needsOwner);
        }
        writeAndSync(channel, 0, content);
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      try {
        Files.deleteIfExists(temporary);
      } catch (IOException leftover) {
        e.addSuppressed(leftover);
      }
      throw e;
    }
  }

  private static void copyAttributes(Path from, Path to, boolean needsOwner) throws IOException {
    PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
    PosixFileAttributeView view =
        Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    try {
      view.setGroup(old.group());
      view.setOwner(old.owner());
    } catch (FileSystemException notPermitted) {
      // Another user's read-only file can only be saved by taking it over, as Redis does.
      if (needsOwner) {
        throw notPermitted;
      }
    }
    view.setPermissions(old.permissions());
  }

  private static void overwrite(Path file, byte[] content) throws IOException {
    try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
      overwrite(channel, content);
    }
  }

  static void overwrite(FileChannel channel, byte[] content) throws IOException {
    InPlaceJournal.save(new ChannelTarget(channel), read(channel), new String(content, ISO_8859_1));
  }

  /** The raw text of a file; the channel stays open. */
  static String read(FileChannel channel) throws IOException {
    return new String(Channels.newInputStream(channel.position(0)).readAllBytes(), ISO_8859_1);
  }

  private static void writeAndSync(FileChannel channel, long position, byte[] bytes)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      channel.write(buffer, position + buffer.position());
    }
    channel.force(true);
  }

  private record ChannelTarget(FileChannel channel) implements InPlaceJournal.Target {
    @Override
    public void write(int position, String text) throws IOException {
      writeAndSync(channel, position, text.getBytes(ISO_8859_1));
    }

    @Override
    public void truncate(int size) throws IOException {
      channel.truncate(size).force(true);
    }
  }
}
