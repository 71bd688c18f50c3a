import { spawnSync } from "node:child_process";
import { makeOverlayPort } from "../../../src/model/generated/types.ts";
import { PATH } from "../../../src/worker/network/kernel/programs.ts";
import { meshScript } from "../../../src/worker/overlay/mesh-rules.ts";
import { planNetwork } from "../../../src/worker/overlay/network-plan.ts";
import { network } from "../../worker/network/machine.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();

/** Runs a resolver at systemd-resolved's address and a task, and prints who answers on port 53. */
const HOST = `
const { once } = events;
for (const [name, address] of [["host", "127.0.0.53"], ["task", "127.0.0.9"]]) {
  const socket = dgram.createSocket("udp4").bind(53, address);
  socket.on("message", (_, from) => socket.send(name, from.port, from.address));
}
setImmediate(async () => {
  for (const address of ["127.0.0.53", "127.0.0.1"]) {
    const socket = dgram.createSocket("udp4");
    socket.connect(53, address, () => socket.send("?"));
    console.log(String(await once(socket, "message").then(([name]) => name, ({ code }) => code)));
  }
  process.exit();
});`;

function answers(addresses: readonly string[]): string {
  const ports = [makeOverlayPort({ protocol: "udp", published: 53, target: 53, addresses })];
  const options = { affinitySeconds: 0, keepsClient: false, proxyProtocol: 0 };
  const service = { serviceId: "dns", ports, backends: ["127.0.0.9"], ...options };
  const ingress = planNetwork(network(1, true), "n1");
  const input = meshScript("inet mesh", ingress, [service], { brief: false }).join("\n");
  const setup = 'ip link set lo up && cat | nft -f - && exec "$@"';
  const argv = ["--net", "sh", "-c", setup, "sh", process.execPath, "-e", HOST];
  const { stdout, stderr } = spawnSync("unshare", argv, { input, env: { PATH }, timeout: 120_000 });
  return `${String(stdout)}${String(stderr)}`;
}

rigTest(
  "mesh rules: port 53 leaves 127.0.0.53 to the host's resolver, unless it is published there",
  async (t) => {
    t.is(answers([]), "host\ntask\n");
    t.is(answers(["127.0.0.53/32"]), "task\nECONNREFUSED\n");
  },
);
