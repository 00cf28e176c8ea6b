package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PubSubCommandsTest {
  private final CommandTester tester = new CommandTester();

  @Test
  void messagesReachChannelsAndPatterns() {
    TestClient one = tester.connect();
    TestClient two = tester.connect();
    assertThat(one.raw("SUBSCRIBE", "news", "news"))
        .isEqualTo(
            "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n"
                + "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
    assertThat(two.raw("PSUBSCRIBE", "n*"))
        .isEqualTo("*3\r\n$10\r\npsubscribe\r\n$2\r\nn*\r\n:1\r\n");
    assertThat(tester.text("PUBLISH", "news", "hi")).isEqualTo(":2\r\n");
    assertThat(one.takeText()).isEqualTo("*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$2\r\nhi\r\n");
    assertThat(two.takeText())
        .isEqualTo("*4\r\n$8\r\npmessage\r\n$2\r\nn*\r\n$4\r\nnews\r\n$2\r\nhi\r\n");
    assertThat(tester.text("PUBSUB", "NUMSUB", "news", "x"))
        .isEqualTo("*4\r\n$4\r\nnews\r\n:1\r\n$1\r\nx\r\n:0\r\n");
    assertThat(tester.text("PUBSUB", "NUMPAT")).isEqualTo(":1\r\n");
    assertThat(tester.text("PUBSUB", "CHANNELS", "n?ws")).isEqualTo("*1\r\n$4\r\nnews\r\n");
    one.hangUp();
    assertThat(tester.text("PUBSUB", "CHANNELS")).isEqualTo("*0\r\n");
    assertThat(tester.text("PUBLISH", "news", "hi")).isEqualTo(":1\r\n");
  }

  @Test
  void shardChannelsAreApart() {
    TestClient one = tester.connect();
    assertThat(one.raw("SSUBSCRIBE", "s"))
        .isEqualTo("*3\r\n$10\r\nssubscribe\r\n$1\r\ns\r\n:1\r\n");
    assertThat(tester.text("PUBLISH", "s", "x")).isEqualTo(":0\r\n");
    assertThat(tester.text("SPUBLISH", "s", "x")).isEqualTo(":1\r\n");
    assertThat(one.takeText()).isEqualTo("*3\r\n$8\r\nsmessage\r\n$1\r\ns\r\n$1\r\nx\r\n");
    assertThat(tester.text("PUBSUB", "SHARDCHANNELS")).isEqualTo("*1\r\n$1\r\ns\r\n");
    assertThat(tester.text("PUBSUB", "SHARDNUMSUB", "s")).isEqualTo("*2\r\n$1\r\ns\r\n:1\r\n");
  }

  @Test
  void subscribersMayDoLittleInProtocolTwo() {
    tester.run("SUBSCRIBE", "c");
    assertThat(tester.text("ECHO", "x"))
        .isEqualTo(
            "-ERR Can't execute 'echo': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT /"
                + " RESET are allowed in this context\r\n");
    assertThat(tester.text("PING")).isEqualTo("*2\r\n$4\r\npong\r\n$0\r\n\r\n");
    assertThat(tester.text("PING", "x")).isEqualTo("*2\r\n$4\r\npong\r\n$1\r\nx\r\n");
    assertThat(tester.text("UNSUBSCRIBE"))
        .isEqualTo("*3\r\n$11\r\nunsubscribe\r\n$1\r\nc\r\n:0\r\n");
    assertThat(tester.text("UNSUBSCRIBE")).isEqualTo("*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n");
    assertThat(tester.text("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void protocolThreePushesAndAllowsAll() {
    tester.run("HELLO", "3");
    assertThat(tester.text("SUBSCRIBE", "c"))
        .isEqualTo(">3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n");
    assertThat(tester.text("ECHO", "x")).isEqualTo("$1\r\nx\r\n");
    assertThat(tester.text("PUBLISH", "c", "m")).isEqualTo(":1\r\n" + pushed("c", "m"));
  }

  private static String pushed(String channel, String message) {
    return ">3\r\n$7\r\nmessage\r\n$"
        + (channel.length() + "\r\n" + channel + "\r\n$")
        + (message.length() + "\r\n" + message + "\r\n");
  }

  /** As Redis 7.2 does it. */
  @Test
  void messagesToOneselfFollowTheReply() {
    tester.notifyEvents("El");
    tester.run("HELLO", "3");
    tester.run("SUBSCRIBE", "c");
    tester.run("SUBSCRIBE", "__keyevent@0__:rpush");
    tester.run("MULTI");
    tester.run("PUBLISH", "c", "x");
    tester.run("RPUSH", "list", "a");
    tester.run("PING");
    String event = pushed("__keyevent@0__:rpush", "list");
    assertThat(tester.text("EXEC"))
        .isEqualTo("*3\r\n:1\r\n:1\r\n+PONG\r\n" + pushed("c", "x") + event);
    String script = "redis.call('PUBLISH', 'c', 'y') return {1, 2}";
    assertThat(tester.text("EVAL", script, "0")).isEqualTo("*2\r\n:1\r\n:2\r\n" + pushed("c", "y"));
    String slow = "redis.call('PUBLISH', 'c', 'z') for i = 1, 3000000 do end return {1, 2}";
    assertThat(tester.text("EVAL", slow, "0")).isEqualTo("*2\r\n:1\r\n:2\r\n" + pushed("c", "z"));
  }

  @Test
  void tooManyMessagesToOneselfCostTheConnection() {
    tester.configure("client-output-buffer-limit", "pubsub 2mb 0 0");
    tester.run("HELLO", "3");
    tester.run("SUBSCRIBE", "c");
    String script =
        "local m = string.rep('m', 100000) for i = 1, 100 do redis.call('PUBLISH', 'c', m) end";
    tester.text("EVAL", script, "0");
    assertThat(tester.client().closedBecause()).isEqualTo("output buffer limit");
  }

  @Test
  void wrongSubcommandsPointToHelp() {
    assertThat(tester.text("PUBSUB", "NOPE"))
        .isEqualTo("-ERR unknown subcommand 'NOPE'. Try PUBSUB HELP.\r\n");
    assertThat(tester.text("PUBSUB"))
        .isEqualTo("-ERR wrong number of arguments for 'pubsub' command\r\n");
    assertThat(tester.text("PUBSUB", "NUMPAT", "x"))
        .isEqualTo("-ERR wrong number of arguments for 'pubsub|numpat' command\r\n");
    assertThat(tester.text("PUBSUB", "HELP"))
        .startsWith("*14\r\n+PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:\r\n");
  }

  /** What stock Redis 7.0.15 tells of each command where no key exists. */
  @Test
  void keysThatAreReadAndMissingAreTold() {
    tester.notifyEvents("Em");
    TestClient listener = tester.connect();
    listener.raw("SUBSCRIBE", "__keyevent@0__:keymiss");
    String[][] told = {
      {"GET", "k"},
      {"STRLEN", "k"},
      {"EXISTS", "k"},
      {"TYPE", "k"},
      {"TTL", "k"},
      {"DUMP", "k"},
      {"LLEN", "k"},
      {"HGETALL", "k"},
      {"GETDEL", "k"},
      {"GETEX", "k"},
      {"SORT", "k"}
    };
    String message = "*3\r\n$7\r\nmessage\r\n$22\r\n__keyevent@0__:keymiss\r\n$1\r\nk\r\n";
    for (String[] words : told) {
      tester.run(words);
      assertThat(listener.takeText()).as(words[0]).isEqualTo(message);
    }
    String[][] untold = {
      {"OBJECT", "ENCODING", "k"}, {"MEMORY", "USAGE", "k"}, {"DEL", "k"}, {"APPEND", "k", "x"}
    };
    for (String[] words : untold) {
      tester.run(words);
      assertThat(listener.takeText()).as(words[0]).isEmpty();
    }
    tester.notifyEvents("KEA");
    tester.run("GET", "other");
    assertThat(listener.takeText()).isEmpty();
  }

  @Test
  void subscribersOfPatternsMayBeCutWhileTheyAreTold() {
    tester.configure("client-output-buffer-limit", "pubsub 1mb 0 0");
    TestClient one = tester.connect();
    TestClient two = tester.connect();
    one.raw("PSUBSCRIBE", "a*");
    two.raw("PSUBSCRIBE", "ab*");
    tester.run("MULTI");
    tester.run("SET", "x", "1");
    tester.run("PUBLISH", "abc", "m".repeat(2 << 20));
    assertThat(tester.text("EXEC")).isEqualTo("*2\r\n+OK\r\n:2\r\n");
    assertThat(one.closedBecause()).isEqualTo("output buffer limit");
    assertThat(two.closedBecause()).isEqualTo("output buffer limit");
    assertThat(tester.text("PUBSUB", "NUMPAT")).isEqualTo(":0\r\n");
  }
}
