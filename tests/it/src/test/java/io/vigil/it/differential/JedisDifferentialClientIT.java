package io.vigil.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Peer;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.commands.GeoCommands;
import redis.clients.jedis.commands.HashCommands;
import redis.clients.jedis.commands.HyperLogLogCommands;
import redis.clients.jedis.commands.KeyCommands;
import redis.clients.jedis.commands.ListCommands;
import redis.clients.jedis.commands.SetCommands;
import redis.clients.jedis.commands.SortedSetCommands;
import redis.clients.jedis.commands.StreamCommands;
import redis.clients.jedis.commands.StringCommands;
import redis.clients.jedis.exceptions.JedisDataException;

/** Jedis's methods for the core types return the same through a replica as they do on Redis 8.8. */
@Tag("slow")
@Tag("peer")
class JedisDifferentialClientIT {
  private static final int CALLS_PER_METHOD = 12;

  /** The commands that fill the key {@code KEY}, for each of Jedis's interfaces. */
  private static final Map<Class<?>, String> DATA =
      Map.of(
          KeyCommands.class, "RPUSH KEY 3 1 2",
          StringCommands.class, "SET KEY 10",
          ListCommands.class, "RPUSH KEY a b 1 a",
          HashCommands.class, "HSET KEY a 1 b text; HEXPIREAT KEY 9000000000 FIELDS 1 b",
          SetCommands.class, "SADD KEY KEY 1 c",
          SortedSetCommands.class, "ZADD KEY 0.1 1 1 a 2.5 b",
          GeoCommands.class, "GEOADD KEY 1 1 a 1.001 1.001 b",
          HyperLogLogCommands.class, "PFADD KEY KEY c",
          StreamCommands.class,
              "XADD KEY 1 a 1; XADD KEY 2 b 2; XADD KEY 9000000000000 a 3; XGROUP CREATE KEY a 0;"
                  + " XREADGROUP GROUP a a COUNT 2 STREAMS KEY >; XCLAIM KEY a a 0 1 2 IDLE 9000");

  /** Their results depend on chance, time or the representation, so only errors are compared. */
  private static final String UNSTABLE = ".*rand.*|spop|.*scan.*|hp?ttl|dump|memoryUsage|object.*";

  /** MIGRATE would dial a generated host, BLOCK would wait, and Redis 8.8 lacks the others. */
  private static final String LEFT_OUT = "migrate|block|maxCount|maxSize";

  @Test
  void everyMethodAgrees(@TempDir Path folder) throws Exception {
    Map<String, String> differences = new TreeMap<>();
    try (var group =
            new GroupProcesses(folder, 2)
                .withoutPassword()
                .with("--vigil-group-durability", "memory");
        var redis = DataNode.of(Peer.REDIS_8, folder, DifferentialIT.OPTIONS)) {
      int replica = group.neverElectLast();
      group.start();
      for (RedisProtocol protocol : List.of(RedisProtocol.RESP2, RedisProtocol.RESP3)) {
        var config =
            DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(30_000).build();
        try (var ours = new Jedis("127.0.0.1", replica, config);
            var theirs = new Jedis("127.0.0.1", redis.port(), config)) {
          for (Class<?> family : DATA.keySet()) {
            compare(family, ours, theirs, differences);
          }
        }
      }
    }
    assertThat(differences).isEmpty();
  }

  private static void compare(
      Class<?> family, Jedis ours, Jedis theirs, Map<String, String> differences)
      throws ReflectiveOperationException {
    int successes = 0;
    List<Method> methods = sorted(Stream.of(family.getMethods()));
    for (Method method : methods) {
      for (int seed = 0; seed < CALLS_PER_METHOD; seed++) {
        Object expected = call(theirs, DATA.get(family), method, seed);
        if (String.valueOf(expected).startsWith("-ERR unknown command")) {
          break;
        }
        successes += String.valueOf(expected).startsWith("-") ? 0 : 1;
        try {
          var comparison =
              assertThat(call(ours, DATA.get(family), method, seed))
                  .usingRecursiveComparison()
                  .ignoringFieldsMatchingRegexes(
                      "(?i).*(idle|inactive|time|radix|info|pending$).*");
          (method.getName().matches("hvals") ? comparison.ignoringCollectionOrder() : comparison)
              .isEqualTo(expected);
        } catch (AssertionError different) {
          differences.putIfAbsent(
              method.getName(), "seed " + seed + " of " + method + different.getMessage());
        }
      }
    }
    assertThat(successes)
        .as("valid calls of %s", family)
        .isGreaterThan(methods.size() * CALLS_PER_METHOD / 2);
  }

  /** The result on fresh data, or a minus sign and the error. */
  private static Object call(Jedis client, String data, Method method, int seed)
      throws ReflectiveOperationException {
    try (Pipeline fill = client.pipelined()) {
      String commands = "DEL a b 1; " + data.replace("KEY", "a") + "; " + data.replace("KEY", "b");
      for (String command : commands.split("; ", -1)) {
        String[] words = command.split(" ", -1);
        fill.sendCommand(
            Protocol.Command.valueOf(words[0]), Arrays.copyOfRange(words, 1, words.length));
      }
    }
    // A blocking command gets only keys that exist.
    List<String> strings =
        seed % 2 == 0 || method.getName().matches("b[lrz].*")
            ? List.of("a", "b")
            : List.of("a", "1");
    try {
      Object result =
          method.invoke(
              client, new Generator(new SplittableRandom(seed), strings).argumentsOf(method));
      if (result instanceof Map.Entry<?, ?> entry) {
        return Arrays.asList(
            entry.getKey(), entry.getValue()); // AssertJ does not look into entries.
      }
      return method.getName().matches(UNSTABLE) ? "no error" : result;
    } catch (InvocationTargetException e) {
      // Jedis rejects some generated options itself.
      return "-"
          + (e.getCause() instanceof JedisDataException error
              ? error.getMessage()
              : e.getCause().getClass());
    }
  }

  private static <T extends Executable> List<T> sorted(Stream<T> methods) {
    return methods
        .filter(each -> !each.getName().matches(LEFT_OUT))
        .sorted(Comparator.comparing(Executable::toString))
        .toList();
  }

  private record Generator(SplittableRandom random, List<String> strings) {
    Object[] argumentsOf(Executable method) throws ReflectiveOperationException {
      List<Object> arguments = new ArrayList<>();
      for (Type type : method.getGenericParameterTypes()) {
        arguments.add(valueOf(type));
      }
      return arguments.toArray();
    }

    private <T> T oneOf(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    private Object valueOf(Type type) throws ReflectiveOperationException {
      if (type instanceof ParameterizedType generic) {
        Type[] parts = generic.getActualTypeArguments();
        return parts.length == 2
            ? Map.of(valueOf(parts[0]), valueOf(parts[1]))
            : List.of(valueOf(parts[0]));
      }
      Class<?> plain = (Class<?>) type;
      return switch (plain.getSimpleName()) {
        case "String" -> oneOf(strings);
        case "byte[]" -> oneOf(strings).getBytes(StandardCharsets.UTF_8);
        case "int", "Integer" -> random.nextInt(3);
        case "long", "Long" -> random.nextLong(3);
        case "double", "Double" -> oneOf(List.of(1.0, 1.0, 0.1, 2.5));
        case "boolean", "Boolean" -> random.nextBoolean();
        case "StreamEntryID" -> new StreamEntryID(random.nextInt(3), 0);
        default -> plain.isEnum() ? oneOf(List.of(plain.getEnumConstants())) : objectOf(plain);
      };
    }

    /** An array, or a builder of options on which a few methods have been called. */
    private Object objectOf(Class<?> type) throws ReflectiveOperationException {
      if (type.isArray()) {
        Object array = Array.newInstance(type.getComponentType(), 2);
        Array.set(array, 0, valueOf(type.getComponentType()));
        Array.set(array, 1, valueOf(type.getComponentType()));
        return array;
      }
      List<Method> fluent =
          sorted(
              Stream.of(type.getMethods())
                  .filter(each -> each.getReturnType().isAssignableFrom(type)));
      Stream<Method> factories =
          fluent.stream().filter(each -> Modifier.isStatic(each.getModifiers()));
      Executable maker =
          oneOf(sorted(Stream.<Executable>concat(factories, Stream.of(type.getConstructors()))));
      Object options =
          maker instanceof Method factory
              ? factory.invoke(null, argumentsOf(maker))
              : ((Constructor<?>) maker).newInstance(argumentsOf(maker));
      for (int left = fluent.isEmpty() ? 0 : random.nextInt(4); left > 0; left--) {
        Method option = oneOf(fluent);
        option.setAccessible(true);
        option.invoke(options, argumentsOf(option));
      }
      return options;
    }
  }
}
