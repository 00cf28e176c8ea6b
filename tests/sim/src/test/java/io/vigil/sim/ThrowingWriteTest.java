package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Rng;
import io.vigil.core.command.data.EffectSink;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Write commands throw at random places, on any node: wherever one reports an effect, which is
 * between two changes or before it has counted them. The nodes end up equal, and the group goes on.
 */
@Tag("extended")
class ThrowingWriteTest {
  private static final Set<String> PLACES =
      Set.of("modified", "expiryChanged", "event", "alsoPropagate");

  /** Each {@code #} becomes a new number. The accounts always add up to 0. */
  private static final List<String> WRITES =
      List.of(
          "LSET list 0 #",
          "RPUSH list #;LMOVE list other RIGHT LEFT",
          "MSET a # b # c #",
          "SADD set #a #b #c;SPOP set 2",
          "HSET hash # 1;HEXPIRE hash 9999 FIELDS 1 #",
          "ZADD zset # #;ZUNIONSTORE union 1 zset",
          "XADD stream MAXLEN 3 * n #",
          "SET old # EX 9999;RENAME old new",
          "JSON.SET json $ [#]",
          "MULTI;DECRBY from #;INCRBY to #;EXEC",
          "EVAL redis.call('DECRBY','from',#)redis.pcall('INCRBY','to',#) 0");

  private Scenario scenario;
  private OneLineGroup group;
  private Rng rng;
  private int number;
  private int placesLeft;

  @ParameterizedTest
  @CsvSource({"always, 1", "everysec, 2", "memory, 3"})
  void theNodesEndUpEqual(String level, long seed) throws ReflectiveOperationException {
    scenario = new Scenario(seed);
    rng = scenario.rng("throws");
    group =
        OneLineGroup.start(
            scenario, 3, "enable-debug-command yes", "vigil-group-durability " + level);
    new RawClient(scenario, group.primary()).call("RPUSH list 0", "MSET from 0 to 0");
    for (int round = 0; round < 15; round++) {
      SimMachine victim =
          rng.nextInt(3) == 0 ? group.others(group.primary()).getFirst() : group.primary();
      writeUntilThrow(victim);
      scenario.run(500);
      group.awaitWhole();
      String digest = group.primary().call("DEBUG", "DIGEST");
      assertThat(digest).hasSize(40);
      assertThat(group.nodes())
          .extracting(node -> node.call("DEBUG", "DIGEST"))
          .containsOnly(digest);
      assertThat(
              victim.call("EVAL", "return redis.call('GET','from') + redis.call('GET','to')", "0"))
          .isEqualTo("0");
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec", "memory"})
  void withMoreSeeds(String level) throws ReflectiveOperationException {
    for (long seed = 4; seed < 24; seed++) {
      System.out.println("seed " + seed);
      theNodesEndUpEqual(level, seed);
    }
  }

  private void writeUntilThrow(SimMachine victim) throws ReflectiveOperationException {
    RawClient client = new RawClient(scenario, group.node(rng.nextInt(3)));
    placesLeft = 1 + rng.nextInt(20);
    List<Object> invocations =
        List.of(
            read(victim.node(), "core", "invocation"),
            read(victim.node(), "scripting", "calls", "invocation"));
    Object sink = read(invocations.getFirst(), "sink");
    bind(invocations, throwing(sink));
    boolean restarts = !victim.isPrimary() && rng.nextInt(2) == 0;
    try {
      while (placesLeft > 0) {
        String write = WRITES.get(rng.nextInt(WRITES.size()));
        client.send(write.replace("#", Integer.toString(++number)).split(";")).read(20);
      }
    } catch (Invariant stop) {
      assertThat(stop).hasMessageContaining("planted");
      restarts = true;
    }
    bind(invocations, sink);
    if (restarts) {
      victim.kill().start();
    }
  }

  private Object throwing(Object sink) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {EffectSink.class},
        (proxy, method, arguments) -> {
          if (PLACES.contains(method.getName()) && --placesLeft == 0) {
            throw new IllegalStateException("planted");
          }
          return method.invoke(sink, arguments);
        });
  }

  /** Uses reflection, so that the product needs no hook on its command path. */
  private static void bind(List<Object> invocations, Object sink)
      throws ReflectiveOperationException {
    for (Object invocation : invocations) {
      field(invocation, "sink").set(invocation, sink);
    }
  }

  private static Object read(Object root, String... path) throws ReflectiveOperationException {
    Object value = root;
    for (String name : path) {
      value = field(value, name).get(value);
    }
    return value;
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
