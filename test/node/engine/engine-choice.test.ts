import test from "ava";
import { SKEIN_VERSION } from "../../../src/base/version.ts";
import { notListeningError } from "../../../src/manager/passages/refusals.ts";
import { satisfiesAll } from "../../../src/model/constraint.ts";
import {
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeTask,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { openContainers } from "../../../src/node/engine/container-access.ts";
import { daemonCommand, type DaemonOptions } from "../../../src/node/config/daemon-options.ts";
import { describeNode } from "../../../src/node/engine/engine-choice.ts";
import { SimEngineHost } from "../../simulator/engine.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;
const FULL_SUPPORT = { lack: undefined, encryption: undefined };

async function optionsOf(...args: readonly string[]): Promise<DaemonOptions> {
  let options: DaemonOptions | undefined;
  const read = (parsed: DaemonOptions): Promise<void> => {
    options = parsed;
    return Promise.resolve();
  };
  await daemonCommand("1.2.3", read).parseAsync(args, { from: "user" });
  if (!options) throw new Error("the options were not read");
  return options;
}

test("describeNode: a constraint that selects Skein nodes still holds after an upgrade", async (t) => {
  const sim = new Simulation(1);
  const engine = new SimEngineHost(sim, "n1").connect(sim.process("n1"));
  const options = await optionsOf();
  const description = await sim.finish(describeNode(engine, options, FULL_SUPPORT, NEVER));
  const node = makeNode({ description });

  t.true(satisfiesAll(node, ["engine.labels.io.skein.version==0.1.0"]));
  t.true(satisfiesAll(node, [`engine.labels.io.skein.release==${SKEIN_VERSION}`]));
});

test("--no-remote-containers: the node sets a label and serves no container requests", async (t) => {
  const sim = new Simulation(1);
  const process = sim.process("n1");
  const engine = new SimEngineHost(sim, "n1").connect(process);
  const labelsWith = async (options: DaemonOptions): Promise<Readonly<Record<string, string>>> => {
    const { engine: facts } = await sim.finish(describeNode(engine, options, FULL_SUPPORT, NEVER));
    return facts?.labels ?? {};
  };
  const [open, closed] = [await optionsOf(), await optionsOf("--no-remote-containers")];

  t.is(LABELS.remoteContainers.read(await labelsWith(open)), "on");
  const labels = await labelsWith(closed);
  t.is(LABELS.remoteContainers.read(labels), "off");
  openContainers("docker", open, process)?.close();
  t.is(openContainers("docker", closed, process), undefined);
  t.is(openContainers("process", open, process), undefined);

  const description = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
  const { message } = notListeningError(makeTask(), "c", makeNode({ description }));
  t.regex(message, /--no-remote-containers: connect to that host/);
});
