package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * A deliberate bug that the simulator must catch: the {@link SourcePatch} {@code
 * src/test/bugs/NAME.patch}. Code that is passed to {@link #run} sees a patched copy of Vigil.
 */
record PlantedBug(String name) {
  static final Path PATCHES = SourcePatch.REPOSITORY.resolve("tests/sim/src/test/bugs");

  private static PlantedBug loadedBug;
  private static PatchedLoader loader;

  /**
   * A lambda that can run in another class loader. It may capture only strings, numbers, enums, and
   * records and lists of those, and must return a type of the JDK.
   */
  interface Trial<T> extends Serializable {
    T run(long seed) throws Exception;
  }

  /** Runs {@link SimMain} with the bug that the first argument names. */
  public static void main(String[] arguments) {
    List<String> rest = List.of(arguments).subList(1, arguments.length);
    new PlantedBug(arguments[0])
        .run(
            0,
            _ -> {
              SimMain.main(rest.toArray(String[]::new));
              return null;
            });
  }

  Path patch() {
    return PATCHES.resolve(name + ".patch");
  }

  void assertCaught(String symptom, long seeds, Trial<String> violation) {
    assertCaught(symptom, LongStream.rangeClosed(1, seeds), violation);
  }

  /**
   * Asserts that one of the seeds has a violation that matches the regular expression {@code
   * symptom}, and that this seed has no violation without the bug.
   */
  void assertCaught(String symptom, LongStream seeds, Trial<String> violation) {
    Pattern pattern = Pattern.compile(symptom);
    for (long seed : seeds.toArray()) {
      String found = run(seed, violation);
      if (found != null && pattern.matcher(found).find()) {
        System.out.println(name + " is caught by seed " + seed);
        assertThat(runIn(getClass().getClassLoader(), seed, violation))
            .as("seed %d without the bug", seed)
            .isNull();
        return;
      }
    }
    throw new AssertionError("No seed shows '" + symptom + "' with " + name);
  }

  <T> T run(long seed, Trial<T> trial) {
    return runIn(loader(this), seed, trial);
  }

  /** Keeps the last loader, because a new one starts without compiled code. */
  private static synchronized ClassLoader loader(PlantedBug bug) {
    if (!bug.equals(loadedBug)) {
      loader = new PatchedLoader(SourcePatch.apply(bug.patch()));
      loadedBug = bug;
    }
    return loader;
  }

  /** Calls the method that holds the lambda's body, in the target's copy of its class. */
  @SuppressWarnings("unchecked")
  private static <T> T runIn(ClassLoader target, long seed, Trial<T> trial) {
    try {
      SerializedLambda lambda =
          (SerializedLambda) method(trial.getClass(), "writeReplace").invoke(trial);
      List<Object> arguments = new ArrayList<>();
      for (int i = 0; i < lambda.getCapturedArgCount(); i++) {
        arguments.add(copy(lambda.getCapturedArg(i), target));
      }
      arguments.add(seed);
      Class<?> owner = target.loadClass(lambda.getImplClass().replace('/', '.'));
      return (T) method(owner, lambda.getImplMethodName()).invoke(null, arguments.toArray());
    } catch (InvocationTargetException e) {
      Throwable cause = e;
      while (cause instanceof InvocationTargetException) {
        cause = cause.getCause();
      }
      throw new AssertionError(cause);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  static Method method(Class<?> owner, String name) {
    Method method =
        Arrays.stream(owner.getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    method.setAccessible(true);
    return method;
  }

  /** Rebuilds a captured value from the target's classes. */
  private static Object copy(Object value, ClassLoader target) throws ReflectiveOperationException {
    if (value instanceof Enum<?> constant) {
      Class<?> type = target.loadClass(constant.getDeclaringClass().getName());
      return type.getEnumConstants()[constant.ordinal()];
    }
    List<Object> parts = new ArrayList<>();
    if (value instanceof List<?> list) {
      for (Object element : list) {
        parts.add(copy(element, target));
      }
      return parts;
    }
    if (value instanceof Record) {
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        parts.add(copy(component.getAccessor().invoke(value), target));
      }
      Class<?> type = target.loadClass(value.getClass().getName());
      Constructor<?> canonical =
          type.getDeclaredConstructor(
              Arrays.stream(type.getRecordComponents())
                  .map(RecordComponent::getType)
                  .toArray(Class<?>[]::new));
      canonical.setAccessible(true);
      return canonical.newInstance(parts.toArray());
    }
    return value;
  }
}
