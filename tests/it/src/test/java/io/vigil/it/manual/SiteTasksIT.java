package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.manual.Terminal.Steps;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/operate/sites.md, and recovers the writes that its forced switches discard. */
@Tag("slow")
@Tag("peer")
class SiteTasksIT extends OperatorTasks {

  private static final String CUT =
      "for n in 1 2 3; do drop w$n 'ip saddr { e1, e2, e3 }'; drop e$n 'ip saddr { w1, w2, w3 }';"
          + " done";
  private static final String HEAL = "heal e1 e2 e3 w1 w2 w3";

  @Test
  void twoSitesSurviveADrillADisasterAndAMistake() throws IOException {
    install("e1 e2 e3 w1 w2 w3");
    Steps setUp = terminal.steps("docs/operate/sites.md#set-it-up");
    setUp.configure("e1 e2 e3").run("start e1 e2 e3").configure("w1 w2 w3").next();
    setUp.run("vigil status -h e1 --wait").rest();
    terminal.follow("docs/operate/sites.md#monitor-the-standby");
    terminal.follow("docs/operate/sites.md#switch-sites");
    switchBack();
    disaster();
    switchBack();
    mistake();
  }

  private void switchBack() throws IOException {
    terminal.await("redis-cli -e -h e1 consistency switch east");
    terminal.run("lead e1");
  }

  private void disaster() throws IOException {
    terminal.run(CUT);
    terminal.follow("docs/operate/sites.md#check-that-a-switch-would-work");
    terminal.run("redis-cli -e -h e1 SET order:1042 paid; crash e3 e2 e1");
    terminal
        .steps("docs/operate/sites.md#after-a-disaster")
        .next(3)
        .run(HEAL + "; start e1 e2 e3")
        .rest();
    assertThat(terminal.run("redis-cli -h w1 exists order:1042")).isEqualTo("0");
    terminal.steps("docs/operate/recovery.md#choose-the-file").with("db1", "e1").rest();
    terminal
        .steps("docs/operate/recovery.md#replay-commands")
        .with("db1", "e1")
        .with("db3", "w1")
        .with("vigil-tail-1772442942310-90211467.resp", savedFile("e1"))
        .rest();
    terminal.run("redis-cli -e -h w1 del order:1042");
  }

  private void mistake() throws IOException {
    terminal.run(CUT);
    terminal.await("redis-cli -e -h w1 consistency switch west force");
    terminal.run("redis-cli -e -h w1 set order:1042 paid; redis-cli -e -h e1 set kept yes");
    terminal.steps("docs/operate/sites.md#undo-a-mistaken-force").next(2).run(HEAL).rest();
    assertThat(terminal.run("redis-cli -h w1 get kept")).isEqualTo("yes");
    terminal.run("cp w1/var/lib/vigil/" + savedFile("w1") + " saved.rdb");
    terminal.steps("docs/operate/recovery.md#recover-keys-from-a-dataset").with("db3", "e1").rest();
  }

  private String savedFile(String node) throws IOException {
    return terminal.run("redis-cli -h " + node + " info | grep -o 'vigil-tail-.*'");
  }
}
