/*
 * The election timer of a self-managed group of three: when a node may run for election, and when a primary
 * gives up. Run it with ./check timer.
 *
 * Each direction between two nodes fails and recovers at any time, and any node may restart. A timeout may
 * fire whenever what it waits for cannot arrive, and may be late by any amount. Logs are left to strong.pml,
 * whose safety does not depend on these rules. They are there for two other properties:
 *
 *   Stability. Once all nodes follow a primary, it is not deposed while at least one of them stays connected
 *   to it, unless it hands over.
 *   Progress. If two nodes are connected and no step is possible, then a primary serves and no hand-over is
 *   pending. That random backoff ends a run of split votes is left to the simulator.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define PRE_VOTE    1  /* a node takes a new epoch only once a majority would vote for it */
#define LOYALTY     2  /* a primary, or a voter that hears one, refuses pre-votes and votes */
#define HAND_OVER   3  /* a primary that hands over steps down first, which ends that refusal */
#define STEP_DOWN   4  /* a primary that no majority answers steps down */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#ifndef EPOCHS
#define EPOCHS 3
#endif

#define NODES 3
#define NOBODY NODES
#define NEXT(n)  (((n) + 1) % NODES)
#define OTHER(n) (((n) + 2) % NODES)

#define FOLLOWER  0
#define APPROVED  1 /* it has its pre-vote, however old that is by now */
#define CANDIDATE 2
#define PRIMARY   3

bit cut[NODES * NODES];
byte role[NODES], epoch[NODES];
byte hears[NODES] = NOBODY; /* the primary that it has heard within the timeout */
bit leaving[NODES];         /* it has been asked to hand over */

/* History, for the assertions only: the primary that must not be deposed. */
byte healthy = NOBODY;

#define REACHES(a, b)   (!cut[(a) * NODES + (b)])
#define CONNECTED(a, b) (REACHES(a, b) && REACHES(b, a))
#define FOLLOWS(n, p)   (role[p] == PRIMARY && hears[n] == (p) && epoch[n] == epoch[p] && CONNECTED(n, p))
#define SERVES(p)       (FOLLOWS(NEXT(p), p) || FOLLOWS(OTHER(p), p))
#define CONTENT(n, p)   (FOLLOWS(n, p) && role[n] == FOLLOWER)
#define SETTLED(p)      (CONTENT(NEXT(p), p) && CONTENT(OTHER(p), p) && !leaving[p])
#define MAX(a, b)       ((a) > (b) -> (a) : (b))

inline become(n, next) {
  assert(healthy != n);
  role[n] = next;
  leaving[n] = 0
}

inline heartbeat(p, n) {
  role[p] == PRIMARY && REACHES(p, n) && epoch[n] <= epoch[p] && (hears[n] != p || epoch[n] < epoch[p]) ->
  become(n, FOLLOWER);
  epoch[n] = epoch[p];
  hears[n] = p;
  healthy = (SETTLED(p) -> p : healthy)
}

inline timeOut(n, p) {
  hears[n] == p && (role[p] != PRIMARY || !REACHES(p, n) || epoch[p] < epoch[n]) ->
  hears[n] = NOBODY
}

#define LOYAL(n) (RULE(LOYALTY) && (role[n] == PRIMARY || hears[n] != NOBODY))

inline preVote(n, voter) {
  (role[n] == FOLLOWER || role[n] == CANDIDATE) && hears[n] == NOBODY &&
      (!RULE(PRE_VOTE) || (CONNECTED(n, voter) && !LOYAL(voter))) ->
  become(n, APPROVED);
  epoch[n] = (RULE(PRE_VOTE) -> MAX(epoch[n], epoch[voter]) : epoch[n])
}

inline stand(n) {
  role[n] == APPROVED && epoch[n] < EPOCHS ->
  become(n, CANDIDATE);
  epoch[n]++;
  hears[n] = NOBODY
}

/* One vote makes a majority of three, unless the reply is lost. */
inline vote(n, candidate) {
  role[candidate] == CANDIDATE && REACHES(candidate, n) && epoch[n] < epoch[candidate] && !LOYAL(n) ->
  become(n, FOLLOWER);
  epoch[n] = epoch[candidate];
  hears[n] = NOBODY;
  if
  :: REACHES(n, candidate) -> become(candidate, PRIMARY)
  :: else
  fi
}

inline seeLaterEpoch(p, n) {
  role[p] == PRIMARY && REACHES(n, p) && epoch[n] > epoch[p] ->
  become(p, FOLLOWER)
}

inline stepDown(p) {
  RULE(STEP_DOWN) && role[p] == PRIMARY && !CONNECTED(p, NEXT(p)) && !CONNECTED(p, OTHER(p)) ->
  become(p, FOLLOWER)
}

/* Whichever node then runs first is the successor. */
inline handOver(p) {
  RULE(HAND_OVER) && leaving[p] ->
  become(p, FOLLOWER)
}

#define STEPS_BETWEEN(a, b) \
  :: d_step { heartbeat(a, b) } \
  :: d_step { timeOut(a, b) } \
  :: d_step { preVote(a, b) } \
  :: d_step { vote(a, b) } \
  :: d_step { seeLaterEpoch(a, b) }

#define STEPS_OF(n) \
  STEPS_BETWEEN(n, NEXT(n)) \
  STEPS_BETWEEN(n, OTHER(n)) \
  :: d_step { stand(n) } \
  :: d_step { stepDown(n) } \
  :: d_step { handOver(n) }

#define STAYS(p)      (SERVES(p) && !leaving[p])
#define HAS_MAJORITY  (CONNECTED(0, 1) || CONNECTED(0, 2) || CONNECTED(1, 2))
#define OUT_OF_EPOCHS (role[0] == APPROVED || role[1] == APPROVED || role[2] == APPROVED)

active proctype nodes() {
  do
  STEPS_OF(0)
  STEPS_OF(1)
  STEPS_OF(2)
  :: atomic {
    else ->
    assert(!HAS_MAJORITY || OUT_OF_EPOCHS || STAYS(0) || STAYS(1) || STAYS(2))
  }
  od
}

inline review() {
  healthy = (healthy != NOBODY && SERVES(healthy) -> healthy : NOBODY)
}

inline toggle(a, b) {
  cut[(a) * NODES + (b)] = !cut[(a) * NODES + (b)];
  review()
}

inline restart(n) {
  healthy = (healthy == n -> NOBODY : healthy);
  become(n, FOLLOWER);
  hears[n] = NOBODY;
  review()
}

inline askForHandOver(p) {
  SERVES(p) ->
  leaving[p] = 1;
  healthy = NOBODY
}

#define ME (_pid - 1)

active [NODES] proctype faults() {
  do
  :: d_step { toggle(ME, NEXT(ME)) }
  :: d_step { toggle(ME, OTHER(ME)) }
  :: d_step { restart(ME) }
  :: d_step { askForHandOver(ME) }
  od
}
