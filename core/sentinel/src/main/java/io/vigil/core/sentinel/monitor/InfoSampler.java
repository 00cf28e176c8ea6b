package io.vigil.core.sentinel.monitor;

import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.Objects;

/** Fetches a data node's INFO for the console. The Sentinel's decisions never see these replies. */
public final class InfoSampler {
  private static final long PERIOD_MS = 800;
  private static final long FRESH_MS = 3_000;

  /** A node that falls behind gets no more requests, which leaves its link to PING and orders. */
  private static final int MAX_PENDING = 6;

  private final DataNode node;
  private long askedMs = Long.MIN_VALUE / 2;
  private long receivedMs;
  private InstanceLink source;
  private String commandStats = "";
  private InfoFields fields;

  InfoSampler(DataNode node) {
    this.node = node;
  }

  public void refresh(boolean withCommandStats) {
    InstanceLink link = node.link;
    long nowMs = node.sentinel.nowMs();
    if (nowMs - askedMs < PERIOD_MS || !node.takesOrders() || link.pendingCommands > MAX_PENDING) {
      return;
    }
    askedMs = nowMs;
    if (withCommandStats) {
      link.send(
          reply -> commandStats = reply instanceof Reply.Bulk bulk ? bulk.text() : "",
          node.command("INFO"),
          "commandstats");
    }
    link.send(
        reply -> {
          if (reply instanceof Reply.Bulk bulk) {
            fields = InfoFields.parse(bulk.text() + "\r\n" + commandStats);
            receivedMs = node.sentinel.nowMs();
            source = link;
          }
        },
        node.command("INFO"));
  }

  private boolean isFresh() {
    return source == node.link && node.sentinel.nowMs() - receivedMs < FRESH_MS;
  }

  /** The latest sample, or else the Sentinel's own last INFO. */
  public InfoFields info() {
    return isFresh() ? fields : InfoFields.parse(Objects.requireNonNullElse(node.info, ""));
  }

  /** Null without a recent reply. */
  public ChartSample sample() {
    return isFresh() ? ChartSample.of(node.address.joined(), fields, receivedMs) : null;
  }
}
