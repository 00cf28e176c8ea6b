package io.vigil.embed;

import io.vigil.core.config.ConfigText;
import io.vigil.core.env.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The disk of a node without a directory. It reads included files and the ACL file from the real
 * disk, but writes only to memory, so that ACL SAVE cannot change a project's file.
 */
final class ConfigOverlay implements Disk {
  /** A production file must neither move the node nor connect it to production. */
  private static final Pattern PLACEMENT =
      Pattern.compile(
          "port|bind|dir|logfile|pidfile|daemonize|supervised|unixsocket|replicaof|slaveof"
              + "|(replica|slave|cluster)-announce-.*|cluster-port|vigil-shards.*"
              + "|vigil-group(-name|-site|-read-port|-durability)?");

  private final MemoryDisk memory;
  private final Disk real;

  /** Null while the configuration is being loaded, when any real file may be read. */
  private volatile String aclFile;

  ConfigOverlay(MemoryDisk memory, Disk real) {
    this.memory = memory;
    this.real = real;
  }

  void endLoading(String configuredAclFile) {
    aclFile = configuredAclFile;
  }

  private Disk source(String path) {
    return (aclFile == null || path.equals(aclFile)) && !memory.exists(path) ? real : memory;
  }

  @Override
  public long configLimitBytes() {
    return real.configLimitBytes();
  }

  @Override
  public String readText(String path) throws IOException {
    if (aclFile != null || memory.exists(path)) {
      return source(path).readText(path);
    }
    List<String> skipped = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    for (String line : ConfigText.read(real, path).split("\n", -1)) {
      String name = Directives.nameIn(line);
      if (PLACEMENT.matcher(name).matches()) {
        skipped.add(name);
      } else {
        text.append(line);
      }
      text.append('\n'); // Errors keep their line numbers.
    }
    if (!skipped.isEmpty()) {
      GuestLog.noEffect(
          skipped + " in " + path, "the builder sets an embedded node's address, files and peers");
    }
    return text.toString();
  }

  @Override
  public DiskFile update(String path) throws IOException {
    return memory.update(path);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return source(path).open(path);
  }

  @Override
  public boolean exists(String path) {
    return source(path).exists(path);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return (aclFile == null ? real : memory).list(directory);
  }

  @Override
  public DiskFile create(String path) {
    return memory.create(path);
  }

  @Override
  public DiskFile append(String path) {
    return memory.append(path);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    memory.rename(from, to);
  }

  @Override
  public void delete(String path) {
    memory.delete(path);
  }

  @Override
  public void createDirectory(String path) {
    memory.createDirectory(path);
  }

  @Override
  public void syncDirectory(String directory) {
    memory.syncDirectory(directory);
  }
}
