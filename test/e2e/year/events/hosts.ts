import type { Allowance } from "../evidence.ts";
import type { Roles, Step, YearEvent } from "../step.ts";

/** The README's promise: back in about a minute, without the last seconds of writes. */
const FAILOVER: Allowance = { outageSeconds: 60, lossSeconds: 30, alerts: true };
/** The duration of a boot, a live migration or a switch's restart. */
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
  pause: {
    allowance: FAILOVER,
    run: (step) => step.lose("home").pause(() => step.sleep(AWAY_SECONDS)),
  },
  "network-cut": {
    allowance: FAILOVER,
    run: (step) => step.lose("home").separate(step.survivors, () => step.sleep(AWAY_SECONDS)),
  },
  "power-cut": { allowance: FAILOVER, run: powerCut("home") },
  // The host may also run the only container of `web`.
  "power-cut-standby": { allowance: { outageSeconds: 30, alerts: true }, run: powerCut("standby") },
  "dead-disk": { allowance: { ...FAILOVER, repairs: 1 }, run: loseDisk },
  drain: { allowance: { outageSeconds: 30 }, run: drainHome },
};

function powerCut(role: keyof Roles): YearEvent["run"] {
  return (step) => step.lose(role).cutPower(() => outlast(step));
}

async function loseDisk(step: Step): Promise<void> {
  const home = step.lose("home");
  await home.disk.fail();
  await outlast(step);
  await home.replaceDisk();
  await step.repair(`node replace --yes ${home.name} root@${home.name}`);
}

async function drainHome(step: Step): Promise<void> {
  const { laptop } = step;
  const { name } = step.lose("home");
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
