package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/** The verbs of REPLCONF, which access control and the command's handler both look up. */
public final class ReplconfVerbs {
  /** What a user needs beyond the right to REPLCONF, which every replica's user has. */
  public enum Right {
    NONE,
    /** PSYNC. */
    REPLICA,
    /** REPLICAOF or SLAVEOF, which is also enough by itself. */
    SENTINEL,
    /** ACL SETUSER, ACL DELUSER and CONFIG SET. */
    ADMIN
  }

  /**
   * @param isOption it takes one value, and another verb may follow
   * @param handler also gets the verb's index
   */
  public record Verb(
      String name, Right right, boolean isOption, ObjIntConsumer<CommandContext> handler) {}

  private final List<Verb> all = new ArrayList<>();

  public List<Verb> all() {
    return all;
  }

  /** Null unless the word is a listed verb. */
  public Verb find(Arguments words, int index) {
    for (int i = 0; i < all.size(); i++) {
      if (words.is(index, all.get(i).name)) {
        return all.get(i);
      }
    }
    return null;
  }
}
