// The header and the banners always cover the whole deployment, also when the page is narrowed.

import { shardLink } from "./deployment.js";
import { doctorBadge } from "./doctor.js";
import { address, byId, clock, el, render } from "./view.js";

const MODES = { sentinel: "Sentinel", cluster: "Cluster node", group: "Group node", standalone: "Server" };
const ANSWERS = { degraded: "no", down: "no, and it is not serving", unknown: "unknown" };
const MAX_STANDBY_LAG_MS = 2000;

/** That of `vigil status`; undefined until the doctor has seen the nodes that are down now. */
function verdictOf({ mode, doctor, nodes }) {
  if (mode !== "group" || !doctor) return undefined;
  const verdict = doctor.overview?.status ?? "unknown";
  const outdated = nodes.some((node) => node.state === "down" && node.row?.role !== "unreachable");
  return verdict === "ok" && outdated ? undefined : verdict;
}

function consistencyBadge({ consensus, shards, nodes }) {
  if (!consensus) {
    const waits = nodes.some((node) => node.inSyncReplicas !== undefined);
    return waits ? el("span.badge.info", "Synchronous replication") : el("span.badge", "Asynchronous replication");
  }
  const { voters, online } = shards ? {} : consensus;
  const detail = voters ? ` · ${online === undefined ? "" : `${online} of `}${voters} voters` : "";
  return el(`span.badge.${online < voters ? "warn" : "info"}`, `Strong consistency${detail}`);
}

function switchObstacles({ sites, shards, doctor }) {
  const reported = (shards && doctor?.overview?.switchObstacles) || [];
  return reported.length === 0 && sites?.switchObstacle ? [`${sites.switchObstacle}.`] : reported;
}

function siteBanner(status) {
  if (status.sites?.canForce) {
    const { site } = status.nodes.find((node) => node.self) ?? { site: status.sites.standby };
    return el(
      "div.banner",
      el("b", `The site ${site} hears no primary, and does not take over by itself.`),
      el("p", "The other site may only be cut off, and still serve. If it is lost, keep clients away from it and send this node:"),
      el("code", `CONSISTENCY SWITCH ${site} FORCE`),
    );
  }
  const obstacles = status.nodes.some((node) => node.role === "primary") ? switchObstacles(status) : [];
  return obstacles.length > 0 && el("div.banner", el("b", "Can switch sites now: no"), obstacles.map((each) => el("p", each)));
}

/** With shards, the doctor's report adds the others, and the largest lag counts. */
function siteBadges(status) {
  const { sites, shards, doctor } = status;
  const switchable = !shards || doctor?.overview?.canSwitchSites;
  const all = [sites, ...((shards && doctor?.overview?.sites) || [])].filter(Boolean);
  if (all.length === 0) return [];
  const names = (field) => [...new Set(all.map((each) => each[field]).filter(Boolean))];
  const [active, [wanted]] = [names("active"), names("switchingTo")];
  const lagMs = Math.max(...all.map((each) => each.lagMs));
  return [
    el(`span.badge.${wanted || active.length > 1 ? "warn" : "info"}`, wanted ? `Switching to ${wanted}` : `Active site ${active.join(", ")}`),
    el(`span.badge.${lagMs > MAX_STANDBY_LAG_MS ? "warn" : "good"}`, `Standby ${names("standby").join(", ")} · ${(lagMs / 1000).toFixed(1)} s behind`),
    !wanted && (switchObstacles(status).length > 0 ? el("span.badge.warn", "Cannot switch sites") : switchable && el("span.badge.good", "Ready to switch sites")),
  ];
}

function failoverBadge({ failovers, quorum, obstacle, doctor, shards }, verdict) {
  if (verdict === "down") return el("span.badge.bad", shards ? "A shard is not serving" : "Not serving");
  if (obstacle || verdict === "degraded") return el("span.badge.bad", shards ? "A shard cannot fail over" : "Cannot fail over");
  if (failovers?.some((each) => each.outcome === "running")) return el("span.badge.warn", "Failover pending");
  if (shards && !verdict) return el("span.badge", "Examining…");
  if (shards && verdict === "unknown") return el("span.badge.warn", "Not all shards could be examined");
  return quorum && doctor?.status !== "critical" && el("span.badge.good", "Ready to fail over");
}

function copyBadge({ singleCopy, nodes }) {
  if (!singleCopy) return false;
  const copies = nodes.length > 3 ? "Writes may be in one site only" : "Writes have one copy";
  return nodes.some((node) => node.role === "primary") ? el("span.badge.warn", copies) : el("span.badge.bad", "Waiting for the only current copy");
}

function banners({ problem, consensus, obstacle, doctor, shards, nodes }, verdict) {
  // A node that fails during an examination leaves the doctor unsure, but not the live view.
  const reasons = (ANSWERS[verdict] && !(obstacle && verdict === "unknown") && doctor.overview?.reasons) || [];
  const unhealthy = problem || consensus?.problem;
  // The doctor writes "db1:6379: It cannot …" where the node itself writes "db1:6379 cannot …".
  const isRepeated = (reasons.length > 0 ? reasons : [obstacle]).some((each) => each?.replace(": It ", " ").includes(unhealthy));
  const where = shards ? ` in shard ${nodes.find((node) => node.self)?.shard}` : "";
  return [
    unhealthy && !isRepeated && el("p.banner", `${shards ? "This node is unhealthy" : "Unhealthy"}: ${unhealthy}`),
    reasons.length > 0
      ? el("div.banner", el("b", `Can lose a node now: ${ANSWERS[verdict]}`), reasons.map((each) => el("p", each)))
      : obstacle && el("p.banner", `A failover${where} would fail. ${obstacle}.`),
  ];
}

function subject({ group, groups = [], shards, shard }, viewer) {
  if (shard) return [shardLink("", `All ${shards.length} shards`), " › ", el("bdi", `shard ${shard}`)];
  if (shards) return `All ${shards.length} shards`;
  return groups.length < 2 && el("bdi", group ?? viewer);
}

export function showHeader(status, previous) {
  const { nodes, groups = [] } = status;
  const self = nodes.find((node) => node.self);
  const viewer = `${self?.role === "witness" ? "Witness" : MODES[status.mode]} ${self ? address(self.address) : ""}`;
  const up = nodes.filter((node) => node.state === "up").length;
  const verdict = verdictOf(status);
  document.title = `${status.group ?? viewer} · Vigil`;
  render(byId("subject"), subject(status, viewer));
  render(byId("groups"), groups.map((name) => new Option(name, name)));
  byId("groups").hidden = groups.length < 2;
  if (status.group !== previous?.group) byId("groups").value = status.group;
  render(
    byId("badges"),
    nodes.length > 0 && [
      failoverBadge(status, verdict),
      copyBadge(status),
      doctorBadge(status.doctor),
      el(`span.badge.${up < nodes.length ? "warn" : "good"}`, `${up} of ${nodes.length} nodes up`),
      consistencyBadge(status),
      ...siteBadges(status),
    ],
  );
  render(byId("problems"), siteBanner(status), banners(status, verdict));
  byId("footer").textContent = `Seen from ${viewer} · Vigil ${status.version} · updated ${clock(Date.now())}`;
}
