import type { Allowance } from "../evidence.ts";
import type { Roles, Step, YearEvent } from "../step.ts";

const LOST_HOST: Allowance = { outageSeconds: 60, failures: "early forms", alerts: true };
/** The README's promise: back in about a minute, without the last seconds of writes. */
const FAILOVER: Allowance = { ...LOST_HOST, lossSeconds: 30 };
/** The duration of a boot, a live migration, a switch's restart or a change of disk. */
const AWAY_SECONDS = 30;

export const HOST_EVENTS: Readonly<Record<string, YearEvent>> = {
  reboot: {
    allowance: { outageSeconds: 15, alerts: true },
    run: (step) => step.lose("home").reboot(() => step.sleep(AWAY_SECONDS)),
  },
  "docker-restart": {
    allowance: {},
    run: ({ roles }) => roles.home.system.sh("systemctl restart docker"),
  },
  "package-upgrades": { allowance: { alerts: true }, run: upgradePackages },
  pause: {
    allowance: FAILOVER,
    run: (step) => step.lose("home").pause(() => step.sleep(AWAY_SECONDS)),
  },
  "network-cut": {
    // The gate closes after 6 s, and the last round may be 5 s older.
    allowance: { ...FAILOVER, lossSeconds: 14 },
    run: (step) => step.lose("home").separate(step.survivors, () => step.sleep(AWAY_SECONDS)),
  },
  "power-cut": { allowance: FAILOVER, run: powerCut("home") },
  "power-cut-confirm": { allowance: LOST_HOST, run: powerCutWithConfirm },
  // The host may also run the only container of `web`.
  "power-cut-standby": { allowance: { ...LOST_HOST, outageSeconds: 30 }, run: powerCut("standby") },
  // The application answers with errors until the host has noticed.
  "dead-disk": { allowance: { ...FAILOVER, failures: "any", repairs: 1 }, run: loseDisk },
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

function powerCut(role: keyof Roles): YearEvent["run"] {
  return (step) => step.lose(role).cutPower(() => outlast(step));
}

/** The other events run without `confirm`, which is the default. */
async function powerCutWithConfirm(step: Step): Promise<void> {
  const { main } = step.shop;
  const edit = (text: string): string => text.replace("standby: auto", "$&, confirm: true");
  await step.release({ ...main, edit });
  await step.sleep(10); // Orders for the cut to lose.
  await powerCut("home")(step);
  await step.isServedWithin(90, Object.values(step.roles));
  await step.release(main);
}

async function loseDisk(step: Step): Promise<void> {
  const home = step.lose("home");
  await home.disk.fail();
  await outlast(step);
  await home.replaceDisk(() => step.sleep(AWAY_SECONDS));
  await step.repair(`node replace --yes ${home.name} root@${home.name}`);
}

async function drain(step: Step, role: keyof Roles): Promise<void> {
  const { laptop } = step;
  const { name } = step.lose(role);
  await laptop
    .must(`node drain --yes ${name}`)
    .finally(() => laptop.must(`node update --availability active ${name}`));
}

/** Waits until the sites work without the host. */
async function outlast(step: Step): Promise<void> {
  await step.sleep(15);
  if (await step.isServedWithin(90)) return;
  await step.reboot(step.survivors);
  await step.isServedWithin(90);
}
