import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import type { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { exactMedian } from "../swarm/statistics.ts";
import { inService, ratio, withScene, type Print } from "./scenes.ts";

const FILES = Number(process.env["FILES"] ?? 100_000);
const FILES_PER_DIRECTORY = 1000;
/** Logs the host's uptime from the container's start. The replaced data keeps the last line before the stop. */
const HEARTBEAT = "while :; do cut -d' ' -f1 /proc/uptime; sleep 0.05; done > /data/beats";

/** Measures how long `rollback --data` stops a service with a standby. */
export function benchUndo(rounds: number, print: Print): Promise<object> {
  return withScene(".", async (scene) => {
    const fewSeconds = await awaySeconds(scene, 10, rounds, print);
    const manySeconds = await awaySeconds(scene, FILES, rounds, print);
    return { files: FILES, fewSeconds, manySeconds, ratio: ratio(manySeconds, fewSeconds) };
  });
}

async function awaySeconds(
  scene: StandbyScene,
  files: number,
  rounds: number,
  print: Print,
): Promise<number> {
  const name = `undo${files}`;
  const folder = await ProjectFolder.create(scene.manager, name);
  const inSite = (script: string): Promise<string> => inService(scene, `${name}_site`, script);
  const release = async (number: number): Promise<void> => {
    const site = {
      image: IMAGE,
      pull_policy: "never",
      restart: "always",
      command: ["sh", "-c", HEARTBEAT],
      stop_signal: "SIGKILL",
      environment: { RELEASE: String(number) },
      volumes: ["data:/data"],
      deploy: { update_config: { monitor: "100ms" } },
      "x-skein": { standby: "manual" },
    };
    await folder.write(
      "compose.yaml",
      JSON.stringify({ services: { site }, volumes: { data: {} } }),
    );
    await folder.run("skein up");
  };
  await release(0);
  for (let done = 0; done < files; done += FILES_PER_DIRECTORY) {
    const count = Math.min(FILES_PER_DIRECTORY, files - done);
    await inSite(
      `mkdir /data/${done}; for i in $(seq ${count}); do echo $i > /data/${done}/$i; done`,
    );
  }
  const times: number[] = [];
  for (let round = 1; round <= rounds; round++) {
    await scene.untilCopied(`${name}_data`);
    await release(round);
    const output = await folder.run("skein rollback --data --yes");
    const [kept] = /\S+\.replaced-\w+/.exec(output)!;
    const { host } = await scene.home(`${name}_data`);
    const last = await host.exec([
      "sh",
      "-c",
      `tail -n1 /run/skein-pools/*/live/${kept}/data/beats`,
    ]);
    times.push(Number((Number(await inSite("head -n1 /data/beats")) - Number(last)).toFixed(2)));
    print(`undo: ${times.at(-1)} s away with ${files} files`);
  }
  await folder.run("skein down");
  return exactMedian(times);
}
