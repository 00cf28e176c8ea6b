package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.node.ProxyNode;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the declarations of a shard's node, which has every command that is routed. */
class RoutingTest {
  private static final CommandTable TABLE =
      new ShardedGroups(new Scenario(1)).add().getFirst().node().services().table();

  @Test
  void everyCommandHasARouting() {
    assertThat(TABLE.all().stream().filter(each -> each.routing() == null).map(Command::fullName))
        .as("keyless or multi-key commands that lack .routing(...)")
        .isEmpty();
  }

  @Test
  void theRoutingFitsTheKeysAndFlags() {
    for (Command command : TABLE.all()) {
      Kind kind = command.routing().kind();
      boolean byKey =
          kind.splitsByKey()
              || List.of(Kind.KEYED, Kind.EVAL, Kind.BLOCKING, Kind.WATCH).contains(kind);
      assertThat(byKey).as(command.fullName()).isEqualTo(command.spec().namesKeys());
      assertThat(command.routing().timeout() != null)
          .as(command.fullName())
          .isEqualTo(byKey && command.spec().has(CommandFlag.BLOCKING));
      if (byKey || command.spec().has(CommandFlag.WRITE)) {
        assertThat(command.routing().node()).as(command.fullName()).isEqualTo(Routing.Node.PRIMARY);
      }
    }
  }

  @Test
  void aProxyRoutesAsANodeDoes() {
    CommandTable proxy = ProxyNode.routedCommands();
    for (Command command : TABLE.all()) {
      String name = command.fullName();
      Command known = proxy.find(Arguments.of(name.split("\\|")), 0);
      if (known == null) { // It goes to the first group, as a write.
        assertThat(command.routing().kind()).as(name).isIn(Kind.FIRST, Kind.NODE, Kind.LINK);
        assertThat(command.effect()).as(name).isNotEqualTo(Routing.Effect.UNRECORDED);
      } else {
        assertThat(known.routing().kind()).as(name).isEqualTo(command.routing().kind());
        assertThat(known.effect()).as(name).isEqualTo(command.effect());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BLPOP a b T",
        "BRPOP a T",
        "BRPOPLPUSH a b T",
        "BLMOVE a b LEFT LEFT T",
        "BLMOVEM a b LEFT LEFT T COUNT 2 BULK",
        "BLMPOP T 1 a LEFT",
        "BZMPOP T 1 a MIN",
        "BZPOPMIN a T",
        "BZPOPMAX a b T",
        "XREAD COUNT 1 BLOCK T STREAMS a $",
        "XREADGROUP GROUP BLOCK c NOACK BLOCK T STREAMS a >"
      })
  void aBlockingCommandDeclaresItsTimeout(String text) {
    Arguments arguments = Arguments.of(text.split(" "));
    Routing.Timeout timeout = TABLE.find(arguments, 0).routing().timeout();
    assertThat(arguments.text(timeout.index().applyAsInt(arguments))).isEqualTo("T");
    assertThat(timeout.inMs()).isEqualTo(text.startsWith("X"));
  }
}
