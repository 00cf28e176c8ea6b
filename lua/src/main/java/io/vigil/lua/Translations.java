package io.vigil.lua;

import io.vigil.lua.compiler.Prototype;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;

/**
 * The functions of an engine that are classes. A function becomes one when Lua code has called it
 * often or when it has run long; if there are too many, the oldest goes back to the interpreter's
 * loop. A script that is forgotten takes its classes with it.
 *
 * <p>Calls by the host do not count: a short script that calls a few native functions has nothing
 * to gain, however often it runs.
 */
final class Translations {
  /** Calls after which a function is worth a class. */
  private static final int USUAL_HEAT = 500;

  /** What a function gets that was running when the steps of a run were used up. */
  private static final int HEAT_OF_INTERRUPTION = 50;

  private static final int MOST_CLASSES = 500;
  private static final BytecodeCompiler COMPILER = BytecodeCompiler.forThisJvm();

  private final ArrayDeque<WeakReference<FunctionCode>> translated = new ArrayDeque<>();
  private int heat = USUAL_HEAT;
  private Background background = Background.AT_ONCE;

  void translateIn(Background host) {
    background = host;
  }

  /**
   * Sets after how many calls functions that are loaded from now on are worth a class; 0 makes
   * classes of all of them at once.
   */
  void translateAfter(int calls) {
    heat = calls;
  }

  FunctionCode of(Prototype prototype) {
    FunctionCode code = new FunctionCode(prototype, heat);
    if (heat == 0) {
      translateAll(code);
    }
    return code;
  }

  private void translateAll(FunctionCode code) {
    translate(code);
    for (FunctionCode inner : code.functions) {
      translateAll(inner);
    }
  }

  void called(FunctionCode code) {
    warm(code, 1);
  }

  void interrupted(FunctionCode code) {
    warm(code, HEAT_OF_INTERRUPTION);
  }

  private void warm(FunctionCode code, int by) {
    if (code.warm(by)) {
      translate(code);
    }
  }

  private void translate(FunctionCode code) {
    Prototype prototype = code.prototype;
    background.submit(() -> COMPILER.compile(prototype), made -> publish(code, made));
  }

  private void publish(FunctionCode code, Translated made) {
    if (made == null) {
      return; // too long for the JIT: the loop runs it as well as anybody
    }
    if (translated.size() == MOST_CLASSES) {
      FunctionCode oldest = translated.remove().get();
      if (oldest != null) {
        oldest.cool(heat);
      }
    }
    code.translated = made;
    translated.add(new WeakReference<>(code));
  }
}
