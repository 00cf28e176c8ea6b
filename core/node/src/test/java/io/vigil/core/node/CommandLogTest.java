package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import org.junit.jupiter.api.Test;

/** COMMANDLOG; what it answers and logs was taken from Valkey's own tests of it. */
class CommandLogTest {
  private final CommandTester tester = new CommandTester();

  private String run(String line) {
    return tester.text(line.split(" "));
  }

  private Reply.Array newest(String type) {
    Reply.Array entries = (Reply.Array) tester.run("COMMANDLOG", "GET", "1", type);
    return (Reply.Array) entries.elements().getFirst();
  }

  @Test
  void largeRequestsAndRepliesAreLogged() {
    run("CLIENT SETNAME me");
    run("CONFIG SET commandlog-request-larger-than 1024 commandlog-reply-larger-than 1024");
    run("PING");
    assertThat(run("COMMANDLOG LEN large-request")).isEqualTo(":0\r\n");
    String value = "A".repeat(1024);
    run("SET testkey " + value);
    run("GET testkey");
    assertThat(run("COMMANDLOG LEN large-request")).isEqualTo(":1\r\n");
    assertThat(run("COMMANDLOG LEN Large-Reply")).isEqualTo(":1\r\n");
    Reply.Array request = newest("large-request");
    assertThat(request.elements()).hasSize(6);
    // *3 $3 SET $7 testkey $1024 A...
    assertThat(request.elements().get(2)).isEqualTo(new Reply.Int(4 + 9 + 13 + 7 + 1026));
    assertThat(((Reply.Array) request.elements().get(3)).elements().get(2).asText())
        .isEqualTo("A".repeat(128) + "... (896 more bytes)");
    assertThat(request.elements().get(5).asText()).isEqualTo("me");
    assertThat(newest("large-reply").elements().get(2)).isEqualTo(new Reply.Int(7 + 1026));
    assertThat(run("COMMANDLOG RESET large-reply")).isEqualTo("+OK\r\n");
    assertThat(run("COMMANDLOG LEN large-reply")).isEqualTo(":0\r\n");
    assertThat(run("COMMANDLOG LEN large-request")).isEqualTo(":1\r\n");
  }

  @Test
  void theSlowLogHasTwoNames() {
    run("CONFIG SET commandlog-execution-slower-than 0 commandlog-slow-execution-max-len 5");
    assertThat(run("CONFIG GET slowlog-max-len")).endsWith("\r\n5\r\n");
    for (int i = 0; i < 10; i++) {
      run("PING");
    }
    assertThat(run("COMMANDLOG LEN slow")).isEqualTo(":5\r\n");
    assertThat(run("SLOWLOG LEN")).isEqualTo(":5\r\n");
    assertThat(run("COMMANDLOG GET -1 slow")).startsWith("*5\r\n");
    run("CONFIG SET slowlog-log-slower-than -1");
    run("SLOWLOG RESET");
    assertThat(run("COMMANDLOG LEN slow")).isEqualTo(":0\r\n");
  }

  @Test
  void whatIsWrongIsTold() {
    assertThat(run("COMMANDLOG GET -2 slow"))
        .isEqualTo("-ERR count should be greater than or equal to -1\r\n");
    assertThat(run("COMMANDLOG LEN fast"))
        .isEqualTo(
            "-ERR type should be one of the following: slow, large-request, large-reply\r\n");
  }
}
