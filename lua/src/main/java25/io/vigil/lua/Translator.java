package io.vigil.lua;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_double;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import io.vigil.lua.compiler.Op;
import io.vigil.lua.compiler.Prototype;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a class of the JVM of a Lua function, so that the JIT compiles it by itself.
 *
 * <p>The interpreter's loop is one method for all scripts. The JIT compiles it by what it has seen,
 * and after some scripts that is everything: it no longer knows what comes next, nor what the
 * values are. A function's own class has its own profile, and its operands are constants:
 *
 * <pre>
 *   ADD 1 2 3     if (!ShortWay.add(s, n, base, 0x03020112)) { pc = 9; goto longWay; }
 *   JMP 12        goto at12;
 *   CALL 2 2 2    callee = Translated.call(...); ... if (!callee.run(...)) return false;
 *                 ...
 *   longWay:      interpreter.aside(t, f, pc); if something else is to run now, return false
 *   resume:       switch (f.pc) { 0: goto at0; 1: goto at1; ... }
 * </pre>
 *
 * <p>What an instruction does stands in {@link ShortWay} and {@link Interpreter#longWay}, once for
 * both. All that a script consists of stays on its thread's stack and frames, and steps are counted
 * at the same places. So errors, limits, coroutines and interruptions are the same whether a
 * function was translated or not, and it makes no difference when that happened.
 */
final class Translator {
  /** The JIT leaves longer methods alone. */
  private static final int LONGEST_METHOD_BYTES = 8000;

  /** With more words than this no function comes near that; it is not even tried. */
  private static final int MOST_WORDS = 500;

  private static final ClassDesc TRANSLATED = type(Translated.class);
  private static final ClassDesc INTERPRETER = type(Interpreter.class);
  private static final ClassDesc THREAD = type(LuaThread.class);
  private static final ClassDesc FRAME = type(Frame.class);
  private static final ClassDesc SHORT_WAY = type(ShortWay.class);
  private static final ClassDesc OBJECTS = CD_Object.arrayType();
  private static final ClassDesc NUMBERS = CD_double.arrayType();
  private static final MethodTypeDesc RUN =
      MethodTypeDesc.of(CD_boolean, INTERPRETER, THREAD, FRAME, CD_int);
  private static final MethodTypeDesc ASIDE = MethodTypeDesc.of(CD_boolean, THREAD, FRAME, CD_int);

  // Variables: first those of Translated.run
  private static final int RUNNER = 1;
  private static final int T = 2;
  private static final int F = 3;
  private static final int ROOM = 4;
  private static final int S = 5;
  private static final int N = 6;
  private static final int BASE = 7;
  private static final int OTHER = 8;

  private final Prototype prototype;
  private final int[] words;
  private final CodeBuilder code;

  /** Where each instruction begins; null for the words that belong to the one before. */
  private final Label[] starts;

  private final Label resume;
  private final Label longWay;
  private final Label somethingElse;

  private Translator(Prototype prototype, CodeBuilder code) {
    this.prototype = prototype;
    this.words = prototype.code();
    this.code = code;
    this.starts = new Label[words.length];
    this.resume = code.newLabel();
    this.longWay = code.newLabel();
    this.somethingElse = code.newLabel();
    for (int pc = 0; pc < words.length; pc += Op.length(words[pc])) {
      starts[pc] = code.newLabel();
    }
  }

  private static ClassDesc type(Class<?> of) {
    return of.describeConstable().orElseThrow();
  }

  /** The class of a function; null if it would be too long for the JIT. */
  static Translated translate(Prototype prototype) {
    if (prototype.code().length > MOST_WORDS) {
      return null;
    }
    ClassFile classFile = ClassFile.of();
    byte[] bytes =
        classFile.build(
            ClassDesc.of(Translator.class.getPackageName(), "LuaCode"),
            type ->
                type.withSuperclass(TRANSLATED)
                    .with(SourceFileAttribute.of(prototype.chunk()))
                    .withMethodBody(
                        ConstantDescs.INIT_NAME, ConstantDescs.MTD_void, 0, Translator::construct)
                    .withMethodBody(
                        "run", RUN, 0, body -> new Translator(prototype, body).translate()));
    MethodModel run = classFile.parse(bytes).methods().getLast();
    int length = run.findAttribute(Attributes.code()).orElseThrow().codeLength();
    return length > LONGEST_METHOD_BYTES ? null : define(bytes);
  }

  /** Loads a class that is gone when nobody refers to it any more. */
  private static Translated define(byte[] bytes) {
    try {
      Class<?> made = MethodHandles.lookup().defineHiddenClass(bytes, true).lookupClass();
      return made.asSubclass(Translated.class).getDeclaredConstructor().newInstance();
    } catch (ReflectiveOperationException problem) {
      throw new IllegalStateException("a translated function cannot be loaded", problem);
    }
  }

  private static void construct(CodeBuilder code) {
    code.aload(0)
        .invokespecial(TRANSLATED, ConstantDescs.INIT_NAME, ConstantDescs.MTD_void)
        .return_();
  }

  private void translate() {
    code.labelBinding(resume);
    loadStack();
    code.aload(F).getfield(FRAME, "base", CD_int).istore(BASE);
    List<SwitchCase> cases = new ArrayList<>();
    for (int pc = 0; pc < words.length; pc++) {
      if (starts[pc] != null) {
        cases.add(SwitchCase.of(pc, starts[pc]));
      }
    }
    code.aload(F).getfield(FRAME, "pc", CD_int);
    code.tableswitch(0, words.length - 1, starts[0], cases);
    for (int pc = 0; pc < words.length; pc += Op.length(words[pc])) {
      code.labelBinding(starts[pc]);
      code.lineNumber(prototype.lines()[pc]);
      instruction(pc);
    }
    code.labelBinding(longWay); // the number of the instruction is on the stack
    code.istore(OTHER).aload(RUNNER).aload(T).aload(F).iload(OTHER);
    code.invokevirtual(INTERPRETER, "aside", ASIDE);
    code.ifne(resume);
    code.labelBinding(somethingElse);
    code.iconst_0().ireturn();
  }

  /** The stack is another object when it has grown. */
  private void loadStack() {
    code.aload(T).getfield(THREAD, "values", OBJECTS).astore(S);
    code.aload(T).getfield(THREAD, "numbers", NUMBERS).astore(N);
  }

  private void instruction(int pc) {
    int i = words[pc];
    int op = i & 0xFF;
    switch (op) {
      case Op.MOVE -> plain("move", i, CD_void);
      case Op.LOADK -> constant(i);
      case Op.LOADBOOL -> plain("loadBoolean", i, CD_void);
      case Op.LOADNIL -> plain("loadNil", i, CD_void);
      case Op.GETUPVAL -> ofFrame("getUpvalue", i, CD_void);
      case Op.SETUPVAL -> ofFrame("setUpvalue", i, CD_void);
      case Op.GETCELL -> plain("getCell", i, CD_void);
      case Op.SETCELL -> plain("setCell", i, CD_void);
      case Op.NEWCELL -> plain("newCell", i, CD_void);
      case Op.NOT -> plain("not", i, CD_void);
      case Op.GETGLOBAL, Op.GETFIELD, Op.SELF, Op.GETTABLE, Op.SETFIELD, Op.SETTABLE ->
          access(pc, op);
      case Op.LEN -> mostly("length", pc);
      case Op.ADD -> mostly("add", pc);
      case Op.SUB -> mostly("subtract", pc);
      case Op.MUL -> mostly("multiply", pc);
      case Op.DIV, Op.MOD, Op.POW -> mostly("compute", pc);
      case Op.ADDK -> mostlyWithNumber("add", pc);
      case Op.SUBK -> mostlyWithNumber("subtract", pc);
      case Op.MULK -> mostlyWithNumber("multiply", pc);
      case Op.DIVK, Op.MODK, Op.POWK -> mostlyWithNumber("compute", pc);
      case Op.CALL -> call(pc);
      case Op.RETURN, Op.RETURN0, Op.RETURN1 -> {
        inTranslated("leave", pc, CD_boolean);
        code.ireturn();
      }
      case Op.TAILCALL -> { // which may begin this function anew
        step(pc);
        code.loadConstant(pc).goto_(longWay);
      }
      case Op.TFORCALL -> {
        step(pc);
        aside(pc);
      }
      case Op.JMP -> code.goto_(starts[i >>> 8]);
      case Op.LOOP -> {
        step(i >>> 8);
        code.goto_(starts[i >>> 8]);
      }
      default -> {
        if (Op.hasTarget(op)) {
          branch(pc, op, starts[words[pc + 1]]);
        } else {
          aside(pc);
        }
      }
    }
  }

  /** The instructions on entries of tables for which there is a short way. */
  private void access(int pc, int op) {
    int i = words[pc];
    switch (op) {
      case Op.GETGLOBAL -> {
        ofFrame("getGlobal", i, CD_boolean);
        orLongWay(pc);
      }
      case Op.GETFIELD -> {
        withObject("getField", i, i >>> 24, CD_boolean);
        orLongWay(pc);
      }
      case Op.SETFIELD -> {
        standBehind(pc);
        withObject("setField", i, i >>> 16 & 0xFF, CD_boolean);
        orLongWay(pc);
      }
      case Op.SELF -> {
        withObject("getMethod", i, i >>> 24, CD_boolean);
        orLongWay(pc);
      }
      case Op.GETTABLE -> mostly("getEntry", pc);
      case Op.SETTABLE -> {
        standBehind(pc);
        mostly("setEntry", pc);
      }
      default -> throw new IllegalStateException("instruction " + op);
    }
  }

  /** The instructions that have a target. */
  private void branch(int pc, int op, Label target) {
    int i = words[pc];
    boolean expected = (i & 0xFF00) != 0;
    switch (op) {
      case Op.JMPIF -> {
        plain("isTrue", i, CD_boolean);
        code.ifne(target);
      }
      case Op.JMPIFNOT -> {
        plain("isTrue", i, CD_boolean);
        code.ifeq(target);
      }
      case Op.EQ -> {
        plain("equal", i, CD_boolean);
        code.ifne(expected ? target : starts[pc + 2]);
        mostly("isFinal", pc);
        if (!expected) {
          code.goto_(target);
        }
      }
      case Op.EQK -> {
        withObject("equal", i, i >>> 24, CD_boolean);
        jumpIf(expected, target);
      }
      case Op.LT, Op.LE -> {
        mostly("areNumbers", pc);
        plain(op == Op.LT ? "less" : "lessOrEqual", i, CD_boolean);
        jumpIf(expected, target);
      }
      case Op.LTK, Op.LEK, Op.GTK, Op.GEK -> {
        mostly("isNumber", pc);
        withNumber("compare", i, i >>> 24, CD_boolean);
        jumpIf(expected, target);
      }
      case Op.FORPREP -> {
        aside(pc);
        code.goto_(target);
      }
      case Op.FORLOOP -> {
        plain("forLoop", i, CD_boolean);
        code.ifeq(starts[pc + 2]);
        step(words[pc + 1]);
        code.goto_(target);
      }
      case Op.TFORLOOP -> {
        plain("forEach", i, CD_boolean);
        code.ifne(target);
      }
      default -> throw new IllegalStateException("instruction " + op);
    }
  }

  private void jumpIf(boolean outcome, Label target) {
    if (outcome) {
      code.ifne(target);
    } else {
      code.ifeq(target);
    }
  }

  // Calls of ShortWay, one method for each kind of operands

  private void operands(int i) {
    code.aload(S).aload(N).iload(BASE).loadConstant(i);
  }

  private void plain(String name, int i, ClassDesc result) {
    operands(i);
    code.invokestatic(SHORT_WAY, name, MethodTypeDesc.of(result, OBJECTS, NUMBERS, CD_int, CD_int));
  }

  private void ofFrame(String name, int i, ClassDesc result) {
    operands(i);
    code.aload(F);
    code.invokestatic(
        SHORT_WAY, name, MethodTypeDesc.of(result, OBJECTS, NUMBERS, CD_int, CD_int, FRAME));
  }

  private void withObject(String name, int i, int constant, ClassDesc result) {
    operands(i);
    code.aload(F).getfield(FRAME, "constants", OBJECTS).loadConstant(constant).aaload();
    code.invokestatic(
        SHORT_WAY, name, MethodTypeDesc.of(result, OBJECTS, NUMBERS, CD_int, CD_int, CD_Object));
  }

  private void withNumber(String name, int i, int constant, ClassDesc result) {
    operands(i);
    code.loadConstant(prototype.numbers()[constant]);
    code.invokestatic(
        SHORT_WAY, name, MethodTypeDesc.of(result, OBJECTS, NUMBERS, CD_int, CD_int, CD_double));
  }

  /** An instruction that has a short way for most values. */
  private void mostly(String name, int pc) {
    plain(name, words[pc], CD_boolean);
    orLongWay(pc);
  }

  private void mostlyWithNumber(String name, int pc) {
    withNumber(name, words[pc], words[pc] >>> 24, CD_boolean);
    orLongWay(pc);
  }

  /** Goes on behind these instructions if there was a short way, which is on the stack. */
  private void orLongWay(int pc) {
    Label done = code.newLabel();
    code.ifne(done).loadConstant(pc).goto_(longWay).labelBinding(done);
  }

  private void constant(int i) {
    if (Double.isNaN(prototype.numbers()[i >>> 16])) {
      withObject("load", i, i >>> 16, CD_void);
    } else {
      withNumber("load", i, i >>> 16, CD_void);
    }
  }

  // What may end the method

  /** The frame says that the instruction is done, as errors want it. */
  private void standBehind(int pc) {
    code.aload(F).loadConstant(pc + 1).putfield(FRAME, "pc", CD_int);
  }

  /** Counts a step; if there are none left, the frame stands at {@code pc}. */
  private void step(int pc) {
    code.aload(RUNNER).aload(F).loadConstant(pc);
    code.invokevirtual(INTERPRETER, "step", MethodTypeDesc.of(CD_boolean, FRAME, CD_int));
    code.ifeq(somethingElse);
  }

  /** An instruction that always takes the long way, and goes on behind it. */
  private void aside(int pc) {
    code.aload(RUNNER).aload(T).aload(F).loadConstant(pc);
    code.invokevirtual(INTERPRETER, "aside", ASIDE);
    code.ifeq(somethingElse);
    loadStack();
  }

  private void call(int pc) {
    Label over = code.newLabel();
    Label goOn = code.newLabel();
    inTranslated("call", pc, TRANSLATED);
    code.astore(OTHER).aload(OTHER).ifnull(over);
    code.iload(ROOM).ifeq(somethingElse);
    code.aload(OTHER).aload(RUNNER).aload(T);
    code.aload(T).invokevirtual(THREAD, "frame", MethodTypeDesc.of(FRAME));
    code.iload(ROOM).iconst_1().isub();
    code.invokevirtual(TRANSLATED, "run", RUN);
    code.ifeq(somethingElse).goto_(goOn);
    code.labelBinding(over);
    code.aload(RUNNER).aload(T).aload(F);
    code.invokevirtual(INTERPRETER, "isAt", MethodTypeDesc.of(CD_boolean, THREAD, FRAME));
    code.ifeq(somethingElse);
    code.labelBinding(goOn);
    loadStack();
  }

  private void inTranslated(String name, int pc, ClassDesc result) {
    code.aload(RUNNER).aload(T).aload(F).loadConstant(words[pc]).loadConstant(pc);
    code.invokestatic(
        TRANSLATED, name, MethodTypeDesc.of(result, INTERPRETER, THREAD, FRAME, CD_int, CD_int));
  }
}
