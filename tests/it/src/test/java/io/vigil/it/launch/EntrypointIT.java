package io.vigil.it.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.it.Programs;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The image's entrypoint, with a scratch directory as /data, nobody as its user, and programs that
 * print their user, umask and arguments.
 */
@Tag("extended")
class EntrypointIT {
  @TempDir Path folder;

  @BeforeEach
  void install() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "changes owners and users");
    Files.writeString(
        folder.resolve("entrypoint"),
        Files.readString(Programs.root().resolve("packaging/image/docker-entrypoint.sh"))
            .replace("/data", folder + "/data")
            .replace("--regid redis", "--regid 65534")
            .replaceAll("(reuid|-user|chown|chown -h) redis", "$1 nobody"));
    Script.run(
        folder,
        Map.of(),
        """
        umask 022; chmod 755 . entrypoint; mkdir bin data etc
        echo 'echo $(id -un) $(umask) ${0##*/} "$@"' | sed '1i#!/bin/sh' > bin/program; chmod 755 bin/program
        for name in redis-server redis-sentinel valkey-server valkey-sentinel vigil; do ln -s program bin/$name; done
        touch data/dump.rdb etc/s.conf; chown -R 1000 etc
        """);
  }

  private String run(String lines) throws IOException {
    String setUp = "umask 022; PATH=$PWD/bin:$PWD:$PATH; cd data; ";
    return Script.run(folder, Map.of(), setUp + lines).output().strip();
  }

  @Test
  void optionsGoToAServerThatOwnsItsData() throws IOException {
    assertThat(run("entrypoint --port 1; stat -c %U . dump.rdb"))
        .isEqualTo("nobody 0077 redis-server --port 1\nnobody\nnobody");
    assertThat(run("VALKEY_EXTRA_FLAGS='--bind *' entrypoint $PWD/../bin/valkey-server"))
        .isEqualTo("nobody 0077 valkey-server --bind *");
    assertThat(run("umask 027; entrypoint vigil join")).isEqualTo("nobody 0027 vigil join");
    assertThat(run("entrypoint program")).isEqualTo("root 0077 program");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis-sentinel ../etc/s.conf",
        "valkey-sentinel ../etc/s.conf",
        "redis-server ../etc/s.conf --sentinel",
        "redis-server --sentinel ../etc/s.conf"
      })
  void aSentinelCanWriteItsMountedFile(String command) throws IOException {
    assertThat(
            run(
                "chmod 444 ../etc/s.conf; entrypoint "
                    + command
                    + "; stat -c %U:%a ../etc ../etc/*"))
        .isEqualTo("nobody 0077 " + command + "\nnobody:755\nnobody:644");
  }

  @Test
  void filesOfTheHostChangeOnlyWhereNecessary() throws IOException {
    assertThat(run("touch ../etc/other; entrypoint ../etc/s.conf; stat -c %u ../etc/s.conf"))
        .endsWith("\n1000");
    assertThat(run("chmod 600 ../etc/s.conf; entrypoint ../etc/s.conf; stat -c %u ../etc ../etc/*"))
        .endsWith("\n1000\n0\n65534");
    assertThat(run("cd ../etc; entrypoint; stat -c %u . other")).endsWith("\n1000\n0");
    assertThat(run("mkdir ../work; cd ../work; entrypoint; stat -c %U .")).endsWith("\nnobody");
  }

  @Test
  void staysRootWhereItMust() throws IOException {
    assertThat(run("setpriv --bounding-set=-all --inh-caps=-all entrypoint; stat -c %U ."))
        .contains("may not change its user")
        .endsWith("root 0077 redis-server\nroot");
    assertThat(run("SKIP_DROP_PRIVS=1 entrypoint")).isEqualTo("root 0077 redis-server");
    assertThat(run("SKIP_FIX_PERMS=1 entrypoint redis-sentinel ../etc/s.conf; stat -c %U ."))
        .contains("cannot write ../etc/s.conf")
        .endsWith("root 0077 redis-sentinel ../etc/s.conf\nroot");
  }
}
