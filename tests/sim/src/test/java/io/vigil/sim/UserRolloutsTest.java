package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The oracle here is a lone server that shares nothing. UserRolloutsIT asks Redis. */
@Tag("slow")
class UserRolloutsTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(3, 5);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void usersEndUpAsTheFilesSay(long seed) {
    assertThat(new UserRollouts(seed, UserRolloutsTest::allowedAlone).run()).isNull();
  }

  private static Set<String> allowedAlone(UserRollouts.Version version) {
    Scenario scenario = new Scenario(1);
    SimMachine server =
        UserRollouts.install(scenario.server("10.0.0.1").kill(), "", version).start();
    scenario.run(100);
    return UserRollouts.allowedBy(server.connect()::call);
  }
}
