package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AclCommandsTest {
  private final CommandTester tester = new CommandTester();

  private TestClient as(String user, String... rules) {
    String[] words = new String[rules.length + 5];
    System.arraycopy(new String[] {"ACL", "SETUSER", user, "on", ">secret"}, 0, words, 0, 5);
    System.arraycopy(rules, 0, words, 5, rules.length);
    assertThat(tester.text(words)).isEqualTo("+OK\r\n");
    TestClient client = tester.connect();
    assertThat(client.raw("AUTH", user, "secret")).isEqualTo("+OK\r\n");
    return client;
  }

  private String listed(String user) {
    String all = tester.text("ACL", "LIST");
    for (String line : all.split("\r\n")) {
      if (line.startsWith("user " + user + " ")) {
        return line;
      }
    }
    return "";
  }

  @Test
  void theDefaultUserMayDoEverything() {
    assertThat(tester.text("ACL", "WHOAMI")).isEqualTo("$7\r\ndefault\r\n");
    assertThat(tester.text("ACL", "LIST"))
        .isEqualTo("*1\r\n$31\r\nuser default on nopass ~* &* +@all\r\n".replace("$31", "$34"));
    assertThat(tester.text("ACL", "USERS")).isEqualTo("*1\r\n$7\r\ndefault\r\n");
  }

  @Test
  void aUserMayDoWhatItsRulesSay() {
    TestClient bob = as("bob", "+get", "+acl|whoami", "%R~read:*", "~own:*");
    assertThat(bob.raw("ACL", "WHOAMI")).isEqualTo("$3\r\nbob\r\n");
    assertThat(bob.raw("GET", "read:1")).isEqualTo("$-1\r\n");
    assertThat(bob.raw("GET", "other"))
        .isEqualTo(
            "-NOPERM this user has no permissions to access one of the keys used as arguments\r\n");
    assertThat(bob.raw("SET", "own:1", "x"))
        .isEqualTo("-NOPERM this user has no permissions to run the 'set' command\r\n");
    assertThat(bob.raw("ACL", "USERS"))
        .isEqualTo("-NOPERM this user has no permissions to run the 'acl|users' command\r\n");
    assertThat(tester.text("ACL", "SETUSER", "bob", "+set")).isEqualTo("+OK\r\n");
    assertThat(bob.raw("SET", "own:1", "x")).isEqualTo("+OK\r\n");
    assertThat(bob.raw("SET", "read:1", "x")).startsWith("-NOPERM");
  }

  @Test
  void oneSelectorHasToAllowAllOfACommand() {
    TestClient eve = as("eve", "+mget", "~a", "(%R~b +get)");
    assertThat(eve.raw("MGET", "a")).startsWith("*1");
    assertThat(eve.raw("GET", "b")).isEqualTo("$-1\r\n");
    assertThat(eve.raw("MGET", "a", "b")).startsWith("-NOPERM");
    assertThat(eve.raw("MGET", "b")).startsWith("-NOPERM");
    assertThat(tester.text("ACL", "DRYRUN", "eve", "mget", "a", "b"))
        .contains("no permissions to access the 'b' key");
    assertThat(tester.text("ACL", "SETUSER", "eve", "clearselectors")).isEqualTo("+OK\r\n");
    assertThat(eve.raw("GET", "b")).startsWith("-NOPERM");
  }

  @Test
  void usersAreDescribedByRulesThatMakeThem() {
    as("x", "+@all", "-@dangerous", "-@admin", "+keys", "~k*", "%R~r", "%W~r", "(&c -@all +get)");
    String line = listed("x");
    assertThat(line).startsWith("user x on #").contains(" ~k* ~r resetchannels +@all -@admin ");
    assertThat(line).endsWith(" (resetchannels &c -@all +get)").doesNotContain("keys ");
    String[] words = line.split(" ", 3);
    String[] rules = words[2].split(" ");
    String[] again = new String[rules.length + 3];
    System.arraycopy(new String[] {"ACL", "SETUSER", "y"}, 0, again, 0, 3);
    System.arraycopy(rules, 0, again, 3, rules.length);
    assertThat(tester.text(again)).isEqualTo("+OK\r\n");
    assertThat(listed("y")).isEqualTo(line.replace("user x", "user y"));
  }

  @Test
  void aWrongRuleChangesNothing() {
    assertThat(tester.text("ACL", "SETUSER", "z", "on", "+get", "+nonsense"))
        .isEqualTo(
            "-ERR Error in ACL SETUSER modifier '+nonsense': Unknown command or category name in"
                + " ACL\r\n");
    assertThat(tester.text("ACL", "GETUSER", "z")).isEqualTo("$-1\r\n");
    assertThat(tester.text("ACL", "SETUSER", "z", "~*", "~a")).contains("Adding a pattern after");
    assertThat(tester.text("ACL", "SETUSER", "z", "<none")).contains("does not exist");
    assertThat(tester.text("ACL", "SETUSER", "z", "#12")).contains("exactly 64 characters");
    assertThat(tester.text("ACL", "SETUSER", "z", "(~a"))
        .isEqualTo("-ERR Unmatched parenthesis in acl selector starting at '(~a'.\r\n");
    assertThat(tester.text("ACL", "SETUSER", "a b")).contains("can't contain spaces");
    assertThat(tester.text("ACL", "SETUSER", "z", "+config|get|x")).contains("first-arg");
  }

  @Test
  void queuedCommandsAreAskedForAgain() {
    TestClient bob = as("bob", "+@all", "~*");
    bob.raw("MULTI");
    bob.raw("SET", "a", "1");
    bob.raw("GET", "a");
    tester.text("ACL", "SETUSER", "bob", "-set");
    assertThat(bob.raw("EXEC"))
        .isEqualTo(
            "*2\r\n-NOPERM ACLs rules changed between the moment the transaction was accumulated"
                + " and the EXEC call. This command is no longer allowed for the following reason:"
                + " no permission to execute the command or subcommand\r\n$-1\r\n");
    assertThat(tester.text("GET", "a")).isEqualTo("$-1\r\n");
    assertThat(tester.text("ACL", "LOG")).contains("multi");
  }

  @Test
  void clientsOfARemovedUserAreClosed() {
    TestClient bob = as("bob", "+@all");
    assertThat(tester.text("ACL", "DELUSER", "bob", "none")).isEqualTo(":1\r\n");
    assertThat(bob.isClosed()).isTrue();
    TestClient eve = as("eve", "+@all");
    assertThat(eve.raw("ACL", "DELUSER", "eve")).isEqualTo(":1\r\n");
    assertThat(eve.isClosed()).isTrue();
    assertThat(tester.text("ACL", "DELUSER", "default"))
        .isEqualTo("-ERR The 'default' user cannot be removed\r\n");
  }

  @Test
  void subscribersWhoLoseAChannelAreClosed() {
    TestClient kept = as("bob", "resetchannels", "&a", "&b*", "+@pubsub");
    TestClient cut = tester.connect();
    cut.raw("AUTH", "bob", "secret");
    kept.raw("SUBSCRIBE", "b1");
    cut.raw("SUBSCRIBE", "a");
    TestClient third = tester.connect();
    third.raw("AUTH", "bob", "secret");
    assertThat(third.raw("SUBSCRIBE", "c"))
        .isEqualTo(
            "-NOPERM this user has no permissions to access one of the channels used as"
                + " arguments\r\n");
    assertThat(third.raw("PSUBSCRIBE", "b1")).startsWith("-NOPERM");
    assertThat(third.raw("PSUBSCRIBE", "b*")).startsWith("*3");
    tester.text("ACL", "SETUSER", "bob", "resetchannels", "&b*");
    assertThat(cut.isClosed()).isTrue();
    assertThat(kept.isClosed()).isFalse();
    assertThat(third.isClosed()).isFalse();
  }

  @Test
  void requiredPasswordIsThatOfTheDefaultUser() {
    tester.configure("requirepass", "first");
    TestClient client = tester.connect();
    assertThat(client.raw("PING")).startsWith("-NOAUTH");
    assertThat(client.raw("AUTH", "first")).isEqualTo("+OK\r\n");
    tester.text("ACL", "SETUSER", "default", ">second");
    assertThat(client.raw("AUTH", "second")).isEqualTo("+OK\r\n");
    assertThat(client.raw("AUTH", "first")).isEqualTo("+OK\r\n");
    tester.configure("requirepass", "");
    assertThat(tester.connect().raw("PING")).isEqualTo("+PONG\r\n");
    tester.text("ACL", "SETUSER", "default", "off");
    assertThat(tester.connect().raw("PING")).startsWith("-NOAUTH");
  }

  @Test
  void whatIsDeniedIsLogged() {
    TestClient bob = as("bob", "+get", "~a");
    bob.raw("GET", "b");
    bob.raw("GET", "b");
    bob.raw("AUTH", "bob", "wrong");
    tester.world().advanceMs(1500);
    String log = tester.text("ACL", "LOG");
    assertThat(log).startsWith("*2\r\n*20\r\n$5\r\ncount\r\n:1\r\n$6\r\nreason\r\n$4\r\nauth\r\n");
    assertThat(log)
        .contains("$7\r\ncontext\r\n$8\r\ntoplevel\r\n$6\r\nobject\r\n$4\r\nAUTH\r\n")
        .contains("$11\r\nage-seconds\r\n$3\r\n1.5\r\n")
        .contains(":2\r\n$6\r\nreason\r\n$3\r\nkey\r\n")
        .contains("user=bob")
        .contains("$8\r\nentry-id\r\n:1\r\n$17\r\ntimestamp-created\r\n:")
        .contains("$8\r\nentry-id\r\n:0\r\n", "$22\r\ntimestamp-last-updated\r\n:")
        .doesNotContain("wrong");
    assertThat(tester.text("INFO", "stats"))
        .contains("acl_access_denied_auth:1\r\n", "acl_access_denied_key:2\r\n");
    assertThat(tester.text("ACL", "LOG", "1")).startsWith("*1\r\n");
    assertThat(tester.text("ACL", "LOG", "RESET")).isEqualTo("+OK\r\n");
    assertThat(tester.text("ACL", "LOG")).isEqualTo("*0\r\n");
  }

  @Test
  void secretsAreHiddenFromMonitorsAndTheSlowLog() {
    tester.configure("slowlog-log-slower-than", "0");
    TestClient monitor = tester.connect();
    monitor.raw("MONITOR");
    as("bob", "+@all", ">hidden");
    String[] many = new String[200];
    java.util.Arrays.fill(many, ">hidden");
    many[0] = "ACL";
    many[1] = "SETUSER";
    many[2] = "eve";
    tester.text(many);
    tester.text("CONFIG", "SET", "masterauth", "hidden");
    tester.text("HELLO", "2", "AUTH", "bob", "hidden");
    tester.text("AUTH", "hidden");
    assertThat(monitor.takeText()).contains("AUTH").doesNotContain("secret", "hidden");
    assertThat(tester.text("SLOWLOG", "GET", "-1"))
        .contains("(redacted)")
        .doesNotContain("secret", "hidden");
  }

  @Test
  void usersOfTheConfiguration() {
    CommandTester other =
        new CommandTester(
            "user alice on >pass ~a* +@read\nuser default on >word ~* &* +@all -flushall\n");
    TestClient client = other.connect();
    assertThat(client.raw("PING")).startsWith("-NOAUTH");
    assertThat(client.raw("AUTH", "alice", "pass")).isEqualTo("+OK\r\n");
    assertThat(client.raw("GET", "a")).isEqualTo("$-1\r\n");
    assertThat(client.raw("GET", "b")).startsWith("-NOPERM");
    assertThat(client.raw("AUTH", "word")).isEqualTo("+OK\r\n");
    assertThat(client.raw("FLUSHALL")).startsWith("-NOPERM");
  }

  @Test
  void patternsOfSortNeedTheRightToReadEveryKey() {
    TestClient bob = as("bob", "+sort", "~list", "%W~*");
    tester.text("RPUSH", "list", "1");
    assertThat(bob.raw("SORT", "list")).isEqualTo("*1\r\n$1\r\n1\r\n");
    assertThat(bob.raw("SORT", "list", "BY", "nosort")).startsWith("*1");
    assertThat(bob.raw("SORT", "list", "BY", "w*"))
        .isEqualTo("-ERR BY option of SORT denied due to insufficient ACL permissions.\r\n");
    assertThat(bob.raw("SORT", "list", "GET", "#"))
        .isEqualTo("-ERR GET option of SORT denied due to insufficient ACL permissions.\r\n");
    tester.text("ACL", "SETUSER", "bob", "%R~*");
    assertThat(bob.raw("SORT", "list", "BY", "w*", "GET", "#")).startsWith("*1");
  }

  @Test
  void keysAreJudgedWhereTheWordsDoNotFitAsAWhole() {
    TestClient bob = as("bob", "+@all", "~a");
    assertThat(bob.raw("PFMERGE", "b")).startsWith("-NOPERM");
    assertThat(bob.raw("PFMERGE", "a")).isEqualTo("+OK\r\n");
  }

  @Test
  void keysAreJudgedWhereTheCommandFindsThem() {
    tester.text("GEOADD", "app:source", "1", "1", "here");
    tester.text("RPUSH", "app:list", "1");
    tester.text("XADD", "hidden", "1-1", "a", "b");
    tester.text("XGROUP", "CREATE", "hidden", "g", "0");
    tester.text("SET", "secret", "x");
    TestClient bob = as("bob", "+@all", "~app:*", "~by", "~streams");
    String[] geo = "GEORADIUS app:source 1 1 100 km STORE app:x STORE secret".split(" ");
    assertThat(bob.raw(geo)).startsWith("-NOPERM");
    geo[geo.length - 1] = "app:y";
    assertThat(bob.raw(geo)).isEqualTo(":1\r\n");
    assertThat(bob.raw("SORT", "app:list", "STORE", "by", "STORE", "secret")).startsWith("-NOPERM");
    assertThat(bob.raw("XREADGROUP", "NOACK", "GROUP", "g", "STREAMS", "streams", "hidden", ">"))
        .startsWith("-NOPERM");
    assertThat(tester.text("GET", "secret")).isEqualTo("$1\r\nx\r\n");
  }

  @Test
  void theLogKeepsTheBeginningOfLongNames() {
    TestClient bob = as("bob", "+get", "~a");
    bob.raw("GET", "k".repeat(5000));
    bob.raw("AUTH", "u".repeat(5000), "wrong");
    assertThat(tester.text("ACL", "LOG"))
        .contains("$1024\r\n" + "k".repeat(1024) + "\r\n")
        .contains("$1024\r\n" + "u".repeat(1024) + "\r\n");
  }

  @Test
  void aFailedChangeOfThePasswordLeavesTheDefaultUserAsItWas() {
    tester.text("ACL", "SETUSER", "default", "resetpass", ">good");
    for (String[] words :
        new String[][] {
          {"CONFIG", "SET", "requirepass", "x", "maxclients", "4000000000"},
          {"CONFIG", "SET", "maxclients", "4000000000", "requirepass", "x"}
        }) {
      assertThat(tester.text(words)).startsWith("-ERR CONFIG SET failed");
      TestClient client = tester.connect();
      assertThat(client.raw("PING")).startsWith("-NOAUTH");
      assertThat(client.raw("AUTH", "x")).startsWith("-WRONGPASS");
      assertThat(client.raw("AUTH", "good")).isEqualTo("+OK\r\n");
    }
  }
}
