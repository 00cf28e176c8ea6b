package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Directive.Rule;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Setting a directive at runtime leaves every field of the node as starting with it does. */
@Tag("extended")
class EveryDirectiveTest {
  private static final ConfigRegistry.SetContext CONTEXT =
      new ConfigRegistry.SetContext(false, true);
  private static final String BASE = "enable-protected-configs yes\n";

  /** Tried after the directive's own choices; the first valid one that is a change is used. */
  private static final List<String> VALUES =
      List.of(
          "7",
          "512",
          "2mb",
          "3000",
          "0.5",
          "last",
          "uncompressed",
          "C",
          "KEA",
          "10.0.0.7",
          "::7",
          "7 7",
          "7 7 7",
          "pubsub 7 7 7",
          "max:1m:1h",
          "changes del order:*",
          "3");

  /** The fields that may differ, as {@code Class.field} patterns, and why. */
  private static final Map<String, String> MAY_DIFFER =
      Map.of(
          // These start a rewrite or an election, which has tests of its own.
          "appendonly", ".*",
          "vigil-consistency", ".*",
          // Eviction starts at once.
          "maxmemory", "(AccessClock|SpanTime)\\..*",
          // These apply from the next connection, tick, backup or script on.
          "requirepass", "ClientState.authenticated|UserParts.passwords",
          "tcp-keepalive", "TestClient.keepAliveSeconds",
          "hz", "Pending.dueNanos",
          "backupdirname", "AofFiles.directory",
          "vigil-redis-version", "ScriptMachine.version|Lua.*",
          "vigil-script-memory", "ScriptMachine.limitBytes",
          // The files that are named after it keep their names until a restart.
          "dbfilename", ".*\\.(path|marker|owner)");

  @Test
  void configSetEqualsStartingWithTheValue() throws IllegalAccessException {
    ConfigRegistry probe = new CommandTester(BASE).node().observed().config;
    List<String> differences = new ArrayList<>();
    for (Directive directive : probe.settings().all()) {
      // The working directory belongs to the host. The other two need a group, in which
      // DurabilityTest and NearCacheTest change them.
      if (directive.has(Rule.IMMUTABLE)
          || directive instanceof WorkingDirectory
          || directive == probe.settings().vigilGroupDurability
          || directive == probe.settings().vigilGroupNearCache) {
        continue;
      }
      String name = directive.name();
      String value = otherValue(probe, directive);
      if (value == null) {
        assertThat(
                probe.check(
                    List.of(name, directive instanceof FlagDirective ? "yes" : "7"), CONTEXT))
            .as("VALUES needs a value for %s, unless Vigil lacks that feature", name)
            .contains("does not have");
        continue;
      }
      CommandTester started = new CommandTester(BASE + name + " " + value);
      CommandTester changed = new CommandTester(BASE);
      changed.configure(name, value);
      changed.world().runTurns();
      compare(name, started.node(), changed.node(), differences);
    }
    assertThat(differences).isEmpty();
  }

  @Test
  void activeDefragAppliesFromTheStart() {
    String eager = "active-defrag-threshold-lower 0\nactive-defrag-ignore-bytes 1\nactivedefrag ";
    assertThat(movesAfterSmallDeletions(eager + "no")).isFalse();
    assertThat(movesAfterSmallDeletions(eager + "yes")).isTrue();
  }

  /** Frees less than the 2 MB for which records move in any case. */
  private static boolean movesAfterSmallDeletions(String options) {
    CommandTester tester = new CommandTester(options);
    for (int i = 0; i < 2000; i++) {
      tester.run("SET", "key:" + i, "x".repeat(500));
    }
    for (int i = 0; i < 2000; i += 2) {
      tester.run("DEL", "key:" + i);
    }
    return tester.node().keyspace().isMovingDue();
  }

  private static String otherValue(ConfigRegistry registry, Directive directive) {
    return Stream.concat(Stream.of(directive.allowedValues().split(", ")), VALUES.stream())
        .filter(value -> registry.check(List.of(directive.name(), value), CONTEXT) == null)
        .filter(value -> registry.wouldChange(directive, value))
        .findFirst()
        .orElse(null);
  }

  private record Pair(String path, Object started, Object changed) {}

  /** Walks both object graphs, except for the test's own environment. */
  private static void compare(String name, Object started, Object changed, List<String> differences)
      throws IllegalAccessException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Pair> pending = new ArrayDeque<>(List.of(new Pair("node", started, changed)));
    while (!pending.isEmpty()) {
      Pair pair = pending.remove();
      Object a = elementsOrSelf(pair.started);
      Object b = elementsOrSelf(pair.changed);
      if (pair.started == pair.changed || a instanceof ManualEnv || a instanceof MemoryDisk) {
        continue;
      }
      if (a == null || b == null || a.getClass() != b.getClass() || isValue(a)) {
        if (!Objects.deepEquals(a, b) && !pair.path.matches(MAY_DIFFER.getOrDefault(name, ""))) {
          differences.add(
              name + ", " + pair.path + ": " + a + " at startup, " + b + " after CONFIG SET");
        }
      } else if (!seen.add(pair.started)) {
        continue;
      } else if (a instanceof Object[] left && b instanceof Object[] right) {
        pending.add(new Pair(pair.path + ".length", left.length, right.length));
        for (int i = 0; i < Math.min(left.length, right.length); i++) {
          pending.add(new Pair(pair.path, left[i], right[i]));
        }
      } else {
        for (Class<?> type = a.getClass(); isOurs(type); type = type.getSuperclass()) {
          for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
              field.setAccessible(true);
              String path = type.getSimpleName() + "." + field.getName();
              pending.add(new Pair(path, field.get(a), field.get(b)));
            }
          }
        }
      }
    }
  }

  private static Object elementsOrSelf(Object value) {
    return switch (value) {
      case Collection<?> all -> all.toArray();
      case Map<?, ?> map -> new Object[] {map.keySet(), map.values()};
      case null, default -> value;
    };
  }

  private static boolean isValue(Object value) {
    return value instanceof Number
        || value instanceof Boolean
        || value instanceof String
        || value instanceof Enum
        || (value.getClass().isArray() && !(value instanceof Object[]));
  }

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.vigil.");
  }
}
