package io.vigil.core.base;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The script in which the replication stream carries a command that Redis 7.0 does not know. */
public final class ScriptWrapper {
  private static final byte[] EVAL = "EVAL".getBytes(US_ASCII);
  private static final byte[] SCRIPT = "redis.pcall(unpack(ARGV))".getBytes(US_ASCII);
  private static final byte[] ONE = "1".getBytes(US_ASCII);
  private static final int WRAPPER_WORDS = 4;

  private ScriptWrapper() {}

  private static boolean isWrapper(Arguments eval) {
    int from = eval.offset(1);
    return eval.is(2, "1")
        && Arrays.equals(eval.array(1), from, from + eval.length(1), SCRIPT, 0, SCRIPT.length);
  }

  /** The command in such a script, as a view; any other effect is returned as it is. */
  public static Arguments unwrap(Arguments effect) {
    if (effect.count() <= WRAPPER_WORDS || !effect.is(0, "EVAL") || !isWrapper(effect)) {
      return effect;
    }
    Arguments command = new Arguments();
    command.immutable(effect.isImmutable());
    for (int i = WRAPPER_WORDS; i < effect.count(); i++) {
      command.add(effect.array(i), effect.offset(i), effect.length(i));
    }
    return command;
  }

  public static byte[][] wrap(byte[] key, List<byte[]> words) {
    List<byte[]> script = new ArrayList<>(List.of(EVAL, SCRIPT, ONE, key));
    script.addAll(words);
    return script.toArray(byte[][]::new);
  }
}
