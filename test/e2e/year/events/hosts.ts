import { messageOf } from "../../../../src/base/errors.ts";
import { unprotected } from "../checks.ts";
import { PREVIEW_PREFIX, VOLUMES, type Allowance } from "../evidence.ts";
import { CommandFailure } from "../laptop.ts";
import { awaitStandby } from "../recover.ts";
import type { Server } from "../server.ts";
import { addConfirm } from "../shop.ts";
import type { Roles, Step, YearEvent } from "../step.ts";

const LOST_HOST: Allowance = { outageSeconds: 60, failures: "early forms", hostLoss: "sudden" };
const REBOOT: Allowance = { outageSeconds: 15, hostLoss: "announced" };
/** The README's promise: back in about a minute, without the last seconds of writes. */
const FAILOVER: Allowance = { ...LOST_HOST, lossSeconds: 30 };
/** The duration of a boot, a live migration, a switch's restart or a change of disk. */
const AWAY_SECONDS = 30;

export const HOST_EVENTS: Readonly<Record<string, YearEvent>> = {
  reboot: { allowance: REBOOT, run: reboot("home") },
  "reboot-standby": { allowance: REBOOT, run: reboot("standby") },
  "reboot-without-docker": {
    allowance: { ...LOST_HOST, hostLoss: "announced" },
    run: (step) =>
      step.roles.home.system
        .sh("systemctl stop docker.socket docker")
        .then(() => reboot("home")(step)),
  },
  // The host may also run `web`, which finds no name until its replacement runs.
  "stopped-daemon": {
    allowance: { ...REBOOT, outageSeconds: 30, alerts: ["quorum", "standby"] },
    run: stopDaemon,
  },
  "docker-restart": {
    allowance: {},
    run: ({ roles }) => roles.home.system.sh("systemctl restart docker"),
  },
  "package-upgrades": { allowance: { alerts: ["sick"] }, run: upgradePackages },
  pause: {
    allowance: FAILOVER,
    run: (step) => step.lose(step.roles.home, (home) => home.pause(() => step.sleep(AWAY_SECONDS))),
  },
  "network-cut": {
    // The gate closes after 6 s, and the last round may be 5 s older.
    allowance: { ...FAILOVER, lossSeconds: 14 },
    run: (step) =>
      step.lose(step.roles.home, (home) =>
        home.separate(step.survivors, () => step.sleep(AWAY_SECONDS)),
      ),
  },
  "power-cut": { allowance: FAILOVER, run: powerCut("home") },
  "power-cut-confirm": { allowance: LOST_HOST, run: withConfirm(powerCut("home")) },
  "confirm-without-standby": {
    allowance: { ...LOST_HOST, alerts: ["standby"] },
    run: withConfirm(loseStandbyThenHome),
  },
  // The host may also run the only container of `web`.
  "power-cut-standby": { allowance: { ...LOST_HOST, outageSeconds: 30 }, run: powerCut("standby") },
  // The application answers with errors until the host has noticed. Its replacement leaves two managers for a while.
  "dead-disk": {
    allowance: { ...FAILOVER, failures: "any", repairs: 1, alerts: ["quorum", "standby"] },
    run: loseDisk,
  },
  drain: { allowance: { outageSeconds: 30 }, run: (step) => drain(step, "home") },
  "drain-standby": { allowance: {}, run: (step) => drain(step, "standby") },
};

/** apt stops Docker while it unpacks, and restarts skeind. */
async function upgradePackages(step: Step): Promise<void> {
  await step.roles.home.system.sh(
    "systemctl stop docker.socket docker; sleep 25; systemctl start docker",
  );
  for (const { system } of step.survivors) {
    await step.sleep(10);
    await system.sh("systemctl restart skeind");
  }
}

function stopDaemon(step: Step): Promise<void> {
  return step.lose(step.roles.home, ({ system }) =>
    system.sh(`systemctl stop skeind; sleep ${AWAY_SECONDS}; systemctl start skeind`),
  );
}

function reboot(role: keyof Roles): YearEvent["run"] {
  return (step) =>
    step.lose(step.roles[role], (host) => host.reboot(() => step.sleep(AWAY_SECONDS)));
}

function powerCut(role: keyof Roles): YearEvent["run"] {
  return (step) => step.lose(step.roles[role], (host) => host.cutPower(() => outlast(step)));
}

/** The other events run without `confirm`, which is the default. */
function withConfirm(fault: YearEvent["run"]): YearEvent["run"] {
  return async (step) => {
    const { main } = step.shop;
    await step.release({ ...main, edit: addConfirm });
    await step.sleep(10); // Orders for the fault to lose.
    try {
      await fault(step);
    } finally {
      await step.isServedWithin(90);
      await step.release(main);
    }
  };
}

/** Replies leave unprotected while the standby is away. After its return, `confirm` must hold again. */
async function loseStandbyThenHome(step: Step): Promise<void> {
  const { laptop, roles } = step;
  const isReported = async (): Promise<boolean> =>
    (await laptop.volumes(VOLUMES).catch(() => [])).some(({ standby }) => standby?.unprotectedMs);
  let wasReported = false;
  await step.lose(roles.standby, (standby) =>
    standby.unplug(async () => {
      await step.sleep(15);
      wasReported = await step.within(15, isReported, 2);
    }),
  );
  if (!wasReported) throw new Error("no volume reported its unprotected replies");
  await step.isServedWithin(90);
  const backMs = Date.now();
  await awaitStandby(step, backMs);
  if (unprotected(await laptop.volumes(VOLUMES), backMs).length > 0)
    throw new Error("the protection did not return with the standby");
  await powerCut("home")(step);
}

function loseDisk(step: Step): Promise<void> {
  return step.lose(step.roles.home, async (home) => {
    await home.disk.fail();
    await outlast(step);
    await home.replaceDisk(() => step.sleep(AWAY_SECONDS));
    const line = `node replace --yes ${home.name} root@${home.name}`;
    await step
      .repair(line)
      .catch((error: unknown) => chooseNewerCopies(step, error).then(() => step.laptop.must(line)))
      .catch((error: unknown) => giveUpNeighbours(step, error));
  });
}

/** Follows the advice for neighbours' volumes that a drain has moved to the lost host since their backup. */
async function chooseNewerCopies({ laptop }: Step, error: unknown): Promise<void> {
  const output = error instanceof CommandFailure ? error.output : "";
  const choices = [...output.matchAll(/"skein (volume choose (\S+) \S+)"/g)];
  if (choices.length === 0 || !choices.every(([, , name = ""]) => isOfNeighbour(name))) throw error;
  for (const [, choice] of choices) await laptop.must(`${choice} --yes`);
}

function isOfNeighbour(volume: string): boolean {
  return volume.startsWith(PREVIEW_PREFIX) || volume.startsWith("notes_");
}

/** Follows the advice for volumes without a backup, if all belong to previews or to the removed project `notes`. */
async function giveUpNeighbours({ laptop }: Step, error: unknown): Promise<void> {
  const [, list, nodeId] =
    /has the data of (.*)\. If it .*'skein node rm (\w+)'/.exec(messageOf(error)) ?? [];
  const names = list?.split(", ") ?? [""];
  if (!names.every(isOfNeighbour)) throw error;
  for (const name of names) await laptop.must(`volume forget --yes ${name}`);
  await laptop.must(`node rm ${nodeId}`);
}

function drain(step: Step, role: keyof Roles): Promise<void> {
  const { laptop } = step;
  const work = ({ name }: Server): Promise<void> =>
    laptop
      .must(`node drain --yes ${name}`)
      .finally(() => laptop.must(`node update --availability active ${name}`));
  return step.lose(step.roles[role], work, { isDrain: true });
}

/** Waits until the sites work without the host. */
async function outlast(step: Step): Promise<void> {
  await step.sleep(15);
  if (await step.isServedWithin(90)) return;
  await step.reboot(step.survivors);
  await step.isServedWithin(90);
}
