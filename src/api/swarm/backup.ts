import { badRequest } from "../api-error.ts";
import {
  OK,
  json,
  strictFlag,
  type ApiRequest,
  type ApiResponse,
  type ApiRoute,
} from "../http/request.ts";
import { PASSPHRASE_HEADER } from "../json/backup-json.ts";
import { choice } from "../json/codec/values.ts";
import { AVAILABILITIES } from "../json/node-json.ts";
import type { NodeControl, RestoreOptions } from "../node-control.ts";
import {
  stringParameter,
  booleanParameter,
  sends,
  returns,
  DONE,
} from "../description/operation.ts";
import { objectOf, TEXTS, TEXT } from "../json/codec/schema.ts";

const availability = choice(AVAILABILITIES, {
  empty: AVAILABILITIES.active,
  unknown: (word) =>
    badRequest(`invalid availability ${JSON.stringify(word)}: use active, pause or drain`),
});

const HEADERS = {
  [PASSPHRASE_HEADER]: stringParameter("The backup's passphrase, in base64. Required."),
};

export const RESTORE_QUERY = {
  listenAddr: stringParameter("Address to listen on for other nodes."),
  advertiseAddr: stringParameter("Address advertised to other nodes."),
  dataPathAddr: stringParameter("Address or interface for overlay traffic."),
  availability: stringParameter("Availability of this node: active, pause or drain."),
  adopt: booleanParameter("Replace the original swarm and take over its workers."),
  dryRun: booleanParameter("Return the report without changing anything."),
};

const WORKER = objectOf({
  ID: TEXT,
  Hostname: TEXT,
  State: stringParameter("adopted, docker or unreachable."),
  Error: TEXT,
  KeptTasks: { type: "integer" },
  StoppedTasks: { type: "array", items: objectOf({ ID: TEXT, Service: TEXT, Reason: TEXT }) },
});

const REPORT = objectOf({
  NodeID: TEXT,
  Addr: TEXT,
  BackupCreatedAt: TEXT,
  Workers: { type: "array", items: WORKER },
  Tokens: TEXTS,
});

/** Routes of `skein swarm export`, `restore` and `rejoin`. All use POST, which read-only proxies block. */
export function backupRoutes(node: NodeControl): readonly ApiRoute[] {
  return [
    {
      method: "POST",
      path: "/swarm/backup",
      access: "create backup",
      summary: "Download an encrypted backup of the swarm, including its secrets and root key.",
      headers: HEADERS,
      query: { stale: booleanParameter("Use this manager's state without contacting the leader.") },
      answers: sends("The backup file.", "application/octet-stream"),
      handle: (request) => backup(node, request),
    },
    {
      method: "POST",
      path: "/swarm/restore",
      access: "create swarm",
      summary: "Create a swarm from the backup file in the request body.",
      headers: HEADERS,
      query: RESTORE_QUERY,
      answers: returns("The new manager and the workers.", () => REPORT),
      handle: (request) => restore(node, request),
    },
    {
      method: "POST",
      path: "/swarm/rejoin",
      access: "update swarm",
      summary: "Add an address to the managers that this node tries.",
      query: { addr: stringParameter("The manager's host:port. Required.") },
      answers: DONE,
      handle: async ({ query }) => {
        const address = query.get("addr") ?? badRequest("addr is required: a manager's host:port");
        node.rejoin(address);
        return OK;
      },
    },
  ];
}

async function backup(node: NodeControl, request: ApiRequest): Promise<ApiResponse> {
  const options = { passphrase: passphraseOf(request), allowStale: strictFlag(request, "stale") };
  const chunks = await node.backup(options, request.signal);
  return { kind: "bytes", contentType: "application/octet-stream", chunks };
}

async function restore(node: NodeControl, request: ApiRequest): Promise<ApiResponse> {
  const { bytes, signal } = request;
  try {
    const options = { passphrase: passphraseOf(request), ...restoreOptions(request) };
    if (!bytes) badRequest("the request body must contain the backup file");
    return json(await node.restore({ ...options, file: bytes() }, signal));
  } catch (error) {
    // A client that is still sending would get a broken pipe instead of the error.
    for await (const _chunk of bytes?.() ?? []) continue;
    throw error;
  }
}

export function restoreOptions(request: ApiRequest): RestoreOptions {
  const { query } = request;
  const dataPathAddress = query.get("dataPathAddr") ?? "";
  return {
    listenAddress: query.get("listenAddr") ?? "0.0.0.0:2377",
    advertiseAddress: query.get("advertiseAddr") ?? "",
    ...(dataPathAddress !== "" && { dataPathAddress }),
    availability: availability.read(query.get("availability") ?? "", "availability"),
    adopt: strictFlag(request, "adopt"),
    dryRun: strictFlag(request, "dryRun"),
  };
}

function passphraseOf({ headers }: ApiRequest): Uint8Array {
  const value = headers[PASSPHRASE_HEADER.toLowerCase()];
  if (typeof value === "string" && /^[A-Za-z0-9+/]+={0,2}$/.test(value))
    return Buffer.from(value, "base64");
  return badRequest(`the header ${PASSPHRASE_HEADER} must contain the passphrase in base64`);
}
