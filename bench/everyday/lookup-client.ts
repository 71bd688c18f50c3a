// Prints the milliseconds per lookup, or the lookups per second:
//   node lookup-client.js latency|throughput ADDRESS:PORT NAME EXPECTED_ADDRESSES
import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../test/e2e/rig/shell.ts";

const IN_FLIGHT = 16;

const [mode, server = "", name = "", expected] = process.argv.slice(2);
// A client and a server that fill both cores feel every other process, so that needs a longer sample.
const [warmUpMs, measureMs] = mode === "latency" ? [400, 600] : [1500, 3500];
const resolver = new Resolver({ timeout: 2000 });
resolver.setServers([server]);
let answered = 0;

/** One lookup after another, through an ordinary resolver library. */
async function lookUpSerially(): Promise<never> {
  for (;;) {
    await resolver.resolve4(name);
    answered++;
  }
}

/** Sends a prepared query, because the resolver library would be the bottleneck. */
async function lookUpConcurrently(): Promise<void> {
  const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
  const query = Buffer.from([0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, 1, 0, 1]);
  const [address, port] = server.split(":");
  const socket = createSocket("udp4");
  socket.on("message", (response) => {
    if (response.readUInt16BE(6) > 0) answered++;
    socket.send(query);
  });
  socket.connect(Number(port), address);
  await once(socket, "connect");
  for (let sent = 0; sent < IN_FLIGHT; sent++) socket.send(query);
}

await until(`${name} has ${expected} addresses`, async () => {
  const addresses = await resolver.resolve4(name).catch(() => []);
  return addresses.length === Number(expected);
});
void (mode === "latency" ? lookUpSerially() : lookUpConcurrently());
await sleep(warmUpMs);
const [answeredBefore, startMs] = [answered, performance.now()];
await sleep(measureMs);
const msPerLookup = (performance.now() - startMs) / (answered - answeredBefore);
console.log(mode === "latency" ? msPerLookup : 1000 / msPerLookup);
process.exit();
