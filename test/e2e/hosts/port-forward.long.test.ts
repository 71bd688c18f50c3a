import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();
const ROLES = { shop: "deployer,stack=shop", blog: "deployer,stack=blog", viewer: "viewer" };
const CREATE = `service create --name shop_db --label com.docker.stack.namespace=shop --env NODE={{.Node.Hostname}} --update-monitor 1ms ${IMAGE}`;
/** Speaks first, as MySQL does. */
const SERVER = ["nc", "-ll", "-p", "7000", "-e", "sh", "-c", "echo $NODE; cat"];

rigTest(
  "port-forward: needs the rights of exec, passes all bytes, and follows a failover",
  async (t) => {
    await using rig = await Rig.up({ hosts: 2 });
    const [h1, h2] = [rig.host(1), rig.host(2)];
    const socketOf = (name: string): string => `unix://${join(h1.directory, name)}`;
    const listeners = Object.entries(ROLES).flatMap(([name, role]) => [
      "-H",
      `${socketOf(name)},role=${role}`,
    ]);
    const [manager, worker] = [new Daemon(h1, listeners), new Daemon(h2, [])];
    await Promise.all([manager.start(), worker.start()]);
    await manager.must("init", "--advertise-addr", h1.address, "--availability", "pause");
    await worker.must(
      "join",
      "--token",
      await manager.must("join-token", "-q", "worker"),
      h1.address,
    );
    await manager.must(...CREATE.split(" "), ...SERVER);
    await manager.must("node", "update", "--availability", "active", "h1");
    const forward = (name: string, ports: string) => {
      const args = ["build/bin/skein.js", "-H", socketOf(name), "port-forward", "shop_db", ports];
      const child = spawn(process.execPath, args);
      t.teardown(() => void child.kill());
      return child;
    };

    for (const name of ["blog", "viewer"])
      t.regex(await text(forward(name, ":7000").stderr), /denied|cannot run commands/);
    t.regex(await text(forward("shop", ":7001").stderr), /no connection on localhost:7001/);
    t.regex(await text(forward("shop", "1:2:3").stderr), /invalid port/);

    const child = forward("shop", ":7000");
    const port = Number(/:(\d+)/.exec(String(await once(child.stdout, "data")))![1]);
    const open = (): Socket => connect(port, "127.0.0.1").on("error", () => undefined);
    const sent = randomBytes(1 << 20).toString("hex");
    for (const received of await Promise.all(
      Array.from({ length: 10 }, () => text(open().end(sent))),
    ))
      t.true(received === `h2\n${sent}`);

    const idle = open();
    await once(idle, "data");
    await rig.network.cut(h2.name);
    const reachesNewTask = async (): Promise<boolean> =>
      idle.closed && (await text(open().end()).catch(() => "")) === "h1\n";
    await until("only the new task has connections", reachesNewTask, {
      withinMs: 120_000,
      everyMs: 1000,
    });

    await once(open(), "data");
    child.kill("SIGINT");
    t.deepEqual(await once(child, "exit"), [0, null]);
  },
);
