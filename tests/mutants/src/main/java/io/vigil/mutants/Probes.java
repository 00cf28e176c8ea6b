package io.vigil.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Records which calls a test makes, and how the operands of each condition compare. A test that
 * never finds {@code a == b} cannot tell {@code a < b} from {@code a <= b}, so it need not run for
 * that mutant.
 */
public final class Probes {
  static final int LESS = 1;
  static final int EQUAL = 2;
  static final int GREATER = 4;
  static final int ANY = LESS | EQUAL | GREATER;

  private static final List<Long> SITES = new ArrayList<>();
  private static final byte[] OUTCOMES = new byte[1 << 20];

  private Probes() {}

  public static void compare(int a, int b, int probe) {
    OUTCOMES[probe] |= (byte) (a < b ? LESS : a == b ? EQUAL : GREATER);
  }

  public static void compare(Object a, Object b, int probe) {
    OUTCOMES[probe] |= (byte) (a == b ? EQUAL : GREATER);
  }

  /** Identifies an instruction. The low bits are zero, and leave room for its outcomes. */
  static long site(ClassNode type, MethodNode method, int index) {
    long place =
        type.name.hashCode() * 0x9E3779B97F4A7C15L + (method.name + method.desc).hashCode();
    return (place * 0x9E3779B97F4A7C15L + index) << 3;
  }

  /** The sites reached since the last call, with their outcomes, in ascending order. */
  static synchronized long[] drain() {
    LongStream.Builder reached = LongStream.builder();
    for (int probe = 0; probe < SITES.size(); probe++) {
      if (OUTCOMES[probe] != 0) {
        reached.add(SITES.get(probe) | OUTCOMES[probe]);
        OUTCOMES[probe] = 0;
      }
    }
    return reached.build().sorted().toArray();
  }

  /** The outcomes with which an instruction jumps, or 0 if it is no conditional jump. */
  static int jumpsOn(int opcode) {
    return switch (opcode) {
      case Opcodes.IFEQ, Opcodes.IF_ICMPEQ, Opcodes.IF_ACMPEQ, Opcodes.IFNULL -> EQUAL;
      case Opcodes.IFNE, Opcodes.IF_ICMPNE, Opcodes.IF_ACMPNE, Opcodes.IFNONNULL -> LESS | GREATER;
      case Opcodes.IFLT, Opcodes.IF_ICMPLT -> LESS;
      case Opcodes.IFLE, Opcodes.IF_ICMPLE -> LESS | EQUAL;
      case Opcodes.IFGT, Opcodes.IF_ICMPGT -> GREATER;
      case Opcodes.IFGE, Opcodes.IF_ICMPGE -> GREATER | EQUAL;
      default -> 0;
    };
  }

  static synchronized byte[] insertInto(byte[] classFile) {
    ClassNode type = new ClassNode();
    new ClassReader(classFile).accept(type, 0);
    for (MethodNode method : type.methods) {
      AbstractInsnNode[] code = method.instructions.toArray();
      for (int i = 0; i < code.length; i++) {
        boolean isVoidCall = code[i] instanceof MethodInsnNode call && call.desc.endsWith(")V");
        if (isVoidCall || jumpsOn(code[i].getOpcode()) != 0) {
          method.instructions.insertBefore(code[i], probe(code[i].getOpcode(), SITES.size()));
          SITES.add(site(type, method, i));
        }
      }
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.accept(writer);
    return writer.toByteArray();
  }

  private static InsnList probe(int opcode, int number) {
    boolean withNull = opcode == Opcodes.IFNULL || opcode == Opcodes.IFNONNULL;
    boolean objects = withNull || opcode == Opcodes.IF_ACMPEQ || opcode == Opcodes.IF_ACMPNE;
    InsnList code = new InsnList();
    if (opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE) {
      code.add(new InsnNode(Opcodes.DUP2));
    } else {
      code.add(new InsnNode(jumpsOn(opcode) == 0 ? Opcodes.ICONST_0 : Opcodes.DUP));
      code.add(new InsnNode(withNull ? Opcodes.ACONST_NULL : Opcodes.ICONST_0));
    }
    code.add(new LdcInsnNode(number));
    String owner = Type.getInternalName(Probes.class);
    String signature = objects ? "(Ljava/lang/Object;Ljava/lang/Object;I)V" : "(III)V";
    code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, owner, "compare", signature));
    return code;
  }
}
