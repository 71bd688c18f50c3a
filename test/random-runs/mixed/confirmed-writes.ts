import { assert } from "../../../src/base/assert.ts";
import { openFailoversOf } from "../../../src/manager/volumes/core/failovers.ts";
import { standbyStatusOf } from "../../../src/manager/volumes/core/standby.ts";
import { VOLUME_HOMES, volumeView } from "../../../src/manager/volumes/volume-records.ts";
import type { Failover, Rewind, Task } from "../../../src/model/generated/types.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";

/** The name of the service, and of its volume. */
export const DB = "db";
const WRITE_MS = 1000;
/** The leader stores the lag in steps of 12 s, and polls every second. */
const LAG_PRECISION_MS = 15_000;

interface Write {
  readonly host: string;
  readonly wallMs: number;
  /** The whole volume after this write. A copy has the write if it starts with this text. */
  readonly text: string;
}

/**
 * Has `db` write at each start and every second. Checks that the last copy of a write is never
 * deleted or overwritten, and that no loss is larger than reported. Only a rewind, or a fault
 * in `destroy`, may discard data.
 */
export class ConfirmedWrites {
  /** Copies on disks that are not mounted. */
  readonly unmounted = new Set<string>();
  /** Set it only while the leader runs without faults, and with a correct clock. */
  checksLag = false;
  readonly #cluster: SimCluster;
  #writes: Write[] = [];
  /** The last write of each history. A failover starts a new history. */
  #tips: readonly Write[] = [];
  /** Also those that a fault has erased: a stream in flight or a later image can bring them back. */
  readonly #texts = new Set([""]);
  /** Every failover that was ever stored, by its time. */
  readonly #failovers = new Map<number, Failover>();
  /** The text of the point of each rewind that has not succeeded yet, by its ID. Undefined afterwards. */
  readonly #rewinds = new Map<string, string | undefined>();
  /** What the first container after a rewind must find. */
  #rewoundText: string | undefined;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.witness((_commit, tx) => {
      const failover = VOLUME_HOMES.get(tx, DB)?.failover;
      if (failover) this.#failovers.set(failover.atMs, failover);
      const rewind = VOLUME_HOMES.get(tx, DB)?.rewind;
      if (rewind) this.#seeRewind(rewind);
    });
    for (const machine of cluster.machines) {
      const { onStart } = machine.engine;
      machine.engine.onStart = (task) => {
        onStart(task);
        if (!isDatabase(task)) return;
        this.#checkRewound(machine);
        this.#checkLoss(machine, [...this.#failovers.values()], "no failover has reported");
        this.#write(machine);
      };
    }
    this.#tick();
  }

  get writers(): readonly SimMachine[] {
    return this.#cluster.machines.filter(({ engine }) =>
      engine.answering.some(({ task }) => isDatabase(task)),
    );
  }

  /** Runs a fault that erases data. Returns the number of writes that had no other copy. */
  destroy(fault: () => void): number {
    this.#checkCopies();
    fault();
    const [copies, { length }] = [this.#copies(), this.#writes];
    this.#writes = this.#writes.filter(({ text }) => copies.some((copy) => copy.startsWith(text)));
    this.#tips = this.#writes.reduce(withTip, []);
    return length - this.#writes.length;
  }

  /** Checks that the user still sees a notice for each missing write. Returns the number of notices. */
  checkNotices(): number {
    const shown = this.#cluster.view((tx) => openFailoversOf(volumeView(tx), DB));
    for (const machine of this.writers) this.#checkLoss(machine, shown, "no notice shows any more");
    return shown.length;
  }

  #seeRewind({ id, pointId, keptAs }: Rewind): void {
    if (!this.#rewinds.has(id)) {
      const pools = this.#cluster.machines.flatMap(({ engine }) => [...engine.pools.byId.values()]);
      this.#rewinds.set(
        id,
        pools.flatMap(({ points }) => points?.get(pointId)?.files[DB] ?? [])[0],
      );
    }
    const text = this.#rewinds.get(id);
    if (keptAs === "" || text === undefined) return;
    this.#rewinds.set(id, undefined);
    this.#rewoundText = text;
    this.#giveUpAfter(text);
  }

  /** The replaced data must still exist at this moment. */
  #giveUpAfter(text: string): void {
    this.#checkCopies();
    this.#writes = this.#writes.filter((write) => text.startsWith(write.text));
    this.#tips = this.#writes.reduce(withTip, []);
  }

  #checkRewound({ name, engine }: SimMachine): void {
    const found = engine.volumes.get(DB)?.data ?? "";
    // A restored store may not know of a rewind that its node has carried out.
    if ([...this.#rewinds.values()].includes(found)) this.#giveUpAfter(found);
    else assert(found === (this.#rewoundText ?? found), `db starts on ${name} without its rewind`);
    this.#rewoundText = undefined;
  }

  #checkLoss({ name, engine }: SimMachine, notices: readonly Failover[], problem: string): void {
    const found = engine.volumes.get(DB)?.data ?? "";
    assert(this.#texts.has(found), `db runs on ${name} with data that it never wrote: ${found}`);
    for (const write of this.#writes.filter(({ text }) => !found.startsWith(text)))
      assert(
        notices.some((notice) => reports(notice, write)),
        `db runs on ${name} without ${describe(write)}, which ${problem}`,
      );
  }

  #checkCopies(): void {
    const copies = this.#copies();
    for (const write of this.#tips)
      assert(
        copies.some((copy) => copy.startsWith(write.text)),
        `The last copy of ${describe(write)} is gone`,
      );
  }

  #checkLag(): void {
    const status = this.#cluster.view((tx) => standbyStatusOf(volumeView(tx), DB));
    if (!status || status.copiedMs === 0) return;
    const lagMs = (this.#writes.at(-1)?.wallMs ?? 0) - status.copiedMs;
    assert(
      lagMs <= status.lagMs + LAG_PRECISION_MS,
      `The standby lacks ${lagMs} ms of writes, but reports a lag of ${status.lagMs} ms`,
    );
  }

  #copies(): readonly string[] {
    return this.#cluster.machines
      .flatMap(({ engine: { volumes, pools } }) => [
        ...volumes.names.flatMap((name) => volumes.get(name)?.data ?? []),
        ...[...pools.byId.values()]
          .flatMap(({ snapshots }) => [...snapshots.values()])
          .flatMap((files) => Object.values(files)),
      ])
      .concat([...this.unmounted]);
  }

  #write({ name: host, engine: { volumes, state } }: SimMachine): void {
    if (!state.isWritable) return;
    const text = `${volumes.get(DB)?.data}${this.#texts.size};`;
    const write = { host, wallMs: Math.floor(this.#cluster.sim.wallMs), text };
    volumes.write(DB, text);
    this.#texts.add(text);
    this.#writes.push(write);
    this.#tips = withTip(this.#tips, write);
  }

  #tick(): void {
    this.#checkCopies();
    if (this.checksLag && this.#cluster.leader) this.#checkLag();
    for (const machine of this.writers) this.#write(machine);
    this.#cluster.sim.schedule(WRITE_MS, () => this.#tick());
  }
}

function withTip(tips: readonly Write[], write: Write): readonly Write[] {
  return [...tips.filter(({ text }) => !write.text.startsWith(text)), write];
}

function reports({ hostname, lostSinceMs, atMs }: Failover, { host, wallMs }: Write): boolean {
  return hostname === host && lostSinceMs <= wallMs && wallMs <= atMs;
}

function describe({ host, wallMs }: Write): string {
  return `the write on ${host} at ${new Date(wallMs).toISOString()}`;
}

function isDatabase({ serviceAnnotations }: Task): boolean {
  return serviceAnnotations.name === DB;
}
