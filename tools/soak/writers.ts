import { call, outcomeOf } from "./api.ts";
import type { Ledger, Value } from "./ledger.ts";

/** Context shared by all writers. */
export interface Load {
  readonly ledger: Ledger;
  /** Returns the API socket of a random live daemon. */
  readonly randomSocket: () => string;
  /** Reports a consistency violation. */
  readonly violation: (message: string) => void;
}

interface ServiceSummary {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Name: string; readonly Labels?: Readonly<Record<string, string>> };
}

const LABEL = "soak.value";
const PAUSE_MS = 100;

/** Writes to `names`, one request at a time, until `signal` aborts. */
export async function runWriter(
  load: Load,
  names: readonly string[],
  random: () => number,
  signal: AbortSignal,
): Promise<void> {
  let next = 0;
  for (let turn = 0; !signal.aborted; turn++) {
    const name = names[turn % names.length];
    if (name === undefined) return;
    if (!load.ledger.isSettled(name)) {
      if (turn % names.length === 0) await pause(PAUSE_MS);
      continue;
    }
    const progress = await writeOnce(load, name, ++next, random);
    if (!progress) await pause(PAUSE_MS);
  }
}

/** Reads a service, checks it against the ledger, and changes it. Returns false on failure. */
async function writeOnce(
  load: Load,
  name: string,
  number: number,
  random: () => number,
): Promise<boolean> {
  const { ledger } = load;
  const socket = load.randomSocket();
  const found = await readService(socket, name);
  if (found === undefined) return false;
  const problem = ledger.check(name, found.value);
  if (problem !== undefined) load.violation(problem);
  if (ledger.needsRead(name)) ledger.settle(name, found.value);

  const { service } = found;
  if (service === undefined) {
    const response = await call(socket, "POST", "/services/create", specOf(name, number));
    ledger.recordWrite(name, number, outcomeOf(response));
    return response.status === 201;
  }
  const path = `/services/${service.ID}`;
  if (random() < 0.1) {
    const response = await call(socket, "DELETE", path);
    ledger.recordWrite(name, "absent", outcomeOf(response));
    return response.status === 200;
  }
  const body = specOf(name, number);
  const response = await call(
    socket,
    "POST",
    `${path}/update?version=${service.Version.Index}`,
    body,
  );
  ledger.recordWrite(name, number, outcomeOf(response));
  return response.status === 200;
}

/** Returns undefined if the request fails. */
export async function readService(
  socket: string,
  name: string,
): Promise<{ readonly value: Value; readonly service?: ServiceSummary } | undefined> {
  const response = await call(socket, "GET", `/services/${name}`);
  if (response.status === 404) return { value: "absent" };
  if (response.status !== 200) return undefined;
  const service = JSON.parse(response.text) as ServiceSummary;
  return { value: Number(service.Spec.Labels?.[LABEL] ?? Number.NaN), service };
}

export function valueOf(labels: Readonly<Record<string, string>>): Value {
  return Number(labels[LABEL] ?? Number.NaN);
}

function specOf(name: string, value: number): unknown {
  return {
    Name: name,
    Labels: { [LABEL]: String(value) },
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: { ContainerSpec: { Image: "none", Command: ["true"] } },
  };
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
