/*
 * How three nodes with the same `vigil-group` list form one group, in any start order and with lost disks.
 * Run it with ./check formation.
 *
 * A node without a view may propose a first one at any time, which covers every outdated poll. A vote says
 * what the voter held when it was sent, and counts however late it arrives. Any step may be put off forever,
 * which covers nodes that have not started, pauses and partitions. Any disk may be lost, except the last
 * one that knows of a group that has served.
 *
 * A group's log and its later elections are left to strong.pml.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define EVERY_NODE   1  /* the first view needs the vote of every listed node, not of a majority */
#define NO_MEMORY    2  /* the vote of a node that knows of a group does not count for another */
#define DATA_FIRST   3  /* a node that brings data votes for no first primary but itself */
#define NAMED_IDS    4  /* a proposal names its voters, and a node that has lost its disk since is not one of them */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/* Bounds: proposals, and lost disks. */
#ifndef ATTEMPTS
#define ATTEMPTS 3
#endif
#ifndef LOSSES
#define LOSSES 2
#endif

#define NODES 3
#define HAS(set, n)  ((set) >> (n) & 1)
#define SIZE(set)    (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))

#define FOLLOWER  0
#define CANDIDATE 1
#define PRIMARY   2

byte role[NODES], promised[NODES];
byte group[NODES];    /* of its view, or 0 */
byte proposal[NODES]; /* candidate: the group that it would form */
byte support[NODES];  /* candidate: its votes; primary: the voters that have acknowledged the view */
byte voters[NODES];   /* the nodes that still have the id that its proposal names */
bit data[NODES];      /* it has data from before the group */
byte attempts, losses;

/* History, for the assertions only. */
byte served;

hidden byte i;

inline resign(n) {
  role[n] = FOLLOWER;
  proposal[n] = 0;
  support[n] = 0;
  voters[n] = 0
}

#define MAX(a, b) ((a) > (b) -> (a) : (b))

/* Its epoch is above its own promise, and perhaps above one that it has polled. */
inline propose(n, polled) {
  group[n] == 0 && attempts < ATTEMPTS && (polled == n || promised[polled] > promised[n]) ->
  attempts++;
  promised[n] = promised[polled] + 1;
  role[n] = CANDIDATE;
  proposal[n] = attempts;
  support[n] = 1 << n;
  voters[n] = 7
}

inline vote(n, candidate) {
  role[candidate] == CANDIDATE && promised[candidate] > promised[n] ->
  promised[n] = promised[candidate];
  resign(n);
  if
  :: (group[n] == 0 || !RULE(NO_MEMORY)) && (!data[n] || !RULE(DATA_FIRST)) &&
      (HAS(voters[candidate], n) || !RULE(NAMED_IDS)) ->
    support[candidate] = support[candidate] | 1 << n;
    voters[candidate] = voters[candidate] | 1 << n
  :: else
  fi
}

inline win(n) {
  role[n] == CANDIDATE && SIZE(support[n]) >= (RULE(EVERY_NODE) -> NODES : 2) ->
  role[n] = PRIMARY;
  group[n] = proposal[n];
  proposal[n] = 0;
  support[n] = 1 << n
}

/* A full sync, which replaces the node's data. A node with a new id may follow, but does not count. */
inline follow(n, primary) {
  role[primary] == PRIMARY && group[n] == 0 && promised[n] <= promised[primary] ->
  /* Data from before the group are never overwritten. */
  assert(!data[n]);
  resign(n);
  group[n] = group[primary];
  promised[n] = MAX(promised[n], promised[primary]);
  support[primary] = support[primary] | voters[primary] & 1 << n
}

#define KNOWS(n)     (served != 0 && group[n] == served)
#define IS_LAST(n)   (KNOWS(n) && !KNOWS(((n) + 1) % NODES) && !KNOWS(((n) + 2) % NODES))

inline serve(n) {
  role[n] == PRIMARY && SIZE(support[n]) >= 2 && served != group[n] ->
  /* No second group ever serves. */
  assert(served == 0);
  served = group[n]
}

inline loseDisk(n) {
  losses < LOSSES && !IS_LAST(n) ->
  losses++;
  resign(n);
  promised[n] = 0;
  group[n] = 0;
  data[n] = 0;
  for (i : 0 .. NODES - 1) { voters[i] = voters[i] & ~(1 << n) };
  skip
}

#define NEXT  ((me + 1) % NODES)
#define OTHER ((me + 2) % NODES)

proctype node(byte me) {
  do
  :: d_step { propose(me, me) }
  :: d_step { propose(me, NEXT) }
  :: d_step { propose(me, OTHER) }
  :: d_step { vote(me, NEXT) }
  :: d_step { vote(me, OTHER) }
  :: d_step { win(me) }
  :: d_step { follow(me, NEXT) }
  :: d_step { follow(me, OTHER) }
  :: d_step { serve(me) }
  :: d_step { loseDisk(me) }
  :: d_step { resign(me) }
  od
}

/* No node brings data, or one, or two. */
init {
  atomic {
    if
    :: skip
    :: data[0] = 1
    :: data[0] = 1; data[1] = 1
    fi;
    run node(0); run node(1); run node(2)
  }
}
