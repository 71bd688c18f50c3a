import { once } from "node:events";
import {
  createConnection,
  createServer,
  type AddressInfo,
  type Server,
  type Socket,
} from "node:net";
import { pipeline } from "node:stream/promises";
import { errnoOf, messageOf } from "../../base/errors.ts";
import { parsePortNumber } from "../../base/notation/host-port.ts";
import { servicePath } from "../../cli/client/services.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { isCurrent } from "../../cli/progress/task-failure.ts";
import {
  INDEX_FLAG,
  containerIdOf,
  runningTasks,
  tasksOf,
} from "../../features/compose/cli/project/containers.ts";

const POLL_MS = 2_000;
/** A firewall may drop the packets to a closed port. */
const PROBE_MS = 1_000;
/** Half of what a node accepts, so that `exec` still works. */
const MAX_CONNECTIONS = 64;

interface Forward {
  readonly context: CommandContext;
  readonly service: Service;
  readonly port: number;
  readonly index: number | undefined;
  /** The task of each connection, once it has one. */
  readonly open: Map<Socket, string | undefined>;
}

export const portForward = defineCommand({
  name: "port-forward",
  usage: "[OPTIONS] SERVICE [LOCAL:]PORT",
  summary: "Open a service's TCP port on this machine",
  details:
    "Listens on 127.0.0.1 until Ctrl-C, for up to 64 connections at a time. The service needs no published " +
    "port, and does not restart. After a failover or an update, new connections reach the new task. " +
    "Needs the rights of 'skein exec', and 0.5.0 on the manager and the task's node.",
  examples: [
    ["skein port-forward db 15432:5432", "Use the database at 127.0.0.1:15432"],
    ["skein port-forward web 8080", "Use the same port on this machine"],
    ["skein port-forward db :5432", "Use any free local port"],
  ],
  seeAlso: ["skein exec   run a command in a task"],
  arity: { least: 2, most: 2 },
  shortNames: { of: "service", in: "first" },
  flags: { index: INDEX_FLAG },
  run: async (context, { index }, [name = "", ports = ""]) => {
    const [localPort, port] = parsePorts(ports);
    if (localPort !== 0) await checkUnused(localPort, port);
    const service = await context.client.get<Service>(servicePath(name));
    const forward: Forward = { context, service, port, index, open: new Map() };
    // Reports a wrong port or a missing right before any client waits for it.
    (await connect(forward)).socket.destroy();
    const server = await listen(localPort, port);
    server.on("connection", (local: Socket) => void relay(forward, local));
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    context.stdout.write(
      `Forwarding ${address} to port ${port} of ${name}. Press Ctrl-C to stop\n`,
    );
    try {
      await followTasks(forward);
    } finally {
      server.close();
      for (const local of forward.open.keys()) local.destroy();
    }
  },
});

function parsePorts(text: string): readonly [local: number, remote: number] {
  const [first = "", last = first, ...more] = text.split(":");
  const local = first === "" ? 0 : parsePortNumber(first);
  const remote = parsePortNumber(last);
  if (local !== undefined && remote !== undefined && more.length === 0) return [local, remote];
  return refuse(
    `invalid port ${JSON.stringify(text)}: write PORT or LOCAL:PORT, each from 1 to 65535`,
  );
}

/** On macOS, a listener on 127.0.0.1 starts beside one on all addresses, and takes its connections. */
async function checkUnused(localPort: number, port: number): Promise<void> {
  for (const host of ["::1", "127.0.0.1"]) {
    const socket = createConnection({ host, port: localPort, timeout: PROBE_MS });
    socket.on("timeout", () => socket.destroy(new Error("no answer")));
    const isUsed = await once(socket, "connect").then(
      () => true,
      () => false,
    );
    socket.destroy();
    if (isUsed)
      refuse(
        `a program of this machine listens on port ${localPort}, and its clients could reach the cluster instead: write :${port} for a free local port`,
      );
  }
}

async function listen(localPort: number, port: number): Promise<Server> {
  const server = createServer({ allowHalfOpen: true, noDelay: true });
  server.maxConnections = MAX_CONNECTIONS;
  await once(server.listen(localPort, "127.0.0.1"), "listening").catch((error: unknown) =>
    refuse(
      `cannot listen on 127.0.0.1:${localPort} (${errnoOf(error)}): write :${port} for a free local port`,
    ),
  );
  return server;
}

async function connect({
  context,
  service,
  port,
  index,
}: Forward): Promise<{ socket: Socket; taskId: string }> {
  const [task] = await runningTasks(context, service, index);
  const path = `/containers/${containerIdOf(task)}/port?number=${port}`;
  const { socket } = await context.client.upgrade(path, undefined, {});
  return { socket, taskId: task.ID };
}

async function relay(forward: Forward, local: Socket): Promise<void> {
  const { context, open } = forward;
  open.set(local, undefined);
  local.on("error", () => undefined); // The pipelines see it.
  try {
    const { socket, taskId } = await connect(forward);
    open.set(local, taskId);
    await Promise.allSettled([pipeline(local, socket), pipeline(socket, local)]);
    socket.destroy();
  } catch (error) {
    if (!context.interrupt.aborted)
      context.stderr.write(`A connection failed: ${messageOf(error)}\n`);
  } finally {
    open.delete(local);
    local.destroy();
  }
}

/** Ends the connections of replaced tasks, because a dead host ends none. Returns at Ctrl-C. */
async function followTasks({ context, service, open }: Forward): Promise<void> {
  while (!context.interrupt.aborted) {
    await context.clock.sleep(POLL_MS, context.interrupt);
    const connected = [...open].filter(([, taskId]) => taskId !== undefined);
    const tasks =
      connected.length > 0 && (await tasksOf(context, service.ID).catch(() => undefined));
    if (!tasks) continue;
    for (const [local, taskId] of connected)
      if (!tasks.some((task) => task.ID === taskId && isCurrent(task))) local.destroy();
  }
}
