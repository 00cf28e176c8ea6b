package io.vigil.mutants;

import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Finds the operands of {@code &&} and {@code ||} in bytecode: jumps that share a destination. */
final class Operands {
  private Operands() {}

  /** True if this branch decides a compound condition, so that removing it drops an operand. */
  static boolean shortCircuits(MethodNode method, JumpInsnNode jump, boolean taken) {
    AbstractInsnNode exit = destination(jump, taken);
    return jumpsOfStatement(method, jump).stream()
        .filter(other -> other != jump)
        .anyMatch(other -> destination(other, true) == exit || destination(other, false) == exit);
  }

  private static List<JumpInsnNode> jumpsOfStatement(MethodNode method, JumpInsnNode jump) {
    List<JumpInsnNode> jumps = new ArrayList<>();
    for (AbstractInsnNode each : method.instructions) {
      if (Probes.jumpsOn(each.getOpcode()) != 0) {
        jumps.add((JumpInsnNode) each);
      } else if (endsStatement(each)) {
        if (jumps.contains(jump)) {
          break;
        }
        jumps.clear();
      }
    }
    return jumps;
  }

  /** ASTORE does not count, because a pattern binds its variable in the middle of a condition. */
  private static boolean endsStatement(AbstractInsnNode node) {
    int code = node.getOpcode();
    return (code >= Opcodes.ISTORE && code <= Opcodes.POP2 && code != Opcodes.ASTORE)
        || (code >= Opcodes.GOTO && code <= Opcodes.RETURN)
        || code == Opcodes.PUTFIELD
        || code == Opcodes.ATHROW
        || (node instanceof MethodInsnNode call
            && call.desc.endsWith(")V")
            && !call.name.equals("<init>"));
  }

  private static AbstractInsnNode destination(JumpInsnNode jump, boolean taken) {
    AbstractInsnNode node = taken ? jump.label : jump.getNext();
    while (node.getOpcode() < 0) { // Labels, line numbers and frames
      node = node.getNext();
    }
    return node;
  }
}
