package io.vigil.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.tool.ConnectionOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostListTest {
  private static String run(int exitCode, String... words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    InputStream in = InputStream.nullInputStream();
    CliMain main =
        new CliMain(RedisConnection.rawWords(words), Map.of(), in, out, out, false, false);
    assertThat(main.run()).as("%s", bytes).isEqualTo(exitCode);
    return bytes.toString(UTF_8);
  }

  private static String list(int first, int second) {
    return "127.0.0.1:" + first + ",127.0.0.1:" + second;
  }

  /** Replies with these INFO fields or this error, and then with its name. */
  private static FakeServer node(String info, String name) throws IOException {
    String text = info.replace(" ", "\r\n");
    FakeServer node = new FakeServer();
    if (info.startsWith("-")) {
      text.lines().forEach(reply -> node.answer(reply + "\r\n"));
    } else {
      node.answer("$" + text.length() + "\r\n" + text + "\r\n");
    }
    node.answer("+" + name + "\r\n");
    return node;
  }

  @ParameterizedTest
  @CsvSource({
    "vigil_ready:0, vigil_ready:1, second",
    "vigil_ready:0, vigil_ready:0, first",
    "loading:1, role:master, second",
    "master_host:a master_link_status:down, role:master, second",
    "-MASTERDOWN, vigil_ready:0, second",
    "-NOPERM -MASTERDOWN, -NOPERM :0, second",
    "vigil_group_id:g vigil_ready:0, vigil_group_id:g vigil_ready:0 vigil_group_last_loss_epoch:9,"
        + " second"
  })
  void theBestNodeGetsTheCommand(String one, String other, String chosen) throws IOException {
    try (FakeServer first = node(one, "first");
        FakeServer second = node(other, "second")) {
      assertThat(run(0, "-h", list(first.port(), second.port()), "GET", "k"))
          .isEqualTo(chosen + "\n");
    }
  }

  @Test
  void aFrozenNodeIsSkipped() throws IOException {
    try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        FakeServer second = node("role:master", "second")) {
      assertThat(run(0, "-u", "redis://" + list(frozen.getLocalPort(), second.port()), "PING"))
          .isEqualTo("second\n");
    }
  }

  @Test
  void ifNoNodeRepliesAllAreNamed() throws IOException {
    try (FakeServer first = new FakeServer();
        FakeServer second = new FakeServer()) {
      String list = list(first.port(), second.port());
      String[] both = list.split(",", -1);
      assertThat(run(1, "-h", list, "PING")).contains(both).doesNotContain(list);
      assertThat(run(1, "--cluster", "check", list)).contains(both).doesNotContain(list);
      assertThat(run(2, "-h", list, "--doctor")).contains(both).contains("Nothing could be");
      assertThat(run(2, "-h", list, "--verify")).contains(both);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a,b | [a:6379, b:6379]",
        "a,b:2 | [a:2, b:2]",
        "a:1,b | [a:1, b:6379]",
        "user:x,y@a:1,[::1]:2/0 | [a:1, [::1]:2]",
        "user:x,y@[::1]:2 | [[::1]:2]"
      })
  void aUriMayListNodes(String uri, String addresses) throws IOException {
    ConnectionOptions options = new ConnectionOptions();
    options.option("-u", ("redis://" + uri).getBytes(UTF_8));
    assertThat(Connector.addresses(options.address())).hasToString(addresses);
  }
}
