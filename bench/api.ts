import { Agent, request } from "node:http";
import { connect } from "node:net";
import { timeUntil } from "./swarm/api.ts";
import { upDocker, upSkein, type Contender } from "./swarm/contender.ts";
import { LoadConnection } from "./swarm/load-connection.ts";
import { exactMedian, median } from "./swarm/statistics.ts";

const IMAGE = "rig.invalid/busybox:1";
const CLIENTS = [1, 16, 64];
const CREATES_MS = 5_000;
/** On a shared machine, a single client's rate can halve or double within seconds. */
const SLICE_MS = 250;
/** Real daemons are long-running, so both contenders warm up before the measurement. */
const WARM_UP = [
  { clients: 16, ms: 10_000 },
  // Concurrent clients share Raft entries, so they do not warm up the per-entry code.
  { clients: 1, ms: 10_000 },
];
const SERVICES = 1_000;
const TASKS_PER_SERVICE = 20;
/** Requests per listing and round. The first `UNMEASURED` requests are warm-up. */
const LISTS_PER_ROUND = 15;
const UNMEASURED = 5;
const STREAM_BYTES = 2 ** 30;

type Print = (text: string) => void;

/** Compares the HTTP API with Docker's (three managers each) and measures the proxy overhead. */
export async function benchApi(rounds: number, print: Print): Promise<unknown> {
  const running: Contender[] = [];
  try {
    for (const up of [upSkein, upDocker]) running.push(await up());
    const [skein, docker] = await measureCreates(running, rounds, print);
    const rates = { skein: skein!, docker: docker! };
    const ratios = rates.skein.map((round, at) =>
      round.map((rate, column) => rate / rates.docker[at]![column]!),
    );
    const results: Record<string, unknown> = { createsOfDocker: mediansByClients(ratios) };
    for (const contender of [...running]) {
      results[contender.name] = {
        createsPerSecond: mediansByClients(rates[contender.name]),
        lists: await measureLists(contender, rounds, print),
      };
      if (contender.name === "skein")
        results["passThrough"] = await passThrough(contender, rounds, print);
      await running.shift()?.down();
    }
    return results;
  } finally {
    for (const contender of running) await contender.down();
  }
}

/** One row per round, and one column per entry of `CLIENTS`. */
type Samples = number[][];

function mediansByClients(samples: Samples): Record<string, number> {
  const medianOf = (column: number): number => exactMedian(samples.map((round) => round[column]!));
  return Object.fromEntries(
    CLIENTS.map((clients, at) => [clients, Number(medianOf(at).toFixed(2))]),
  );
}

function send(
  agent: Agent,
  socketPath: string,
  method: string,
  path: string,
  body?: unknown,
): Promise<{ readonly status: number; readonly bytes: number; readonly text: string }> {
  const text = body === undefined ? "" : JSON.stringify(body);
  const headers = { "content-type": "application/json", "content-length": Buffer.byteLength(text) };
  return new Promise((resolve, reject) => {
    const call = request({ socketPath, method, path, headers, agent }, (response) => {
      const parts: Buffer[] = [];
      response.on("data", (part: Buffer) => parts.push(part));
      response.on("end", () => {
        const all = Buffer.concat(parts);
        resolve({ status: response.statusCode ?? 0, bytes: all.length, text: all.toString() });
      });
    });
    call.on("error", reject);
    call.end(text);
  });
}

/** Alternates between the contenders, because the machine's speed drifts. */
async function measureCreates(
  contenders: readonly Contender[],
  rounds: number,
  print: Print,
): Promise<Samples[]> {
  const samples = contenders.map((): Samples => []);
  const sockets = contenders.map(({ members }) => members[0]?.socket ?? "");
  for (const socket of sockets) {
    for (const { clients, ms } of WARM_UP) await createRate(socket, `warm${clients}`, clients, ms);
    await clear(socket);
  }
  for (let round = 0; round < rounds; round++) {
    const singleRates = await singleClientRates(sockets);
    for (const [at, { name }] of contenders.entries()) {
      const socket = sockets[at]!;
      const rates = [singleRates[at]!];
      for (const clients of CLIENTS.slice(1))
        rates.push(await createRate(socket, `c${clients}`, clients, CREATES_MS));
      await clear(socket);
      samples[at]?.push(rates);
      print(`${name}: ${rates.join(", ")} creates per second with ${CLIENTS.join(", ")} clients`);
    }
  }
  return samples;
}

/**
 * Alternates between the contenders in short slices. With many clients, one contender's background
 * work would slow down the other's slice.
 */
async function singleClientRates(sockets: readonly string[]): Promise<number[]> {
  const sliceCount = CREATES_MS / SLICE_MS;
  const sums = sockets.map(() => 0);
  for (let slice = 0; slice < sliceCount; slice++) {
    for (const [at, socket] of sockets.entries())
      sums[at]! += await createRate(socket, `single${slice}`, 1, SLICE_MS);
  }
  return sums.map((sum) => Math.round(sum / sliceCount));
}

/** Returns services created per second by closed-loop clients. */
async function createRate(
  socket: string,
  prefix: string,
  clients: number,
  limitMs: number,
): Promise<number> {
  let done = 0;
  const from = performance.now();
  const client = async (number: number): Promise<void> => {
    using connection = new LoadConnection(socket);
    for (let at = 0; performance.now() - from < limitMs; at++) {
      const spec = {
        Name: `${prefix}-${number}-${at}`,
        TaskTemplate: { ContainerSpec: { Image: IMAGE } },
        Mode: { Replicated: { Replicas: 0 } },
      };
      if ((await connection.post("/services/create", spec)) === 201) done++;
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
  return Math.round((done * 1000) / (performance.now() - from));
}

/** Removes all services, so that each measurement starts from the same state. */
async function clear(socket: string): Promise<void> {
  const agent = new Agent({ keepAlive: true, maxSockets: 32 });
  const { text } = await send(agent, socket, "GET", "/services");
  const services = JSON.parse(text) as readonly { readonly ID: string }[];
  const remaining = services.values();
  const client = async (): Promise<void> => {
    for (const { ID } of remaining) await send(agent, socket, "DELETE", `/services/${ID}`);
  };
  await Promise.all(Array.from({ length: agent.maxSockets }, client));
  agent.destroy();
}

async function measureLists(
  { members, name }: Contender,
  rounds: number,
  print: Print,
): Promise<unknown> {
  const socket = members[0]?.socket ?? "";
  const agent = new Agent({ keepAlive: true, maxSockets: 16 });
  const spec = (at: number): object => ({
    Name: `list-${at}`,
    // Unschedulable on purpose: this measures the listings, not the engines.
    TaskTemplate: {
      ContainerSpec: { Image: IMAGE },
      Placement: { Constraints: ["node.labels.nowhere==here"] },
    },
    Mode: { Replicated: { Replicas: TASKS_PER_SERVICE } },
  });
  for (let at = 0; at < SERVICES; at += 16) {
    const numbers = Array.from({ length: Math.min(16, SERVICES - at) }, (_, each) => at + each);
    await Promise.all(
      numbers.map((each) => send(agent, socket, "POST", "/services/create", spec(each))),
    );
  }
  const taskCount = async (): Promise<number> =>
    (JSON.parse((await send(agent, socket, "GET", "/tasks")).text) as readonly unknown[]).length;
  await timeUntil(async () => (await taskCount()) >= SERVICES * TASKS_PER_SERVICE, 300_000);
  print(`${name}: ${SERVICES} services, ${SERVICES * TASKS_PER_SERVICE} tasks`);
  const oneService = encodeURIComponent(JSON.stringify({ service: ["list-7"] }));
  const measured: Record<string, number> = {};
  for (const [metric, path] of [
    ["serviceLsMs", "/services?status=true"],
    ["allTasksMs", "/tasks"],
    ["servicePsMs", `/tasks?filters=${oneService}`],
  ] as const) {
    const times: number[] = [];
    for (let round = 0; round < LISTS_PER_ROUND * rounds; round++) {
      const from = performance.now();
      await send(agent, socket, "GET", path);
      if (round >= UNMEASURED) times.push(performance.now() - from);
    }
    measured[metric] = Number(exactMedian(times).toFixed(2));
    print(`${name}: ${metric} ${measured[metric]}`);
  }
  agent.destroy();
  return measured;
}

async function passThrough({ members }: Contender, rounds: number, print: Print): Promise<unknown> {
  const [member] = members.slice(-1);
  if (!member) throw new Error("no member");
  const through = member.socket;
  const direct = through.replace(/skein\.sock$/, "docker.sock");
  const latency = async (socket: string): Promise<number> => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const times: number[] = [];
    for (let round = 0; round < 300 * rounds; round++) {
      const from = performance.now();
      await send(agent, socket, "GET", "/v1.41/containers/json");
      times.push(performance.now() - from);
    }
    agent.destroy();
    return exactMedian(times);
  };
  const [directMs, throughMs] = [await latency(direct), await latency(through)];
  const agent = new Agent();
  const spec = { Image: IMAGE, Cmd: ["sleep", "1000"] };
  const created = await send(agent, direct, "POST", "/containers/create?name=bench", spec);
  const { Id } = JSON.parse(created.text) as { readonly Id: string };
  await send(agent, direct, "POST", `/containers/${Id}/start`);
  const rates: Record<"direct" | "through", number[]> = { direct: [], through: [] };
  for (let round = 0; round < rounds; round++) {
    rates.direct.push(await streamRate(agent, direct, Id));
    rates.through.push(await streamRate(agent, through, Id));
  }
  await send(agent, direct, "DELETE", `/containers/${Id}?force=1`);
  const result = {
    addedLatencyMs: Number((throughMs - directMs).toFixed(3)),
    directMs: Number(directMs.toFixed(3)),
    streamMBps: {
      direct: Math.round(median(rates.direct)),
      through: Math.round(median(rates.through)),
    },
  };
  print(JSON.stringify(result));
  return result;
}

/** Measures the throughput of exec output over an upgraded connection, in MB/s. */
async function streamRate(agent: Agent, socketPath: string, container: string): Promise<number> {
  const megabytes = STREAM_BYTES / 2 ** 20;
  const exec = await send(agent, socketPath, "POST", `/containers/${container}/exec`, {
    AttachStdout: true,
    Cmd: ["dd", "if=/dev/zero", "bs=1M", `count=${megabytes}`],
  });
  const { Id } = JSON.parse(exec.text) as { readonly Id: string };
  const body = '{"Detach":false,"Tty":false}';
  const from = performance.now();
  await new Promise<void>((resolve, reject) => {
    const client = connect(socketPath);
    let bytes = 0;
    client.on("data", (part) => (bytes += part.length));
    client.on("error", reject);
    client.on("end", () => {
      if (bytes < STREAM_BYTES) reject(new Error(`only ${bytes} bytes received`));
      else resolve();
    });
    client.write(
      `POST /exec/${Id}/start HTTP/1.1\r\nHost: d\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n` +
        `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    );
  });
  return (megabytes * 1000) / (performance.now() - from);
}
