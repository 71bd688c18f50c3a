import { ACCESS_MUTANTS } from "./access.ts";
import type { Mutant } from "./mutant.ts";
import { LEASE_MUTANTS } from "./leases.ts";
import { MIXED_MUTANTS } from "./mixed.ts";
import { NETWORK_MUTANTS } from "./networks.ts";
import { ORCHESTRATION_MUTANTS } from "./orchestration.ts";
import { RECOVERY_MUTANTS } from "./recovery.ts";
import { PROTECTION_MUTANTS } from "./protections.ts";
import { TRIAL_MUTANTS } from "./trials.ts";
import { REWIND_MUTANTS } from "./rewinds.ts";
import { SCHEDULE_MUTANTS } from "./schedules.ts";
import { SICK_HOST_MUTANTS } from "./sick-hosts.ts";
import { STANDBY_MUTANTS } from "./standby.ts";
import { TASK_DELIVERY_MUTANTS } from "./task-delivery.ts";
import { TAKEOVER_MUTANTS } from "./takeover.ts";
import { VOLUME_MUTANTS } from "./volumes.ts";
import { CONFIRM_MUTANTS } from "./confirm.ts";

const CORE = "src/raft/core";
const CORE_TESTS = ["build/test/raft/core/*.test.js", "!build/test/raft/core/*.sim.test.js"];
const DISK_TESTS = [
  "build/test/raft/disk/log-store.sim.test.js",
  "build/test/raft/disk/snapshot-store.sim.test.js",
  "build/test/raft/membership-changes.sim.test.js",
  "build/test/raft/node.sim.test.js",
];

type Patch = Pick<Mutant, "name" | "bug" | "find" | "replace">;

function inCore(file: string, patches: readonly Patch[]): readonly Mutant[] {
  const common = { file: `${CORE}/${file}`, tests: CORE_TESTS, profile: "raft-core" };
  return patches.map((patch) => ({ ...patch, ...common }));
}

export const MUTANTS: readonly Mutant[] = [
  ...ORCHESTRATION_MUTANTS,
  ...TASK_DELIVERY_MUTANTS,
  ...NETWORK_MUTANTS,
  ...ACCESS_MUTANTS,
  ...SCHEDULE_MUTANTS,
  ...RECOVERY_MUTANTS,
  ...VOLUME_MUTANTS,
  ...MIXED_MUTANTS,
  ...LEASE_MUTANTS,
  ...STANDBY_MUTANTS,
  ...CONFIRM_MUTANTS,
  ...PROTECTION_MUTANTS,
  ...TRIAL_MUTANTS,
  ...REWIND_MUTANTS,
  ...SICK_HOST_MUTANTS,
  ...TAKEOVER_MUTANTS,
  ...inCore("roles/voter.ts", [
    {
      name: "vote twice",
      bug: "A member grants several votes in one term.",
      find: "ctx.vote === request.from ||",
      replace: "true || ctx.vote === request.from ||",
    },
    {
      name: "vote for a shorter log",
      bug: "A member votes for a candidate whose log is behind its own.",
      find: "const granted = canVote && ctx.isUpToDate(request.from, request.last);",
      replace: "const granted = canVote;",
    },
    {
      name: "no response to a stale leader",
      bug: "A member with a higher term ignores a stale leader and never rejoins.",
      find: 'if (message.type === "appendRequest" || message.type === "heartbeatRequest") {',
      replace: "if (false) {",
    },
  ]),
  ...inCore("raft.ts", [
    {
      name: "lease ignored",
      bug: "A follower of a live leader adopts a candidate's term.",
      find: "if (!forced && this.#options.checkQuorum && this.#role.holdsLease) {",
      replace: "if (false) {",
    },
    {
      name: "pre-votes start terms",
      bug: "A pre-vote request changes the receiver's term.",
      find: 'if (type === "preVoteRequest" || (type === "preVoteResponse" && message.granted))',
      replace: "if (false)",
    },
    {
      name: "campaign during a change",
      bug: "A member campaigns though a committed membership change is not applied.",
      find: "if (log.hasMembershipChangeAfter(log.appliedIndex))",
      replace: "if (false)",
    },
    {
      name: "late membership changes",
      bug: "A change that a snapshot already covers is applied again.",
      find: "if (index <= ctx.configurationIndex)",
      replace: "if (false)",
    },
    {
      name: "leading too early",
      bug: "A new leader exposes its state before applying entries of earlier terms.",
      find: "return role instanceof Leader && this.#ctx.log.appliedIndex >= role.startIndex;",
      replace: "return role instanceof Leader;",
    },
  ]),
  ...inCore("ready.ts", [
    {
      name: "respond before the sync",
      bug: "Votes and acknowledgements are sent before they are durable.",
      find: "const { messages, reads } = ctx;",
      replace:
        "const { reads } = ctx; const messages = [...ctx.messages, ...ctx.messagesAfterWrite.filter(({ to }) => to !== ctx.id)];",
    },
    {
      name: "vote without a sync",
      bug: "A granted vote can be lost in a power failure.",
      find: "termOrVoteChanged ||",
      replace: "",
    },
    {
      name: "stale write marks entries stable",
      bug: "A write from an earlier term marks re-appended entries as stable.",
      find: "if (write.term === this.#ctx.term) {",
      replace: "if (true) {",
    },
  ]),
  ...inCore("role-context.ts", [
    {
      name: "forget the vote",
      bug: "A restart loses the stored vote.",
      find: "this.vote = stored.hardState.vote;",
      replace: "this.vote = undefined;",
    },
  ]),
  ...inCore("roles/leader.ts", [
    {
      name: "removal deferred",
      bug: "Replication to a removed member stops before it learns of its removal.",
      find: "const isChanging = this.#pendingChangeIndex > this.#ctx.log.appliedIndex;",
      replace: "const isChanging = false;",
    },
    {
      name: "commit an old term by count",
      bug: "A leader commits an entry of an earlier term because a majority holds it (figure 8).",
      find: "if (index <= log.commitIndex || log.termAt(index) !== term)",
      replace: "if (index <= log.commitIndex)",
    },
    {
      name: "read before the first commit",
      bug: "A new leader serves reads with a stale commit index.",
      find: "if (commitIndex < this.startIndex)",
      replace: "if (false)",
    },
    {
      name: "two changes at once",
      bug: "A membership change is accepted while another is pending.",
      find: "if (this.#pendingChangeIndex > this.#ctx.log.appliedIndex) {",
      replace: "if (false) {",
    },
    {
      name: "removed leader steps down early",
      bug: "A removed leader steps down before a majority acknowledges the removal.",
      find: "if (!this.#removal?.isComplete(configuration))",
      replace: "if (this.#removal) this.#ctx.becomeFollower(this.#ctx.term, undefined); if (true)",
    },
    {
      name: "no quorum check",
      bug: "A leader without a quorum never steps down.",
      find: "if (this.#quorumElapsed < (options.quorumGraceTicks ?? 0)) return true;",
      replace: "if (true) return true;",
    },
    {
      name: "hand over to a stale successor",
      bug: "Leadership is handed over before the successor's log is complete.",
      find: "if (this.replicator.matchOf(to) !== this.#ctx.log.lastIndex)",
      replace: "if (false)",
    },
  ]),
  ...inCore("reads.ts", [
    {
      name: "a read without a round",
      bug: "A read is confirmed by heartbeats that were sent before it came.",
      find: "round: this.#round + 1",
      replace: "round: this.#round",
    },
  ]),
  ...inCore("roles/replicator.ts", [
    {
      name: "leader counts unstable entries",
      bug: "A leader counts its own entries before they are durable.",
      find: "return this.#ctx.log.stableIndex;",
      replace: "return this.#ctx.log.lastIndex;",
    },
    {
      name: "heartbeats commit too much",
      bug: "A heartbeat's commit index exceeds the follower's match index.",
      find: "commitIndex: Math.min(progress.match, log.commitIndex),",
      replace: "commitIndex: log.commitIndex,",
    },
    {
      name: "a lost window",
      bug: "Replication never resumes after all in-flight appends are lost.",
      find: "progress.unpause();",
      replace: "",
    },
  ]),
  ...inCore("roles/follower.ts", [
    {
      name: "commit beyond the match",
      bug: "A follower commits entries that the append did not match.",
      find: "log.commitTo(Math.min(request.commitIndex, match));",
      replace: "log.commitTo(Math.min(request.commitIndex, log.lastIndex));",
    },
    {
      name: "snapshot drops acknowledged entries",
      bug: "A snapshot that the log already covers discards later entries.",
      find: "if (log.matches(snapshot)) {",
      replace: "if (false) {",
    },
  ]),
  ...inCore("log.ts", [
    {
      name: "late duplicates shorten the log",
      bug: "A duplicate append truncates later entries.",
      find: "const conflict = entries.findIndex((entry) => !this.matches(entry));",
      replace: "const conflict = entries.length > 0 ? 0 : -1;",
    },
    {
      name: "append without a match",
      bug: "Entries are appended although the previous entry does not match.",
      find: "if (!this.matches(previous))",
      replace: "if (previous.index > this.lastIndex)",
    },
    {
      name: "apply before the sync",
      bug: "Entries are applied before they are locally durable.",
      find: "const until = Math.min(this.#commit, this.#stable) - this.#compacted.index;",
      replace: "const until = this.#commit - this.#compacted.index;",
    },
    {
      name: "apply twice",
      bug: "Entries covered by a snapshot are applied again.",
      find: "this.#applying = Math.max(this.#applying, index);",
      replace: "",
    },
    {
      name: "overwritten entries stay stable",
      bug: "Overwriting entries does not lower the stable index.",
      find: "this.#stable = Math.min(this.#stable, index - 1);",
      replace: "",
    },
  ]),
  ...inCore("progress.ts", [
    {
      name: "a stale rejection while probing",
      bug: "A leader acts on the rejection of an earlier probe.",
      find: "if (this.#next - 1 !== rejected)",
      replace: "if (false)",
    },
    {
      name: "a stale rejection while replicating",
      bug: "A leader acts on a rejection below the match index.",
      find: "if (rejected <= this.#match)",
      replace: "if (false)",
    },
    {
      name: "no window",
      bug: "A leader sends more appends than the window allows.",
      find: 'return this.#mode !== "replicate" || !this.#inflights.full;',
      replace: "return true;",
    },
    {
      name: "no snapshot timeout",
      bug: "An unreported snapshot pauses replication permanently.",
      find: "if (this.#snapshotTicks >= limit)",
      replace: "if (false)",
    },
  ]),
  ...inCore("quorum.ts", [
    {
      name: "half is enough",
      bug: "Half of an even number of voters counts as a majority.",
      find: "return Math.floor(voterCount / 2) + 1;",
      replace: "return Math.ceil(voterCount / 2);",
    },
    {
      name: "commit in one half of a joint membership",
      bug: "The commit rule ignores the outgoing voters.",
      find: "return outgoing.size === 0 ? index : Math.min(index, majorityIndex(outgoing, matchOf));",
      replace: "return index;",
    },
  ]),
  ...inCore("roles/candidate.ts", [
    {
      name: "stale votes",
      bug: "A candidate counts votes from an earlier campaign.",
      find: "if (this.#isForThisCampaign(message))",
      replace: "if (true)",
    },
  ]),
  {
    name: "no sync at all",
    bug: "The log is written without waiting for the disk.",
    file: "src/raft/disk/log-store.ts",
    find: "{ sync: writes.some(({ mustSync }) => mustSync) }",
    replace: "{ sync: false }",
    tests: DISK_TESTS,
    profile: "raft-only",
  },
  {
    name: "no sync on open",
    bug: "Unsynced entries recovered after a failed write are acknowledged.",
    file: "src/raft/disk/log-store.ts",
    find: "if (recovered.hardState !== EMPTY_HARD_STATE) {",
    replace: "if (false) {",
    tests: DISK_TESTS,
    profile: "raft-only",
  },
  {
    name: "checksum ignored",
    bug: "A record with a wrong checksum is accepted.",
    file: "src/raft/disk/records.ts",
    find: "if (stored !== computed) {",
    replace: "if (false) {",
    tests: DISK_TESTS,
    profile: "raft-only",
  },
  {
    name: "write after a failure",
    bug: "A store appends batches after the truncated record of a failed write.",
    file: "src/system/storage/fail-stop.ts",
    find: "if (this.#failure)",
    replace: "if (false)",
    tests: ["build/test/system/storage/encrypted-storage.test.js"],
    profile: "key-renewal",
  },
  {
    name: "plaintext left on disk",
    bug: "A crash at the end of the initial encryption leaves plaintext on disk.",
    file: "src/system/storage/encrypted-storage.ts",
    find: "let hadPlaintext = progress !== undefined;",
    replace: "let hadPlaintext = false;",
    tests: ["build/test/system/storage/encrypted-storage.test.js"],
    profile: "key-renewal",
  },
  {
    name: "unsynced deletions",
    bug: "A deleted value may return after its key was removed.",
    file: "src/system/storage/encrypted-storage.ts",
    find: '|| changes.some(({ type }) => type === "del")',
    replace: "",
    tests: ["build/test/system/storage/encrypted-storage.test.js"],
    profile: "key-renewal",
  },
];
