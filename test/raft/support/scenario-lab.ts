import { must } from "../../../src/base/assert.ts";
import type { Message } from "../../../src/raft/core/messages.ts";
import { LEAVE_JOINT } from "../../../src/raft/core/reconfiguration.ts";
import type { JointChange, MembershipChange } from "../../../src/raft/core/reconfiguration.ts";
import type { RaftOptions } from "../../../src/raft/core/role-context.ts";
import { Lab } from "./lab.ts";
import { text, type LabMember } from "./lab-member.ts";
import {
  formatLog,
  formatMessage,
  formatProgress,
  formatState,
  formatTrace,
} from "./scenario-format.ts";

type Command = (words: readonly string[]) => void;

/** Runs scenario commands on a `Lab` and returns their output. */
export class ScenarioLab {
  #lab = new Lab(0);
  #output: string[] = [];
  readonly #commands: Readonly<Record<string, Command>>;

  constructor() {
    this.#commands = {
      ...this.#cluster(),
      ...this.#requests(),
      ...this.#network(),
      ...this.#disks(),
      ...this.#queries(),
    };
  }

  run(line: string): readonly string[] {
    const [name = "", ...words] = line.split(" ");
    const command = must(this.#commands[name], `There is no command ${name}`);
    this.#output = [];
    command(words);
    for (const member of this.#lab.members.values()) {
      for (const { context, index } of member.reads.splice(0)) {
        const readId = new TextDecoder().decode(context);
        this.#output.push(`  ${member.id} may read ${readId} at ${index}`);
      }
    }
    return this.#output;
  }

  #print(...lines: readonly string[]): void {
    this.#output.push(...lines);
  }

  #member(word: string | undefined): LabMember {
    return this.#lab.member(Number(word));
  }

  /** Commands for setup, time and partitions. */
  #cluster(): Readonly<Record<string, Command>> {
    return {
      cluster: ([size, ...options]) => {
        this.#lab = new Lab(Number(size), optionsOf(options), (id, record) => {
          const words = formatTrace(id, record);
          if (words !== undefined) this.#output.push(words);
        });
        this.#output = []; // Omit the initial role changes.
      },
      join: ([id]) => void this.#lab.join(BigInt(id ?? "")),
      tick: ([id, count]) => this.#lab.tick(Number(id), Number(count ?? 1)),
      campaign: ([id]) => this.#member(id).raft.campaign(),
      elect: ([id]) => void this.#lab.elect(Number(id)),
      missTicks: ([id]) => this.#member(id).raft.ticksMissed(),
      isolate: (ids) => this.#lab.isolate(...ids.map(Number)),
      heal: () => this.#lab.heal(),
    };
  }

  /** Commands for client requests and transport reports. */
  #requests(): Readonly<Record<string, Command>> {
    return {
      propose: ([id, ...payloads]) =>
        this.#print(formatResult(this.#lab.propose(Number(id), ...payloads))),
      change: ([id, ...words]) =>
        this.#print(formatResult(this.#lab.change(Number(id), changeOf(words.join(" "))))),
      forward: ([id, ...payloads]) => {
        const outcome = this.#member(id).raft.forward(payloads.map(text));
        if (!outcome.ok) this.#print(`refused: ${outcome.error.code}`);
      },
      forget: ([id]) => {
        if (!this.#member(id).raft.forgetLeader()) this.#print("refused");
      },
      transfer: ([id, to]) => this.#member(id).raft.transferLeadership(BigInt(to ?? "")),
      read: ([id, readId]) => {
        const outcome = this.#member(id).raft.readIndex(text(readId ?? ""));
        if (!outcome.ok) this.#print(`refused: ${outcome.error.code}`);
      },
      flush: ([id]) => this.#member(id).raft.flushDeferred(),
      unreachable: ([id, peer]) => this.#member(id).raft.reportUnreachable(BigInt(peer ?? "")),
      snapshot: ([id, peer, outcome]) =>
        this.#member(id).raft.reportSnapshot(
          BigInt(peer ?? ""),
          outcome === "sent" ? "sent" : "failed",
        ),
    };
  }

  /** Commands that deliver, drop and duplicate messages. */
  #network(): Readonly<Record<string, Command>> {
    const pick = (words: readonly string[]): Message[] => {
      const picked = this.#lab.inFlight.filter((message) => matches(message, words));
      this.#lab.inFlight = this.#lab.inFlight.filter((message) => !matches(message, words));
      return picked;
    };
    return {
      settle: () => this.#lab.settle(),
      turn: ([id]) => {
        const before = this.#lab.inFlight.length;
        this.#lab.inFlight.push(...this.#member(id).turn());
        this.#print(...this.#lab.inFlight.slice(before).map(formatMessage));
      },
      collect: ([id]) => {
        const before = this.#lab.inFlight.length;
        this.#lab.collect(Number(id));
        this.#print(...this.#lab.inFlight.slice(before).map(formatMessage));
      },
      mail: (words) =>
        this.#print(...this.#lab.inFlight.filter((m) => matches(m, words)).map(formatMessage)),
      lose: (words) => this.#print(`${pick(words).length} lost`),
      deliver: (words) => {
        const rest = this.#lab.inFlight.filter((message) => !matches(message, words));
        const picked = pick(words);
        this.#lab.inFlight = picked;
        this.#lab.deliver();
        this.#lab.inFlight.push(...rest);
        this.#print(`${picked.length} delivered`);
      },
      inject: ([id, , ...words]) => {
        this.#member(id).raft.step(appendOf(BigInt(id ?? ""), words.join(" ")));
      },
      repeat: (words) => {
        const old = this.#lab.log.filter((message) => matches(message, words));
        for (const message of old) this.#member(String(message.to)).raft.step(message);
        this.#print(`${old.length} delivered again`);
      },
    };
  }

  #disks(): Readonly<Record<string, Command>> {
    return {
      write: ([id]) => {
        const promises = this.#member(id).completeWrite();
        this.#lab.inFlight.push(...promises);
        this.#print(...promises.map(formatMessage));
      },
      crash: ([id, keepCount]) => {
        this.#member(id).crash(Number(keepCount ?? 0));
      },
      compact: ([id, keepCount]) => this.#member(id).compact(Number(keepCount ?? 0)),
    };
  }

  #queries(): Readonly<Record<string, Command>> {
    return {
      state: (ids) => {
        const all = [...this.#lab.members.values()];
        const members = ids.length > 0 ? ids.map((id) => this.#member(id)) : all;
        this.#print(...members.map(formatState));
      },
      progress: ([id]) => this.#print(...formatProgress(this.#member(id))),
      disk: ([id]) => this.#print(formatLog(this.#member(id))),
      applied: ([id]) => this.#print(this.#member(id).applied.slice(1).join(", ") || "nothing"),
    };
  }
}

/** True if the formatted message contains the phrase, such as `1 to 2`. */
function matches(message: Message, words: readonly string[]): boolean {
  return formatMessage(message).includes(words.join(" "));
}

/** Parses `from 3 term 3 after 1.1 entries 2.3:z 3.3:y commit 1`. */
function appendOf(to: bigint, words: string): Message {
  const pattern = /^from (\d+) term (\d+) after (\d+)\.(\d+) entries (.*) commit (\d+)$/;
  const [, from, term, index, previousTerm, list, commit] = must(pattern.exec(words), words);
  const entries = must(list, words)
    .split(" ")
    .map((word) => {
      const [, at, entryTerm, data] = must(/^(\d+)\.(\d+):(.*)$/.exec(word), word);
      return {
        type: "normal" as const,
        index: Number(at),
        term: Number(entryTerm),
        data: text(must(data, word)),
      };
    });
  return {
    type: "appendRequest",
    from: BigInt(must(from, words)),
    to,
    term: Number(term),
    previous: { index: Number(index), term: Number(previousTerm) },
    entries,
    commitIndex: Number(commit),
  };
}

type ProposeResult = ReturnType<Lab["propose"]>;

function formatResult(result: ProposeResult): string {
  if (result.ok) return `appended at ${result.value.firstIndex}.${result.value.term}`;
  const { error } = result;
  return error.code === "invalidChange" ? `refused: ${error.reason}` : `refused: ${error.code}`;
}

/** Parses `addVoter 4`, `explicit: addVoter 4, remove 1` or `leave`. */
function changeOf(words: string): MembershipChange | JointChange {
  if (words === "leave") return LEAVE_JOINT;
  const parseSingle = (part: string): MembershipChange => {
    const [kind, raftId] = part.trim().split(" ");
    return { kind: kind as MembershipChange["kind"], raftId: BigInt(raftId ?? "") };
  };
  const [transition, changes] = words.split(":");
  if (changes === undefined) return parseSingle(words);
  return {
    transition: transition as JointChange["transition"],
    changes: changes.split(",").map(parseSingle),
  };
}

/** Parses options such as `preVote`, `!checkQuorum`, `electionTicks=5` and `inflight=3`. */
function optionsOf(words: readonly string[]): Partial<RaftOptions> {
  const options = words.map((word): [string, unknown] => {
    const [name = "", value] = word.split("=");
    if (name === "inflight") {
      return [name, { maxMessages: Number(value), maxBytes: Number.MAX_SAFE_INTEGER }];
    }
    if (name === "inflightBytes") return ["inflight", { maxMessages: 64, maxBytes: Number(value) }];
    if (value !== undefined) return [name, Number(value)];
    return name.startsWith("!") ? [name.slice(1), false] : [name, true];
  });
  return Object.fromEntries(options);
}
