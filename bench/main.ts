/** `npm run bench -- NAME [--rounds N] [OPTIONS]`: JSON on standard output, progress on standard error. */
import "./without-wrappers.ts";
import { benchApi } from "./api.ts";
import { benchConverge } from "./converge.ts";
import { benchFailover } from "./failover.ts";
import { benchMetrics } from "./metrics.ts";
import { benchNetwork } from "./network.ts";
import { benchOrchestrate } from "./orchestrate.ts";
import { benchRaft, benchRaftSoak } from "./raft.ts";
import { benchScheduler } from "./scheduler.ts";

type Bench = (rounds: number, print: (text: string) => void) => Promise<unknown>;
const BENCHES: Readonly<Record<string, Bench>> = {
  access: async (rounds) => (await import("./access.ts")).benchAccess(rounds),
  api: benchApi,
  board: async (...args) => (await import("./board.ts")).benchBoard(...args),
  converge: benchConverge,
  distance: async (...args) => (await import("./distance.ts")).benchDistance(...args),
  everyday: async (...args) => (await import("./everyday.ts")).benchEveryday(...args),
  failover: benchFailover,
  healing: async (_rounds, print) => (await import("./healing.ts")).benchHealing(print),
  idle: async (...args) => (await import("./idle.ts")).benchIdle(...args),
  images: async (...args) => (await import("./images.ts")).benchImages(...args),
  large: async (_rounds, print) => (await import("./large.ts")).benchLarge(print),
  many: async (...args) => (await import("./many.ts")).benchMany(...args),
  metrics: benchMetrics,
  network: benchNetwork,
  orchestrate: benchOrchestrate,
  projects: async (...args) => (await import("./projects.ts")).benchProjects(...args),
  proxy: async (...args) => (await import("./proxy.ts")).benchProxy(...args),
  "proxy-changes": async (...args) =>
    (await import("./proxy-changes.ts")).benchProxyChanges(...args),
  "proxy-counting": async (...args) =>
    (await import("./proxy-counting.ts")).benchProxyCounting(...args),
  "proxy-release": async (...args) =>
    (await import("./proxy-release.ts")).benchProxyRelease(...args),
  pull: async (...args) => (await import("./pull.ts")).benchPull(...args),
  raft: benchRaft,
  "raft-soak": benchRaftSoak,
  regression: async (...args) => (await import("./regression.ts")).benchRegression(...args),
  risks: async (rounds) => (await import("./risks.ts")).benchRisks(rounds),
  scheduler: benchScheduler,
  standby: async (...args) => (await import("./standby.ts")).benchStandby(...args),
  "volume-downtime": async (...args) =>
    (await import("./volume-downtime.ts")).benchVolumeDowntime(...args),
  volume: async (...args) => (await import("./volume.ts")).benchVolume(...args),
  backup: async (...args) => (await import("./backup.ts")).benchBackup(...args),
};

const [name = "", ...rest] = process.argv.slice(2);
const bench = BENCHES[name];
const rounds = Number(rest[rest.indexOf("--rounds") + 1] ?? "3") || 3;
if (!bench) {
  console.error(
    `Specify a benchmark: ${Object.keys(BENCHES).join(", ")}. Real engines require root on Debian.`,
  );
  process.exit(1);
}
const result = await bench(rounds, (text) => console.error(text));
console.log(JSON.stringify(result, undefined, 2));
process.exit(0);
