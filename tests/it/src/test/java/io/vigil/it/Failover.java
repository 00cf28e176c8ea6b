package io.vigil.it;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/**
 * The one story every client is to live through: it writes, the primary is killed, it writes again.
 */
public final class Failover {
  private static final int WRITES = 200;

  private Failover() {}

  /** How a client writes; any exception means that the write was not acknowledged. */
  @FunctionalInterface
  public interface Writer {
    void set(String key, String value) throws Exception;
  }

  /**
   * Lets a client write, kills the primary with SIGKILL, and proves that the client goes on at the
   * new one.
   */
  public static void assertWritesGoOn(TestGroup group, Writer writer) throws Exception {
    for (int i = 0; i < WRITES; i++) {
      writer.set("before:" + i, Integer.toString(i));
    }
    for (int port : group.nodePorts()) {
      Await.until(
          "port " + port + " has the first write",
          PATIENCE,
          () -> "0".equals(Resp.text(port, "GET", "before:0")));
    }
    int old = group.killPrimary();
    Await.until(
        "the client writes again",
        PATIENCE,
        () -> {
          writer.set("after:first", "yes");
          return true;
        });
    for (int i = 0; i < WRITES; i++) {
      writer.set("after:" + i, Integer.toString(i));
    }
    Await.until(
        "the first Sentinel names another primary", PATIENCE, () -> group.primaryPort() != old);
    assertHolds(group.primaryPort());
  }

  private static void assertHolds(int port) throws IOException {
    assertThat(Resp.info(port, "role")).isEqualTo("master");
    for (int i = 0; i < WRITES; i++) {
      assertThat(Resp.text(port, "GET", "after:" + i)).isEqualTo(Integer.toString(i));
    }
    assertThat(Resp.text(port, "GET", "before:0")).isEqualTo("0");
  }
}
