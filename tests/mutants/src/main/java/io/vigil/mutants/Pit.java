package io.vigil.mutants;

import io.vigil.mutants.Mutant.Kind;
import java.util.Collection;
import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.classinfo.CachingByteArraySource;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.classpath.ClassloaderByteArraySource;
import org.pitest.mutationtest.build.InterceptorParameters;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.config.PluginServices;
import org.pitest.mutationtest.config.ReportOptions;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;

/** Has PIT make the mutants of a class, and tells their kinds apart. */
final class Pit {
  private static final List<String> MUTATORS =
      List.of("REMOVE_CONDITIONALS", "CONDITIONALS_BOUNDARY", "VOID_METHOD_CALLS");

  /** PIT's filters for code that the compiler generates, and for lines that log. */
  private static final String FILTERS = ".*\\.intercept\\.(javafeatures|logging)\\..*";

  private static final List<String> COMPARISONS = List.of("", "<", "==", "<=", ">", "!=", ">=");

  private final ClassByteArraySource classes =
      new CachingByteArraySource(ClassloaderByteArraySource.fromContext(), 1000);
  private final Mutater mutater =
      new GregorMutater(
          classes, m -> !m.getName().equals("<clinit>"), Mutator.fromStrings(MUTATORS));
  private final List<MutationInterceptor> filters;

  Pit() {
    ReportOptions options = new ReportOptions();
    options.setLoggingClasses(List.of("io.vigil.core.env.Log", "io.vigil.core.base.Invariant"));
    var parameters = new InterceptorParameters(null, options, null, classes, null, null, null);
    filters =
        PluginServices.makeForContextLoader().findInterceptors().stream()
            .filter(factory -> factory.getClass().getName().matches(FILTERS))
            .map(factory -> factory.createInterceptor(parameters))
            .toList();
  }

  List<Mutant> mutantsOf(String className) {
    ClassTree type = ClassTree.fromBytes(original(className));
    Collection<MutationDetails> found = mutater.findMutations(type.name());
    for (MutationInterceptor filter : filters) {
      filter.begin(type);
      found = filter.intercept(found, mutater);
      filter.end();
    }
    return found.stream().map(details -> mutant(type, details)).toList();
  }

  byte[] original(String className) {
    return classes.getBytes(className).orElseThrow();
  }

  byte[] mutated(Mutant mutant) {
    return mutater.getMutation(mutant.details().getId()).getBytes();
  }

  private static Mutant mutant(ClassTree type, MutationDetails details) {
    MethodNode method = type.method(details.getId().getLocation()).orElseThrow().rawNode();
    int index = details.getInstructionIndex();
    long site = Probes.site(type.rawNode(), method, index);
    AbstractInsnNode changed = method.instructions.get(index);
    if (changed instanceof MethodInsnNode call) {
      return new Mutant(details, Kind.DELETED_CALL, site, Probes.ANY, "no call of " + call.name);
    }
    int jumpsOn = Probes.jumpsOn(changed.getOpcode());
    if (details.getMutator().contains("Boundary")) {
      String condition = condition(method, changed, Probes.EQUAL);
      return new Mutant(
          details, Kind.SHIFTED_BOUNDARY, site, Probes.EQUAL, "other branch at " + condition);
    }
    int differsOn = details.getMutator().endsWith("_IF") ? jumpsOn : Probes.ANY & ~jumpsOn;
    Kind kind =
        Operands.shortCircuits(method, (JumpInsnNode) changed, differsOn == jumpsOn)
            ? Kind.DROPPED_OPERAND
            : Kind.FORCED_CONDITION;
    return new Mutant(
        details, kind, site, differsOn, "never " + condition(method, changed, differsOn));
  }

  /** Enough of a condition to find it in its line. A boolean is compared with 0. */
  private static String condition(MethodNode method, AbstractInsnNode jump, int outcomes) {
    String comparison = " " + COMPARISONS.get(outcomes) + " ";
    AbstractInsnNode last = jump.getPrevious();
    if (last.getOpcode() >= Opcodes.LCMP && last.getOpcode() <= Opcodes.DCMPG) {
      return "_" + comparison + operand(method, last.getPrevious());
    }
    if (jump.getOpcode() >= Opcodes.IF_ICMPEQ && jump.getOpcode() <= Opcodes.IF_ACMPNE) {
      return "_" + comparison + operand(method, last);
    }
    return operand(method, last) + comparison + (jump.getOpcode() >= Opcodes.IFNULL ? "null" : "0");
  }

  private static String operand(MethodNode method, AbstractInsnNode value) {
    int at = method.instructions.indexOf(value);
    return switch (value) {
      case MethodInsnNode call -> call.name + "()";
      case FieldInsnNode field -> field.name;
      case VarInsnNode load ->
          method.localVariables.stream()
              .filter(local -> local.index == load.var)
              .filter(local -> method.instructions.indexOf(local.start) <= at)
              .filter(local -> method.instructions.indexOf(local.end) > at)
              .map(local -> local.name)
              .findFirst()
              .orElse("_");
      default -> "_";
    };
  }
}
