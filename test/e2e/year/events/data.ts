import { VOLUMES } from "../evidence.ts";
import type { Step, YearEvent } from "../step.ts";

const UNDO = "rollback --data --yes";
const RESTORE = `volume restore --yes ${VOLUMES.join(" ")}`;
const MISTAKE = "compose exec -T db psql -U postgres -c 'delete from orders'";

export const DATA_EVENTS: Readonly<Record<string, YearEvent>> = {
  "undo-release": {
    allowance: { outageSeconds: 60 },
    run: (step) => undoMigration(step, () => step.laptop.must(UNDO)),
  },
  "killed-undo": {
    allowance: { outageSeconds: 60 },
    run: (step) => undoMigration(step, () => killUndo(step)),
  },
  "undo-mistake": { allowance: { outageSeconds: 30 }, run: returnToPoint },
  "restore-backup": { allowance: { outageSeconds: 30 }, run: restoreBackup },
  "restore-before-migration": {
    allowance: { outageSeconds: 90, failures: "any", alerts: ["due"] },
    run: restoreBeforeMigration,
  },
  move: { allowance: { outageSeconds: 30 }, run: moveToThirdHost },
  "move-and-back": { allowance: { outageSeconds: 30 }, run: restartAndMove },
};

/** The migration damages all rows, which count as missing unless `undo` brings them back. */
function undoMigration(step: Step, undo: () => Promise<unknown>): Promise<void> {
  return step.undo(Date.now(), async () => {
    const code = await step.deploy(step.shop.change("web", { defect: "erases addresses" }));
    await undo();
    if (code !== 0) throw new Error(`up of a release that answers exited with ${code}`);
  });
}

async function killUndo(step: Step): Promise<void> {
  await step.laptop.kill(UNDO, "Stopping service", step.prng.below(2000));
  const isDone = async (): Promise<boolean> =>
    !(await step.laptop.status()).problems.some(({ title }) => title.includes("rollback"));
  if (!(await step.within(60, isDone, 1)) || !(await step.isServedWithin(30)))
    await step.repair(UNDO);
}

async function returnToPoint(step: Step): Promise<void> {
  const { laptop } = step;
  const startMs = Date.now();
  let atMs = 0;
  const hasNewPoint = async (): Promise<boolean> =>
    (atMs = (await laptop.points()).at(-1)?.atMs ?? 0) > startMs;
  if (!(await step.within(120, hasNewPoint, 4))) throw new Error("no point in two minutes");
  // The listed time is rounded up.
  await step.undo(atMs - 1000, async () => {
    await laptop.must(MISTAKE);
    await laptop.must(`${RESTORE} --at ${new Date(atMs).toISOString()}`);
  });
}

async function restoreBeforeMigration(step: Step): Promise<void> {
  const { laptop, shop } = step;
  await step.release(shop.change("web", { schema: shop.main.web.schema + 1 }));
  const { atMs } = (await laptop.points()).findLast(({ isRelease }) => isRelease)!;
  await returnBeforeMigration(step, atMs);
}

/** The new code runs on the old schema, until `up` repeats the migration. */
export async function returnBeforeMigration(step: Step, atMs: number): Promise<void> {
  const { laptop, shop } = step;
  await step.undo(atMs - 1000, () =>
    laptop.must(`${RESTORE} --at ${new Date(atMs).toISOString()}`),
  );
  const isDue = async (): Promise<boolean> =>
    (await laptop.status()).problems.some(({ title }) => title.includes("is due again"));
  const wasReported = await step.within(10, isDue, 1);
  await step.release(shop.main);
  if (!wasReported) throw new Error("status did not name the undone migration");
}

function restoreBackup(step: Step): Promise<void> {
  return step.undo(Date.now(), async () => {
    for (const line of ["backup run", MISTAKE, RESTORE]) await step.laptop.must(line);
  });
}

async function moveToThirdHost(step: Step): Promise<void> {
  const line = `volume move ${VOLUMES[0]} ${step.roles.third.name}`;
  if ((await step.laptop.attempt(line)).code !== 0) await step.repair(`${line} --replace`);
}

/** With `live-restore`, an old engine miscounts the mounts of the pool's volumes after its restart. */
async function restartAndMove(step: Step): Promise<void> {
  const { home, standby } = step.roles;
  await home.system.sh("systemctl restart docker");
  for (const { name } of [standby, home]) {
    await step.isServedWithin(60);
    await step.sleep(10);
    await step.laptop.must(`volume move ${VOLUMES[0]} ${name}`);
  }
  await step.laptop.must("volume rm --leftovers --yes");
}
