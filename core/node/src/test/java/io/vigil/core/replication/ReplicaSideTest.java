package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.node.TestClient;
import io.vigil.core.session.ClientPause;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A replica of ours whose primary is played by the test, byte for byte. */
class ReplicaSideTest extends PlayedPrimary {
  /** The loopback of one machine cannot reach another. */
  @Test
  void theLinkComesFromAnyAddressUnlessToldOtherwise() {
    follow();
    assertThat(tester.world().lastSource()).isNull();
    tester.configure("bind-source-addr", "10.0.0.9");
    assertThat(tester.text("REPLICAOF", "10.0.0.2", "7000")).isEqualTo("+OK\r\n");
    assertThat(tester.world().lastSource()).isEqualTo("10.0.0.9");
  }

  @Test
  void onlyACloseBeforeTheFirstReplySuggestsTls() {
    follow();
    lastLink().accept();
    lastLink().hangUp();
    assertThat(tester.world().logged()).anyMatch(line -> line.contains("tls-replication yes"));

    start();
    follow();
    handshake();
    lastLink().hangUp();
    assertThat(tester.world().logged())
        .anyMatch(line -> line.contains("during SYNC handshake: "))
        .noneMatch(line -> line.contains("tls-replication"));
  }

  @Test
  void transactionsOfAnyLengthKeepTheirValuesAcrossReads() {
    String payload = snapshot("new", "1");
    follow();
    handshake();
    StringBuilder stream =
        new StringBuilder("+FULLRESYNC " + ID + " 0\r\n$" + payload.length() + "\r\n" + payload);
    int keys = 0;
    for (int length : new int[] {1, 5, 70, 2, 9}) {
      stream.append(TestClient.encode("MULTI"));
      for (int i = 0; i < length; i++, keys++) {
        stream.append(TestClient.encode("SET", "k" + keys, (keys + ",").repeat(2500)));
      }
      stream.append(TestClient.encode("EXEC"));
    }
    sendInPieces(lastLink(), stream.toString(), 30_000);
    lastLink().pump();
    for (int i = 0; i < keys; i++) {
      assertThat(tester.text("GET", "k" + i)).endsWith("\n" + (i + ",").repeat(2500) + "\r\n");
    }
  }

  @Test
  void aFullSynchronisationArrivesInPiecesOfAnySize() {
    String payload = snapshot("new", "1", "big", "x".repeat(3000));
    String stream =
        TestClient.encode("SELECT", "0")
            + TestClient.encode("SET", "streamed", "yes")
            + TestClient.encode("MULTI")
            + TestClient.encode("SET", "one", "1")
            + TestClient.encode("SET", "two", "2")
            + TestClient.encode("EXEC");
    for (String load : new String[] {"disabled", "swapdb", "on-empty-db"}) {
      for (int piece : new int[] {1, 3, 41, 100_000}) {
        for (boolean marked : new boolean[] {true, false}) {
          start();
          tester.configure("repl-diskless-load", load);
          follow();
          assertThat(handshake()).startsWith("*3\r\n$5\r\nPSYNC\r\n");
          String header = marked ? "$EOF:" + MARK + "\r\n" : "$" + payload.length() + "\r\n";
          // With a marked end the primary waits for the first acknowledgement before it goes on.
          String first =
              "+FULLRESYNC " + ID + " 1000\r\n\n\n" + header + payload + (marked ? MARK : stream);
          sendInPieces(lastLink(), first, piece);
          lastLink().pump();
          if (marked) {
            assertThat(lastLink().takeText())
                .contains(TestClient.encode("REPLCONF", "ACK", "1000"));
            sendInPieces(lastLink(), stream, piece);
          }
          String what = load + " " + piece + " " + marked;
          assertThat(get("big")).as(what).isEqualTo(bulk("x".repeat(3000)));
          assertThat(get("streamed")).as(what).isEqualTo(bulk("yes"));
          assertThat(get("two")).as(what).isEqualTo(bulk("2"));
          assertThat(get("old")).as(what).isEqualTo("$-1\r\n");
          assertThat(tester.node().stream().id()).isEqualTo(ID);
          assertThat(tester.node().stream().offset()).isEqualTo(1000 + stream.length());
        }
      }
    }
  }

  @Test
  void oldDataAreServedUntilTheNewOnesAreWhole() {
    String payload = snapshot("new", "1");
    follow();
    handshake();
    lastLink().sendRaw("+FULLRESYNC " + ID + " 0\r\n$EOF:" + MARK + "\r\n" + payload);
    assertThat(get("old")).isEqualTo(bulk("data"));
    assertThat(get("new")).isEqualTo("$-1\r\n");
    lastLink().sendRaw(MARK);
    lastLink().pump();
    assertThat(get("new")).isEqualTo(bulk("1"));
  }

  @Test
  void whatHasArrivedIsLoadedWhileTheRestIsOnItsWay() {
    Random random = new Random(11);
    String[] words = new String[2 * 400];
    for (int i = 0; i < words.length; i += 2) {
      byte[] value = new byte[5000];
      random.nextBytes(value);
      words[i] = "new:" + i;
      words[i + 1] = new String(value, StandardCharsets.ISO_8859_1);
    }
    String payload = snapshot(words);
    int part = payload.length() * 9 / 10;
    follow();
    handshake();
    long before = tester.node().keyspace().memory().usedBytes();
    lastLink().sendRaw("+FULLRESYNC " + ID + " 0\r\n$" + payload.length() + "\r\n");
    sendInPieces(lastLink(), payload.substring(0, part), 10_000);
    tester.world().runTurns();
    assertThat(tester.node().keyspace().memory().usedBytes()).isGreaterThan(before + part / 2);
    assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(get("old")).isEqualTo(bulk("data"));
    assertThat(tester.world().logged())
        .doesNotContain("MASTER <-> REPLICA sync: Loading DB in memory");
    lastLink().sendRaw(payload.substring(part));
    lastLink().pump();
    tester.world().runTurns();
    assertThat(tester.text("DBSIZE")).isEqualTo(":400\r\n");
    assertThat(get("new:0")).isEqualTo(bulk(words[1]));
  }

  @Test
  void theFileOfASynchronisationIsDeletedOnlyWhereNothingIsToBeKept() {
    String[][] cases = {{"3600 1", "no"}, {"", "yes"}, {"", "no"}};
    for (String[] each : cases) {
      start();
      tester.configure("rdb-del-sync-files", "yes", "save", each[0], "appendonly", each[1]);
      follow();
      handshake();
      synchronise("new", "1");
      assertThat(get("new")).isEqualTo(bulk("1"));
      boolean keepsNothing = each[0].isEmpty() && each[1].equals("no");
      assertThat(tester.disk().exists("dump.rdb"))
          .as(String.join(", ", each))
          .isEqualTo(!keepsNothing);
    }
  }

  @Test
  void aBrokenPayloadLeavesDataAndHistoryAsTheyWere() {
    String payload = snapshot("new", "1");
    String broken =
        payload.substring(0, payload.length() - 12)
            + "?"
            + payload.substring(payload.length() - 11);
    for (String load : new String[] {"disabled", "swapdb"}) {
      start();
      tester.configure("repl-diskless-load", load);
      String ownId = tester.node().stream().id();
      follow();
      handshake();
      lastLink().sendRaw("+FULLRESYNC " + ID + " 77\r\n$" + payload.length() + "\r\n" + broken);
      tester.world().runTurns();
      assertThat(get("old")).isEqualTo(bulk("data"));
      assertThat(tester.node().stream().id()).isEqualTo(ownId);
      assertThat(tester.world().logged())
          .anyMatch(line -> line.startsWith("Failed trying to load the MASTER"));
      tester.world().advanceMs(1000);
      assertThat(tester.world().outgoing()).as("it connects again").hasSize(2);
      assertThat(tester.text("REPLICAOF", "NO", "ONE")).isEqualTo("+OK\r\n");
    }
  }

  /** In the words that Redis has for it, by which scripts tell it from a finished load. */
  @Test
  void aLinkLostWhileItsBytesAreLoadedIsAShortFile() {
    tester.configure("repl-diskless-load", "swapdb");
    follow();
    handshake();
    String payload = snapshot("new", "1", "other", "2");
    lastLink()
        .sendRaw(
            "+FULLRESYNC " + ID + " 0\r\n$" + payload.length() + "\r\n" + payload.substring(0, 40));
    lastLink().hangUp();
    assertThat(tester.world().logged())
        .anyMatch(line -> line.startsWith("Internal error in RDB reading offset "));
    assertThat(get("old")).isEqualTo(bulk("data"));
    assertThat(tester.world().outgoing()).as("it connects again at once").hasSize(2);
  }

  @Test
  void aKeyThatComesTwiceLeavesTheOldData() {
    follow();
    handshake();
    synchronise("new", "1", "other", "2", "new", "3");
    assertThat(get("old")).isEqualTo(bulk("data"));
    assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(tester.world().logged())
        .anyMatch(line -> line.contains("RDB has duplicated key 'new' in DB 0"));
  }

  /** A number is no reason to take memory, and none to fail. */
  @Test
  void theNumberOfKeysThatAPayloadTellsMayBeWrong() {
    String[] words = new String[2 * 3000];
    for (int i = 0; i < words.length; i++) {
      words[i] = "word:" + i;
    }
    for (long told : new long[] {0, 2000, 100_000, 1L << 50}) {
      start();
      follow();
      handshake();
      String payload = snapshot(told, words);
      lastLink().sendRaw("+FULLRESYNC " + ID + " 0\r\n$" + payload.length() + "\r\n" + payload);
      lastLink().pump();
      assertThat(tester.text("DBSIZE")).isEqualTo(":3000\r\n");
      assertThat(get("word:2000")).isEqualTo(bulk("word:2001"));
      assertThat(tester.node().keyspace().memory().usedBytes()).isLessThan(4L << 20);
      tester.node().keyspace().verify();
    }
    for (int i = 0; i < 80_000; i++) {
      tester.run("SET", "later:" + i, "");
    }
    assertThat(tester.node().keyspace().memory().usedBytes())
        .as("it no longer counts once all is loaded")
        .isLessThan(80_000 * 100);
  }

  @Test
  void aLinkCutAnywhereGoesOnAtTheLastWholeCommand() {
    String select = TestClient.encode("SELECT", "0");
    String set = TestClient.encode("SET", "a", "1");
    String transaction =
        TestClient.encode("MULTI")
            + TestClient.encode("SET", "b", "2")
            + TestClient.encode("SET", "c", "3")
            + TestClient.encode("EXEC");
    String stream = select + set + transaction;
    for (int cut = 0; cut <= stream.length(); cut++) {
      start();
      follow();
      handshake();
      lastLink().sendRaw("+FULLRESYNC " + ID + " 0\r\n$EOF:" + MARK + "\r\n" + snapshot() + MARK);
      lastLink().pump();
      lastLink().sendRaw(stream.substring(0, cut));
      lastLink().hangUp();
      int applied = cut;
      if (cut < select.length()) {
        applied = 0;
      } else if (cut < select.length() + set.length()) {
        applied = select.length();
      } else if (cut < stream.length()) {
        applied = select.length() + set.length();
      }
      assertThat(tester.node().stream().offset()).as("cut at %d", cut).isEqualTo(applied);
      assertThat(get("b")).isEqualTo(cut == stream.length() ? bulk("2") : "$-1\r\n");
      assertThat(handshake())
          .isEqualTo(TestClient.encode("PSYNC", ID, Integer.toString(applied + 1)));
      lastLink().sendRaw("+CONTINUE " + OTHER_ID + "\r\n" + stream.substring(applied));
      assertThat(get("c")).isEqualTo(bulk("3"));
      assertThat(tester.node().stream().id()).isEqualTo(OTHER_ID);
      assertThat(tester.node().stream().secondId()).isEqualTo(ID);
      assertThat(tester.node().stream().secondIdLimit()).isEqualTo(applied + 1);
      assertThat(tester.node().stream().offset()).isEqualTo(stream.length());
    }
  }

  /** A command of the stream that changes a key and then fails, as only a bug does. */
  @Test
  void aPauseOfClientsHoldsTheStreamFromItsFirstWriteOn() {
    String ping = TestClient.encode("PING");
    String writes =
        TestClient.encode("SET", "a", "1")
            + TestClient.encode("MULTI")
            + TestClient.encode("SET", "b", "2")
            + TestClient.encode("SET", "c", "3")
            + TestClient.encode("EXEC")
            + TestClient.encode("SET", "d", "4");
    for (int piece : new int[] {1, 7, 10_000}) {
      start();
      follow();
      handshake();
      synchronise();
      tester.run("CLIENT", "PAUSE", "100000", "WRITE");
      sendInPieces(lastLink(), ping + writes, piece);
      assertThat(tester.text("INFO", "replication"))
          .contains("slave_repl_offset:" + ping.length() + "\r\n")
          .contains("slave_read_repl_offset:" + (ping + writes).length() + "\r\n");
      assertThat(tester.text("INFO", "clients")).contains("blocked_clients:1\r\n");
      assertThat(tester.text("DBSIZE")).isEqualTo(":0\r\n");
      tester.run("CLIENT", "UNPAUSE");
      tester.world().runTurns();
      assertThat(tester.text("MGET", "a", "b", "c", "d"))
          .isEqualTo("*4\r\n" + bulk("1") + bulk("2") + bulk("3") + bulk("4"));
      assertThat(tester.node().stream().offset()).isEqualTo((ping + writes).length());
      assertThat(tester.text("INFO", "clients")).contains("blocked_clients:0\r\n");
    }
  }

  @Test
  void whatComesInAPauseIsKeptUpToABound() {
    follow();
    handshake();
    synchronise();
    tester.run("CLIENT", "PAUSE", "100000", "ALL");
    String value = "x".repeat(1 << 20);
    int count = 70;
    for (int i = 0; i < count; i++) {
      lastLink().sendRaw(TestClient.encode("SET", "big:" + i, value));
    }
    assertThat(lastLink().isReadingPaused()).isTrue();
    // The primary is silent only as nobody listens.
    tester.world().advanceMs(90_000);
    assertThat(lastLink().isReadingPaused()).isTrue();
    tester.world().advanceMs(10_000);
    assertThat(tester.text("DBSIZE")).isEqualTo(":" + count + "\r\n");
    assertThat(lastLink().isReadingPaused()).isFalse();
  }

  @Test
  void writersThatAreSlowedForOurReplicasDoNotIncludeOurPrimary() {
    follow();
    handshake();
    synchronise();
    tester
        .node()
        .sessions()
        .pause()
        .pause(ClientPause.Purpose.BACKLOG, ClientPause.Mode.WRITE, 100_000);
    lastLink().sendRaw(TestClient.encode("SET", "a", "1"));
    assertThat(get("a")).isEqualTo(bulk("1"));
  }

  private void plant(String name, String key) {
    tester
        .node()
        .services()
        .table()
        .add(
            CommandSpec.command(name)
                .arity(1)
                .flags(CommandFlag.WRITE)
                .handler(
                    (DataInvocation in) -> {
                      byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
                      in.database()
                          .strings()
                          .set(bytes, 0, bytes.length, bytes, 0, bytes.length, -1);
                      in.dirty(1);
                      throw new IllegalStateException("planted");
                    }));
  }

  @Test
  void aStreamThatCannotBeAppliedLeadsToAFullSynchronisationAfterAWhile() {
    plant("boom", "half");
    String select = TestClient.encode("SELECT", "0");
    String boom = TestClient.encode("BOOM");
    String after = TestClient.encode("SET", "after", "1");
    String transaction =
        TestClient.encode("MULTI") + boom + after + TestClient.encode("EXEC") + after;
    String nonsense = "*1\r\n$-7\r\n";
    int failures = 0;
    long delayMs = 1000;
    follow();
    for (String bad : new String[] {boom + after, transaction, nonsense, boom, boom, boom, boom}) {
      String asked = handshake();
      if (failures > 0) {
        assertThat(asked).isEqualTo(TestClient.encode("PSYNC", "?", "-1"));
      }
      synchronise("kept", "yes");
      assertThat(get("half")).isEqualTo("$-1\r\n");
      lastLink().sendRaw(select + bad);
      failures++;
      assertThat(lastLink().isClosed()).isTrue();
      boolean whole = bad.equals(nonsense);
      assertThat(tester.text("INFO", "keyspace")).contains(whole ? "keys=1," : "keys=2,");
      assertThat(get("kept")).startsWith(whole ? bulk("yes") : "-MASTERDOWN");
      assertThat(tester.node().stream().id()).isNotEqualTo(ID);
      assertThat(tester.node().stream().offset()).isEqualTo(select.length());
      assertThat(tester.text("INFO", "replication"))
          .contains("vigil_stream_failures:" + failures + "\r\n", "slave_repl_offset:1\r\n");
      int links = tester.world().outgoing().size();
      tester.world().advanceMs(delayMs - 1000);
      assertThat(tester.world().outgoing()).as("no attempt before its time").hasSize(links);
      tester.world().advanceMs(2000);
      assertThat(tester.world().outgoing()).hasSize(links + 1);
      delayMs = Math.min(60_000, 2 * delayMs);
    }
    assertThat(tester.node().sessions().counters().unexpectedFailures).isEqualTo(6);
    assertThat(tester.world().exitStatus()).isEqualTo(-1);
  }

  @Test
  void halfOfATransactionIsNotServed() {
    follow();
    handshake();
    synchronise("from", "100", "to", "text");
    for (String command : new String[] {"MULTI", "DECRBY from 100", "INCRBY to 100", "EXEC"}) {
      lastLink().sendRaw(TestClient.encode(command.split(" ")));
    }
    assertThat(get("from")).startsWith("-MASTERDOWN");

    tester.world().advanceMs(2000);
    handshake();
    synchronise("from", "0", "to", "text");
    lastLink().sendRaw(TestClient.encode("INCR", "to"));
    assertThat(lastLink().isClosed()).isTrue();
    assertThat(get("from")).as("a refused command has changed nothing").isEqualTo(bulk("0"));
  }

  @Test
  void aRefusedCommandOfTheStreamIsToldInTheLog() {
    follow();
    handshake();
    synchronise("text", "yes");
    lastLink().sendRaw(TestClient.encode("SELECT", "0") + TestClient.encode("incr", "text"));
    assertThat(tester.world().logged())
        .contains(
            "== CRITICAL == This replica is sending an error to its master: '-ERR value is not an"
                + " integer or out of range' after processing the command 'incr'");
    assertThat(lastLink().isClosed()).isTrue();
  }

  @Test
  void aWriteThatFailsIsNeverAcknowledged() {
    String incr = TestClient.encode("INCR", "text");
    String transaction = TestClient.encode("MULTI") + incr + TestClient.encode("EXEC");
    follow();
    for (String bad :
        new String[] {
          incr,
          transaction,
          TestClient.encode("FT.SUGADD", "k"),
          TestClient.encode("SET", "k"),
          TestClient.encode("SELECT", "99")
        }) {
      assertThat(handshake()).contains("PSYNC");
      synchronise("text", "yes");
      assertThat(tester.text("INFO", "replication")).contains("vigil_sync_error:\r\n");
      lastLink().takeText();
      lastLink().sendRaw(bad + TestClient.encode("REPLCONF", "GETACK", "*"));
      assertThat(lastLink().takeText()).isEmpty();
      assertThat(tester.text("INFO", "replication"))
          .contains("master_link_status:down", "master_repl_offset:0")
          .containsPattern("vigil_sync_error:(unknown command FT.SUGADD|\\w+ failed with ERR)");
      tester.world().advanceMs(20_000);
    }
  }

  @Test
  void onlyAWrappedCommandThatFailsInAScriptEndsTheLink() {
    follow();
    handshake();
    synchronise("text", "yes");
    lastLink()
        .sendRaw(
            TestClient.encode(
                "EVAL", "redis.pcall('incr', 'text') redis.call('set', 'k', 'v')", "0"));
    assertThat(get("k")).isEqualTo(bulk("v"));
    lastLink().takeText();
    lastLink()
        .sendRaw(
            TestClient.encode(
                    "EVAL redis.pcall(unpack(ARGV)) 1 text HPERSIST text FIELDS 1 f".split(" "))
                + TestClient.encode("REPLCONF", "GETACK", "*"));
    assertThat(lastLink().takeText()).isEmpty();
    assertThat(tester.text("INFO", "replication"))
        .contains("vigil_sync_error:hpersist failed with WRONGTYPE");
  }

  @Test
  void aTransactionBeyondTheMemoryBudgetCausesAFullSync() {
    follow();
    handshake();
    synchronise();
    tester.node().keyspace().memory().setLimitBytes(16 << 20);
    String write = TestClient.encode("SET", "k", "v".repeat(50_000));
    TestClient link = lastLink();
    link.sendRaw(TestClient.encode("MULTI"));
    long sent = 0;
    for (; sent < 32 << 20 && !link.isClosed(); sent += write.length()) {
      link.sendRaw(write);
    }
    assertThat(sent).isBetween(4L << 20, 10L << 20);
    assertThat(tester.text("INFO", "replication")).contains("vigil_stream_failures:1");
  }

  @Test
  void aWritableReplicaResynchronizesAfterAConflict() {
    tester.configure("replica-read-only", "no");
    follow();
    handshake();
    synchronise();
    tester.run("SET", "text", "local");
    var link = lastLink();
    link.sendRaw(TestClient.encode("INCR", "text"));
    assertThat(link.isClosed()).isTrue();
    assertThat(tester.text("INFO", "replication")).contains("vigil_sync_error:incr failed");
    assertThat(tester.text("INFO", "stats")).contains("unexpected_error_replies:1");
  }

  @Test
  void onlyThePrimaryMayRestoreWithoutAChecksum() {
    String payload = "\0\1v\16\0" + "\0".repeat(8);
    assertThat(tester.text("RESTORE", "k", "0", payload)).contains("checksum are wrong");
    follow();
    handshake();
    synchronise();
    lastLink().sendRaw(TestClient.encode("RESTORE", "k", "0", payload, "ABSTTL"));
    assertThat(get("k")).isEqualTo(bulk("v"));
  }

  @Test
  void anOrderEndsTheWaitAfterAFailure() {
    plant("boom", "half");
    follow();
    for (int i = 0; i < 5; i++) {
      handshake();
      synchronise();
      lastLink().sendRaw(TestClient.encode("BOOM"));
      tester.world().advanceMs(60_000);
    }
    handshake();
    synchronise();
    lastLink().sendRaw(TestClient.encode("BOOM"));
    int links = tester.world().outgoing().size();
    assertThat(tester.text("REPLICAOF", "10.0.0.2", "7000")).isEqualTo("+OK\r\n");
    assertThat(tester.world().outgoing()).hasSize(links + 1);
  }

  @Test
  void whatIsNoRedisIsRefusedAndTriedAgain() {
    follow();
    lastLink().accept();
    lastLink().sendRaw("HTTP/1.1 400 Bad Request\r\n\r\n");
    assertThat(tester.world().logged())
        .contains("Error reply to PING from master: 'HTTP/1.1 400 Bad Request'");
    assertThat(lastLink().isClosed()).isTrue();
    assertThat(get("old")).isEqualTo(bulk("data"));
    tester.world().advanceMs(1100);
    assertThat(tester.world().outgoing()).hasSize(2);
    lastLink().accept();
    lastLink().sendRaw("+PONG\r\n+OK\r\n+OK\r\n+FULLRESYNC " + ID + " 5\r\nGET / HTTP/1.1\r\n");
    assertThat(tester.world().logged())
        .anyMatch(line -> line.startsWith("Bad protocol from MASTER, the first byte is not '$'"));
    Rng rng = new Rng(1);
    for (int round = 0; round < 200; round++) {
      tester.world().advanceMs(1100);
      StringBuilder garbage = new StringBuilder(round % 2 == 0 ? "" : "+PONG\r\n");
      for (int i = 0; i < 3000; i++) {
        garbage.append((char) rng.nextInt(256));
      }
      lastLink().accept();
      lastLink().sendRaw(garbage.toString());
    }
    assertThat(get("old")).isEqualTo(bulk("data"));
  }

  @Test
  void aPasswordThatIsWrongOrMissingKeepsTheLinkDown() {
    tester.configure("masterauth", "wrong");
    follow();
    lastLink().accept();
    lastLink().sendRaw("-NOAUTH Authentication required.\r\n");
    assertThat(lastLink().takeText()).contains(TestClient.encode("AUTH", "wrong"));
    lastLink().sendRaw("-WRONGPASS invalid username-password pair or user is disabled.\r\n");
    assertThat(lastLink().isClosed()).isTrue();
    assertThat(tester.world().logged())
        .contains(
            "Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair or user is"
                + " disabled.");
    tester.configure("masterauth", "");
    tester.world().advanceMs(1100);
    lastLink().accept();
    String refused = "-NOAUTH Authentication required.\r\n";
    lastLink().sendRaw(refused);
    assertThat(lastLink().isClosed()).isTrue();
    assertThat(tester.world().logged())
        .contains(
            "The master refuses this replica: -NOAUTH Authentication required. Set masterauth to"
                + " its password.");
    assertThat(get("old")).isEqualTo(bulk("data"));
    assertThat(tester.text("INFO", "replication")).contains("master_link_status:down\r\n");
    tester.world().advanceMs(1100);
    assertThat(tester.world().outgoing()).hasSize(3);
  }

  @Test
  void aSilentPrimaryIsGivenUp() {
    follow();
    handshake();
    lastLink().sendRaw("+FULLRESYNC " + ID + " 0\r\n$EOF:" + MARK + "\r\n" + snapshot() + MARK);
    lastLink().pump();
    TestClient first = lastLink();
    tester.world().advanceMs(59_000);
    assertThat(first.isClosed()).isFalse();
    tester.world().advanceMs(3_000);
    assertThat(first.isClosed()).isTrue();
    assertThat(tester.world().logged()).contains("MASTER timeout: no data nor PING received...");
    assertThat(tester.world().outgoing().size()).isGreaterThan(1);
  }

  @Test
  void anOldPrimaryIsAskedBySync() {
    follow();
    handshake();
    lastLink().sendRaw("-ERR unknown command 'PSYNC'\r\n");
    assertThat(lastLink().takeText()).isEqualTo("SYNC\r\n");
    String payload = snapshot("new", "1");
    lastLink().sendRaw("$" + payload.length() + "\r\n" + payload);
    lastLink().pump();
    assertThat(get("new")).isEqualTo(bulk("1"));
  }

  @Test
  void aReplicaOfOursDoesNotGetOldDataUnderTheNewHistory() {
    tester.configure("repl-diskless-sync", "no", "repl-diskless-load", "disabled");
    tester.configure("save", "3600 1000", "rdb-key-save-delay", "1000000", "vigil-tail-files", "0");
    follow();
    handshake();
    synchronise("old1", "1", "old2", "1", "old3", "1");
    tester.run("BGSAVE");
    TestClient below = tester.connect();
    below.raw("REPLCONF", "capa", "eof", "capa", "psync2");
    below.send("PSYNC", "?", "-1");
    lastLink().hangUp();
    handshake();
    lastLink()
        .sendRaw(
            "+FULLRESYNC "
                + OTHER_ID
                + " 7\r\n$EOF:"
                + MARK
                + "\r\n"
                + snapshot("new", "1")
                + MARK);
    lastLink().pump();
    assertThat(get("new")).isEqualTo(bulk("1"));
    assertThat(below.isClosed()).isTrue();
    TestClient again = tester.connect();
    again.raw("REPLCONF", "capa", "eof", "capa", "psync2");
    again.send("PSYNC", "?", "-1");
    tester.world().advanceMs(20_000);
    again.pump();
    assertThat(again.takeText())
        .contains("+FULLRESYNC " + OTHER_ID + " 7\r\n", "new")
        .doesNotContain("old1");
  }
}
