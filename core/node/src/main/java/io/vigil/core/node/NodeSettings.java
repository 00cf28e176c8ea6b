package io.vigil.core.node;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.EventRules;
import io.vigil.core.config.Settings;
import io.vigil.core.execution.EventStreams;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.EventStore;
import io.vigil.core.replication.backlog.BacklogSize;
import io.vigil.core.session.ClientSettings;
import io.vigil.core.type.builtin.BuiltinTypes;

/** What a node does on CONFIG SET. Most directives need nothing here: they are read where used. */
final class NodeSettings {
  private NodeSettings() {}

  static void bind(Node node) {
    ConfigRegistry registry = node.observed.config;
    registry.follow(() -> derive(node, node.settings));
    bindEventStreams(node, registry);
    registry.onChange(
        "maxclients", () -> ClientSettings.tooManyClients(node.settings, node.env.host()));
    registry.onChange("appendonly", () -> applyAppendOnly(node));
    registry.onChange("oom-score-adj", node.outOfMemoryScore::apply);
    registry.onChange("oom-score-adj-values", node.outOfMemoryScore::apply);
    registry.onChange("vigil-script-memory", node.scripting::limitMemory);
    registry.afterChange("save", new SaveSwitch(node));
    registry.afterChange("maxmemory", node.eviction::limitChanged);
    registry.afterChange("requirepass", node.access()::applyRequiredPassword);
    registry.afterChange("vigil-group-durability", node.settings::durabilityChanged);
    registry.afterChange("aof-disable-auto-gc", node.aof::deleteHistory);
  }

  private static void bindEventStreams(Node node, ConfigRegistry registry) {
    EventStore store = BuiltinTypes.eventStore(node.keyspace.database(0), node.propagation);
    EventStreams streams =
        new EventStreams(node.services, node.keyspace, node.propagation, node.loading, store);
    streams.bind(node.effects::eventStreamChanged, node.core::serveBetweenCommands);
    registry.follow(() -> node.effects.streams(streams.refresh() ? streams : null));
    registry.onChange(EventRules.NAME, streams::objection);
  }

  private static void derive(Node node, Settings settings) {
    node.keyspace.settings().refresh();
    node.events.classes(node.keyspace.settings().notifyClasses);
    BacklogSize.update(settings, node.sessions.budget(), node.stream);
    node.loading.keyDelayMicros(settings.keyLoadDelayMicros.getInt());
    node.loading.youngBytes(settings.loadingProcessEventsIntervalBytes.get());
    node.primary().refreshRequiredReplicas();
    node.replication.lease.needed(settings.vigilMinSentinelsToWrite.getInt());
    node.replication.inSync.refresh();
    node.services.tracking().maxKeys(settings.trackingTableMaxKeys.get());
    node.roleEffects.apply();
  }

  /** {@code CONFIG SET save ""} means no files, so it suspends an AOF that is only a default. */
  private static final class SaveSwitch implements Runnable {
    private final Node node;
    private boolean suspended;

    SaveSwitch(Node node) {
      this.node = node;
    }

    @Override
    public void run() {
      Settings settings = node.settings;
      boolean saves = !settings.savePoints.get().isEmpty();
      if (node.loading.isActive() || !settings.appendOnly.isImplied()) {
        return;
      }
      if (!saves && Persistence.hasDefaultAof(settings)) {
        suspended = true;
        settings.appendOnly.imply("no", false);
        node.aof.recorder.turnOff();
      } else if (saves && suspended && node.aof.turnOn()) {
        suspended = false;
        settings.appendOnly.imply("yes", false);
      }
    }
  }

  private static String applyAppendOnly(Node node) {
    if (!node.settings.appendOnly.get()) {
      node.aof.recorder.turnOff();
    } else if (!node.aof.isEnabled() && !node.aof.turnOn()) {
      return "Unable to turn on AOF. Check server logs.";
    }
    return null;
  }
}
