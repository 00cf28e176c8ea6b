package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Invariant;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unexpected exception stops the node exactly if data may be half changed. */
class CommandBugTest {
  private final CommandTester node = new CommandTester();
  private final TestClient client = node.connect();

  CommandBugTest() {
    plant("badread", CommandFlag.READONLY);
    plant("badwrite", CommandFlag.WRITE);
  }

  private void plant(String name, CommandFlag flag) {
    node.node()
        .services()
        .table()
        .add(
            CommandSpec.command(name)
                .arity(1)
                .flags(flag)
                .handler(
                    (Invocation in) -> {
                      throw new IllegalStateException("planted");
                    }));
  }

  private void send(String commands) {
    for (String command : commands.split(";", -1)) {
      client.send(command.split("\\|"));
    }
    node.world().runTurns();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "badwrite",
        "MULTI;badwrite;EXEC",
        "MULTI;INCR|a;badread;INCR|b;EXEC",
        "EVAL|redis.pcall('badwrite')|0",
        "EVAL|redis.call('INCR', 'a') redis.call('badread')|0",
        "EVAL|redis.call('INCR', 'a') for i = 1, 1e7 do end redis.call('badread')|0",
        "MULTI;INCR|a;EVAL|redis.call('badread')|0;EXEC"
      })
  void stopsTheNodeInOrAfterAWrite(String commands) {
    assertThatThrownBy(() -> send(commands)).isInstanceOf(Invariant.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INCR|a;badread",
        "MULTI;badread;INCR|b;EXEC",
        "EVAL|#!lua\nredis.call('badread') redis.call('INCR', 'b')|0"
      })
  void closesOnlyTheClientBeforeAnyWrite(String commands) {
    send(commands);
    assertThat(client.isClosed()).isTrue();
    assertThat(node.text("INCR", "b")).isEqualTo(":1\r\n");
  }
}
