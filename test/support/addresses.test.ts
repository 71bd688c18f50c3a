import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { promisify } from "node:util";
import { threadId } from "node:worker_threads";
import test from "ava";
import { reserveHosts, reservePort } from "./addresses.ts";

test("test addresses: concurrent reservations differ, and a server can listen on them", async (t) => {
  const ports = await Promise.all(Array.from({ length: 5 }, reservePort));
  const hosts = await Promise.all(ports.map(async () => (await reserveHosts([1], 4377))(1)));

  t.is(new Set([...ports, ...hosts]).size, 10);
  const server = createServer().listen(ports[0], hosts[0]!.split(":")[0]);
  await once(server, "listening");
  server.close();
});

test("test addresses: another process does not get a reserved port", async (t) => {
  const port = await reservePort();
  // With the same ids, the child starts its search at the same port.
  const script = `import threads from "node:worker_threads";
    import { syncBuiltinESMExports } from "node:module";
    Object.defineProperty(process, "pid", { value: ${process.pid} });
    threads.threadId = ${threadId};
    syncBuiltinESMExports();
    const { reservePort } = await import(${JSON.stringify(new URL("addresses.js", import.meta.url).href)});
    for (let count = 0; count < 20; count++) console.log(String(await reservePort()));`;
  const child = promisify(execFile)(process.execPath, ["--input-type=module", "-e", script]);
  const others = (await child).stdout.trim().split("\n").map(Number);

  t.is(others.length, 20);
  t.false(others.includes(port));
});
