/*
 * The default commit rule under Sentinel and in a cluster (docs/adr/0040-in-sync-replicas.md). Run it with ./check.
 *
 * The steps of a primary have the names of the methods of InSyncRule. Any step may be delayed for ever, so every
 * combination of partitions, freezes and lost connections is included. Nodes and managers restart with their files.
 * One thing must hold: the node that the latest configuration names has every acknowledged write.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample. The first five give the rules of 0.10.0.
 */
#define BOUND_AT_START     1   /* a restarted primary waits for a quorum, although no manager has spoken yet */
#define RESETS_PROVE_NOTHING 2 /* a manager does not count as informed because its connections are reset */
#define STOPS_PROVE_NOTHING 3  /* nor because it has really stopped */
#define BOUND_AT_PROMOTION 4   /* a promoted node waits for a quorum, however long that takes */
#define VOTES_LAST         5   /* a manager confirms nothing until a configuration has superseded its vote */
#define STORED_FIRST       6   /* it confirms only a set that is on its disk */
#define MEMBERS_ONLY       7   /* only a member takes over, even if another replica is as far */
#define INHERITED_SET      8   /* a set holds until the successor has published one */
#define NEWEST_CANDIDATE   9   /* a Sentinel votes only for one whose configuration and set are as new as its own */
#define EPOCH_IN_VERSION   10  /* under Sentinel, the sets of a later configuration have higher versions */
#define NO_OLDER_SOURCE    11  /* a replica that may have later writes is served only after a confirmation */
#define REELECTION         12  /* a cluster's primary supersedes a vote only with the votes of its managers */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#ifndef NODES
#define NODES 2
#endif
/* In a cluster, the managers are the primaries of the other shards. */
#ifndef MANAGERS
#ifdef CLUSTER
#define MANAGERS 2
#else
#define MANAGERS 3
#endif
#endif
#ifndef EPOCHS
#define EPOCHS 2
#endif
#ifndef SETS
#define SETS 2
#endif
#ifndef WRITES
#define WRITES 1
#endif
#ifndef RESTARTS
#define RESTARTS 1
#endif

#ifdef CLUSTER
#define CONFIGURATION(n) node[n].claim
#define QUORUM ((MANAGERS + 1) / 2)
#define MAJORITY ((MANAGERS + 1) / 2 + 1)
#else
#define CONFIGURATION(n) (node[n].version / 8)
#define QUORUM (MANAGERS / 2 + 1)
#endif

#define ALL(count) ((1 << (count)) - 1)
#define BIT(i) (1 << (i))
#define IN(i, mask) (((mask) >> (i)) & 1)
#define COUNT(mask) (IN(0, mask) + IN(1, mask) + IN(2, mask) + IN(3, mask))
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define FLOOR(epoch) (RULE(EPOCH_IN_VERSION) -> (epoch) * 8 : 0)

typedef Node {
  byte source;  /* itself on a primary */
  byte data;    /* one bit for each write */
  byte epoch;   /* of the promotion that began its history */
  byte claim;   /* in a cluster: the epoch under which it claims the slots */
  /* On a primary. */
  byte members, leaving, version, confirmations;
  bool unconfirmed, published;
  byte pending, acknowledgedBy;
  byte leastEpoch
}
Node node[NODES];

typedef Manager {
  byte epoch, primary, voted;
  byte members, version;
  byte leads, chosen;  /* a Sentinel: the epoch that it has won, and one more than the node that it has promoted */
  byte diskMembers, diskVersion;  /* only without STORED_FIRST */
  bool stopped
}
Manager manager[MANAGERS];

byte acknowledged, writes, sets, restarts;
byte latestEpoch, latestPrimary;

#define LEADS(n) (node[n].source == (n))
#define AWAITED(n) (node[n].members | node[n].leaving)
#define NAMES(m, n) (manager[m].primary == (n) && !manager[m].stopped)
#define HAS_OPEN_VOTE(m) (manager[m].voted > manager[m].epoch)

/* ---- a primary */

inline begin(n, bound) {
  node[n].members = 0; node[n].leaving = 0; node[n].confirmations = 0; node[n].published = false;
  node[n].pending = 0; node[n].acknowledgedBy = 0; node[n].leastEpoch = 0;
  node[n].unconfirmed = bound
}

inline publish(n) {
  sets++;
  node[n].version++;
  node[n].published = true;
  node[n].confirmations = 0
}

inline admit(n, r) {
  node[n].members = node[n].members | BIT(r);
  node[n].leaving = node[n].leaving & ~BIT(r);
  publish(n)
}

inline remove(n, r) {
  node[n].members = node[n].members & ~BIT(r);
  node[n].leaving = node[n].leaving | BIT(r);
  publish(n)
}

inline doubt(n) {
  node[n].unconfirmed = true;
  publish(n)
}

inline confirmed(n) {
  node[n].leaving = 0;
  node[n].unconfirmed = false;
  node[n].epoch = MAX(node[n].leastEpoch, (CONFIGURATION(n) > node[n].epoch -> CONFIGURATION(n) + 1 : node[n].epoch));
  node[n].leastEpoch = 0
}

#define MAY_ACKNOWLEDGE(n) (!node[n].unconfirmed && (AWAITED(n) & ~node[n].acknowledgedBy) == 0)
#define IS_RIVAL(n, r) (RULE(NO_OLDER_SOURCE) && (node[r].epoch > node[n].epoch || \
    ((node[r].epoch == node[n].epoch || node[n].unconfirmed) && !IS_AS_FAR(n, r))))

inline promote(n, won) {
  if
  :: !LEADS(n) -> node[n].source = n; begin(n, RULE(BOUND_AT_PROMOTION))
  :: else
  fi;
  node[n].epoch = MAX(node[n].epoch, won)
}

inline configured(won, n) {
  if
  :: won > latestEpoch -> latestEpoch = won; latestPrimary = n
  :: else
  fi
}

/* ---- a manager */

inline adopt(m, later, n) {
  manager[m].epoch = later;
  if
  :: manager[m].primary != n ->
     manager[m].members = (RULE(INHERITED_SET) -> manager[m].members | BIT(manager[m].primary) : ALL(NODES));
#ifdef CLUSTER
     manager[m].version = 0;
#endif
     manager[m].leads = 0; manager[m].chosen = 0
  :: else
  fi;
  manager[m].primary = n
}

inline store(m, newMembers, newVersion) {
#if WITHOUT == STORED_FIRST
  manager[m].diskMembers = manager[m].members; manager[m].diskVersion = manager[m].version;
#endif
  manager[m].members = newMembers;
  manager[m].version = newVersion
}

#define IS_MEMBER(m, r) (IN(r, manager[m].members) && (r) != manager[m].primary)
#define IS_AS_FAR(r, other) ((node[other].data & ~node[r].data) == 0)
#define MAY_TAKE_OVER(m, r) (IS_MEMBER(m, r) || (!RULE(MEMBERS_ONLY) && (r) != manager[m].primary && \
    IS_MEMBER(m, NODES - (r)) && IS_AS_FAR(r, NODES - (r))))

#ifdef CLUSTER
#define MAY_CONFIRM(m, n) (node[n].claim == manager[m].epoch)
#define WOULD_VOTE(m, n, claimed) (!IN(m, voters) || (!manager[m].stopped && manager[m].epoch <= (claimed) && \
    (LEADS(n) -> manager[m].primary == (n) : MAY_TAKE_OVER(m, n))))
byte currentEpoch;

inline vote(voters) {
  currentEpoch++;
  for (i : 0 .. MANAGERS - 1) { manager[i].voted = (IN(i, voters) -> currentEpoch : manager[i].voted) };
  i = 0
}
#else
#define MAY_CONFIRM(m, n) (node[n].version > FLOOR(manager[m].epoch))
#define NEXT_EPOCH(m, k) (MAX(MAX(manager[m].voted, manager[k].voted), MAX(manager[m].epoch, manager[k].epoch)) + 1)
#endif

#define INFORMED(n) (COUNT(node[n].confirmations) + (RULE(STOPS_PROVE_NOTHING) -> 0 : manager[0].stopped + manager[1].stopped))

proctype dataNode(byte n) {
  do
  :: d_step { LEADS(n) && node[n].pending == 0 && writes < WRITES ->
      node[n].pending = BIT(writes); node[n].data = node[n].data | BIT(writes); writes++ }
  :: d_step { node[n].pending != 0 && MAY_ACKNOWLEDGE(n) ->
      acknowledged = acknowledged | node[n].pending; node[n].pending = 0; node[n].acknowledgedBy = 0 }
  :: d_step { LEADS(n) && !node[n].published && sets < SETS -> publish(n) }
  :: d_step { LEADS(n) && node[n].published && (node[n].unconfirmed || node[n].leaving != 0) &&
              (INFORMED(n) >= QUORUM || !RULE(RESETS_PROVE_NOTHING)) -> confirmed(n) }
  /* A restart keeps the data, the role and the version. */
  :: d_step { LEADS(n) && restarts < RESTARTS -> restarts++; begin(n, RULE(BOUND_AT_START)) }
  :: assert((acknowledged & ~node[latestPrimary].data) == 0)
  od
}

proctype link(byte n; byte r) {
  do
  :: d_step { LEADS(n) && node[r].source == n && !IS_RIVAL(n, r) ->
      node[r].data = node[n].data; node[r].epoch = node[n].epoch;
      node[n].acknowledgedBy = node[n].acknowledgedBy | (node[n].pending != 0 -> BIT(r) : 0) }
  :: d_step { LEADS(n) && node[r].source == n && IS_RIVAL(n, r) && node[r].epoch >= MAX(node[n].epoch, node[n].leastEpoch) && sets < SETS ->
      node[n].leastEpoch = node[r].epoch + 1; doubt(n) }
  /* The offset at which a member joins stands for the condition that it has the data. */
  :: d_step { LEADS(n) && node[r].source == n && node[r].data == node[n].data && node[r].epoch == node[n].epoch &&
              !IN(r, node[n].members) && sets < SETS -> admit(n, r) }
  :: d_step { LEADS(n) && IN(r, node[n].members) && sets < SETS -> remove(n, r) }
#ifdef CLUSTER
  /* A node hears of a later claim. */
  :: d_step { LEADS(n) && node[n].claim > node[r].claim -> node[r].source = n; node[r].claim = node[n].claim; begin(r, false) }
#endif
  od
}

proctype watch(byte m; byte n) {
  do
  :: d_step { NAMES(m, n) && LEADS(n) && node[n].published && node[n].version > manager[m].version ->
      store(m, node[n].members, node[n].version) }
  :: d_step { NAMES(m, n) && LEADS(n) && node[n].published && node[n].version == manager[m].version &&
              MAY_CONFIRM(m, n) && (!HAS_OPEN_VOTE(m) || !RULE(VOTES_LAST)) ->
      node[n].confirmations = node[n].confirmations | BIT(m) }
#ifdef CLUSTER
  :: d_step { !manager[m].stopped && LEADS(n) && node[n].claim > manager[m].epoch -> adopt(m, node[n].claim, n) }
#else
  /* The primary hears of a version that it must exceed. */
  :: d_step { NAMES(m, n) && LEADS(n) && MAX(manager[m].version, FLOOR(manager[m].epoch)) > node[n].version ->
      node[n].version = MAX(manager[m].version, FLOOR(manager[m].epoch));
      node[n].published = false; node[n].confirmations = 0 }
  :: d_step { manager[m].leads != 0 && manager[m].chosen == 0 && MAY_TAKE_OVER(m, n) ->
      manager[m].chosen = n + 1; promote(n, manager[m].leads) }
  /* The leader names the node that it has promoted, or gives up and names the old primary again. */
  :: d_step { manager[m].leads > manager[m].epoch && (manager[m].chosen == n + 1 || manager[m].primary == n) ->
      configured(manager[m].leads, n); adopt(m, manager[m].leads, n); manager[m].leads = 0; manager[m].chosen = 0 }
  /* Any Sentinel, however outdated, points a node at the primary that it knows. */
  :: d_step { !manager[m].stopped && manager[m].primary != n && LEADS(manager[m].primary) && node[n].source != manager[m].primary ->
      node[n].source = manager[m].primary; begin(n, false) }
#endif
  od
}

proctype restart(byte m) {
  do
#if WITHOUT == STOPS_PROVE_NOTHING
  :: d_step { manager[m].stopped = !manager[m].stopped; manager[m].leads = 0; manager[m].chosen = 0 }
#elif WITHOUT == STORED_FIRST
  :: d_step { manager[m].diskMembers != 0 -> manager[m].members = manager[m].diskMembers; manager[m].version = manager[m].diskVersion }
#endif
  :: d_step { manager[m].leads != 0 -> manager[m].leads = 0; manager[m].chosen = 0 }
  od
}

#ifdef CLUSTER
/* A replica asks to take over, or a primary to stay. The winner may take its time to tell anybody. */
proctype election(byte n; byte voters) {
  byte i, won, claimed;
  do
  :: d_step { currentEpoch < EPOCHS && won == 0 && COUNT(voters) >= (LEADS(n) -> MANAGERS + 1 - QUORUM : MAJORITY) &&
              ((LEADS(n) && !RULE(REELECTION)) ||
               (WOULD_VOTE(0, n, node[n].claim) && WOULD_VOTE(1, n, node[n].claim) &&
                WOULD_VOTE(MANAGERS / 2, n, node[n].claim) && WOULD_VOTE(MANAGERS - 1, n, node[n].claim))) ->
      vote(voters); won = currentEpoch; claimed = node[n].claim }
  :: d_step { won != 0 && claimed == node[n].claim ->
      promote(n, won); node[n].claim = won; configured(won, n); won = 0; claimed = 0 }
  :: d_step { won != 0 -> won = 0; claimed = 0 }
  od
}
#else
proctype peer(byte m; byte k) {
  byte won;
  do
  :: d_step { !manager[m].stopped && !manager[k].stopped && NEXT_EPOCH(m, k) <= EPOCHS &&
              (!RULE(NEWEST_CANDIDATE) || (manager[m].epoch >= manager[k].epoch && manager[m].version >= manager[k].version)) ->
      won = NEXT_EPOCH(m, k);
      manager[m].voted = won; manager[k].voted = won; manager[m].leads = won; manager[m].chosen = 0; won = 0 }
  :: d_step { manager[k].epoch > manager[m].epoch -> adopt(m, manager[k].epoch, manager[k].primary) }
  :: d_step { manager[k].epoch == manager[m].epoch && manager[k].version > manager[m].version ->
      store(m, manager[k].members, manager[k].version) }
  od
}
#endif

/* The first node is the primary, and every manager has stored its set of all others. */
init {
  byte a, b;
  atomic {
    node[0].members = ALL(NODES) - 1; node[0].version = 1; node[0].published = true;
    for (a : 0 .. MANAGERS - 1) { manager[a].members = node[0].members; manager[a].version = 1 };
    for (a : 0 .. NODES - 1) {
      run dataNode(a);
      for (b : 0 .. NODES - 1) { if :: a != b -> run link(a, b) :: else fi };
      for (b : 0 .. MANAGERS - 1) { run watch(b, a) };
#ifdef CLUSTER
      for (b : 1 .. ALL(MANAGERS)) { if :: COUNT(b) >= MAJORITY -> run election(a, b) :: else fi }
#endif
    };
    for (a : 0 .. MANAGERS - 1) {
      run restart(a);
#ifndef CLUSTER
      for (b : 0 .. MANAGERS - 1) { if :: a != b -> run peer(a, b) :: else fi }
#endif
    };
    a = 0; b = 0
  }
}
