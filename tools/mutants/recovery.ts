import type { Mutant } from "./mutant.ts";

/** Bugs in crash recovery, failover and member removal. */
export const RECOVERY_MUTANTS: readonly Mutant[] = [
  {
    "name": "vote request before the sync",
    "bug": "A candidate requests votes before its term is durable.",
    "file": "src/raft/core/roles/candidate.js",
    "find": "ctx.sendAfterWrite({ ...envelope, type: \"voteRequest\"",
    "replace": "ctx.send({ ...envelope, type: \"voteRequest\"",
    "tests": [
      "build/test/raft/core/scenarios.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "torn batch taken for corruption",
    "bug": "A later fragment of a torn batch counts as a later record.",
    "file": "src/system/real/leveldb/level-log.js",
    "find": "if (endsRecord ||",
    "replace": "if (true ||",
    "tests": [
      "build/test/system/real/leveldb/level-check.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "handover rejected",
    "bug": "Followers reject the messages of a leader that removed itself.",
    "file": "src/raft/peers/raft-service.js",
    "find": "mailbox.follows?.(from, term) === true",
    "replace": "false",
    "tests": [
      "build/test/raft/failover.sim.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "stall extends the lease",
    "bug": "A follower with a raised election timeout ignores candidates.",
    "file": "src/raft/core/roles/follower.js",
    "find": "this.#leaseElapsed >=",
    "replace": "this.#elapsed >=",
    "tests": [
      "build/test/raft/failover.sim.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "last voter abandoned",
    "bug": "A removed member stops while the last voter still needs its vote.",
    "file": "src/raft/driver/own-removal.js",
    "find": "this.#otherVoters().length === 1",
    "replace": "false",
    "tests": [
      "build/test/raft/driver/own-removal.sim.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "last voter rejected",
    "bug": "A removed member with a longer log never votes for the last voter.",
    "file": "src/raft/core/role-context.js",
    "find": "voter !== candidate",
    "replace": "true",
    "tests": [
      "build/test/raft/driver/own-removal.sim.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "removal reported before the sync",
    "bug": "A member confirms a removal whose commit index a crash can lose.",
    "file": "src/raft/peers/raft-service.js",
    "find": "mailbox.isMembershipDurable !== false",
    "replace": "true",
    "tests": [
      "build/test/raft/driver/own-removal.sim.test.js"
    ],
    "profile": "raft-only"
  },
  {
    "name": "one removal report suffices",
    "bug": "A voter accepts its removal from one manager without epochs.",
    "file": "src/raft/driver/own-removal.js",
    "find": "(sameEpoch ||",
    "replace": "(true ||",
    "tests": [
      "build/test/raft/driver/own-removal.sim.test.js"
    ],
    "profile": "raft-only"
  }
];
