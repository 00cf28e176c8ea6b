package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;

/** Is notified of what happens in a group, and influences no decision. */
public interface GroupObserver {
  void event(String event, Instance about, String text);

  /** {@code voter} is the group's primary for this Sentinel's own vote. */
  void voted(Instance voter, String leaderId);

  void switched(Address target);
}
