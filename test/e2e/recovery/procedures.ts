import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { blocksOf, follow } from "./page.ts";
import type { RecoveryScene } from "./scene.ts";

interface Procedure {
  readonly page: string;
  readonly heading: string;
  /** Causes the fault, follows the section's blocks, and ends with three managers. */
  readonly run: (scene: RecoveryScene, blocks: readonly string[]) => Promise<void>;
}

const MANAGERS = "reference/hosts.md";
const STATE_FILES = "reference/state-files.md";
const DATABASES = "troubleshoot/databases.md";

export const PROCEDURES: Readonly<Record<string, Procedure>> = {
  "damaged-disk": {
    page: MANAGERS,
    heading: "Damaged disk",
    run: (scene, [steps]) => follow(scene, steps),
  },
  "remove-node": {
    page: MANAGERS,
    heading: "Remove a node by hand",
    async run(scene, [steps]) {
      await follow(scene, steps);
      await scene.replace(scene.hosts[1]);
      await scene.join(scene.hosts[1]);
    },
  },
  "removed-node": {
    page: "reference/failures.md",
    heading: "Removed node",
    async run(scene, [steps]) {
      await demote(scene, scene.hosts[1]);
      await follow(scene, "skein node rm --force host2");
      await follow(scene, steps);
    },
  },
  "new-address": {
    page: MANAGERS,
    heading: "A manager's address changes",
    run: (scene, [steps]) => follow(scene, steps),
  },
  "replace-manager": {
    page: MANAGERS,
    heading: "Replace a manager",
    async run(scene, [steps]) {
      await scene.replace(scene.hosts[2]);
      await follow(scene, steps);
    },
  },
  "lost-quorum": {
    page: MANAGERS,
    heading: "Recover without SSH",
    async run(scene, [steps]) {
      await replaceOthers(scene);
      await follow(scene, steps);
    },
  },
  "two-clusters": {
    page: MANAGERS,
    heading: "Two clusters after `--force-new-cluster`",
    async run(scene, [steps]) {
      const [{ network }, [first, second, forced]] = [scene.cluster.rig, scene.hosts];
      await network.cut(forced.name);
      await forced.must("init", "--force-new-cluster");
      await network.heal(forced.name);
      await Promise.all([first, second].map(untilWorker));
      await scene.cluster.untilReady(3, forced);
      await follow(scene, steps);
      await untilWorker(forced);
      await scene.promoteAll();
    },
  },
  archive: {
    page: "reference/volumes.md",
    heading: "Return to an archive",
    async run(scene, [steps]) {
      await follow(scene, "skein volume export --stop -o db.tar shop_db");
      await follow(scene, steps?.replaceAll(/\bdb\b(?!\.)/g, "shop_db"));
    },
  },
  "lost-node": {
    page: DATABASES,
    heading: "When the host is permanently lost",
    async run(scene, [steps = ""]) {
      const names = (await scene.hosts[0].must("volume", "ls", "-q")).match(/^shop.*/gm) ?? [];
      const forEach = (line: string): string =>
        names.map((name) => line.replaceAll(/\bdb\b/g, name)).join("\n");
      await follow(scene, forEach("skein volume export --stop -o db.tar db"));
      await scene.replace(scene.hosts[1]);
      await follow(scene, steps.replace(/.*# for each.*/, forEach));
      await scene.join(scene.hosts[1]);
    },
  },
  ingress: {
    page: "reference/networks.md",
    heading: "Replace the ingress network",
    run: (scene, [steps]) => follow(scene, steps?.replaceAll(/\bweb\b/g, "shop_web")),
  },
  "state-directory": {
    page: STATE_FILES,
    heading: "Copy a state directory",
    async run(scene, [backup, restore]) {
      await demote(scene, scene.hosts[1]);
      await follow(scene, backup);
      await replaceOthers(scene);
      await follow(scene, restore);
      await scene.join(scene.hosts[2]);
      await scene.promoteAll();
    },
  },
  "all-managers": {
    page: STATE_FILES,
    heading: "Recover from the loss of all managers",
    async run(scene, [steps]) {
      await demote(scene, scene.hosts[1]);
      await follow(scene, "skein swarm export swarm.backup");
      await replaceOthers(scene);
      await follow(scene, steps);
      await scene.promoteAll();
    },
  },
};

export function runProcedure(
  scene: RecoveryScene,
  { page, heading, run }: Procedure,
): Promise<void> {
  return run(scene, blocksOf(page, heading));
}

/** Loses both hosts that have no data. */
async function replaceOthers(scene: RecoveryScene): Promise<void> {
  await Promise.all([scene.replace(scene.hosts[0]), scene.replace(scene.hosts[2])]);
}

async function demote({ hosts: [manager] }: RecoveryScene, daemon: Daemon): Promise<void> {
  await manager.must("node", "demote", daemon.name);
  await untilWorker(daemon);
}

function untilWorker(daemon: Daemon): Promise<void> {
  const isWorker = async (): Promise<boolean> =>
    (await daemon.get<{ Swarm: { ControlAvailable: boolean } }>("/info"))?.Swarm
      .ControlAvailable === false;
  return until(`${daemon.name} is a worker`, isWorker, { withinMs: 60_000, everyMs: 200 });
}
