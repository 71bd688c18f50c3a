import { Child, residentMb } from "./raft/child.ts";
import { measureCatchUp, type CatchUp } from "./raft/catch-up.ts";
import type { commands as clientCommands } from "./raft/client.ts";
import { RaftProcesses } from "./raft/cluster.ts";
import { EtcdProcesses, hasEtcd } from "./raft/etcd.ts";
import { measureFailover } from "./raft/failover.ts";
import { CONCURRENCY, sleep, type LoadResult } from "./raft/load.ts";
import { RawProcesses } from "./raft/raw.ts";
import { exactMedian } from "./swarm/statistics.ts";

type Print = (text: string) => void;

/** Results of each round, keyed by the number of requests in flight. */
type Series = Map<number, LoadResult[]>;

const TIMES = { warmUpMs: 1000, measureMs: 3000 };
/** Lets V8 optimize the hot paths, as it would in a long-running daemon. */
const WARM_UP = { inFlight: 128, warmUpMs: 0, measureMs: 10_000 };
const MILLION = 1_000_000;

/**
 * Three processes with TLS over loopback, synced logs and 256-byte values. Measures throughput
 * `rounds` times and failover ten times as often.
 */
export async function benchRaft(rounds: number, print: Print): Promise<unknown> {
  const throughput = await measureThroughput(rounds, print);
  return {
    bench: "raft",
    ...throughput,
    failover: await measureFailover(10 * rounds, print),
    catchUp: await measureCatchingUp(rounds, print),
  };
}

async function measureCatchingUp(rounds: number, print: Print): Promise<object> {
  const [log, snapshot]: [CatchUp[], CatchUp[]] = [[], []];
  for (let round = 0; round < rounds; round++) {
    log.push(await measureCatchUp("log", print));
    snapshot.push(await measureCatchUp("snapshot", print));
  }
  const summarize = (runs: readonly CatchUp[]): object => ({
    kept: exactMedian(runs.map(({ kept }) => kept)),
    runs,
  });
  return { log: summarize(log), snapshot: summarize(snapshot) };
}

/** Interleaves Raft, the no-Raft baseline and etcd, so that machine noise affects all equally. */
async function measureThroughput(rounds: number, print: Print): Promise<object> {
  const raw = await RawProcesses.form();
  const cluster = await RaftProcesses.form();
  const etcd = hasEtcd() ? await EtcdProcesses.form() : undefined;
  if (!etcd) print("etcd is not installed (Debian: etcd-server): skipping the comparison");
  const client = new Child<typeof clientCommands>("client.js");
  try {
    const all = new Map<string, Series>();
    const leader = await cluster.leader();
    const member = cluster.child(leader);
    const ours = {
      address: cluster.member(leader).address,
      credentials: cluster.credentials[leader],
    };
    await raw.leader.call("load", WARM_UP);
    await member.call("load", WARM_UP);
    await client.call("load", { ...WARM_UP, ...ours });
    for (let round = 0; round < rounds; round++) {
      for (const inFlight of CONCURRENCY) {
        const options = { inFlight, ...TIMES };
        const record = (metric: string, figure: LoadResult): void => {
          const series: Series = all.get(metric) ?? new Map<number, LoadResult[]>();
          all.set(metric, series.set(inFlight, [...(series.get(inFlight) ?? []), figure]));
          print(`${metric} ${JSON.stringify(figure)}`);
        };
        record("disk", await raw.leader.call("disk", options));
        await raw.useDisk(false);
        record("transport", await raw.leader.call("load", options));
        await raw.useDisk(true);
        record("joined", await raw.leader.call("load", options));
        record("raft", await member.call("load", options));
        record("raftGrpc", await client.call("load", { ...options, ...ours }));
        if (!etcd) continue;
        const theirs = { address: etcd.leaderAddress, credentials: undefined };
        record("etcdGrpc", await client.call("load", { ...options, ...theirs }));
      }
    }
    await member.call("propose", { count: MILLION, inFlight: 512 });
    return { leaderMbAfterAMillion: residentMb(member.pid), ...summary(all) };
  } finally {
    await client.kill();
    await raw.end();
    await cluster.end();
    await etcd?.end();
  }
}

/** Computes medians across rounds, and the medians of per-round ratios. */
function summary(all: ReadonlyMap<string, Series>): object {
  const figures: Record<string, LoadResult[]> = {};
  for (const [metric, series] of all) {
    figures[metric] = [...series].map(([inFlight, rounds]) => ({
      inFlight,
      perSecond: exactMedian(rounds.map(({ perSecond }) => perSecond)),
      p50Ms: exactMedian(rounds.map(({ p50Ms }) => p50Ms)),
      p99Ms: exactMedian(rounds.map(({ p99Ms }) => p99Ms)),
    }));
  }
  return {
    ofRawLimit: ratios(all.get("raft"), all.get("joined")),
    ...(all.has("etcdGrpc") && { ofEtcd: ratios(all.get("raftGrpc"), all.get("etcdGrpc")) }),
    figures,
  };
}

function ratios(ours: Series | undefined, theirs: Series | undefined): object {
  const pairs = CONCURRENCY.map((inFlight) => {
    const rounds = (ours?.get(inFlight) ?? []).map(({ perSecond }, round) => {
      const other = theirs?.get(inFlight)?.[round]?.perSecond ?? 0;
      return other === 0 ? 0 : perSecond / other;
    });
    return [`${inFlight}`, Math.round(exactMedian(rounds) * 100) / 100] as const;
  });
  return Object.fromEntries(pairs);
}

const SOAK_MS = 15 * 60_000;
const SAMPLE_MS = 15_000;

/** Runs 15 minutes of load to detect memory growth and spurious elections. */
export async function benchRaftSoak(_rounds: number, print: Print): Promise<unknown> {
  const cluster = await RaftProcesses.form();
  try {
    const leader = await cluster.leader();
    const member = cluster.child(leader);
    const before = await member.call("status", undefined);
    const driving = member.call("drive", { inFlight: 128 });
    const residentMbs: number[] = [];
    for (let ms = 0; ms < SOAK_MS; ms += SAMPLE_MS) {
      await sleep(SAMPLE_MS);
      residentMbs.push(residentMb(member.pid));
      print(`${(ms + SAMPLE_MS) / 1000} s: ${residentMbs.at(-1) ?? 0} MB`);
    }
    await member.call("stopDriving", undefined);
    const proposals = (await driving).reduce((sum, count) => sum + count, 0);
    const after = await member.call("status", undefined);
    return { bench: "raft-soak", proposals, elections: after.term - before.term, residentMbs };
  } finally {
    await cluster.end();
  }
}
