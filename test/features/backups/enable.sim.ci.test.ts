import test from "ava";
import { runLine } from "../volumes/command-line.ts";
import { VolumeScene } from "../volumes/scene.ts";

test.serial(
  "backup enable: saves and verifies once on a terminal, and in a script only with --now",
  async (t) => {
    const { cluster } = await VolumeScene.up();
    const enable = "skein backup enable /store --schedule off";
    const onTerminal = { isTerminal: true };

    t.regex(await runLine(cluster, enable), /To back up now/);
    t.regex(await runLine(cluster, `${enable} --now=false`, onTerminal), /To back up now/);
    t.regex(await runLine(cluster, enable, onTerminal), /\(state\): saved[^]*saved and verified/);
    t.notRegex(await runLine(cluster, enable, onTerminal), /saved and verified/);
    t.regex(await runLine(cluster, enable, onTerminal), /skein backup verify/);
    t.regex(await runLine(cluster, `${enable} --now`), /saved and verified/);
  },
);
