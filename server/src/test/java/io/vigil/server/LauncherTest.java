package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scripts in bin/, run in a copy of the clone whose java is a script that says how it was
 * started, and whose build is one that says that it ran.
 */
class LauncherTest {
  private static final Path CLONE = Path.of("..").toAbsolutePath().normalize();
  private static final int SOURCES = 600;
  private static final long MOST_SCRIPT_MS = 100;

  @TempDir Path scratch;
  private Path root;
  private Path jdk;

  @BeforeEach
  void copyScripts() throws IOException {
    root = Files.createDirectory(scratch.resolve("clone of vigil")).toRealPath();
    copyFolder(CLONE.resolve("bin"), root.resolve("bin"));
    Files.copy(CLONE.resolve("vigil"), root.resolve("vigil"));
    Files.createFile(root.resolve("pom.xml"));
    for (int i = 0; i < SOURCES; i++) {
      Path source = root.resolve("core/base/src/main/java/p%d/C%d.java".formatted(i % 30, i));
      Files.createDirectories(source.getParent());
      Files.createFile(source);
    }
    jdk = root.resolve("jdk");
    script(
        jdk.resolve("bin/java"),
        """
        echo pid=$$; echo folder=$PWD
        for a in "$@"; do
          case $a in @*) grep -v '^#' "${a#@}" | tr -s ' ' '\\n' ;; *) echo "$a" ;; esac
        done\
        """);
    script(root.resolve("dev/build"), "echo built \"$@\"; " + writeBuilt());
    markBuilt(Instant.now().plusSeconds(5));
  }

  @Test
  void theProcessOfTheScriptBecomesJava() throws Exception {
    Process process = start(scratch, Map.of(), root.resolve("bin/vigil-server").toString());
    assertThat(output(process)).contains("pid=" + process.pid());
  }

  @Test
  void argumentsAndFolderArriveUntouched() throws Exception {
    List<String> lines =
        run(scratch, root.resolve("bin/vigil-server").toString(), "--save", "", "a b", "$x*");
    assertThat(lines).contains("folder=" + scratch.toRealPath());
    assertThat(lines).endsWith("io.vigil.server.ServerMain", "--save", "", "a b", "$x*");
  }

  @Test
  void everyNameStartsItsProgram() throws Exception {
    Map<String, String> mains =
        Map.of(
            "vigil-server", "io.vigil.server.ServerMain",
            "vigil-sentinel", "io.vigil.server.SentinelMain",
            "vigil-cli", "io.vigil.cli.CliMain",
            "vigil-check-aof", "io.vigil.cli.check.CheckAofMain",
            "vigil-check-rdb", "io.vigil.cli.check.CheckRdbMain",
            "compat/redis-server", "io.vigil.server.ServerMain",
            "compat/redis-sentinel", "io.vigil.server.SentinelMain",
            "compat/redis-cli", "io.vigil.cli.CliMain",
            "compat/redis-check-aof", "io.vigil.cli.check.CheckAofMain",
            "compat/redis-check-rdb", "io.vigil.cli.check.CheckRdbMain");
    for (var entry : mains.entrySet()) {
      String launcher = root.resolve("bin").resolve(entry.getKey()).toString();
      assertThat(run(scratch, launcher).getLast()).isEqualTo(entry.getValue());
      String valkey = launcher.replace("compat/redis-", "compat/valkey-");
      assertThat(run(scratch, valkey).getLast()).isEqualTo(entry.getValue());
    }
    assertThat(run(scratch, root.resolve("vigil").toString(), "up").getLast())
        .isEqualTo("io.vigil.cli.up.UpMain");
  }

  @Test
  void worksThroughLinksOfOtherNamesAndRelativePaths() throws Exception {
    Path link =
        Files.createSymbolicLink(
            scratch.resolve("store"), Path.of("clone of vigil/bin/vigil-sentinel"));
    Path second = Files.createSymbolicLink(scratch.resolve("again"), link.getFileName());
    assertThat(run(scratch, "./" + second.getFileName())).contains("io.vigil.server.SentinelMain");
    Files.createSymbolicLink(scratch.resolve("programs"), root.resolve("bin"));
    assertThat(run(scratch, "programs/vigil-server")).contains("io.vigil.server.ServerMain");
    assertThat(run(root.resolve("bin/compat"), "./redis-cli")).contains("io.vigil.cli.CliMain");
    assertThat(run(root.resolve("bin"), "sh", "vigil-server"))
        .contains("io.vigil.server.ServerMain");
  }

  @ParameterizedTest
  @CsvSource({
    "bin/compat/redis-server, --sentinel, redis-server",
    "bin/compat/valkey-sentinel, s.conf, valkey-sentinel",
    "bin/vigil-cli, ping, vigil-cli",
    "vigil, proxy, vigil-proxy",
    "vigil, join, vigil-server"
  })
  void javaRunsUnderTheNameOfTheProgram(String program, String argument, String name)
      throws Exception {
    script(jdk.resolve("bin/java"), "echo \"${0##*/}\"");
    Path dist = Files.createDirectories(root.resolve("target/vigil/some"));
    String link = "source dev/assemble.sh && link_names \"$0\" \"$1\"";
    run(CLONE, "bash", "-c", link, dist.toString(), jdk + "/bin/java");
    assertThat(run(scratch, root.resolve(program).toString(), argument)).containsExactly(name);
  }

  @Test
  void worksFromThePath() throws Exception {
    Process process =
        start(
            scratch, Map.of("PATH", root + "/bin/compat:" + System.getenv("PATH")), "redis-server");
    assertThat(output(process)).contains("io.vigil.server.ServerMain");
  }

  /** A script's shell starts what stands before an {@code &} with SIGINT ignored. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aGroupInTheBackgroundHearsAnInterrupt() throws Exception {
    script(jdk.resolve("bin/java"), "grep SigIgn /proc/$$/status");
    String ignoring = "trap '' INT; exec '" + root.resolve("vigil") + "' up";
    // SIGINT is the second bit of the mask, so of its last digit.
    assertThat(run(scratch, "sh", "-c", ignoring).getFirst()).matches("SigIgn:.*[014589cd]");
  }

  @Test
  void aWrongJdkIsNamed() throws Exception {
    String find = ". '" + CLONE.resolve("dev/jdk.sh") + "'; find_jdk";
    Process process = start(scratch, Map.of("VIGIL_JDK", "/no/jdk"), "sh", "-c", find);
    assertThat(errors(process))
        .containsExactly(
            "vigil: VIGIL_JDK is '/no/jdk', which is not the home of a JDK 25; correct or unset"
                + " it");
    assertThat(process.exitValue()).isEqualTo(1);
  }

  @Test
  void buildsFirstWhenNothingIsBuilt() throws Exception {
    Files.delete(root.resolve("target/built"));
    Process process = start(scratch, Map.of(), root.resolve("bin/vigil-server").toString());
    assertThat(output(process))
        .contains("io.vigil.server.ServerMain")
        .doesNotContain("built --if-stale");
    assertThat(errors(process)).containsExactly("built --if-stale");
  }

  @Test
  void buildsFirstWhenASourceIsNewerAndNotAgainAfterwards() throws Exception {
    Path source = root.resolve("core/base/src/main/java/p3/C3.java");
    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));
    Process process = start(scratch, Map.of(), root.resolve("bin/vigil-server").toString());
    assertThat(errors(process)).containsExactly("built --if-stale");
    markBuilt(Instant.now().plusSeconds(120));
    Process second = start(scratch, Map.of(), root.resolve("bin/vigil-server").toString());
    assertThat(errors(second)).isEmpty();
  }

  @Test
  void buildsFirstWhenASourceWasRemoved() throws Exception {
    Path source = root.resolve("core/base/src/main/java/p3/C3.java");
    Files.delete(source);
    Files.setLastModifiedTime(source.getParent(), FileTime.from(Instant.now().plusSeconds(60)));
    Process process = start(scratch, Map.of(), root.resolve("bin/vigil-server").toString());
    assertThat(errors(process)).containsExactly("built --if-stale");
  }

  @Test
  void aFailedBuildStartsNothing() throws Exception {
    Files.delete(root.resolve("target/built"));
    script(root.resolve("dev/build"), "exit 1");
    Process process = start(scratch, Map.of(), root.resolve("bin/vigil-server").toString());
    assertThat(output(process)).isEmpty();
    assertThat(process.exitValue()).isEqualTo(1);
  }

  @Test
  void aBuildThatCannotBeReplacedIsStartedThoughASourceIsNewer() throws Exception {
    Path source = root.resolve("core/base/src/main/java/p3/C3.java");
    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));
    Path target = root.resolve("target");
    Process process = startWithReadOnlyTarget();
    assertThat(output(process)).contains("io.vigil.server.ServerMain");
    assertThat(errors(process))
        .singleElement()
        .asString()
        .contains("a source is newer than the build", target + " is not writable");
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  void aMovedJdkIsNamedToAUserWhoCannotBuild() throws Exception {
    Files.move(jdk, root.resolve("moved"));
    assertThat(errors(startWithReadOnlyTarget()))
        .singleElement()
        .asString()
        .contains(jdk + ", is gone", "run ./vigil build");
  }

  @Test
  void anInstallationNeverBuilds() throws Exception {
    Files.delete(root.resolve("pom.xml"));
    Files.createDirectory(root.resolve("lib"));
    String server = root.resolve("bin/vigil-server").toString();
    assertThat(errors(start(scratch, Map.of(), server)))
        .singleElement()
        .asString()
        .contains("reinstall Vigil");
    Files.move(jdk, root.resolve("runtime"));
    assertThat(output(start(scratch, Map.of("VIGIL_HEAP", "65536"), server)))
        .contains("-XX:AOTCache=" + root + "/lib/server-large.aot");
  }

  /** Root may write everywhere, unless it is started without that right. */
  private Process startWithReadOnlyTarget() throws IOException {
    Files.setPosixFilePermissions(
        root.resolve("target"), PosixFilePermissions.fromString("r-xr-xr-x"));
    List<String> command = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) {
      assumeTrue(OS.LINUX.isCurrentOs(), "only Linux can take that right from root");
      command.addAll(List.of("setpriv", "--bounding-set", "-dac_override"));
    }
    command.add(root.resolve("bin/vigil-server").toString());
    return start(scratch, Map.of(), command.toArray(String[]::new));
  }

  @Test
  void aClientHasRoomForTheLargestValue() throws Exception {
    for (String client : List.of("vigil-cli", "vigil-check-aof", "vigil-check-rdb")) {
      assertThat(run(scratch, root.resolve("bin").resolve(client).toString())).contains("-Xmx2g");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void heapLeavesTheMachineItsShare() throws Exception {
    long heapMib = heapMib(run(scratch, root.resolve("bin/vigil-server").toString()));
    long machineMib = memoryOfMachineMib();
    assertThat(heapMib)
        .isPositive()
        .isLessThanOrEqualTo(Math.max(machineMib - 1024, machineMib / 4));
  }

  @Test
  void withoutProcTheHeapIsSizedBySysctl() throws Exception {
    script(scratch.resolve("sysctl"), "echo " + (20L << 30));
    Path launcher = root.resolve("bin/launch");
    Files.writeString(launcher, Files.readString(launcher).replace("/proc/", "/no-proc/"));
    Map<String, String> path = Map.of("PATH", scratch + ":" + System.getenv("PATH"));
    Process process = start(scratch, path, root + "/bin/vigil-server");
    assertThat(heapMib(output(process))).isEqualTo(17 << 10);
    assertThat(errors(process)).isEmpty();
  }

  @Test
  void heapIsChangedByOneSettingAndChecked() throws Exception {
    String server = root.resolve("bin/vigil-server").toString();
    assertThat(heapMib(output(start(scratch, Map.of("VIGIL_HEAP", "256"), server)))).isEqualTo(256);
    Process wrong = start(scratch, Map.of("VIGIL_HEAP", "2g"), server);
    assertThat(errors(wrong))
        .containsExactly("vigil: VIGIL_HEAP is '2g'; it must be a number of MiB, at least 32");
    assertThat(wrong.exitValue()).isEqualTo(1);
    Process small = start(scratch, Map.of("VIGIL_HEAP", "8"), server);
    assertThat(errors(small).getFirst()).contains("set VIGIL_HEAP to at least 32");
  }

  @Test
  void anUnknownWordListsTheWords() throws Exception {
    Process process = start(scratch, Map.of(), root.resolve("vigil").toString(), "start");
    assertThat(errors(process))
        .containsExactly(
            "vigil: unknown command 'start'; the commands are up, join, status, proxy, backup,"
                + " import, build, install, dist, test, check-consistency, help and --version");
    assertThat(process.exitValue()).isEqualTo(2);
  }

  /**
   * The script before java starts no program that takes its time. The best of many runs, since
   * other work of the machine only ever adds; as many as it takes to find a quiet moment.
   */
  @Test
  @Tag("slow")
  void costsLittleBeforeJava() throws Exception {
    Files.delete(jdk.resolve("bin/java"));
    Files.createSymbolicLink(jdk.resolve("bin/java"), Path.of("/bin/true"));
    String launcher = root.resolve("bin/compat/redis-server").toString();
    long leastMs = Long.MAX_VALUE;
    for (int i = 0; i < 300 && leastMs > MOST_SCRIPT_MS; i++) {
      long before = System.nanoTime();
      Process process = start(scratch, Map.of(), launcher);
      assertThat(process.waitFor()).isZero();
      leastMs = Math.min(leastMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - before));
    }
    assertThat(leastMs).isLessThanOrEqualTo(MOST_SCRIPT_MS);
  }

  private static long heapMib(List<String> lines) {
    String flag = lines.stream().filter(line -> line.startsWith("-Xmx")).findFirst().orElseThrow();
    return Long.parseLong(flag.substring("-Xmx".length(), flag.length() - 1));
  }

  private static long memoryOfMachineMib() throws IOException {
    String total = Files.readAllLines(Path.of("/proc/meminfo")).getFirst();
    return Long.parseLong(total.replaceAll("\\D", "")) / 1024;
  }

  private List<String> run(Path folder, String... command) throws Exception {
    Process process = start(folder, Map.of(), command);
    List<String> lines = output(process);
    assertThat(process.exitValue()).as("errors: %s", errors(process)).isZero();
    return lines;
  }

  private static Process start(Path folder, Map<String, String> environment, String... command)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("VIGIL_"));
    builder.environment().putAll(environment);
    if (environment.containsKey("PATH")) { // or the lookup would be by our own PATH
      builder.command(new ArrayList<>(List.of("/usr/bin/env", command[0])));
    }
    return builder.start();
  }

  private static List<String> output(Process process) throws Exception {
    List<String> lines = lines(process.getInputStream().readAllBytes());
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return lines;
  }

  private static List<String> errors(Process process) throws Exception {
    List<String> lines = lines(process.getErrorStream().readAllBytes());
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return lines;
  }

  private static List<String> lines(byte[] text) {
    return new String(text, StandardCharsets.UTF_8).lines().toList();
  }

  private void markBuilt(Instant time) throws IOException {
    Path built = root.resolve("target/built");
    Files.createDirectories(built.getParent());
    Files.writeString(built, "target/vigil/some\n" + jdk + "\n");
    Files.setLastModifiedTime(built, FileTime.from(time));
  }

  private String writeBuilt() {
    return "printf '%s\\n' target/vigil/some '" + jdk + "' > '" + root + "/target/built'";
  }

  private static void script(Path file, String body) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private static void copyFolder(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            Files.createDirectories(to.resolve(from.relativize(folder)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Path copy = to.resolve(from.relativize(file));
            if (attributes.isSymbolicLink()) {
              Files.createSymbolicLink(copy, Files.readSymbolicLink(file));
            } else {
              Files.copy(file, copy);
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @ParameterizedTest
  @CsvSource({
    "[always],2,true",
    "[madvise],2,true",
    "[never],2,false",
    "[always],32,false",
    "[madvise],512,false"
  })
  void hugePagesAreUsedOnlyIfTheyHaveTwoMib(String mode, long mib, boolean used) throws Exception {
    Files.writeString(scratch.resolve("enabled"), mode + "\n");
    Files.writeString(scratch.resolve("hpage_pmd_size"), (mib << 20) + "\n");
    Path launcher = root.resolve("bin/launch");
    Files.writeString(
        launcher, Files.readString(launcher).replace("/sys/kernel/mm/transparent_hugepage", "."));
    List<String> flags = run(scratch, launcher.toString(), "server");
    assertThat(flags.contains("-XX:+UseTransparentHugePages")).isEqualTo(used);
  }

  @ParameterizedTest
  @CsvSource({"256,163", "512,406", "1024,892", "4096,3811", "16000,13926", "99999,13926"})
  void heapIsSizedFromTheContainerLimit(long limitMib, long expectedMib) throws Exception {
    Files.writeString(scratch.resolve("cgroup"), "0::/pod/container\n");
    Files.writeString(scratch.resolve("meminfo"), "MemTotal: 16777216 kB\n");
    Files.writeString(scratch.resolve("memory.max"), (limitMib << 20) + "\n");
    Path launcher = root.resolve("bin/launch");
    Files.writeString(
        launcher,
        Files.readString(launcher)
            .replace("/proc/self/cgroup", "cgroup")
            .replace("/proc/meminfo", "meminfo")
            .replace("/sys/fs/cgroup", "."));
    assertThat(heapMib(run(scratch, launcher.toString(), "server"))).isEqualTo(expectedMib);
  }
}
