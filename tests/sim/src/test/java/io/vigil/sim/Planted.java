package io.vigil.sim;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs a {@code @Test} method on a new instance of its class, with a {@link PlantedBug}. That
 * instance gets no {@code @BeforeEach} or {@code @AfterEach} calls.
 */
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Planted.Interceptor.class)
@interface Planted {
  String value();

  final class Interceptor implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> unpatched,
        ReflectiveInvocationContext<Method> call,
        ExtensionContext test) {
      unpatched.skip();
      Planted own = call.getExecutable().getAnnotation(Planted.class);
      Planted bug = own != null ? own : call.getTargetClass().getAnnotation(Planted.class);
      String type = call.getTargetClass().getName();
      String method = call.getExecutable().getName();
      new PlantedBug(bug.value()).run(0, _ -> runTest(Class.forName(type), method));
    }

    private static Object runTest(Class<?> type, String method)
        throws ReflectiveOperationException {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return PlantedBug.method(type, method).invoke(constructor.newInstance());
    }
  }
}
