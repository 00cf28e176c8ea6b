package io.vigil.core.persist.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ManualEnv;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoadStateTest {
  private final ManualEnv world = new ManualEnv();
  private final LoadState state = new LoadState(world, world);
  private final List<String> events = new ArrayList<>();

  @BeforeEach
  void listen() {
    state.onEnd(() -> events.add("ended"));
    state.onGrown(() -> events.add("clients released"));
    state.youngBytes(100);
  }

  @ParameterizedTest
  @CsvSource({"99, 3000", "100, 200"})
  void eachLoadHoldsClientsForItsOwnTime(long loadedBytes, long heldMs) {
    state.begin(0, false);
    state.end();
    state.begin(0, false);
    world.advanceMs(50);
    events.clear();
    state.begin(0, false);
    state.progress(loadedBytes);
    world.advanceMs(heldMs - 1);
    assertThat(state.isYoung()).isTrue();
    world.advanceMs(1);
    assertThat(state.isYoung()).isFalse();
    state.stopHoldingClients();
    assertThat(events).containsExactly("clients released");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoadEndsOnceAndBeforeClientsContinue(boolean besideOldData) {
    state.ownFiles(true);
    state.begin(0, besideOldData);
    assertThat(state.isAsync()).isEqualTo(besideOldData).isNotEqualTo(state.isLoading());
    state.end();
    state.end();
    assertThat(events).containsExactly("ended", "clients released");
    assertThat(
            List.of(state.isAsync(), state.isLoading(), state.isYoung(), state.isLoadingOwnFiles()))
        .containsOnly(false);
  }

  @Test
  void quickStepsGrowExceptInSlowMotion() {
    for (int i = 0; i < 100; i++) {
      state.stepped(world.monotonicNanos());
    }
    assertThat(state.stepBytes()).isEqualTo(64 * 1024);
    state.keyDelayMicros(1);
    assertThat(state.stepBytes()).isEqualTo(1024);
  }
}
