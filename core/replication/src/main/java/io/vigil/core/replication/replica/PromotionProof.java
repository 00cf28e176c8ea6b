package io.vigil.core.replication.replica;

/**
 * What a failover's successor says in {@code INFO replication} about its previous history. Redis
 * has no other way to show its promotion once its backlog has moved past it.
 */
final class PromotionProof {
  private static final String PREVIOUS_ID = "master_replid2:";
  private static final String FIRST_OWN_OFFSET = "second_repl_offset:";

  private String idLine = "";
  private String offsetLine = "";

  void read(String infoLine) {
    if (infoLine.startsWith(PREVIOUS_ID)) {
      idLine = infoLine;
    } else if (infoLine.startsWith(FIRST_OWN_OFFSET)) {
      offsetLine = infoLine;
    }
  }

  /** True if its own history begins exactly where these arguments of PSYNC ask to continue. */
  boolean continues(String id, String offset) {
    return idLine.equals(PREVIOUS_ID + id) && offsetLine.equals(FIRST_OWN_OFFSET + offset);
  }
}
