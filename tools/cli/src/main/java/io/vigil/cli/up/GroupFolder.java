package io.vigil.cli.up;

import io.vigil.cli.Quoting;
import io.vigil.core.env.Entropy;
import io.vigil.core.sentinel.NewGroup;
import io.vigil.transport.Platform;
import io.vigil.transport.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folder of a group, locked while this process uses it.
 *
 * <pre>
 *   lock               held by the running `up`; its pid inside, empty after an orderly stop
 *   group.properties   kind, ports, numbers, consistency and password, as first asked for;
 *                      how many shards have folders, and how far a change of that number is
 *   node-PORT/         vigil.conf (rewritten by the node itself when its role changes), dump.rdb, server.log;
 *                      nodes.conf in a cluster
 *   sentinel-PORT/     sentinel.conf (rewritten by the Sentinel as it learns), sentinel.log
 * </pre>
 *
 * The members own their configuration once it is written: who is primary is read back from it and
 * never kept a second time. Where nodes and Sentinels disagree (the group was stopped in the middle
 * of a failover) the Sentinels are right, the one with the newest configuration epoch first.
 */
final class GroupFolder implements Closeable {
  private static final String MASTER_NAME = "mymaster";
  private static final int DOWN_AFTER_MS = 1000;
  private static final int FAILOVER_TIMEOUT_MS = 10_000;
  private static final int CLUSTER_TIMEOUT_MS = 2000;
  private static final String WANTED = "wanted-shards";

  /** The index of an empty shard whose folders are being deleted. */
  private static final String DISCARDED = "discarded-shard";

  /**
   * Of a member's folder: the files in it hold the password, and the member that writes them anew
   * leaves them readable for all.
   */
  private static final Set<PosixFilePermission> FOR_OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private final Path directory;
  private final FileChannel lockFile;
  private final boolean wasKilled;
  private final String password;
  private final boolean selfManaged;
  private final boolean strong;
  private final boolean isNew;

  /** Whether the last node was made as a witness. The layout counts it among the replicas. */
  private final boolean witness;

  /** As first asked for; null for the default. */
  private final String durability;

  /** Includes the shards that are yet to be drained. */
  private GroupLayout layout;

  /** 0 unless a change of their number is under way. */
  private int wantedShards;

  /** 0 for none, since the first group always stays. */
  private int discardedShard;

  private GroupFolder(UpOptions options, FileChannel lockFile) throws IOException {
    this.directory = options.directory();
    this.lockFile = lockFile;
    this.wasKilled = lockFile.size() > 0;
    Path file = directory.resolve("group.properties");
    this.isNew = !Files.exists(file);
    if (isNew) {
      this.selfManaged = !options.classic();
      this.witness = options.witness();
      this.strong = selfManaged || "strong".equals(options.consistency());
      this.layout = newLayout(options, strong);
      this.password = options.password();
      this.durability = options.durability();
    } else {
      Properties stored = new Properties();
      try (var in = Files.newBufferedReader(file)) {
        stored.load(in);
      }
      stored.putIfAbsent("cluster", "1");
      stored.putIfAbsent("standby", "0");
      stored.putIfAbsent("consistency", "async");
      this.selfManaged = "yes".equals(stored.getProperty("self-managed"));
      this.witness = "yes".equals(stored.getProperty("witness"));
      this.strong =
          UpOptions.consistency(file + ": 'consistency'", stored.getProperty("consistency"))
              .equals("strong");
      checkSame(options, stored);
      boolean sharded = stored.containsKey("shards");
      this.layout =
          new GroupLayout(
              directory,
              number(stored, "port"),
              number(stored, sharded ? "shards" : "cluster"),
              number(stored, "replicas") + (witness ? 1 : 0),
              number(stored, "standby"),
              number(stored, "sentinels"),
              sharded);
      this.password = stored.getProperty("password");
      this.durability = stored.getProperty("durability");
      discardedShard = shardNumber(stored, DISCARDED);
      wantedShards = options.shards() > 0 ? options.shards() : shardNumber(stored, WANTED);
      if (isResizing()) {
        layout = layout.withShards(Math.max(wantedShards, layout.primaries()));
      }
    }
  }

  private static GroupLayout newLayout(UpOptions options, boolean strong) {
    boolean cluster = options.cluster() > 0;
    if (cluster && options.sentinels() > 0) {
      throw new UpException("A cluster does not use Sentinels: omit --sentinels.");
    }
    if (strong && !cluster && options.classic() && options.sentinels() == 0) {
      throw new UpException("--consistency strong needs Sentinels, --group or --cluster.");
    }
    int usualReplicas = cluster && !strong ? 1 : 2;
    int usualSentinels = cluster || !options.classic() ? 0 : 3;
    return new GroupLayout(
        options.directory(),
        options.port() < 0 ? UpOptions.DEFAULT_PORT : options.port(),
        cluster ? options.cluster() : Math.max(1, options.shards()),
        options.replicas() < 0 ? usualReplicas : options.replicas() + (options.witness() ? 1 : 0),
        Math.max(0, options.standby()),
        options.sentinels() < 0 ? usualSentinels : options.sentinels(),
        options.shards() > 0);
  }

  /**
   * Takes the folder, which is made if it is not there.
   *
   * @throws UpException if another `up` runs on it, or if it holds a group that is not the one
   *     asked for
   */
  static GroupFolder open(UpOptions options) throws IOException {
    Files.createDirectories(options.directory());
    Path path = options.directory().resolve("lock");
    FileChannel lockFile =
        FileChannel.open(
            path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    FileLock lock = lockFile.tryLock();
    if (lock == null) {
      String pid = Files.readString(path).trim();
      lockFile.close();
      throw new UpException(
          "Another `vigil up` (pid "
              + pid
              + ") is using "
              + options.directory()
              + ". Stop it, or choose another directory with --dir.");
    }
    try {
      return new GroupFolder(options, lockFile);
    } catch (IOException | RuntimeException e) {
      lockFile.close();
      throw e;
    }
  }

  private void checkSame(UpOptions options, Properties stored) {
    check("port", options.port(), stored);
    if (options.selfManaged() && !selfManaged) {
      throw new UpException(
          directory
              + " holds no group, and keeps its mode. For a group, choose another directory with"
              + " --dir.");
    }
    if (options.witness() && !witness) {
      throw new UpException(
          directory
              + " was created without --witness. Omit it, or choose another directory with --dir.");
    }
    if (witness && options.shards() > 0) {
      throw new UpException(
          "The group in "
              + directory
              + " has a witness, so it cannot have shards. Omit --shards, or choose another"
              + " directory with --dir.");
    }
    if (options.cluster() > 0 && number(stored, "cluster") == 1) {
      throw new UpException(
          directory
              + " holds a replication group, not a cluster. Choose another directory with --dir.");
    }
    check("cluster", options.cluster(), stored);
    check("replicas", options.replicas(), stored);
    check("standby", options.standby(), stored);
    check("sentinels", options.sentinels(), stored);
    if (options.consistency() != null
        && !options.consistency().equals(stored.getProperty("consistency"))) {
      throw mismatch("consistency", options.consistency(), stored);
    }
    String created = stored.getProperty("durability", "always");
    if (options.durability() != null && !options.durability().equals(created)) {
      throw new UpException(
          "The group in "
              + directory
              + " was created with --durability "
              + created
              + ". Omit the option, and change the level with CONFIG SET vigil-group-durability.");
    }
    if (options.password() != null && !options.password().equals(stored.getProperty("password"))) {
      throw new UpException(
          "The group in "
              + directory
              + " has a different password. Omit --password to use the stored one.");
    }
  }

  private void check(String name, int asked, Properties stored) {
    if (asked >= 0 && asked != number(stored, name)) {
      throw mismatch(name, Integer.toString(asked), stored);
    }
  }

  private UpException mismatch(String name, String asked, Properties stored) {
    return new UpException(
        "The group in %s was created with --%s %s, not %s. Omit --%s, or choose another directory with --dir."
            .formatted(directory, name, stored.getProperty(name), asked, name));
  }

  private int number(Properties stored, String name) {
    try {
      return Integer.parseInt(stored.getProperty(name, ""));
    } catch (NumberFormatException e) {
      throw new UpException(
          "%s: '%s' must be a number, not '%s'. Fix it, or delete the directory to discard its data."
              .formatted(directory.resolve("group.properties"), name, stored.getProperty(name)));
    }
  }

  private int shardNumber(Properties stored, String name) {
    return selfManaged && stored.containsKey(name) ? Math.max(0, number(stored, name)) : 0;
  }

  GroupLayout layout() {
    return layout;
  }

  boolean isResizing() {
    return wantedShards > 0;
  }

  /** The number of shards that are to remain. */
  int wantedShards() {
    return isResizing() ? wantedShards : layout.primaries();
  }

  void endResizing() throws IOException {
    wantedShards = 0;
    storeShards();
  }

  /**
   * Deletes the folders of a stopped group that is empty and no shard. If it is still wanted, it
   * gets new ones; otherwise it must be the last.
   */
  void discard(List<Member> group) throws IOException {
    discardedShard = layout.groups().indexOf(group);
    if (discardedShard >= wantedShards()) {
      layout = layout.withShards(discardedShard);
    }
    storeShards();
    prepare();
  }

  private void deleteDiscarded() throws IOException {
    for (Member node : layout.withShards(discardedShard + 1).groups().getLast()) {
      deleteTree(node.directory());
    }
    discardedShard = 0;
    storeShards();
  }

  private static void deleteTree(Path top) throws IOException {
    if (Files.exists(top)) {
      try (Stream<Path> files = Files.walk(top)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }

  private void storeShards() throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(directory.resolve("group.properties")));
    lines.removeIf(
        line -> line.matches("\\s*(cluster|shards|%s|%s)\\b.*".formatted(WANTED, DISCARDED)));
    lines.add("shards=" + layout.primaries());
    if (isResizing()) {
      lines.add(WANTED + "=" + wantedShards);
    }
    if (discardedShard > 0) {
      lines.add(DISCARDED + "=" + discardedShard);
    }
    writeProperties(String.join("\n", lines) + "\n");
  }

  /** True if the nodes elect their primary without Sentinels or a cluster. */
  boolean isSelfManaged() {
    return selfManaged;
  }

  /** Goes by the node's own file, whose line may have been added or removed since it was made. */
  boolean isWitness(Member node) throws IOException {
    return selfManaged
        && MemberConfiguration.read(node)
            .settings()
            .vigilGroupWitness
            .text()
            .equals(node.address().toString());
  }

  boolean isNew() {
    return isNew;
  }

  boolean isStrong() {
    return strong;
  }

  /** The password of every member, or null. */
  String password() {
    return password;
  }

  /** True if the last `up` here was killed, so that its processes may still be about to end. */
  boolean wasKilled() {
    return wasKilled;
  }

  /** Marks the folder as in use and writes what is not there yet. */
  void prepare() throws IOException {
    lockFile.truncate(0);
    lockFile.write(
        ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)),
        0);
    if (discardedShard > 0) {
      deleteDiscarded();
    } else if (isResizing()) {
      storeShards();
    }
    for (Member member : layout.all()) {
      Files.createDirectories(member.directory());
      if (Platform.POSIX) {
        Files.setPosixFilePermissions(member.directory(), FOR_OWNER_ONLY);
      }
    }
    if (layout.isCluster()) {
      prepareCluster();
    } else if (selfManaged) {
      configureNewNodes();
      addShardsLine();
    } else {
      prepareGroup();
    }
    if (isNew) {
      storeGroup();
    }
  }

  private void prepareCluster() throws IOException {
    ClusterFiles files = new ClusterFiles(layout.nodes(), layout.primaries());
    if (isNew) {
      for (Member node : layout.nodes()) {
        write(ClusterFiles.file(node), files.textFor(node));
      }
    }
    configureNewNodes();
  }

  private void configureNewNodes() throws IOException {
    for (Member node : layout.nodes()) {
      if (!Files.exists(node.configuration())) {
        write(node.configuration(), nodeConfiguration(node));
      }
    }
  }

  /** For a group that was created without {@code --shards}. */
  private void addShardsLine() throws IOException {
    for (Member node : isResizing() ? layout.groups().getFirst() : List.<Member>of()) {
      MemberConfiguration file = MemberConfiguration.read(node);
      if (file.settings().vigilShards.get().isEmpty()) {
        write(
            node.configuration(),
            file.loader().fileText().replaceFirst("\n?\\z", "\n") + shardsLine());
      }
    }
  }

  private String shardsLine() {
    return layout.groups().getFirst().stream()
        .map(each -> each.address().toString())
        .collect(Collectors.joining(" ", "vigil-shards ", "\n"));
  }

  private void prepareGroup() throws IOException {
    int primary = primaryPort();
    Map<Integer, String> sentinelIds = sentinelIds();
    for (Member member : layout.all()) {
      if (!Files.exists(member.configuration())) {
        write(
            member.configuration(),
            member.isNode()
                ? nodeConfiguration(member)
                : sentinelConfiguration(member, primary, sentinelIds));
      }
    }
    for (Member node : layout.nodes()) {
      int follows = replicaOf(node);
      if (node.port() == primary ? follows != 0 : follows == 0) {
        setReplicaOf(node, node.port() == primary ? 0 : primary);
      }
    }
  }

  private void storeGroup() throws IOException {
    StringBuilder text = new StringBuilder("# written by `vigil up` when it made this group\n");
    text.append("port=").append(layout.nodes().getFirst().port()).append('\n');
    text.append(layout.isSharded() ? "shards=" : "cluster=")
        .append(layout.primaries())
        .append('\n');
    text.append("replicas=").append(layout.replicas() - (witness ? 1 : 0)).append('\n');
    text.append("sentinels=").append(layout.sentinels().size()).append('\n');
    if (selfManaged) {
      text.append("self-managed=yes\n");
    }
    if (witness) {
      text.append("witness=yes\n");
    }
    if (layout.standby() > 0) {
      text.append("standby=").append(layout.standby()).append('\n');
    }
    if (strong) {
      text.append("consistency=strong\n");
    }
    if (durability != null) {
      text.append("durability=").append(durability).append('\n');
    }
    if (password != null) {
      text.append("password=").append(password.replace("\\", "\\\\")).append('\n');
    }
    writeProperties(text.toString());
  }

  /** The port of the node that is, or was when the group stopped, the primary. */
  int primaryPort() throws IOException {
    long newest = -1;
    int port = 0;
    for (Member sentinel : layout.sentinels()) {
      Monitored monitored = monitored(sentinel);
      if (monitored != null && monitored.epoch > newest) {
        newest = monitored.epoch;
        port = monitored.port;
      }
    }
    if (port != 0) {
      return port;
    }
    for (Member node : layout.nodes()) {
      if (Files.exists(node.configuration()) && replicaOf(node) == 0) {
        return node.port();
      }
    }
    return layout.nodes().getFirst().port();
  }

  /** The id of each Sentinel by its port: the one in its file, a new one where there is no file. */
  private Map<Integer, String> sentinelIds() throws IOException {
    Entropy random = new SecureRandom()::nextBytes;
    Map<Integer, String> ids = new TreeMap<>();
    for (Member sentinel : layout.sentinels()) {
      if (!Files.exists(sentinel.configuration())) {
        ids.put(sentinel.port(), random.nextId());
        continue;
      }
      List<String> id = MemberConfiguration.read(sentinel).sentinelArguments("myid");
      if (!id.isEmpty()) {
        ids.put(sentinel.port(), id.getFirst());
      }
    }
    return ids;
  }

  private record Monitored(int port, long epoch) {}

  private static Monitored monitored(Member sentinel) throws IOException {
    if (!Files.exists(sentinel.configuration())) {
      return null;
    }
    MemberConfiguration file = MemberConfiguration.read(sentinel);
    int port = (int) file.sentinelNumber(1, "monitor", MASTER_NAME).orElse(0);
    long epoch = file.sentinelNumber(0, "config-epoch", MASTER_NAME).orElse(0);
    return port == 0 ? null : new Monitored(port, epoch);
  }

  /** The port of the primary that a node's configuration names, 0 if it is a primary itself. */
  int replicaOf(Member node) throws IOException {
    return MemberConfiguration.read(node).primaryPort();
  }

  /** Writes the role into the configuration of a node that does not run. */
  void setReplicaOf(Member node, int primaryPort) throws IOException {
    MemberConfiguration file = MemberConfiguration.read(node);
    List<String> lines = new ArrayList<>(file.linesWithoutRole());
    if (primaryPort != 0) {
      lines.add("replicaof " + Member.HOST + " " + primaryPort);
    } else if (file.hasIncludes()) {
      lines.add("replicaof no one"); // An included file may name a primary.
    }
    write(node.configuration(), String.join("\n", lines) + "\n");
  }

  private String nodeConfiguration(Member node) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append("bind ").append(Member.HOST).append('\n');
    text.append("port ").append(node.port()).append('\n');
    text.append("dir ").append(quoted(node.directory().toString())).append('\n');
    text.append("repl-diskless-sync-delay 0\n");
    if (selfManaged) {
      text.append("vigil-group");
      layout.groupOf(node).forEach(each -> text.append(' ').append(each.address()));
      text.append('\n').append(layout.isSharded() ? shardsLine() : "");
      text.append("vigil-group-name ").append(MASTER_NAME).append('\n');
      if (witness) {
        text.append("vigil-group-witness ").append(layout.nodes().getLast().address()).append('\n');
      }
      if (layout.standby() > 0) {
        text.append("vigil-group-site ").append(layout.siteOf(node)).append('\n');
      }
      if (durability != null) {
        text.append("vigil-group-durability ").append(durability).append('\n');
      }
    } else {
      text.append("appendonly yes\n");
      text.append(strong ? "vigil-consistency strong\nappendfsync always\n" : "");
    }
    if (layout.isCluster()) {
      text.append("cluster-enabled yes\n");
      text.append("cluster-node-timeout ").append(CLUSTER_TIMEOUT_MS).append('\n');
    }
    if (layout.isSharded() && !layout.groups().getFirst().contains(node)) {
      // It needs these to join, and they may have been edited since the folder was made.
      MemberConfiguration.read(layout.nodes().getFirst())
          .linesOf("requirepass", "masteruser", "masterauth", "vigil-shards-database")
          .forEach(line -> text.append(line).append('\n'));
    } else if (password != null) {
      text.append("requirepass ").append(quoted(password)).append('\n');
    }
    if (password != null && !selfManaged) {
      text.append("masterauth ").append(quoted(password)).append('\n');
    }
    return text.toString();
  }

  /**
   * A Sentinel learns the replicas from the primary's INFO and the other Sentinels from what they
   * say through the data nodes: one that has not yet learnt of them cannot replace a primary that
   * dies in the first seconds. So it is told here what this folder knows.
   */
  private String sentinelConfiguration(
      Member sentinel, int primary, Map<Integer, String> sentinelIds) {
    StringBuilder text = new StringBuilder();
    text.append("bind ").append(Member.HOST).append('\n');
    text.append("port ").append(sentinel.port()).append('\n');
    text.append("dir ").append(quoted(sentinel.directory().toString())).append('\n');
    if (password != null) {
      text.append("requirepass ").append(quoted(password)).append('\n');
      text.append("sentinel sentinel-pass ").append(quoted(password)).append('\n');
    }
    List<Integer> nodes = layout.nodes().stream().map(Member::port).toList();
    String authPass = password == null ? null : quoted(password);
    new NewGroup(MASTER_NAME, authPass, Member.HOST, nodes, sentinelIds)
        .directives(sentinel.port(), primary, layout.quorum(), DOWN_AFTER_MS, FAILOVER_TIMEOUT_MS)
        .forEach(line -> text.append(line).append('\n'));
    return text.toString();
  }

  private static String quoted(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Quoting.quote(out, text.getBytes(StandardCharsets.UTF_8));
    return out.toString(StandardCharsets.ISO_8859_1);
  }

  private void writeProperties(String text) throws IOException {
    write(directory.resolve("group.properties"), text.getBytes(StandardCharsets.UTF_8));
  }

  /** {@code text} has one character per byte. */
  private static void write(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Writes a file that may hold a password: for its owner only, whole or not at all. */
  private static void write(Path file, byte[] content) throws IOException {
    Path beside = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(beside);
    Files.write(PrivateFiles.createIfMissing(beside), content);
    Files.move(
        beside,
        file,
        java.nio.file.StandardCopyOption.ATOMIC_MOVE,
        java.nio.file.StandardCopyOption.REPLACE_EXISTING);
  }

  /** Gives the folder back, marked as stopped in order. */
  @Override
  public void close() throws IOException {
    lockFile.truncate(0);
    lockFile.close();
  }
}
