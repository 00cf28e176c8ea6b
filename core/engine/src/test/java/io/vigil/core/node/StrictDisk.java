package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.Disk;
import io.vigil.core.env.FileKeeper;
import io.vigil.core.env.FileStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Adds to {@link MemoryDisk} what tests of persistence need: directories, file identities, power
 * cuts, and a failure of any operation. Operations are named like {@code "sync dump.rdb"}. Contents
 * are strings, with one character per byte.
 */
public final class StrictDisk implements Disk {
  public static final String ERROR = "Input/output error";

  public final MemoryDisk memory = new MemoryDisk();
  public final List<String> operations = new ArrayList<>();
  public Runnable beforeOperation = () -> {};
  public FileKeeper keeper;

  /** The modification time of what is written next. */
  public long nowMs;

  private final Map<String, Inode> names = new TreeMap<>();
  private final Map<String, Inode> durableNames = new TreeMap<>();
  private final Set<String> directories = new TreeSet<>(List.of("."));
  private final Set<String> durableDirectories = new TreeSet<>(directories);
  private final List<Handle> handles = new ArrayList<>();
  private Predicate<String> fails = operation -> false;

  private final class Inode {
    String synced = "";
    long modifiedMs = nowMs;
  }

  public StrictDisk() {}

  public StrictDisk(Map<String, String> files) {
    files.forEach(this::put);
  }

  /** From now on the matching operations fail; the empty string ends that. */
  public void fail(String regex) {
    fails = operation -> operation.matches(regex);
  }

  /** Lets so many operations pass, and fails only the next. */
  public void failAfter(int passing) {
    int failing = operations.size() + passing + 1;
    fails = operation -> operations.size() == failing;
  }

  public long count(String regex) {
    return operations.stream().filter(each -> each.matches(regex)).count();
  }

  public List<String> openFiles() {
    return handles.stream().map(handle -> handle.path).toList();
  }

  /** Another program puts a new file in place. */
  public void put(String path, String content) {
    memory.put(path, Latin1.bytes(content));
    Inode inode = new Inode();
    inode.synced = content;
    names.put(path, inode);
    durableNames.put(path, inode);
    directories.add(parent(path));
    durableDirectories.add(parent(path));
  }

  /** Another program changes a file, which keeps its identity. */
  public void edit(String path, UnaryOperator<String> change) {
    byte[] content = Latin1.bytes(change.apply(text(path)));
    try (DiskFile file = memory.append(path)) {
      file.truncate(0);
      file.write(content, 0, content.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Another program deletes a file. */
  public void remove(String path) {
    memory.delete(path);
    names.remove(path);
  }

  public String text(String path) {
    return memory.exists(path) ? new String(memory.bytes(path), ISO_8859_1) : null;
  }

  /** What a killed process leaves. */
  public Map<String, String> files() {
    Map<String, String> files = new TreeMap<>();
    names.keySet().forEach(path -> files.put(path, text(path)));
    return files;
  }

  /** Only the names and contents that have been fsynced. */
  public Map<String, String> afterPowerCut() {
    Map<String, String> files = new TreeMap<>();
    durableNames.forEach((path, inode) -> files.put(path, inode.synced));
    files.keySet().removeIf(path -> !durableDirectories.contains(parent(path)));
    return files;
  }

  private static String relative(String path) {
    return path.startsWith("/data/") || path.startsWith("./")
        ? path.substring(path.indexOf('/', 1) + 1)
        : path;
  }

  private static String parent(String path) {
    return path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : ".";
  }

  private String attempt(String verb, String path) throws IOException {
    beforeOperation.run();
    String name = relative(path);
    operations.add(verb + " " + name);
    if (fails.test(operations.getLast())) {
      throw new IOException(ERROR);
    }
    return name;
  }

  private void require(String path) throws IOException {
    if (!exists(path)) {
      throw new IOException("no such file: " + path);
    }
  }

  @Override
  public DiskFile create(String path) throws IOException {
    String name = attempt("create", path);
    require(parent(name));
    names.remove(name);
    return new Handle(name, memory.create(name));
  }

  @Override
  public DiskFile append(String path) throws IOException {
    String name = attempt("append", path);
    require(parent(name));
    return new Handle(name, memory.append(name));
  }

  @Override
  public DiskFile update(String path) throws IOException {
    String name = attempt("update", path);
    return new Handle(name, memory.update(name));
  }

  @Override
  public DiskFile open(String path) throws IOException {
    String name = attempt("open", path);
    return new Handle(name, memory.open(name));
  }

  @Override
  public boolean exists(String path) {
    return names.containsKey(relative(path)) || directories.contains(relative(path));
  }

  @Override
  public FileStatus status(String path) {
    Inode inode = names.get(relative(path));
    return inode == null
        ? FileStatus.MISSING
        : new FileStatus(inode, memory.bytes(relative(path)).length, inode.modifiedMs * 1_000_000);
  }

  @Override
  public FileKeeper keeper() {
    return keeper;
  }

  @Override
  public void rename(String from, String to) throws IOException {
    String name = attempt("rename", from);
    require(name);
    require(parent(relative(to)));
    memory.rename(name, relative(to));
    names.put(relative(to), names.remove(name));
  }

  @Override
  public void delete(String path) throws IOException {
    remove(attempt("delete", path));
  }

  @Override
  public void createDirectory(String path) throws IOException {
    createUnsyncedDirectory(path);
    durableDirectories.add(relative(path));
  }

  @Override
  public void createUnsyncedDirectory(String path) throws IOException {
    directories.add(attempt("createDirectory", path));
  }

  @Override
  public List<String> list(String directory) throws IOException {
    require(attempt("list", directory));
    return memory.list(relative(directory));
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    String name = attempt("syncDirectory", directory);
    require(name);
    durableNames.keySet().removeIf(path -> parent(path).equals(name));
    names.keySet().stream()
        .filter(path -> parent(path).equals(name))
        .forEach(path -> durableNames.put(path, names.get(path)));
    if (name.equals(".")) {
      durableDirectories.addAll(directories);
    }
  }

  private final class Handle implements DiskFile {
    private final String path;
    private final DiskFile file;
    private final Inode inode;

    Handle(String path, DiskFile file) {
      this.path = path;
      this.file = file;
      inode = names.computeIfAbsent(path, absent -> new Inode());
      handles.add(this);
    }

    private DiskFile use(String verb) throws IOException {
      assertThat(handles.contains(this)).as("%s is open for %s", path, verb).isTrue();
      attempt(verb, path);
      return file;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      return use("read").read(target, offset, length);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      use("write").write(source, offset, length);
      inode.modifiedMs = nowMs;
    }

    @Override
    public void seek(long position) throws IOException {
      file.seek(position);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      use("truncate").truncate(size);
    }

    @Override
    public void sync() throws IOException {
      use("sync");
      names.keySet().stream()
          .filter(name -> names.get(name) == inode)
          .forEach(name -> inode.synced = text(name));
    }

    @Override
    public void close() {
      handles.remove(this);
    }
  }
}
