package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.KeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UncommittedKeysTest {
  private final Trace.FakeLog log = new Trace().log;
  private final UncommittedKeys keys = new UncommittedKeys(log);
  private final CommandTable table = new CommandTable((_, _) -> null);

  @BeforeEach
  void declareCommands() {
    log.offset = 100;
    table.add(CommandSpec.command("one").arity(2).keys(KeySpec.key(1).rw()).handler(_ -> {}));
    table.add(
        CommandSpec.command("many")
            .arity(-2)
            .keys(KeySpec.key(1).range(-1, 1, 0).rw())
            .handler(_ -> {}));
    table.add(CommandSpec.command("keyless").arity(1).handler(_ -> {}));
  }

  private void write(String... command) {
    keys.add(table.named(command[0]), Arguments.of(command));
    log.offset += 10;
  }

  private boolean waits(String... command) {
    return keys.affects(table.named(command[0]), Arguments.of(command));
  }

  @Test
  void aReadWaitsOnlyIfItCanSeeAnUncommittedWrite() {
    assertThat(waits("keyless")).isFalse();
    keys.advance(100);
    write("one", "a");
    assertThat(waits("one", "a")).isTrue();
    write("many", "b", "c");
    assertThat(waits("many", "b", "x")).isTrue();
    assertThat(waits("many", "x", "c")).isTrue();
    assertThat(waits("keyless")).isTrue();
    assertThat(waits("many", "x", "y")).isFalse();
    keys.advance(120);
    assertThat(keys.isEmpty()).isTrue();
    write("keyless");
    assertThat(waits("one", "x")).isTrue();
  }

  @Test
  void keysBecomeCleanUnderASteadyLoad() {
    write("one", "a");
    keys.advance(100);
    write("one", "b");
    keys.advance(109);
    assertThat(waits("one", "a")).isTrue();
    keys.advance(110);
    assertThat(waits("one", "a")).isFalse();
    assertThat(waits("one", "b")).isTrue();
  }
}
