package io.vigil.core.info;

import io.vigil.core.base.JsonObject;
import io.vigil.core.config.Settings;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a server outside a cluster or group sees: its primary, replicas and Sentinels. */
public record StandaloneStatus(Sessions sessions, Settings settings) implements DeploymentStatus {
  private static final Pattern SENTINEL_LINK = Pattern.compile("sentinel-([0-9a-f]{8})-cmd");

  @Override
  public void write(JsonObject out, InfoFields info) {
    String self = ":" + settings.linkPort();
    List<JsonObject> nodes = new ArrayList<>();
    String primary =
        info.has("master_host")
            ? NodeStatus.address(info.text("master_host"), info.number("master_port"))
            : null;
    if (primary != null) {
      nodes.add(
          NodeStatus.node(
              primary, "primary", info.is("master_link_status", "up") ? "up" : "unknown"));
    }
    JsonObject own = NodeStatus.node(self, primary == null ? "primary" : "replica", "up");
    nodes.add(NodeStatus.describe(own, info).put("self", true).putBytes("parent", primary));
    for (InfoFields replica : info.replicas()) {
      JsonObject other =
          NodeStatus.node(
              NodeStatus.address(replica.text("ip"), replica.number("port")), "replica", "up");
      nodes.add(NodeStatus.describeReplica(other, info, replica).put("parent", self));
    }
    sessions.forEach(session -> addSentinel(session, nodes));
    out.put("nodes", nodes);
  }

  /** A data node recognizes Sentinels only by the names of their connections. */
  public static void addSentinel(Session session, List<JsonObject> nodes) {
    String name =
        session.name() == null
            ? ""
            : new String(session.name().array(), StandardCharsets.ISO_8859_1);
    Matcher link = name.startsWith("sentinel-") ? SENTINEL_LINK.matcher(name) : null;
    if (link != null && link.matches()) {
      String address = session.connection().remoteAddress();
      nodes.add(
          NodeStatus.node(
                  address.substring(0, Math.max(0, address.lastIndexOf(':'))), "sentinel", "up")
              .put("name", "id " + link.group(1)));
    }
  }
}
