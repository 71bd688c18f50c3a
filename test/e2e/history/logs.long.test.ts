import type { ExecutionContext } from "ava";
import { until } from "../rig/shell.ts";
import { commandOf, type Services } from "../sick/project.ts";
import { siteTests, type SickSite } from "../sick/site.ts";
import { PATIENCE } from "../standby/scene.ts";

const siteTest = await siteTests();
const LAST_LINES_MS = 3000;

function addTalkers(services: Services): void {
  const count = `n=0; trap 'echo "$HOSTNAME $((n+1)) last"; exit' TERM`;
  services["counter"] = {
    command: commandOf(count, 'echo "$HOSTNAME $((n+=1))"; sleep 0.2'),
    logging: { driver: "json-file", options: { "max-size": "4k", "max-file": "20" } },
  };
  services["notes"] = { command: commandOf('echo "started $HOSTNAME"'), volumes: ["notes:/data"] };
  services["flood"] = { command: commandOf("", "seq 20000; sleep 1"), deploy: { replicas: 0 } };
}

async function logsOf(site: SickSite, line: string): Promise<string> {
  const { stdout, stderr } = await site.manager.skein("logs", ...line.split(" "));
  return stdout + stderr;
}

async function checkMove(t: ExecutionContext, site: SickSite): Promise<void> {
  const before = (await site.skein("logs --raw shop_notes")).trim();
  t.regex(before, /^started/);
  await site.skein("volume move shop_notes h3");
  await site.cluster.untilRunning(site.manager, "shop_notes", 1);
  await site.skein("volume rm --yes --superseded shop_notes");
  t.notRegex(await site.daemonOf("h2").host.docker("ps", "--all"), /shop_notes\./);
  t.true((await site.skein("logs --raw shop_notes")).includes(before));
}

async function checkFlood(t: ExecutionContext, site: SickSite): Promise<void> {
  const [leader, since] = [await site.cluster.leader(), new Date().toISOString()];
  await site.skein("service scale --detach shop_flood=1");
  const hasGap = async (): Promise<boolean> => {
    const search = `zgrep -l 'too much' ${leader.stateDirectory}/history/logs/shop_flood*/* || true`;
    return (await leader.host.exec(["sh", "-c", search])).includes(".gz");
  };
  await until("the flood has a gap", hasGap, { ...PATIENCE, everyMs: 2000 });
  await site.skein("service rm shop_flood");
  t.regex(await logsOf(site, "--tail 5 shop_flood"), /printed too much/);
  t.is((await site.cluster.leader()).name, leader.name);
  t.notRegex(await site.skein(`events --since ${since} --until 0s -f type=node`), /leader|down/);
}

async function checkPowerCut(t: ExecutionContext, site: SickSite): Promise<void> {
  const lost = await site.cluster.leader();
  const rule = `node.hostname==${lost.name}`;
  await site.skein(`service update --constraint-add ${rule} shop_counter`);
  await site.skein(`service update --constraint-rm ${rule} shop_counter`);
  const offMs = Date.now();
  await site.switchOff(lost);
  await site.cluster.untilDown(lost.name, site.manager);
  const timesOn = async (isLost: boolean): Promise<readonly number[]> =>
    (await logsOf(site, "--timestamps shop_counter"))
      .split("\n")
      .filter((line) => line.includes(`@${lost.name}`) === isLost)
      .map((line) => Date.parse(line.split(" ")[0]!) || 0);
  const missingMs = offMs - Math.max(...(await timesOn(true)));
  t.log(`the last kept line is ${missingMs} ms before the power cut`);
  t.true(missingMs < LAST_LINES_MS);
  const isReplaced = async (): Promise<boolean> => Math.max(...(await timesOn(false))) > offMs;
  await until("the replacement's lines are printed", isReplaced, { ...PATIENCE, everyMs: 2000 });
  t.regex(await logsOf(site, "--events shop_counter"), /\| .*--- Incident: h\d stopped.*\| /s);
}

siteTest(
  "logs survive a move, ten releases, a flood and the leader's power cut",
  { change: addTalkers, volumes: ["notes"], on: { notes: ["h2"] } },
  async (t, site) => {
    await checkMove(t, site);
    await site.skein("swarm update --keep-logs 7d --task-history-limit 1");
    for (let release = 1; release <= 10; release++)
      await site.skein(`service update --update-monitor 1s --env-add R=${release} shop_counter`);
    await checkFlood(t, site);
    await checkPowerCut(t, site);

    const text = await logsOf(site, "--raw shop_counter");
    const counts = new Map<string, number>();
    for (const [line, container = "", count] of text.matchAll(/^(\S+) (\d+)/gm)) {
      t.is(Number(count), (counts.get(container) ?? 0) + 1, line);
      counts.set(container, Number(count));
    }
    t.true(counts.size >= 12);
    // All but the dead host's container, and the running one.
    t.is(text.match(/ last$/gm)?.length, counts.size - 2);
  },
);
