package io.vigil.junit;

import java.net.URI;
import java.security.CodeSource;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Finds the extensions that several test classes share, and keeps them until the end of the run.
 * All others close with their class, so that a large suite does not accumulate servers.
 */
final class SuiteScope {
  private static final Namespace NAMESPACE = Namespace.create(SuiteScope.class);

  @SuppressWarnings({"deprecation", "try"}) // JUnit closes an AutoCloseable only since 5.13.
  private record Resource(AutoCloseable action)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() throws Exception {
      action.close();
    }
  }

  private record Classes(List<Class<?>> all) {}

  private SuiteScope() {}

  /** The class whose static fields this thread is initializing, or null. */
  static Class<?> initializingClass() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames -> frames.filter(frame -> frame.getMethodName().equals("<clinit>")).findFirst())
        .map(StackWalker.StackFrame::getDeclaringClass)
        .orElse(null);
  }

  /** Whether another class than that of {@code context} may use a static field of {@code owner}. */
  static boolean isShared(Class<?> owner, ExtensionContext context) {
    return owner != null
        && (owner != context.getRequiredTestClass() || hasSubclass(owner, context));
  }

  private static boolean hasSubclass(Class<?> owner, ExtensionContext context) {
    CodeSource source = owner.getProtectionDomain().getCodeSource();
    if (source == null || source.getLocation() == null) {
      return false;
    }
    String root = source.getLocation().toString();
    Classes classes = store(context).get(root, Classes.class);
    if (classes == null) {
      classes = scan(root);
      store(context).put(root, classes);
    }
    return classes.all.stream().anyMatch(each -> each != owner && owner.isAssignableFrom(each));
  }

  private static Classes scan(String root) {
    try {
      return new Classes(
          ReflectionSupport.findAllClassesInClasspathRoot(
              URI.create(root), type -> true, name -> true));
    } catch (RuntimeException e) {
      System.getLogger("io.vigil")
          .log(System.Logger.Level.WARNING, "Cannot look for subclasses of tests in " + root, e);
      return new Classes(List.of());
    }
  }

  static void closeAtEnd(ExtensionContext context, Object key, AutoCloseable action) {
    store(context).put(key, new Resource(action));
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getRoot().getStore(NAMESPACE);
  }
}
