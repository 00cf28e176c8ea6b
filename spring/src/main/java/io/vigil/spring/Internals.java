package io.vigil.spring;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Access to the members of other libraries that are not public, or that only some versions have.
 * Each adapter lists them, one class and its members per line, and checks the list at startup.
 */
final class Internals {
  private static final String VERSIONS =
      " The starter supports Spring Boot 3.5 or later, up to 4.1, with Boot's own versions of"
          + " Lettuce and Jedis, and Redisson 3.23 or later, up to 4.0.";

  private Internals() {}

  /** Boot 3.2 to 3.4 are not tested, but have all that the starter needs. */
  static void checkBoot(String version) {
    if (version == null || !version.matches("(3\\.[2-5]|4)\\..*")) {
      throw new IllegalStateException("This is Spring Boot " + version + "." + VERSIONS);
    }
    if (version.matches("3\\.[2-4]\\..*")) {
      Log.warn("Spring Boot " + version + " is not tested." + VERSIONS);
    }
  }

  /** Fails the start if a safety guard lacks one of its members. */
  static void require(String guard, String members) {
    List<String> missing = missing(members);
    if (!missing.isEmpty()) {
      throw new IllegalStateException("Cannot " + guard + " without " + missing + "." + VERSIONS);
    }
  }

  /** Whether an optimization has all of its members. Logs a warning if not. */
  static boolean allow(String optimization, String members) {
    List<String> missing = missing(members);
    if (!missing.isEmpty()) {
      Log.warn("Turning off " + optimization + " for lack of " + missing + "." + VERSIONS);
    }
    return missing.isEmpty();
  }

  private static List<String> missing(String members) {
    return members
        .lines()
        .map(line -> line.split(" "))
        .flatMap(line -> Stream.of(line).skip(1).map(member -> line[0] + "#" + member))
        .filter(member -> !has(member))
        .toList();
  }

  /** Whether {@code class#field} exists, or a public or protected {@code class#method()}. */
  static boolean has(String member) {
    String[] names = member.split("[#(]");
    try {
      Class<?> type = ClassUtils.forName(names[0], Internals.class.getClassLoader());
      if (!member.endsWith(")")) {
        return ReflectionUtils.findField(type, names[1]) != null;
      }
      return Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
          .filter(method -> (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
          .anyMatch(method -> method.getName().equals(names[1]));
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  /** Follows a path of fields. Null if one of them is null or missing. */
  static Object get(Object owner, String... path) {
    Object value = owner;
    for (int i = 0; i < path.length && value != null; i++) {
      var fields = new DirectFieldAccessor(value);
      value = fields.isReadableProperty(path[i]) ? fields.getPropertyValue(path[i]) : null;
    }
    return value;
  }

  /** Reads a field that tells where a client connects. Without it, no guard could be applied. */
  static Object inspect(Object client, String field) {
    require("tell where a client connects", client.getClass().getName() + " " + field);
    return get(client, field);
  }

  static void set(Object owner, String field, Object value) {
    new DirectFieldAccessor(owner).setPropertyValue(field, value);
  }
}
