package io.vigil.it.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.vigil.it.Programs;
import io.vigil.it.Script;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A clone on a machine without a JDK. Its PATH has only basic tools, and a local server offers a
 * small archive whose checksum replaces the pinned ones.
 */
@Tag("extended")
class FetchJdkIT {
  private static final String MACHINE =
      """
      mkdir -p clone/dev tools jdk/bin jvm
      for tool in bash dirname env flock gzip ln mkdir readlink rm sha256sum tar uname; do
        ln -s "$(command -v $tool)" tools
      done
      echo 'JAVA_VERSION="25.0.1"' > jdk/release
      ln -s /bin/true jdk/bin/java; ln -s /bin/true jdk/bin/javac
      tar -czf archive jdk
      sed "s,/usr/lib/jvm,$PWD/jvm,; s, /\\(usr\\|opt\\|Library\\)/, /none/,g" "$root/dev/jdk.sh" > clone/dev/jdk.sh
      sed -E "s/=[0-9a-f]{64}$/=$(sha256sum archive | cut -c-64)/" "$root/dev/fetch-jdk" > clone/dev/fetch-jdk
      cp "$root/dev/lock.sh" clone/dev
      chmod +x clone/dev/fetch-jdk
      """;

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeEach
  void setUp() throws IOException {
    assertThat(Script.run(folder, Map.of("root", Programs.root().toString()), MACHINE).output())
        .isEmpty();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/mirror/",
        exchange -> {
          requests.add(exchange.getRequestURI().getPath());
          byte[] archive = Files.readAllBytes(folder.resolve("archive"));
          exchange.sendResponseHeaders(200, archive.length);
          exchange.getResponseBody().write(archive);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() throws IOException {
    server.stop(0);
    // JUnit would warn about each link that leaves the directory.
    Script.run(folder, Map.of(), "find . -type l -delete");
  }

  private void tool(String name, String body) throws IOException {
    Path file = Files.writeString(folder.resolve("tools/" + name), "#!/bin/sh\n" + body + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private void provide(String name) throws IOException {
    String link = "path=$(command -v $name) && ln -s $path tools";
    assumeTrue(Script.run(folder, Map.of("name", name), link).code() == 0, "needs " + name);
  }

  private String mirror(String path) {
    return " VIGIL_JDK_MIRROR=http://127.0.0.1:" + server.getAddress().getPort() + path + " ";
  }

  /** The messages, then the real path of the JDK that was found. */
  private Script.Result find(String variables) throws IOException {
    return Script.run(
        folder,
        Map.of(),
        "cd clone; env -i PATH=$PWD/../tools HOME=$PWD"
            + mirror("/mirror")
            + variables
            + " bash -euc 'source dev/jdk.sh; find_jdk; readlink -f $jdk'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"curl", "wget"})
  void temurinIsFetchedOnce(String downloader) throws IOException {
    provide(downloader);
    Script.Result first = find("");
    assertThat(first.output()).contains("fetching Eclipse Temurin 25", "VIGIL_FETCH_JDK=no");
    assertThat(first.code()).as(first.output()).isZero();
    assertThat(find("").output()).matches(".*/clone/\\.build/temurin-25[\\d._]+\n");
    assertThat(requests).singleElement().asString().contains("OpenJDK25U-jdk_");
  }

  @Test
  void aFailedDownloadLeavesNothing() throws IOException {
    provide("curl");
    assertThat(find(mirror("/missing")).output()).contains("404", "set VIGIL_JDK");
    Files.writeString(folder.resolve("archive"), "something else");
    Script.Result result = find("");
    assertThat(result.output()).contains("has the SHA-256", "set VIGIL_JDK");
    assertThat(result.code()).isEqualTo(1);
    assertThat(folder.resolve("clone/.build").toFile().list()).containsExactly("jdk.lock");
  }

  @Test
  void aMacIsToldHowToInstallOne() throws IOException {
    Files.delete(folder.resolve("tools/uname"));
    tool("uname", "echo Darwin");
    assertThat(find("").output()).contains("`brew install --cask temurin@25`");
    assertThat(requests).isEmpty();
  }

  @Test
  void aSettingForbidsFetching() throws IOException {
    assertThat(find("VIGIL_FETCH_JDK=no").output()).startsWith("vigil: no JDK 25 found");
    assertThat(find("VIGIL_FETCH_JDK=false").output()).contains("must be yes or no");
    assertThat(requests).isEmpty();
    assertThat(folder.resolve("clone/.build")).doesNotExist();
  }

  @Test
  void noPackageManagerRunsEvenForRoot() throws IOException {
    tool("id", "echo 0");
    for (String manager : List.of("apt-get", "dnf", "micromamba")) {
      tool(manager, "echo a manager ran");
    }
    assertThat(find("CI=true").output())
        .contains("needs curl or wget", "`sudo dnf install java-25-openjdk-devel`")
        .doesNotContain("a manager ran");
  }
}
