package io.vigil.core.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.link.RespLink;
import io.vigil.core.migrate.MigrateLinks.Kept;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import org.junit.jupiter.api.Test;

/** A connection is closed only while no migration uses it. */
final class MigrateLinksTest implements RespLink.Events {
  private static final Address TARGET = new Address("10.0.0.9", 7000);

  private final ManualEnv world = new ManualEnv();
  private final MigrateLinks links = new MigrateLinks(world.env(new MemoryDisk()), () -> false);

  @Override
  public void opened() {}

  @Override
  public void closed(String reason) {}

  private Kept connect(Address address) {
    Kept kept = links.connect(address, 1000, this);
    world.outgoing().getLast().accept();
    return kept;
  }

  @Test
  void aSecondMigrationToOneTargetLeavesTheFirstAlone() {
    Kept first = connect(TARGET);
    assertThat(links.reuse(TARGET, this)).isNull();
    Kept second = connect(TARGET);
    links.release(second);
    assertThat(first.link().isOpen()).isTrue();
    links.release(first);
    assertThat(links.count()).isEqualTo(1);
    assertThat(links.reuse(TARGET, this).link().isOpen()).isTrue();
  }

  @Test
  void onlyIdleConnectionsAreEvictedOrExpire() {
    Kept oldest = connect(TARGET);
    for (int port = 1; port <= 100; port++) {
      links.release(connect(new Address("10.0.0.8", port)));
    }
    assertThat(links.count()).isEqualTo(64);
    world.advanceMs(12_000);
    assertThat(links.count()).isEqualTo(1);
    assertThat(oldest.link().isOpen()).isTrue();
  }
}
