import { assert } from "../../../src/base/assert.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { isServing } from "../../../src/manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import { standbyStatusOf } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import type { Node, ServiceSpec } from "../../../src/model/generated/types.ts";
import { getsVisitors, isDown, serves } from "../../../src/model/node/condition.ts";
import { findingOf } from "../../../src/model/node/findings.ts";
import { watchWriters, writerSpec } from "../../scripted-runs/at-most-one/writers.ts";
import { Ledger, databaseSpec } from "../../scripted-runs/standby/ledger.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { chance } from "../../support/random.ts";
import { mounting } from "../../support/volumes.ts";

const POLL_MS = 500;

/** Services that can all move, and the checks on them. */
export class Site {
  readonly cluster: SimCluster;
  readonly ledger: Ledger;
  /** The only hosts that the leader may call unfit. */
  suspects: readonly SimMachine[] = [];
  readonly #specs: readonly ServiceSpec[];

  constructor(cluster: SimCluster, prng: Prng) {
    this.cluster = cluster;
    this.ledger = new Ledger(cluster);
    this.#specs = prng.shuffle([
      databaseSpec("auto"),
      mounting("web", [], { replicas: prng.pick([2, 3]) }),
      mounting("cache", []),
      ...(chance(prng, 0.3) ? [writerSpec("queue")] : []),
    ]);
    watchWriters(cluster, (...tasks) =>
      tasks.every(({ serviceAnnotations }) => serviceAnnotations.name === "queue"),
    );
    cluster.witness(({ changes }, tx) => {
      if (changes.some(({ kind }) => kind === "node")) this.#checkVerdicts(tx);
    });
  }

  async deploy(): Promise<void> {
    const { sim, operator } = this.cluster;
    for (const spec of this.#specs) await sim.finish(operator.declare(spec));
    await this.until(60_000, 0, (tx) => this.outage(tx) ?? this.weakness(tx));
  }

  get home(): SimMachine | undefined {
    return this.cluster.machines.find(({ engine }) =>
      engine.answering.some(({ task }) => task.serviceAnnotations.name === "db"),
    );
  }

  /** Describes what visitors would miss, given that `useless` answers none of them. */
  outage(tx: ReadTx, useless?: SimMachine): string | undefined {
    const serving = this.cluster.machines
      .filter((machine) => machine !== useless && serves(this.#nodeOf(tx, machine)))
      .flatMap(({ engine }) => engine.answering.flatMap(({ task }) => tx.tasks.get(task.id) ?? []))
      .filter(isServing);
    for (const { annotations, replicated } of this.#specs) {
      const { length } = serving.filter(
        (task) => task.serviceAnnotations.name === annotations.name,
      );
      if (length < Number(replicated?.replicas))
        return `${annotations.name} serves with ${length} of ${replicated?.replicas} replicas`;
    }
    return useless && getsVisitors(this.#nodeOf(tx, useless))
      ? `${useless.name} still gets visitors`
      : undefined;
  }

  /** Describes why the site would not survive the next sick host. */
  weakness(tx: ReadTx): string | undefined {
    const marked = this.cluster.machines.find((machine) => this.isNamed(tx, machine));
    if (marked) return `${marked.name} has not returned`;
    const status = standbyStatusOf(volumeView(tx), "data");
    return status?.state === "current" ? undefined : `the standby is ${JSON.stringify(status)}`;
  }

  /** True if the board and the webhook have a cause to show. */
  isNamed(tx: ReadTx, machine: SimMachine): boolean {
    const node = this.#nodeOf(tx, machine);
    return isDown(node) || findingOf(node) !== undefined;
  }

  /** Fails unless a period of `steadyMs` without a problem begins within the limit. Returns the time until then. */
  async until(
    limitMs: number,
    steadyMs: number,
    findProblem: (tx: ReadTx) => string | undefined,
  ): Promise<number> {
    const { cluster } = this;
    const { sim } = cluster;
    const startMs = sim.nowMs;
    let problemMs = startMs;
    while (sim.nowMs - problemMs <= steadyMs) {
      await sim.advance(POLL_MS);
      const problem = cluster.leader ? cluster.view(findProblem) : "there is no leader";
      if (problem === undefined) continue;
      problemMs = sim.nowMs;
      if (problemMs - startMs > limitMs) sim.fail(new Error(`After ${limitMs} ms, ${problem}`));
    }
    return problemMs - startMs;
  }

  #checkVerdicts(tx: ReadTx): void {
    const findingAt = (machine: SimMachine) => findingOf(this.#nodeOf(tx, machine));
    const unfit = this.cluster.machines.filter((each) => findingAt(each)?.verdict === "unfit");
    assert(unfit.length <= 1, "Several nodes are unfit at once");
    for (const machine of unfit)
      assert(
        this.suspects.includes(machine),
        `${machine.name} is healthy, but has the finding ${JSON.stringify(findingAt(machine))}`,
      );
  }

  #nodeOf(tx: ReadTx, machine: SimMachine): Node | undefined {
    return tx.nodes.get(this.cluster.nodeIdOf(machine));
  }
}
