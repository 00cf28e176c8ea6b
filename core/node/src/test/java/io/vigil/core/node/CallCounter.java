package io.vigil.core.node;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Loads its own copy of core, in which every method counts its calls. Unlike a time, that count is
 * the same on every machine.
 */
public final class CallCounter extends ClassLoader {
  private static final ClassDesc SELF = ClassDesc.of(CallCounter.class.getName());
  private static final MethodTypeDesc ENTERED = MethodTypeDesc.of(CD_void, CD_String);
  private static final ThreadLocal<Map<String, Integer>> CALLS = new ThreadLocal<>();

  /** Where the tests' classes are, as opposed to the product's. */
  private final List<String> tests =
      Stream.of(CallCounter.class, ManualEnv.class)
          .map(type -> type.getProtectionDomain().getCodeSource().getLocation().getPath())
          .toList();

  public CallCounter() {
    super(CallCounter.class.getClassLoader());
  }

  /** How often {@code work} calls each method of the copy. */
  public static Map<String, Integer> callsOf(Runnable work) {
    Map<String, Integer> calls = new TreeMap<>();
    CALLS.set(calls);
    try {
      work.run();
    } finally {
      CALLS.remove();
    }
    return calls;
  }

  /** The first call of every method of the copy. */
  public static void entered(String method) {
    Map<String, Integer> calls = CALLS.get();
    if (calls != null) {
      calls.merge(method, 1, Integer::sum);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("io.vigil.core.") || name.equals(CallCounter.class.getName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded == null ? findClass(name) : loaded;
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    URL file = getResource(name.replace('.', '/') + ".class");
    if (file == null) {
      throw new ClassNotFoundException(name);
    }
    try (InputStream in = file.openStream()) {
      byte[] bytes = in.readAllBytes();
      boolean isTest = tests.stream().anyMatch(file.getPath()::contains);
      byte[] code = isTest ? bytes : instrument(bytes, name);
      return defineClass(name, code, 0, code.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private static byte[] instrument(byte[] bytes, String name) {
    ClassFile files = ClassFile.of();
    ClassModel model = files.parse(bytes);
    String prefix = name.substring(name.lastIndexOf('.') + 1) + ".";
    return files.transformClass(
        model,
        (type, member) -> {
          if (member instanceof MethodModel method) {
            String label = prefix + method.methodName().stringValue();
            type.transformMethod(
                method,
                (builder, part) -> {
                  if (part instanceof CodeModel code) {
                    builder.withCode(body -> count(body, label, code));
                  } else {
                    builder.with(part);
                  }
                });
          } else {
            type.with(member);
          }
        });
  }

  private static void count(CodeBuilder body, String label, CodeModel code) {
    body.ldc(body.constantPool().stringEntry(label)).invokestatic(SELF, "entered", ENTERED);
    code.forEach(body);
  }
}
