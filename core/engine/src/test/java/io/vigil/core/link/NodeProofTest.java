package io.vigil.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeProofTest {
  private final Random random = new Random(1);
  private final ProofKeys crypto = new ProofKeys();
  private final NodeKey own = NodeKey.generate(random::nextBytes);
  private final NodeKey peer = NodeKey.generate(random::nextBytes);

  @ParameterizedTest
  @CsvSource({
    "true, ours, 7, fresh, 7",
    "false, ours, 7, fresh, 0",
    "true, other, 7, fresh, 0",
    "true, ours, 6, fresh, 0",
    "true, ours, 7, earlier, 0"
  })
  void onlyATrustedNodeOfTheGroupCanAnnounceAPromotion(
      boolean trusted, String group, long signedEpoch, String nonce, long believed) {
    Set<String> keys = trusted ? Set.of(peer.publicKey()) : Set.of();
    NodeProof.Secrets secrets = new NodeProof.Secrets("default", null, List.of(own), keys);
    NodeProof proof = new NodeProof(secrets, crypto, "fresh", new Address("w", 1), "w:1");
    String challenge = "CHALLENGE n - " + peer.publicKey();
    proof.next("+" + challenge);
    String transcript = proof.hello().replace("fresh", nonce) + "\n" + challenge;
    String mac =
        crypto.sign(peer, own.publicKey(), NodeProof.notice(group, signedEpoch, transcript));

    proof.next("-WRONGPASS No. FORCED 7 " + mac);

    assertThat(proof.forcedEpoch("ours")).isEqualTo(believed);
    assertThat(proof.problem()).isEqualTo("WRONGPASS No.");
    assertThat(proof.isAdmitted()).isFalse();
  }
}
